package dev.pando.jdbc.internal.transaction;

import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.PendingCommit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of one transaction, or of one statement in auto-commit mode. The {@link TransactionCore} makes the
 * transitions. The transaction's caller reads the state, and notes what the application has seen.
 */
public final class TrackedTransaction {
    /** Where a transaction is in its life. One transaction of a member at a time has the turn: see {@link Turns}. */
    public enum State {
        /** It has no turn, and waits for nothing: it is new, reads a snapshot, has stalled, or was rejected. */
        IDLE,
        /** It waits for its turn. */
        QUEUED,
        /** It has the turn, and waits until the member has the write lock. */
        LOCKING,
        /** It has the turn, and runs statements. */
        RUNNING,
        /** It has the turn, and waits for the decision on earlier commits. */
        BLOCKED,
        /** It waits for the decision on its own commit. */
        COMMITTING,
        /** It commits nothing, and waits for the decision on the pending commits that it has seen. */
        CONFIRMING,
        /** Its commit is accepted, or it has ended without one. */
        ENDED,
        /** It has changed nothing, and its caller receives an error. */
        FAILED,
        /** Its commit was sent, and may or may not take effect. */
        IN_DOUBT;

        private boolean mayBecome(State next) {
            return switch (this) {
                case IDLE -> next == QUEUED || next == CONFIRMING || next == ENDED || next == FAILED;
                case QUEUED -> next == LOCKING || next == FAILED;
                case LOCKING, BLOCKED -> next == RUNNING || next == FAILED;
                case RUNNING -> next != QUEUED && next != IN_DOUBT;
                case COMMITTING -> next == ENDED || next == IDLE || next == FAILED || next == IN_DOUBT;
                case CONFIRMING -> next == ENDED || next == FAILED;
                case ENDED, FAILED, IN_DOUBT -> false;
            };
        }
    }

    /** What a transaction has done so far. It only ever moves down this list. */
    public enum Access {
        NONE,
        /** It has read a snapshot without the lock. */
        SNAPSHOT,
        /** It has taken the lock, and has not written. */
        LOCKED,
        WRITTEN
    }

    /** What a statement needs before it runs. */
    public enum Need {
        LOCK,
        /** The lock, unless no other member wants it. The commit then takes the lock, or is rejected. */
        LOCK_OR_GUESS,
        /** The lock, as the leader's response to a later command confirms it. */
        GRANT
    }

    /** What shows that the transaction's state has every commit that was acknowledged before it began. */
    public enum Freshness {
        /** There is no evidence. */
        GUESS,
        /** By the member's clock, no other member can have written. The leader can still confirm that. */
        CLOCK,
        /** It was {@link #CLOCK}, but the lease may have passed since. Other writes would therefore prove nothing. */
        LAPSED,
        /** The leader has confirmed it, in its response to a later command. */
        PROVEN
    }

    /** The lock of the transaction's connection; null for an ordinary connection. */
    final @Nullable MigrationLock migration;

    Need need = Need.LOCK;
    Freshness freshness = Freshness.GUESS;
    /** The number of the first command that the member has sent since the latest statement began to wait. */
    long firstCommand;
    /** The {@linkplain MemberView#grant grant} under which it has received its {@link #freshness}; null before. */
    @Nullable Object grant;

    /** When the application last used the transaction during its turn. */
    volatile long usedNanos;
    /** The commit whose decision ends the current wait; null if the wait is for something else. */
    @Nullable PendingCommit awaited;

    private volatile State state = State.IDLE;
    private volatile Access access = Access.NONE;
    /** The call that has last waited or asked for the lock; null before the first. */
    private @Nullable Caller caller;

    private @Nullable Deadlines deadlines;
    /** The pending commits on which the results that the application has seen depend; null if there are none. */
    private @Nullable Chain seen;
    /** The durable state on which all reads of pending commits had the same results; null before the first. */
    private @Nullable Head matched;

    private @Nullable Failure failure;
    private @Nullable Throwable cause;

    public TrackedTransaction(@Nullable MigrationLock migration) {
        this.migration = migration;
    }

    public State state() {
        return state;
    }

    public Access access() {
        return access;
    }

    public Freshness freshness() {
        return freshness;
    }

    public boolean isMigration() {
        return migration != null && migration.state() != MigrationLock.State.RELEASED;
    }

    public boolean isWaiting() {
        return switch (state) {
            case QUEUED, LOCKING, BLOCKED, COMMITTING, CONFIRMING -> true;
            case IDLE, RUNNING, ENDED, FAILED, IN_DOUBT -> false;
        };
    }

    public boolean isOver() {
        State current = state;
        return current == State.ENDED || current == State.FAILED || current == State.IN_DOUBT;
    }

    /** Returns whether the transaction has ever asked for its turn. If not, the core does not know it. */
    public boolean hasAskedForTurn() {
        return caller != null;
    }

    /** Returns why a wait has ended the transaction; null if none has. */
    public @Nullable Failure failure() {
        return failure;
    }

    /** Returns the exception behind a {@link Failure#COMMAND_FAILED}; otherwise null. */
    public @Nullable Throwable cause() {
        return cause;
    }

    public Object thread() {
        return Objects.requireNonNull(caller).thread();
    }

    public Object waiter() {
        return Objects.requireNonNull(caller).waiter();
    }

    // What the application has seen

    public void note(Access done) {
        if (done.compareTo(access) > 0) {
            access = done;
        }
    }

    /** Notes that all results so far hold on top of some commits, and perhaps nowhere else. */
    public void dependOn(Chain beneath) {
        seen = beneath;
    }

    /**
     * Notes a read on top of pending commits whose result is the same on a durable state. Results from two durable
     * states may hold together only on top of those commits.
     */
    public void noteMatch(Chain beneath, Head durable) {
        if (seen != null || (matched != null && !matched.equals(durable))) {
            seen = beneath;
        }
        matched = durable;
    }

    /** Returns a transaction that only waits for the pending commits which this failed one has seen. */
    public TrackedTransaction remainder() {
        TrackedTransaction remainder = new TrackedTransaction(/* migration= */ null);
        remainder.seen = seen;
        return remainder;
    }

    /** Returns the commits that must be accepted before the transaction ends without a commit, or null. */
    @Nullable Chain seen() {
        return seen;
    }

    // Transitions

    void calledBy(Caller next) {
        caller = next;
    }

    Deadlines deadlines() {
        return Objects.requireNonNull(deadlines);
    }

    void waitUntil(Deadlines next) {
        deadlines = next;
    }

    void noteFailure(Failure reason, @Nullable Throwable exception) {
        failure = reason;
        cause = exception;
    }

    void moveTo(State next) {
        if (!state.mayBecome(next)) {
            throw new IllegalStateException("A transaction cannot go from " + state + " to " + next + ".");
        }
        state = next;
    }
}
