package dev.pando.runtime.context;

import dev.pando.core.StoredLog;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds back writes while the member that bootstrapped or restored a cluster of several peers is its only voter. If
 * that member lost its disk, all peers would be empty again and would bootstrap a new cluster without those writes. Runs
 * on the node's event loop.
 */
public final class SeedWriteGate {
    private final NodeContext node;

    /** Whether this member has been in a configuration with another voter or a replica, or may have been. */
    private boolean hasFormed;

    public SeedWriteGate(NodeContext node, StoredLog log) {
        this.node = node;
        MemberId self = node.self();
        List<ConfigurationAt> stored = log.configurations();
        // Compaction keeps the ids of removed members, but not their roles.
        boolean mayHaveShrunk = !log.snapshot().removed().isEmpty()
                && !stored.isEmpty()
                && stored.get(0).configuration().contains(self);
        hasFormed = mayHaveShrunk || stored.stream().anyMatch(at -> hasOtherCopy(at.configuration(), self));
    }

    /** Handles a committed configuration. */
    public void applied(Configuration configuration) {
        hasFormed |= hasOtherCopy(configuration, node.self());
    }

    /** A restored log also holds the configurations of the backup's cluster, which do not contain this member. */
    private static boolean hasOtherCopy(Configuration configuration, MemberId self) {
        return configuration.contains(self)
                && (!configuration.replicas().isEmpty()
                        || configuration.voters().stream()
                                .anyMatch(voter -> !voter.id().equals(self)));
    }

    /** Returns why this leader opens no session; null if it does. A cluster that has shrunk to one voter does. */
    public @Nullable String obstacle() {
        Configuration configuration = node.configuration();
        boolean isSeed = !hasFormed
                && node.config().options().peers().size() > 1
                && configuration.voters().size() == 1
                && configuration.replicas().isEmpty();
        return isSeed
                ? "The cluster accepts writes once a second of its peers has joined. Start the other peers."
                : null;
    }
}
