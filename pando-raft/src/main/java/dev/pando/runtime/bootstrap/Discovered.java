package dev.pando.runtime.bootstrap;

import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.util.List;

/**
 * How a member with a list of peers must start.
 *
 * @param via the other peers, and any unlisted members of the cluster to join
 */
public record Discovered(Intent intent, List<String> via) {
    /** A member with data starts as for a join, which completes an unfinished one and finds peers that have moved. */
    public Intent startIntent() {
        return intent == Intent.RESUME && !via.isEmpty() ? Intent.JOIN : intent;
    }
}
