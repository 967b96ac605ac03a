package org.quorate.core.node.member;

import org.quorate.core.join.server.JoinMember;
import org.quorate.core.reconfig.ChangeService;
import org.quorate.core.system.Tasks;

/** What a {@link ManagedNode} offers to its administration. */
record Services(ChangeService changes, JoinMember member, ClusterMode mode, Tasks tasks) {}
