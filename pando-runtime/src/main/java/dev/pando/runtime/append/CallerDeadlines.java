package dev.pando.runtime.append;

import dev.pando.internal.command.OverloadRule;
import dev.pando.transport.Packet.Append;
import dev.pando.transport.Packet.Append.Timeouts;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * How long the callers of one append's commands wait, on the leader's clock. The node's loop changes it, and the state
 * machine loop reads it just before each handler.
 */
public final class CallerDeadlines {
    /** Replaces the timeout of a command that the {@link OverloadRule} has found late. */
    private static final int LATE = -1;

    private final long firstSequence;
    private final int count;
    private final long arrivedNanos;

    /** Each command's timeout from the arrival on. Null while no caller has stated one. */
    private volatile @Nullable AtomicIntegerArray timeoutsMs;

    CallerDeadlines(Append append, long nowNanos) {
        this.firstSequence = append.firstSequence();
        this.count = append.payloads().size();
        this.arrivedNanos = nowNanos;
        Timeouts stated = append.timeouts();
        if (stated != null) {
            shorten(stated, nowNanos);
        }
    }

    /** Takes over the timeouts of this append's commands that end sooner than the known ones. */
    void shorten(Timeouts stated, long nowNanos) {
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(waitedNanos(nowNanos));
        long first = Math.max(firstSequence, stated.firstSequence());
        long end = Math.min(
                firstSequence + count,
                stated.firstSequence() + stated.remainingMs().size());
        for (long sequence = first; sequence < end; sequence++) {
            long timeoutMs = waitedMs + stated.remainingMs().get((int) (sequence - stated.firstSequence()));
            if (timeoutMs < timeoutMs(sequence)) {
                setTimeout(sequence, (int) timeoutMs);
            }
        }
    }

    private int timeoutMs(long sequence) {
        AtomicIntegerArray all = timeoutsMs;
        return all == null ? Timeouts.NONE : all.get((int) (sequence - firstSequence));
    }

    private void setTimeout(long sequence, int timeoutMs) {
        AtomicIntegerArray all = timeoutsMs;
        if (all == null) {
            int[] none = new int[count];
            Arrays.fill(none, Timeouts.NONE);
            all = new AtomicIntegerArray(none);
            timeoutsMs = all;
        }
        all.set((int) (sequence - firstSequence), timeoutMs);
    }

    long waitedNanos(long nowNanos) {
        return nowNanos - arrivedNanos;
    }

    long timeoutNanos(long sequence) {
        int timeoutMs = timeoutMs(sequence);
        return timeoutMs == Timeouts.NONE ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    void markLate(long sequence) {
        setTimeout(sequence, LATE);
    }

    /** Returns why a command must be rejected; null if it is to run. */
    @Nullable String rejection(long sequence, long nowNanos) {
        if (timeoutMs(sequence) == LATE) {
            return OverloadRule.LATE;
        }
        return waitedNanos(nowNanos) >= timeoutNanos(sequence) ? OverloadRule.GIVEN_UP : null;
    }
}
