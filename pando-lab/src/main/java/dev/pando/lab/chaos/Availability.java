package dev.pando.lab.chaos;

import dev.pando.lab.process.GapTracker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/**
 * Computes a chaos run's availability: of the seconds with a healthy majority throughout, the fraction in which a write
 * was acknowledged. A majority is healthy if its members are running and can reach each other. Not thread-safe.
 */
final class Availability {
    private static final long SECOND_NS = 1_000_000_000;

    /** Whether a majority is healthy from a given time on. */
    private record Change(long atNs, boolean healthy) {}

    private final List<Change> changes = new ArrayList<>();

    /** Records whether a majority is healthy from this time on. Times must not decrease. */
    void majorityIs(boolean healthy, long atNs) {
        changes.add(new Change(atNs, healthy));
    }

    /**
     * The measured availability.
     *
     * @param seconds the number of seconds with a healthy majority throughout
     * @param served the number of those seconds in which a write was acknowledged
     */
    record Share(int seconds, int served) {

        /** The fraction, from 0 to 1; 1 if there were no healthy seconds. */
        double value() {
            return seconds == 0 ? 1 : served / (double) seconds;
        }
    }

    /** Computes availability up to the given time, counting whole seconds only. */
    Share until(long endNs, Collection<? extends Call> calls) {
        int seconds = healthy((int) (endNs / SECOND_NS)).cardinality();
        return new Share(seconds, seconds - outagesUntil(endNs, calls).size());
    }

    /** Returns the start of each second in which a majority was healthy throughout, but no write was acknowledged. */
    List<Duration> outagesUntil(long endNs, Collection<? extends Call> calls) {
        BitSet unserved = healthy((int) (endNs / SECOND_NS));
        for (Call call : calls) {
            if (call.isAcknowledgedWrite()) {
                unserved.clear((int) (call.endNs() / SECOND_NS));
            }
        }
        return unserved.stream().mapToObj(Duration::ofSeconds).toList();
    }

    /** The longest time between two consecutive acknowledged writes; zero if there are fewer than two. */
    static Duration longestGap(Collection<? extends Call> calls) {
        long[] endsNs = calls.stream()
                .filter(Call::isAcknowledgedWrite)
                .mapToLong(Call::endNs)
                .sorted()
                .toArray();
        GapTracker gaps = new GapTracker();
        for (int i = 1; i < endsNs.length; i++) {
            gaps.submitted(endsNs[i - 1]); // clients never stop writing, so no time counts as idle
            gaps.acknowledged(endsNs[i]);
        }
        return gaps.longest();
    }

    private BitSet healthy(int seconds) {
        BitSet healthy = new BitSet();
        if (!changes.isEmpty()) {
            healthy.set(Math.min(seconds, ceiling(changes.get(0).atNs())), seconds);
        }
        for (int i = 0; i < changes.size(); i++) {
            Change change = changes.get(i);
            long toNs = i + 1 < changes.size() ? changes.get(i + 1).atNs() : seconds * SECOND_NS;
            if (!change.healthy() && toNs > change.atNs()) {
                healthy.clear((int) (change.atNs() / SECOND_NS), ceiling(toNs));
            }
        }
        return healthy;
    }

    private static int ceiling(long ns) {
        return (int) ((ns + SECOND_NS - 1) / SECOND_NS);
    }
}
