/**
 * Simulates nodes with the command language of corosync-vqsim. {@link org.quorate.cli.vqsim.VqsimSession} prints
 * the same output as corosync-vqsim.
 */
@NullMarked
package org.quorate.cli.vqsim;

import org.jspecify.annotations.NullMarked;
