package org.quorate.core.node;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.NodeConfig;
import org.quorate.core.config.FormationPhase;
import org.quorate.core.join.server.JoinLimits;
import org.quorate.core.join.server.JoinMember;
import org.quorate.core.join.server.JoinPort;
import org.quorate.core.join.server.MemberService;
import org.quorate.core.node.member.ClusterMode;
import org.quorate.core.node.member.ConfigCatchUp;
import org.quorate.core.node.member.NodeEnvironment;
import org.quorate.core.reconfig.ChangeRules;
import org.quorate.core.system.OwnThread;
import org.quorate.core.system.Resources;
import org.quorate.core.system.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A cluster whose members have fixed addresses, and let others in with a token or password. Thread-safe. */
final class InvitedMode implements ClusterMode {
    private static final Logger LOG = LoggerFactory.getLogger(InvitedMode.class);

    private final NodeEnvironment environment;
    private final NodeConfig self;
    private volatile @Nullable JoinPort port;

    InvitedMode(NodeEnvironment environment, NodeConfig self) {
        this.environment = environment;
        this.self = self;
    }

    @Override
    public Tasks openTasks() {
        return Tasks.start("cluster-" + self.id());
    }

    @Override
    public ChangeRules rules() {
        return ChangeRules.NONE;
    }

    /** A node without a certificate, or whose port another process uses, runs without a join port. */
    @Override
    public void serve(JoinMember member, Tasks tasks, Resources opened) {
        if (!member.directory().certificates().exist()) return;
        InetSocketAddress address = environment.joinAddress(self);
        MemberService service = new MemberService(member, JoinLimits.USUAL);
        try {
            port = opened.add(JoinPort.bind("join", address)
                    .open(service, tasks, OwnThread.numbered(OwnThread.name(self.id(), "join"))));
        } catch (ClusterException refused) {
            if (refused.code() != Code.PORT_BUSY) throw refused;
            LOG.warn("node {} does not accept joining nodes: {}", self.id(), refused.getMessage());
        }
    }

    @Override
    public void runWithoutServices(ClusterException why) {
        LOG.warn("node {} does not accept joining nodes or configuration changes: {}", self.name(), why.getMessage());
    }

    @Override
    public Optional<FormationPhase> phaseOfAdmitted() {
        return Optional.empty();
    }

    @Override
    public void checkTakesCredentials(String what) {}

    @Override
    public void checkTakesDevice() {}

    @Override
    public boolean searchesWhenAlone() {
        return environment.canCatchUp();
    }

    @Override
    public boolean catchUp() {
        return environment.canCatchUp() && environment.catchUp().renew();
    }

    @Override
    public String adviceAfterRemoval() {
        return ConfigCatchUp.removedAdvice(environment.directory());
    }

    /** The node itself has released both. */
    @Override
    public void awaitRelease() {}

    @Override
    public Map<String, Long> counters() {
        JoinPort open = port;
        return open == null ? Map.of() : open.counters();
    }
}
