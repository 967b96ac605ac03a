/** An agent that runs a member of Proxmox VE. It is here so that {@code cluster-agent} needs no {@code cluster-proxmox}. */
@NullMarked
package org.quorate.cli.proxmox;

import org.jspecify.annotations.NullMarked;
