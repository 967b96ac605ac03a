/** A JVM beside real pmxcfs daemons. These tests are skipped unless the property {@code pmxcfs} names that program. */
package org.quorate.qa.proxmox;
