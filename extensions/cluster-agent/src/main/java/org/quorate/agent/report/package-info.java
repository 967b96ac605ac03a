/**
 * Formats a {@link org.quorate.ClusterStatus}: {@link org.quorate.agent.report.StatusText} as the text that
 * operators of Corosync clusters know, {@link org.quorate.agent.report.StatusJson} as JSON, which also explains how
 * to restore quorum.
 */
@NullMarked
package org.quorate.agent.report;

import org.jspecify.annotations.NullMarked;
