package dev.pando.runtime.context;

import dev.pando.core.membership.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * Holds back writes while the member that bootstrapped a cluster of several peers is its only voter. If that member lost
 * its disk, all peers would be empty again and would bootstrap a new cluster without those writes.
 */
public final class SeedWriteGate {
    private SeedWriteGate() {}

    /** Returns why this leader opens no session; null if it does. A cluster that has shrunk to one voter does. */
    public static @Nullable String obstacle(NodeContext node) {
        Configuration configuration = node.configuration();
        boolean isSeed = node.config().options().peers().size() > 1
                && configuration.voters().size() == 1
                && configuration.replicas().isEmpty()
                && !node.core().hasRemovedAny();
        return isSeed ? "The cluster accepts writes once a second of its peers has joined. Start the other peers." : null;
    }
}
