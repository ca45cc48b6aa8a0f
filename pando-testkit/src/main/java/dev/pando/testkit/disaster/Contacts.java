package dev.pando.testkit.disaster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tracks since when two hosts could have exchanged messages. A host cannot act on a record that it cannot reach. */
final class Contacts {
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
        long disturbed = disturbedNanos.getOrDefault(new Link(one, other), -1L);
        if (!one.isUp() || !other.isUp() || disturbed == site.now()) {
            return ClusterFacts.NEVER;
        }
        return Math.max(disturbed, Math.max(one.startNanos(), other.startNanos()));
    }
}
