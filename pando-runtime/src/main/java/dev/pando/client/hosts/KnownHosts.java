package dev.pando.client.hosts;

import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.UnknownAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The addresses of the hosts that a client was given or has learned of. All its groups share them, so each benefits from
 * what the others learn. Thread-safe.
 *
 * <p>A host counts as retired once it has kept failing while other hosts responded without naming it. A learned host is
 * then forgotten, so that a long-lived client knows what a new one would.
 */
final class KnownHosts {
    /** Beyond this number, the address that was reported longest ago is forgotten. */
    static final int MAX_LEARNED = 1_024;

    /** Longer than a host's restart, and shorter than a call's default timeout. */
    private static final long RETIRED_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** A request's timeout and a back-off. During a longer gap between two failures, the host may have been up. */
    private static final long MAX_GAP_NANOS = TimeUnit.SECONDS.toNanos(6);

    private final List<String> given;
    private final UsedClusters usedClusters = new UsedClusters();

    // Guarded by this.
    private final Set<String> learned = new LinkedHashSet<>();

    /** The known hosts that did not respond promptly when they were last asked. */
    private final Set<String> unresponsive = new HashSet<>();

    /** The known hosts that have failed since they last responded or were named. */
    private final Map<String, Outage> outages = new HashMap<>();

    private record Outage(long observedNanos, long lastFailureNanos) {
        Outage until(long nowNanos) {
            long gapNanos = Math.max(0, nowNanos - lastFailureNanos); // another thread may have read the clock later
            return new Outage(observedNanos + Math.min(gapNanos, MAX_GAP_NANOS), lastFailureNanos + gapNanos);
        }
    }

    KnownHosts(List<String> given) {
        this.given = KnownAddresses.normalize(given);
    }

    UsedClusters usedClusters() {
        return usedClusters;
    }

    List<String> given() {
        return given;
    }

    /** Returns the given addresses, then the learned ones. */
    synchronized List<String> all() {
        List<String> all = new ArrayList<>(given);
        all.addAll(learned);
        return all;
    }

    /** Records hosts that have responded, or that a host has named. */
    synchronized void learn(Collection<String> addresses) {
        for (String address : addresses) {
            outages.remove(address);
            // A roster lists port 0 for a member whose address another member has taken.
            if (!given.contains(address) && !UnknownAddress.is(address)) {
                learned.remove(address);
                learned.add(address);
            }
            if (learned.size() > MAX_LEARNED) {
                forget(learned.iterator().next());
            }
        }
    }

    /** Records hosts that did not respond at a time when others did, so that the client itself was not cut off. */
    synchronized void recordFailures(Collection<String> addresses, long nowNanos) {
        for (String address : addresses) {
            if (isKnown(address)) {
                outages.merge(address, new Outage(0, nowNanos), (earlier, first) -> earlier.until(nowNanos));
                if (isRetired(address) && !given.contains(address)) {
                    forget(address);
                }
            }
        }
    }

    /** Returns whether a host that was known has been forgotten, or would have been had it not been given. */
    synchronized boolean isRetired(String address) {
        Outage outage = outages.get(address);
        return outage == null ? !isKnown(address) : outage.observedNanos() >= RETIRED_NANOS;
    }

    synchronized boolean isUnresponsive(String address) {
        return unresponsive.contains(address);
    }

    synchronized void setUnresponsive(String address, boolean isUnresponsive) {
        if (!isUnresponsive) {
            unresponsive.remove(address);
        } else if (isKnown(address)) {
            unresponsive.add(address);
        }
    }

    private boolean isKnown(String address) {
        return given.contains(address) || learned.contains(address);
    }

    private void forget(String address) {
        learned.remove(address);
        unresponsive.remove(address);
        outages.remove(address);
    }
}
