/** What runs on each host of {@code StoreOnNetwork}: a node or client of one product, and its load. */
package org.quorate.qa.measure.node;
