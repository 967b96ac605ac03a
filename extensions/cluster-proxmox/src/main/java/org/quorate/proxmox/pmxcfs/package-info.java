/**
 * The protocol of Proxmox VE's cluster file system, without clock, thread or I/O. Not part of the API. Paths and names
 * are raw here: each character is one byte; see {@link org.quorate.proxmox.pmxcfs.RawNames}.
 */
@NullMarked
package org.quorate.proxmox.pmxcfs;

import org.jspecify.annotations.NullMarked;
