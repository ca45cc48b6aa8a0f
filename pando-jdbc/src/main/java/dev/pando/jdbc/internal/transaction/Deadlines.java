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
 * @param busyNanos how long the caller waits for other writers, unless it has a query timeout
 * @param replayNanos how long the members may need to repeat the statements of the awaited commits
 */
public record Deadlines(Caller caller, long startNanos, long busyNanos, long replayNanos) {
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
        /** The leader's confirmation of what a transaction without changes has seen. */
        CONFIRMATION,
        /** The leader's decision on the caller's own changes. */
        OUTCOME
    }

    /** Returns the deadlines of a wait that begins now. */
    public static Deadlines of(Caller caller, long nowNanos) {
        return new Deadlines(caller, nowNanos, caller.busyNanos(), 0);
    }

    Deadlines withoutBusyTimeout() {
        return new Deadlines(caller, startNanos, NEVER, replayNanos);
    }

    Deadlines afterReplay(long nanos) {
        return new Deadlines(caller, startNanos, busyNanos, nanos);
    }

    private long networkEndNanos() {
        return startNanos + caller.networkNanos();
    }

    /** A query timeout replaces {@code busy_timeout}. */
    private long lockEndNanos() {
        long endNanos = caller.queryEndNanos() < NEVER ? caller.queryEndNanos() : startNanos + busyNanos;
        return Math.min(endNanos, networkEndNanos());
    }

    /** Returns when a call that has changed nothing ends, if the member cannot serve. */
    private long outageEndNanos() {
        return startNanos + Math.max(caller.busyNanos(), MIN_OUTAGE_NANOS);
    }

    /** Returns why the wait must end now, or null if it continues. */
    public @Nullable Failure check(Wait wait, Stop stop, Health health, long nowNanos) {
        if (stop == Stop.CANCELLED && wait != Wait.OUTCOME) {
            return Failure.CANCELLED;
        }
        return switch (wait) {
            case TURN -> checkWriters(lockEndNanos(), stop, nowNanos);
            case WRITER -> {
                long handoverEndNanos = Math.min(startNanos + MIN_HANDOVER_NANOS, networkEndNanos());
                yield checkWriters(Math.max(lockEndNanos(), handoverEndNanos), stop, nowNanos);
            }
            case GRANT, BARRIER -> checkRoundTrip(wait, stop, health, nowNanos);
            case CONFIRMATION, OUTCOME -> checkDecision(stop, health, nowNanos);
        };
    }

    private static @Nullable Failure checkWriters(long endNanos, Stop stop, long nowNanos) {
        if (stop == Stop.INTERRUPTED) {
            return Failure.INTERRUPTED;
        }
        return nowNanos >= endNanos ? Failure.BUSY : null;
    }

    private @Nullable Failure checkRoundTrip(Wait wait, Stop stop, Health health, long nowNanos) {
        if (stop == Stop.INTERRUPTED && health != Health.SERVING) {
            return Failure.INTERRUPTED;
        }
        if (wait == Wait.GRANT && health != Health.UNAVAILABLE) { // other writers' work delays the response
            long endNanos = Math.min(outageEndNanos(), Math.min(caller.queryEndNanos(), networkEndNanos()));
            return nowNanos >= Math.max(lockEndNanos(), endNanos) ? Failure.BUSY : null;
        }
        if (nowNanos >= networkEndNanos()) {
            return Failure.NETWORK_TIMEOUT;
        }
        if (nowNanos >= caller.queryEndNanos()) {
            return Failure.QUERY_TIMEOUT;
        }
        return nowNanos >= outageEndNanos() && health != Health.SERVING ? Failure.OUTAGE : null;
    }

    /** A healthy cluster soon decides a commit, so even a caller that has given up waits for that. */
    private @Nullable Failure checkDecision(Stop stop, Health health, long nowNanos) {
        if (nowNanos >= networkEndNanos()) {
            return Failure.NETWORK_TIMEOUT;
        }
        long waitedNanos = nowNanos - startNanos - replayNanos;
        boolean hasGivenUp = stop == Stop.CANCELLED || nowNanos >= caller.queryEndNanos();
        if (health == Health.SERVING) {
            return hasGivenUp && waitedNanos >= MIN_OUTAGE_NANOS ? Failure.OUTAGE : null;
        }
        return hasGivenUp || waitedNanos >= Math.max(caller.busyNanos(), MIN_UNKNOWN_NANOS) ? Failure.OUTAGE : null;
    }

    /** Returns how long a wait may sleep before its next {@link #check}. */
    public long nanosUntilCheck(Stop stop, long nowNanos) {
        long firstEndNanos = Math.min(lockEndNanos(), outageEndNanos());
        boolean polls = stop != Stop.NONE || nowNanos >= firstEndNanos;
        return polls ? POLL_NANOS : firstEndNanos - nowNanos;
    }
}
