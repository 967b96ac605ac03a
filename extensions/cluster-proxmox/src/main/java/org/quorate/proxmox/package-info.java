/**
 * A JVM as a member of a Proxmox VE cluster, with a live copy of {@code /etc/pve}. Start with {@link
 * org.quorate.proxmox.ProxmoxNode}.
 */
@NullMarked
package org.quorate.proxmox;

import org.jspecify.annotations.NullMarked;
