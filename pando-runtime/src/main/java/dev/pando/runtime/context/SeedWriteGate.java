package dev.pando.runtime.context;

import dev.pando.core.StoredLog;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Packet.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds back writes while the member that bootstrapped or restored a cluster of several peers is its only voter. If
 * that member lost its disk, all peers would be empty again and would bootstrap a new cluster without those writes. Runs
 * on the node's event loop.
 */
public final class SeedWriteGate {
    /** Why a member's command fails, instead of waiting, while the only voter is halted. */
    public static final String HALTED = "The cluster accepts writes once a second of its peers has joined, but a state"
            + " machine is halted on its only voter. End the halt first.";

    private final NodeContext node;
    private final IdentityStore identity;

    /** Whether this member has been in a configuration with another voter, or may have been. */
    private boolean hasFormed;

    public SeedWriteGate(NodeContext node, IdentityStore identity, StoredLog log) {
        this.node = node;
        this.identity = identity;
        List<ConfigurationAt> stored = log.configurations();
        // Compaction keeps the ids of removed members, but neither their roles nor their cluster.
        boolean mayHaveShrunk = !identity.isLoneSeed()
                && !log.snapshot().removed().isEmpty()
                && !stored.isEmpty()
                && stored.get(0).configuration().contains(node.self());
        hasFormed = mayHaveShrunk || stored.stream().anyMatch(at -> isFormed(at.configuration()));
    }

    /** Handles a committed configuration. Returns whether it ends the holding back of writes. */
    public boolean applied(Configuration configuration) {
        boolean wasClosed =
                !hasFormed && node.isLeader() && node.config().options().peers().size() > 1;
        hasFormed |= isFormed(configuration);
        if (hasFormed) {
            identity.formed();
        }
        return wasClosed && hasFormed;
    }

    /**
     * A restored log also holds the configurations of the backup's cluster, which do not contain this member. Unless
     * the identity rules it out, a read replica may be a demoted voter.
     */
    private boolean isFormed(Configuration configuration) {
        MemberId self = node.self();
        return configuration.contains(self)
                && ((!identity.isLoneSeed() && !configuration.replicas().isEmpty())
                        || configuration.voters().stream()
                                .anyMatch(voter -> !voter.id().equals(self)));
    }

    /** Returns the rejection for a write; null if there is no {@link #obstacle}. */
    public @Nullable Refusal rejection() {
        String obstacle = obstacle();
        return obstacle == null ? null : Rejections.busy(obstacle);
    }

    /** Returns why this leader accepts no write; null if it does. A cluster that has shrunk to one voter does. */
    public @Nullable String obstacle() {
        boolean isSeed = !hasFormed && node.config().options().peers().size() > 1 && !isFormed(node.configuration());
        return isSeed
                ? "The cluster accepts writes once a second of its peers has joined. Start the other peers."
                : null;
    }
}
