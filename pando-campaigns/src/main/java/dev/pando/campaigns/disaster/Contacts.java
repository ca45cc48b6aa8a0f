package dev.pando.campaigns.disaster;

import java.util.ArrayList;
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

    private final FleetSite site;

    /** When a link was last cut, or one of its ends paused. */
    private final Map<Link, Long> disturbedNanos = new HashMap<>();

    private final List<Link> disturbedAtLastSample = new ArrayList<>();

    private record Link(OperatedHost from, OperatedHost to) {}

    Contacts(FleetSite site) {
        this.site = site;
    }

    void sample() {
        // A fault may have lasted until just before this sample, and a connection attempt in that time hangs.
        disturbedAtLastSample.forEach(link -> disturbedNanos.put(link, site.now()));
        disturbedAtLastSample.clear();
        List<OperatedHost> hosts = site.hosts(); // a stopped host may start before the next sample
        for (OperatedHost from : hosts) {
            for (OperatedHost to : hosts) {
                if ((from.isUp() && from.machine.isStalled())
                        || site.world.network().isCut(from.machine.host(), to.machine.host())) {
                    disturbedAtLastSample.add(new Link(from, to));
                    disturbedAtLastSample.add(new Link(to, from));
                }
            }
        }
        disturbedAtLastSample.forEach(link -> disturbedNanos.put(link, site.now()));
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
