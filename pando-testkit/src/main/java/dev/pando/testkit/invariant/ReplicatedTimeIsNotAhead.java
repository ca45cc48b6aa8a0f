package dev.pando.testkit.invariant;

import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.testkit.history.MemberHistory;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Checks that replicated time does not run ahead of real time. Between two committed entries it may advance by at most
 * the time since the earlier one was appended, allowing for fast clocks and rounding. Code that waits for a
 * duration of replicated time can thus rely on that duration having passed.
 */
final class ReplicatedTimeIsNotAhead extends Invariant {
    private static final double FASTEST_CLOCK = 1.2;

    /** Entries carry whole milliseconds. */
    private static final int ROUNDING_MS = 1;

    private final LongSupplier nowNanos;

    /** The time at which each uncommitted entry was first seen. */
    private final Map<Place, Long> appendedNanos = new HashMap<>();

    private long lastMs;
    private long lastAppendedNanos;

    private record Place(long index, long term) {}

    ReplicatedTimeIsNotAhead(LongSupplier nowNanos) {
        this.nowNanos = nowNanos;
    }

    @Override
    public void onReady(MemberHistory member, Ready ready) {
        Ready.Persist persist = ready.persist();
        if (persist != null) {
            for (LogEntry entry : persist.entries()) {
                appendedNanos.putIfAbsent(new Place(entry.index(), entry.term()), nowNanos.getAsLong());
            }
        }
    }

    @Override
    public void onCommit(MemberHistory member, LogEntry entry) {
        long now = nowNanos.getAsLong();
        double most = FASTEST_CLOCK * (now - lastAppendedNanos) / 1e6 + ROUNDING_MS;
        check(
                entry.timeMs() - lastMs <= most,
                "%s commits %s, after one at %s ms that was appended %s ms ago",
                member,
                entry,
                lastMs,
                (now - lastAppendedNanos) / 1_000_000);
        lastMs = entry.timeMs();
        Long appended = appendedNanos.remove(new Place(entry.index(), entry.term()));
        lastAppendedNanos = appended == null ? now : appended;
    }
}
