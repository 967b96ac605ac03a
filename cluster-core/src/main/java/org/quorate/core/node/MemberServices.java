package org.quorate.core.node;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.CertificateReport;
import org.quorate.ClusterException;
import org.quorate.ClusterException.Code;
import org.quorate.JoinInfo;
import org.quorate.NodeConfig;
import org.quorate.core.config.LocalHost;
import org.quorate.core.files.CertificateUpdate;
import org.quorate.core.files.DataDirectory;
import org.quorate.core.formation.FormationRules;
import org.quorate.core.join.auth.JoinToken;
import org.quorate.core.join.auth.PasswordFile;
import org.quorate.core.join.auth.TokenFile;
import org.quorate.core.join.probe.ClusterProbes;
import org.quorate.core.join.server.JoinLimits;
import org.quorate.core.join.server.JoinMember;
import org.quorate.core.join.server.JoinPort;
import org.quorate.core.join.server.MemberService;
import org.quorate.core.pki.Fingerprint;
import org.quorate.core.reconfig.ChangeRules;
import org.quorate.core.reconfig.ChangeService;
import org.quorate.core.runtime.NodeRuntime;
import org.quorate.core.runtime.ProbingNode;
import org.quorate.core.system.OwnThread;
import org.quorate.core.system.Resources;
import org.quorate.core.system.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The services of a member: takes part in configuration changes and answers joining nodes. Thread-safe. */
final class MemberServices implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberServices.class);

    private final ChangeService changes;
    private final ClusterProbes probes;
    private final PasswordFile password;
    private final TokenFile tokens;
    private final @Nullable AutoCloseable joinPort;
    private final Optional<FormedMember> formed;
    private final NodeEnvironment environment;
    private final Tasks tasks;

    private MemberServices(
            ChangeService changes,
            ClusterProbes probes,
            PasswordFile password,
            TokenFile tokens,
            @Nullable AutoCloseable joinPort,
            Optional<FormedMember> formed,
            NodeEnvironment environment,
            Tasks tasks) {
        this.tasks = tasks;
        this.environment = environment;
        this.changes = changes;
        this.probes = probes;
        this.password = password;
        this.tokens = tokens;
        this.joinPort = joinPort;
        this.formed = formed;
    }

    /**
     * Starts the services.
     *
     * @param node the running node
     * @param stored its files
     * @param formed empty unless the node was started by formation
     * @param removed called once if the other members have removed this node
     * @throws ClusterException if the directory is damaged
     */
    static MemberServices begin(
            NodeParts node,
            StoredNode stored,
            NodeEnvironment environment,
            Optional<FormedMember> formed,
            Consumer<String> removed) {
        NodeRuntime runtime = node.runtime();
        DataDirectory directory = environment.directory();
        LocalHost host = environment.host();
        PasswordFile password = new PasswordFile(directory);
        TokenFile tokens = new TokenFile(directory);
        Tasks tasks = Tasks.start("cluster");
        ChangeService changes = new ChangeService(
                new NodeCluster(node, formed.map(FormedMember::rules).orElse(ChangeRules.NONE)),
                Optional.of(runtime.probes()).filter(ProbingNode::canProbe),
                directory,
                host,
                tasks,
                removed);
        ClusterProbes probes = null;
        AutoCloseable joinPort = null;
        boolean done = false;
        try {
            probes = new ClusterProbes(runtime::joinRequestGroup, stored.self(), runtime.probes());
            ClusterAdmission admission = new ClusterAdmission(
                    changes, runtime::status, host, () -> formed.map(FormedMember::phaseOfAdmitted));
            JoinMember member = new JoinMember(directory, host, admission, Optional.of(probes), password, tokens);
            if (formed.isPresent()) joinPort = formed.get().serve(member);
            else if (stored.directory().certificates().exist())
                joinPort = open(member, environment.joinAddress(stored.entry()), stored, tasks);
            changes.publishRenewedCertificate();
            done = true;
            return new MemberServices(changes, probes, password, tokens, joinPort, formed, environment, tasks);
        } finally {
            if (!done) Resources.closeQuietly(joinPort, probes, changes, tasks);
        }
    }

    /** Opens the join port. If another process uses the port, the node runs without it. */
    private static @Nullable JoinPort open(JoinMember member, InetSocketAddress where, StoredNode stored, Tasks tasks) {
        try {
            MemberService service = new MemberService(member, JoinLimits.USUAL);
            return JoinPort.bind("join", where)
                    .open(service, tasks, OwnThread.numbered(OwnThread.name(stored.self(), "join")));
        } catch (ClusterException refused) {
            if (refused.code() != Code.PORT_BUSY) throw refused;
            LOG.warn("node {} does not accept joining nodes: {}", stored.self(), refused.getMessage());
            return null;
        }
    }

    private void checkTakesCredentials(String what) {
        if (formed.isPresent())
            throw FormationRules.refusal(what, "a replica joins by itself; start it with the same settings and secret");
    }

    /** Throws if the cluster was made by formation. */
    void checkTakesDevice() {
        if (formed.isPresent()) throw FormationRules.deviceRefusal();
    }

    JoinInfo joinInfo() {
        checkTakesCredentials("join information");
        return environment.directory().joinInfo(environment.host());
    }

    /** Renews this node's certificate if needed, or if {@code force} is set. */
    CertificateReport renewCertificate(boolean force) {
        CertificateReport report = CertificateUpdate.run(environment.directory(), force, environment.host())
                .report();
        changes.publishRenewedCertificate();
        return report;
    }

    /** Returns the fingerprint of the cluster's authority, which no other cluster has. */
    String authority() {
        return Fingerprint.of(environment.directory().certificates().authority());
    }

    Tasks tasks() {
        return tasks;
    }

    LocalHost host() {
        return environment.host();
    }

    ChangeService changes() {
        return changes;
    }

    /** Returns the join port's counters. */
    Map<String, Long> counters() {
        return joinPort instanceof JoinPort own
                ? own.counters()
                : formed.map(FormedMember::counters).orElse(Map.of());
    }

    /** Creates a token for a new machine, or for one that replaces the node {@code replaced}. */
    String createToken(Duration validity, String replaced) {
        checkTakesCredentials("tokens");
        if (!replaced.isEmpty()) checkListed(replaced);
        try (JoinToken token = tokens.issue(validity, replaced)) {
            return token.text();
        }
    }

    private void checkListed(String node) {
        List<String> names = changes.stored().settings().nodes().stream()
                .map(NodeConfig::name)
                .toList();
        if (!names.contains(node))
            throw new ClusterException(
                    Code.NODE_NOT_LISTED,
                    "there is no node " + node + " to replace; the nodes are " + String.join(", ", names));
    }

    void setPassword(char[] secret) {
        checkTakesCredentials("join password");
        if (secret.length == 0) password.clear();
        else password.set(secret);
    }

    /** Closes the join port first, so that no joining node waits for a change that this node no longer makes. */
    @Override
    public void close() {
        Resources.closeQuietly(joinPort, probes, changes, tasks);
    }
}
