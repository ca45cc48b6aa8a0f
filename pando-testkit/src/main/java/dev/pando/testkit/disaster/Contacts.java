package dev.pando.testkit.disaster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks since when two hosts could have exchanged messages. The checks need this because a host is not to blame for
 * ignoring a recovery that it had no way to learn of. The {@link Oracle} calls {@link #sample} periodically.
 */
final class Contacts {
    /** Earlier than every real time. */
    private static final long UNDISTURBED = -1;

    private final Site site;

    /** When a link was last cut, or one of its ends paused. */
    private final Map<Link, Long> disturbedNanos = new HashMap<>();

    private record Link(OperatedHost from, OperatedHost to) {}

    Contacts(Site site) {
        this.site = site;
    }

    void sample() {
        List<OperatedHost> running = site.hosts(OperatedHost::isUp);
        for (OperatedHost from : running) {
            for (OperatedHost to : running) {
                if (from.machine.isStalled() || site.world.network().isCut(from.machine.host(), to.machine.host())) {
                    disturbedNanos.put(new Link(from, to), site.now());
                    disturbedNanos.put(new Link(to, from), site.now());
                }
            }
        }
    }

    /** Returns since when both hosts have been running and connected, or {@link ClusterFacts#NEVER}. */
    long since(OperatedHost one, OperatedHost other) {
        long disturbed = disturbedNanos.getOrDefault(new Link(one, other), UNDISTURBED);
        if (!one.isUp() || !other.isUp() || disturbed == site.now()) {
            return ClusterFacts.NEVER;
        }
        return Math.max(disturbed, Math.max(one.startNanos(), other.startNanos()));
    }
}
