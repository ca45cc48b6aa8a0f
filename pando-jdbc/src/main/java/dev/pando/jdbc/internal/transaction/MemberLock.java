package dev.pando.jdbc.internal.transaction;

import static dev.pando.jdbc.internal.transaction.Caller.NEVER;

import dev.pando.internal.service.Attendance;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverService.Afterwards;
import dev.pando.jdbc.internal.store.PendingCommit;
import dev.pando.jdbc.internal.store.WriteLock;
import dev.pando.jdbc.internal.transaction.Commands.Sent;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Requests, renews and releases the replicated {@link WriteLock} for this member, and tracks its <i>place</i> in the
 * lock's queue. The member keeps the lock between its transactions, so that they need no request of their own.
 *
 * <p>A kept lock rests on clocks, so the leader still checks each transaction: one that commits without a write waits
 * for a read barrier. A rollback skips this check, and so does a transaction that has been idle for half a lease.
 * Between statements, only a migration renews the lock, because a thread that hangs in a transaction must not block all
 * writers.
 */
final class MemberLock {
    private static final int RENEWALS_PER_LEASE = 3;
    /** For how long after its grant the member starts further transactions while another member waits. */
    private static final long SHARE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A member that is paused or cut off must not lose a migration's lock. If it crashes, the leader notices that. */
    private static final int LEASES_OF_MIGRATION = 60;

    /** How long the member trusts a confirmation: less than a leader waits before it takes a dead member's lock. */
    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(Attendance.GONE_AFTER_MS) * 5 / 6;

    enum State {
        /** The member is not in the queue, once the leader has received all its commands. */
        FREE,
        /** A command is in flight that gives the member a place. The applied lock may show an earlier place. */
        REQUESTED,
        /** The member waits behind others, as far as it has applied the log. */
        QUEUED,
        /** The member has the lock, as far as it has applied the log. */
        HELD,
        /** A command was rejected or has failed, so the member may or may not be in the queue. */
        UNCERTAIN
    }

    private final String owner;
    private final long leaseNanos;
    private final MemberView view;
    private final Commands commands;

    private State state = State.FREE;
    /** The lease that the member's commands ask for. */
    private long wantedLeaseMs;
    /** The number of the command that has last changed the member's place. Earlier responses are outdated. */
    private long placeCommand;
    /** The number of the latest command by which the leader has confirmed that place. */
    private long confirmedCommand;
    /** When that command was sent; null before the first. */
    private @Nullable Long confirmedSentNanos;

    /** When the latest command was sent that renews the lease. */
    private long renewedNanos;

    private long heldSinceNanos;

    /** Whether another member or a handler has held the lock since the end of this member's latest turn. */
    private boolean wasHeldByOther;
    /** When the holder's lease may have passed. Only a later request removes a holder that has expired. */
    private long retryNanos;

    MemberLock(String owner, long leaseNanos, MemberView view, Commands commands) {
        this.owner = owner;
        this.leaseNanos = leaseNanos;
        this.view = view;
        this.commands = commands;
        this.wantedLeaseMs = TimeUnit.NANOSECONDS.toMillis(leaseNanos);
    }

    State state() {
        return state;
    }

    /** Returns whether the leader has confirmed the lock in response to a given command, or to a later one. */
    boolean isHeldSince(long command) {
        return state == State.HELD && confirmedCommand >= command;
    }

    /** Returns whether the lease has not expired. The leader counts it from a later moment, and half is a margin. */
    boolean isWithinLease(long nowNanos) {
        return isConfirmedWithin(leaseNanos / 2, nowNanos);
    }

    /** Returns whether, by this member's clock, no other one can have the lock, even if this one is cut off. */
    boolean isCertain(long nowNanos) {
        return isConfirmedWithin(Math.min(leaseNanos / 2, RECENT_NANOS), nowNanos);
    }

    private boolean isConfirmedWithin(long nanos, long nowNanos) {
        return confirmedSentNanos != null && nowNanos - confirmedSentNanos < nanos;
    }

    /** Returns whether the applied lock names this member, whatever commands are in flight. */
    boolean isAppliedHolder() {
        return view.lock().holder().equals(owner);
    }

    void noteOwnTurn() {
        wasHeldByOther = false;
    }

    boolean isWantedByOthers() {
        return view.lock().isWantedByOthers(owner);
    }

    /**
     * Decides what becomes of the lock after a transaction. Members that use it in turn at a low rate release it, because
     * taking it from an idle holder costs one more commit.
     *
     * @param hasWaiters whether further transactions of this member wait
     */
    Afterwards afterTransaction(boolean hasWaiters, PendingCommits pending, long nowNanos) {
        if (isWantedByOthers()) {
            boolean hasTime = state == State.HELD && nowNanos - heldSinceNanos < SHARE_NANOS;
            return hasWaiters && hasTime ? Afterwards.KEEP : Afterwards.PASS;
        }
        boolean isOnlyUser = !wasHeldByOther && pending.areLatest(view.head());
        return hasWaiters || isOnlyUser ? Afterwards.KEEP : Afterwards.RELEASE;
    }

    // Commands

    /** Requests the lock, unless the member must first wait for a response, or for the holder's lease. */
    void request(long nowNanos) {
        if (state == State.REQUESTED || (state == State.QUEUED && nowNanos < retryNanos)) {
            return;
        }
        changePlace(State.REQUESTED, sendLock(nowNanos));
    }

    /** Returns when {@link #request} will send a command, if the member waits behind others. */
    long retryNanos() {
        return state == State.QUEUED ? retryNanos : NEVER;
    }

    long renewalNanos() {
        return renewedNanos + leaseNanos / RENEWALS_PER_LEASE;
    }

    void renewIfDue(long nowNanos) {
        if (state == State.HELD && nowNanos >= renewalNanos()) {
            sendLock(nowNanos);
        }
    }

    private Sent sendLock(long nowNanos) {
        renewedNanos = nowNanos;
        return commands.send(new DriverService.Lock(owner, wantedLeaseMs), nowNanos);
    }

    /** Gives up the lock, or the place in its queue. */
    void release(long nowNanos) {
        if (state != State.FREE) {
            changePlace(State.FREE, commands.send(new DriverService.Unlock(owner), nowNanos));
        }
    }

    /** Adds a commit to the commands that are held back. */
    PendingCommit commit(Proposal proposal, Afterwards afterwards, long nowNanos) {
        DriverService.Commit commit = proposal.toCommit(owner, afterwards, wantedLeaseMs);
        PendingCommit pending = new PendingCommit(commit, proposal.workNanos());
        Sent sent = commands.holdBack(commit, pending, nowNanos);
        renewedNanos = nowNanos;
        if (afterwards == Afterwards.RELEASE) {
            changePlace(State.FREE, sent);
        } else if (afterwards == Afterwards.PASS || state != State.HELD) {
            changePlace(State.REQUESTED, sent);
        }
        return pending;
    }

    private void changePlace(State next, Sent command) {
        state = next;
        placeCommand = command.number();
    }

    /** Makes the next command ask for a long lease. Each of the migration's commits therefore has one. */
    void beginMigration() {
        wantedLeaseMs = LEASES_OF_MIGRATION * TimeUnit.NANOSECONDS.toMillis(leaseNanos);
    }

    /** Returns to the ordinary lease. Only a release replaces a long one that waits in the queue, too. */
    void endMigration(long nowNanos) {
        wantedLeaseMs = TimeUnit.NANOSECONDS.toMillis(leaseNanos);
        release(nowNanos);
    }

    // Responses

    /** Returns whether a command concerns the member's present place. */
    boolean isCurrent(Sent sent) {
        return sent.number() >= placeCommand && !(sent.command() instanceof DriverService.Unlock);
    }

    /** @param holderNanos the rest of the holder's lease */
    void confirmed(Sent sent, long holderNanos, long nowNanos) {
        if (!isCurrent(sent) || state == State.FREE) {
            return;
        }
        confirmedCommand = sent.number();
        confirmedSentNanos = sent.sentNanos();
        retryNanos = nowNanos + Math.min(holderNanos, leaseNanos); // the next holder may have a shorter lease
        if (state != State.HELD) {
            state = State.QUEUED; // until the applied lock shows more
        }
    }

    void failed(Sent sent) {
        if (isCurrent(sent)) {
            state = State.UNCERTAIN;
        }
    }

    /** Follows the applied lock, which also shows a grant or a loss that no response announces. */
    void followApplied(long nowNanos) {
        WriteLock applied = view.lock();
        wasHeldByOther |= !applied.activeHolder().isEmpty() && !applied.holder().equals(owner);
        if (state != State.QUEUED && state != State.HELD) {
            return;
        }
        if (applied.holder().equals(owner)) {
            if (state == State.QUEUED) {
                heldSinceNanos = nowNanos;
            }
            state = State.HELD;
        } else if (applied.queue().stream().noneMatch(request -> request.owner().equals(owner))) {
            state = State.UNCERTAIN; // a renewal in flight would put the member back
        } else {
            state = State.QUEUED;
            followHandlers(applied, nowNanos);
        }
    }

    /** A turn of the handlers has a shorter lease than the one for which this member may have been waiting. */
    private void followHandlers(WriteLock applied, long nowNanos) {
        if (WriteLock.areHandlers(applied.holder())) {
            long turnMs = applied.activeHolder().isEmpty() ? 0 : applied.expiresMs() - applied.sinceMs();
            retryNanos = Math.min(retryNanos, nowNanos + TimeUnit.MILLISECONDS.toNanos(turnMs));
        }
    }
}
