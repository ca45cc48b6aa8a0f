package dev.pando.jdbc.internal.transaction;

import static dev.pando.jdbc.internal.transaction.Caller.NEVER;

import dev.pando.jdbc.internal.transaction.Caller.Stop;
import dev.pando.jdbc.internal.transaction.MemberView.Health;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one wait fails. Like SQLite, the driver applies {@code busy_timeout} and interrupts to a wait for other
 * writers. Neither ends a round trip to a healthy cluster. Immutable.
 *
 * @param lockEndNanos when a wait for other writers ends
 * @param handoverEndNanos when such a wait ends at the earliest, if it may need only a round trip
 * @param outageEndNanos when a call that has changed nothing ends, if the member cannot serve
 * @param unknownEndNanos when a wait for the outcome of a commit ends, if the member cannot serve
 */
public record Deadlines(
        long lockEndNanos,
        long handoverEndNanos,
        long queryEndNanos,
        long networkEndNanos,
        long outageEndNanos,
        long unknownEndNanos) {
    /** An idle member that keeps the lock is no busy writer, and neither is a pending commit. */
    private static final long MIN_HANDOVER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Outlasts an election. */
    private static final long MIN_OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** An unknown outcome costs the application much more than a wait. */
    private static final long MIN_UNKNOWN_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** No event marks a change of the member's health, so a wait that depends on it polls. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** What a caller waits for. */
    public enum Wait {
        /** The member's other transactions. */
        TURN,
        /** Another member that has the lock, or a pending commit. */
        WRITER,
        /** The leader's response to a request for the lock. */
        GRANT,
        /** A read barrier. */
        BARRIER,
        /** The leader's decision on a commit that was sent. */
        OUTCOME
    }

    /** Returns the deadlines of a wait that begins now. A query timeout replaces {@code busy_timeout}. */
    public static Deadlines of(Caller caller, long nowNanos) {
        long networkEndNanos = nowNanos + caller.networkNanos();
        long lockEndNanos = caller.queryEndNanos() < NEVER ? caller.queryEndNanos() : nowNanos + caller.busyNanos();
        return new Deadlines(
                Math.min(lockEndNanos, networkEndNanos),
                Math.min(nowNanos + MIN_HANDOVER_NANOS, networkEndNanos),
                caller.queryEndNanos(),
                networkEndNanos,
                nowNanos + Math.max(caller.busyNanos(), MIN_OUTAGE_NANOS),
                nowNanos + Math.max(caller.busyNanos(), MIN_UNKNOWN_NANOS));
    }

    Deadlines withoutBusyTimeout() {
        long endNanos = Math.min(queryEndNanos, networkEndNanos);
        return new Deadlines(
                endNanos, handoverEndNanos, queryEndNanos, networkEndNanos, outageEndNanos, unknownEndNanos);
    }

    /** Allows for the time in which the members repeat the statements of the awaited commits. */
    Deadlines afterReplay(long replayNanos) {
        return new Deadlines(
                lockEndNanos,
                handoverEndNanos,
                queryEndNanos,
                networkEndNanos,
                outageEndNanos,
                unknownEndNanos + replayNanos);
    }

    /** Returns why the wait must end now, or null if it continues. */
    public @Nullable Failure check(Wait wait, Stop stop, Health health, long nowNanos) {
        if (wait == Wait.OUTCOME) {
            return checkOutcome(stop, health, nowNanos);
        }
        if (stop == Stop.CANCELLED) {
            return Failure.CANCELLED;
        }
        boolean isBehindWriter = wait == Wait.TURN || wait == Wait.WRITER;
        if (stop == Stop.INTERRUPTED && (isBehindWriter || health != Health.SERVING)) {
            return Failure.INTERRUPTED;
        }
        if (isBehindWriter) {
            long endNanos = wait == Wait.TURN ? lockEndNanos : Math.max(lockEndNanos, handoverEndNanos);
            return nowNanos >= endNanos ? Failure.BUSY : null;
        }
        if (wait == Wait.GRANT && health != Health.UNAVAILABLE) {
            long roundTripEndNanos = Math.min(outageEndNanos, Math.min(queryEndNanos, networkEndNanos));
            return nowNanos >= Math.max(lockEndNanos, roundTripEndNanos) ? Failure.BUSY : null;
        }
        return checkCluster(health, nowNanos);
    }

    private @Nullable Failure checkCluster(Health health, long nowNanos) {
        if (nowNanos >= networkEndNanos) {
            return Failure.NETWORK_TIMEOUT;
        }
        if (nowNanos >= queryEndNanos) {
            return Failure.QUERY_TIMEOUT;
        }
        return nowNanos >= outageEndNanos && health != Health.SERVING ? Failure.OUTAGE : null;
    }

    /** A member that serves soon knows the outcome, so the caller waits for it even after a cancellation. */
    private @Nullable Failure checkOutcome(Stop stop, Health health, long nowNanos) {
        if (nowNanos >= networkEndNanos) {
            return Failure.NETWORK_TIMEOUT;
        }
        boolean hasGivenUp = stop == Stop.CANCELLED || nowNanos >= Math.min(queryEndNanos, unknownEndNanos);
        return hasGivenUp && health != Health.SERVING ? Failure.OUTAGE : null;
    }

    /** Returns how long a wait may sleep before its next {@link #check}. */
    public long nanosUntilCheck(Stop stop, long nowNanos) {
        long nanos = stop == Stop.NONE ? NEVER : POLL_NANOS;
        for (long endNanos : new long[] {lockEndNanos, queryEndNanos, networkEndNanos, outageEndNanos}) {
            nanos = Math.min(nanos, endNanos > nowNanos ? endNanos - nowNanos : POLL_NANOS);
        }
        return nanos;
    }
}
