package dev.pando.runtime.bootstrap;

import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.util.List;

/**
 * The result of {@link PeerDiscovery}. A member that is started with a list of peers is not told whether to bootstrap a
 * cluster, join one or resume from its own data. Discovery decides that.
 *
 * @param intent how the member must start
 * @param via the addresses to contact: the other peers, and any unlisted members of the cluster to join
 */
public record Discovered(Intent intent, List<String> via) {
    /**
     * Returns the intent with which to start the member. A member that has data and peers starts as for a join. That
     * completes a join that was interrupted, and finds peers whose addresses have changed.
     */
    public Intent startIntent() {
        boolean resumesWithPeers = intent == Intent.RESUME && !via.isEmpty();
        return resumesWithPeers ? Intent.JOIN : intent;
    }
}
