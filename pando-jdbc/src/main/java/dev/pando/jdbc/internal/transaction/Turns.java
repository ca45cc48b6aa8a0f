package dev.pando.jdbc.internal.transaction;

import static dev.pando.jdbc.internal.transaction.Caller.NEVER;

import dev.pando.jdbc.internal.transaction.TrackedTransaction.Access;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.Freshness;
import dev.pando.jdbc.internal.transaction.TrackedTransaction.State;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives the <i>turn</i>, the right to use the member's write lock, to one transaction at a time, in order of arrival. A
 * transaction keeps its turn only by making calls, so a stalled thread loses the lock just as a dead process does.
 */
final class Turns {
    private final long leaseNanos;
    private final Set<TrackedTransaction> queue = new LinkedHashSet<>();
    /** The transaction that has the turn; null if none has. */
    private @Nullable TrackedTransaction current;
    /** When the last turn has ended. */
    private long idleSinceNanos;

    Turns(long leaseNanos) {
        this.leaseNanos = leaseNanos;
    }

    @Nullable TrackedTransaction current() {
        return current;
    }

    boolean hasWaiters() {
        return !queue.isEmpty();
    }

    List<TrackedTransaction> waiters() {
        return List.copyOf(queue);
    }

    boolean isUnused() {
        return current == null && queue.isEmpty();
    }

    long idleSinceNanos() {
        return idleSinceNanos;
    }

    /**
     * Queues a transaction. If it runs on the holder's thread, as with Hibernate's id generators, the holder cannot
     * continue. A holder that has only read therefore gives up its turn at once, and checks its reads later.
     */
    void enqueue(TrackedTransaction arriving, long nowNanos) {
        takeFromStalled(nowNanos);
        arriving.moveTo(State.QUEUED);
        TrackedTransaction holder = current;
        if (holder != null && sharesThreadWithHolder(arriving) && holder.access() != Access.WRITTEN) {
            takeFrom(holder, nowNanos);
            giveTo(arriving);
        } else {
            queue.add(arriving);
        }
    }

    /**
     * Returns whether a waiter's thread has made the holder's last statement. That need not be a deadlock, because an
     * asynchronous library continues the holder on another thread.
     */
    boolean sharesThreadWithHolder(TrackedTransaction waiter) {
        return current != null
                && current.state() == State.RUNNING
                && current.thread().equals(waiter.thread());
    }

    /** Returns whether a thread would have to wait for uncommitted writes that it has made itself. */
    boolean hasWritesOf(Object thread, long nowNanos) {
        TrackedTransaction holder = current;
        if (holder == null || holder.state() != State.RUNNING || holder.access() != Access.WRITTEN) {
            return false;
        }
        return holder.thread().equals(thread) && (nowNanos < stallNanos() || holder.isMigration());
    }

    /** Returns when the holder will have stalled, unless it makes a further call. */
    long stallNanos() {
        return current != null && current.state() == State.RUNNING ? current.usedNanos + leaseNanos : NEVER;
    }

    /** Ends the turn of a holder that has made no call for a whole lease, unless the holder is a migration. */
    void takeFromStalled(long nowNanos) {
        TrackedTransaction holder = current;
        if (holder != null && nowNanos >= stallNanos() && !holder.isMigration()) {
            takeFrom(holder, nowNanos);
        }
    }

    private void takeFrom(TrackedTransaction holder, long nowNanos) {
        if (holder.freshness == Freshness.CLOCK) {
            holder.freshness = Freshness.LAPSED;
        }
        holder.moveTo(State.IDLE);
        remove(holder, nowNanos);
    }

    /** Gives a free turn to the first waiter that may have it. */
    void giveToNext(Predicate<TrackedTransaction> isAdmitted) {
        if (current != null) {
            return;
        }
        for (TrackedTransaction waiter : queue) {
            if (isAdmitted.test(waiter)) {
                giveTo(waiter);
                return;
            }
        }
    }

    private void giveTo(TrackedTransaction next) {
        queue.remove(next);
        next.moveTo(State.LOCKING);
        current = next;
    }

    /** Ends a transaction's turn, or its wait for one. */
    void remove(TrackedTransaction leaving, long nowNanos) {
        queue.remove(leaving);
        if (leaving.equals(current)) {
            current = null;
            idleSinceNanos = nowNanos;
        }
    }
}
