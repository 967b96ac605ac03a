/** A member of a Proxmox VE cluster that watches its guests. */
@NullMarked
package org.quorate.examples.proxmox;

import org.jspecify.annotations.NullMarked;
