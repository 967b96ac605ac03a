/** Tests that the compiled modules fit the oldest supported versions of their libraries. */
package org.quorate.qa.libraries;
