/** Recorded samples of Quorate's own formats. The tests of single formats are beside their codecs. */
package org.quorate.core.formats;
