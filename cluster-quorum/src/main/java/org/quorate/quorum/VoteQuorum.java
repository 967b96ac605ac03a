package org.quorate.quorum;

import java.util.ArrayList;
import java.util.List;
import org.quorate.ClusterException;
import org.quorate.quorum.qdevice.DeviceOptions;
import org.quorate.quorum.qdevice.io.QuorumWithDevice;
import org.quorate.quorum.vote.VoteEngine;
import org.quorate.quorum.vote.VoteOptions;
import org.quorate.quorum.vote.VoteWarnings;
import org.quorate.spi.QuorumEngine;
import org.quorate.spi.QuorumHost;
import org.quorate.spi.QuorumProvider;
import org.quorate.spi.QuorumSettings;

/**
 * Decides the quorum by counting votes, compatible with Corosync's provider of the same name: a partition may act when
 * it has more than half of the expected votes.
 *
 * <p>Supports the options of votequorum(5): {@code expected_votes}, {@code votes}, {@code two_node},
 * {@code wait_for_all}, {@code last_man_standing}, {@code last_man_standing_window}, {@code auto_tie_breaker},
 * {@code auto_tie_breaker_node}, {@code allow_downscale}, {@code expected_votes_tracking}, and the section {@code device}. All members need the same options: they are not negotiated on the wire. Stateless and thread-safe.
 * Each engine is confined to the event loop of its node.
 */
public final class VoteQuorum implements QuorumProvider {
    /** The name of the provider in the configuration. */
    public static final String NAME = "corosync_votequorum";

    /** Creates the provider. Called by {@link java.util.ServiceLoader} and by applications. */
    public VoteQuorum() {}

    @Override
    public String name() {
        return NAME;
    }

    /**
     * {@inheritDoc} Option combinations that Corosync only warns about are accepted here as well: see
     * {@link #warnings}.
     */
    @Override
    public QuorumEngine open(QuorumSettings settings) {
        return new VoteEngine(settings);
    }

    /** Also runs the quorum device, whenever the settings have one. */
    @Override
    public QuorumEngine open(QuorumSettings settings, QuorumHost host) {
        return new QuorumWithDevice(open(settings), settings, host);
    }

    @Override
    public List<String> warnings(QuorumSettings settings) {
        List<String> warnings = new ArrayList<>(VoteWarnings.of(VoteOptions.of(settings), settings));
        try {
            DeviceOptions.of(settings, false).ifPresent(device -> warnings.addAll(device.warnings()));
        } catch (ClusterException invalid) {
            warnings.add("the quorum device is not used: " + invalid.getMessage());
        }
        return List.copyOf(warnings);
    }
}
