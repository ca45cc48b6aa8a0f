package dev.pando.jdbc.internal.connection;

import dev.pando.Consistency;
import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.Snapshot;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.transactional.Recording;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One transaction of a connection, or one statement in auto-commit mode. Until its first write, it reads a snapshot,
 * unless it must see pending commits. From then on, it works on a {@link Draft}, which its commit sends to the leader.
 * One thread uses it at a time.
 */
final class Transaction {
    private final Database database;
    private final ConnectionOptions options;
    private final Recording.State start;
    private final BooleanSupplier isCancelled;
    private final LockQueue.Claim claim;
    private final SnapshotReads reads = new SnapshotReads();
    private Draft draft;

    /** Whether each statement needs the write lock. */
    private boolean isLocking;

    private boolean hasWritten;

    /** Whether the transaction has waited for a read barrier. */
    private boolean hasBarrier;

    /** How long the current statement waits for the write lock. */
    private Duration lockTimeout;

    /** The failure that has rolled the transaction back; null if there is none. */
    private @Nullable SQLException failure;

    /** @param kept a claim that outlasts this transaction; null if the transaction needs its own */
    Transaction(
            Database database,
            ConnectionOptions options,
            Recording.State start,
            BooleanSupplier isCancelled,
            LockQueue.@Nullable Claim kept) {
        this.database = database;
        this.options = options;
        this.start = start;
        this.lockTimeout = options.busyTimeout();
        this.isCancelled = isCancelled;
        this.claim = kept == null ? database.queue.new Claim(/* isLasting= */ false) : kept;
        this.isLocking = claim.isLasting();
        this.draft = newDraft();
    }

    private Draft newDraft() {
        return new Draft(database, start, reads, claim, options, this::shouldStop);
    }

    private boolean shouldStop() {
        claim.touch();
        return isCancelled.getAsBoolean();
    }

    /** Makes the next read take the write lock, like {@code BEGIN IMMEDIATE}. A write always takes it. */
    void lockForReads() {
        isLocking = true;
    }

    /** Takes the write lock now. */
    void lock() throws SQLException {
        lockForReads();
        beforeStatement();
    }

    /** Returns whether a statement has read or written. */
    boolean isStarted() {
        return hasWritten || failure != null || reads.snapshot() != null || draft.base() != null;
    }

    void setLockTimeout(Duration timeout) {
        lockTimeout = timeout;
    }

    private void beforeStatement() throws SQLException {
        if (failure != null) {
            throw new SQLException(
                    "The transaction has failed, so call rollback(). Cause: " + failure.getMessage(),
                    failure.getSQLState(),
                    failure);
        }
        if (isLocking) {
            holdLock();
        }
    }

    /** An application runs its transaction again after this error, so nothing of the first run may remain. */
    private void holdLock() throws SQLException {
        try {
            claim.hold(lockTimeout);
        } catch (SQLException e) {
            if (isStarted()) {
                failure = e;
                end();
            }
            throw e;
        }
    }

    /** Called by any thread. */
    void cancelWait() {
        claim.cancel();
    }

    /** Keeps the lock from expiring while the application uses its connection. */
    void noteActivity() {
        claim.touch();
    }

    /** Returns the shape of a statement, without a barrier or the lock. Returns null if that fails. */
    Compiled.@Nullable Shape tryToDescribe(String sql) throws SQLException {
        Step<Compiled.Shape> step = Step.describing(sql);
        if (failure != null) {
            return null;
        }
        if (hasWritten) {
            return onDraft(() -> draft.peek(step)).value();
        }
        Snapshot own = reads.snapshot();
        Snapshot snapshot = own != null ? own : takeSnapshot();
        try {
            return Outcome.of(step, snapshot.pool(), snapshot).value();
        } finally {
            if (own == null) {
                snapshot.removeUser();
            }
        }
    }

    <T> T read(Step<T> step) throws SQLException {
        beforeStatement();
        Optional<Outcome<T>> drafted = readDraftIfNeeded(step);
        if (drafted.isPresent()) {
            return drafted.get().get();
        }
        Snapshot snapshot = snapshot();
        reads.add(step);
        return step.run(snapshot.pool(), snapshot);
    }

    /** Starts a {@code SELECT}. A draft may be dropped at any time, so there the whole result is read at once. */
    Backend.Opened open(String sql, List<@Nullable Object> values, long maxRows) throws SQLException {
        beforeStatement();
        Optional<Outcome<Backend.Result>> drafted = readDraftIfNeeded(Step.reading(sql, values, maxRows));
        if (drafted.isPresent()) {
            return new Backend.Opened(null, drafted.get().get().rows());
        }
        Snapshot snapshot = snapshot();
        reads.add(new StreamedRead(sql, values, maxRows));
        return new Backend.Opened(SnapshotCursor.open(snapshot, sql, values, maxRows), null);
    }

    /** Returns an empty value if a snapshot has the transaction's state. */
    private <T> Optional<Outcome<T>> readDraftIfNeeded(Step<T> step) throws SQLException {
        if (!hasWritten) {
            if (!isLocking || reads.snapshot() != null) {
                return Optional.empty();
            }
            Optional<Outcome<T>> onPending = onDraft(() -> draft.runIfPending(step));
            if (onPending.isPresent()) {
                return onPending;
            }
            boolean hasSnapshot = tryToBeginSnapshot();
            if (hasSnapshot) {
                return Optional.empty();
            }
        }
        return Optional.of(onDraft(() -> draft.run(step)));
    }

    /** Returns false if the draft has shown the application another state than the applied one. */
    private boolean tryToBeginSnapshot() throws SQLException {
        Snapshot snapshot = takeSnapshot();
        Chain seen = draft.base();
        if (seen != null && !seen.tip().equals(snapshot.head)) {
            snapshot.removeUser();
            return false;
        }
        reads.begin(snapshot);
        return true;
    }

    private Snapshot snapshot() throws SQLException {
        Snapshot snapshot = reads.snapshot();
        if (snapshot == null) {
            database.barrier(options.consistency(), options.busyTimeout());
            hasBarrier = true;
            snapshot = takeSnapshot();
            reads.begin(snapshot);
        }
        return snapshot;
    }

    private Snapshot takeSnapshot() throws SQLException {
        return database.takeSnapshot(start, this::shouldStop, options.busyTimeout());
    }

    <T> T write(Step<T> step) throws SQLException {
        isLocking = true;
        beforeStatement();
        hasWritten = true;
        claim.noteWrites(true);
        return onDraft(() -> draft.run(step)).get();
    }

    /**
     * Runs and commits a write in auto-commit mode. The application sees nothing of it before the commit, so it needs no
     * lock beforehand. If it is slow, the leader rejects it, or an outdated state may have caused its error, it runs again.
     */
    <T> T writeAlone(Step<T> step) throws SQLException {
        if (claim.isLasting()) {
            return write(step);
        }
        claim.holdOrGuess(lockTimeout);
        if (claim.isGuessing()) {
            draft.markAsGuess();
        }
        long endNanos = System.nanoTime() + options.busyTimeout().toNanos();
        while (true) {
            Optional<T> result = tryAlone(step);
            draft.discard();
            draft = newDraft();
            if (result.isPresent()) {
                return result.get();
            }
            if (claim.isGranted()) {
                requireTime(endNanos);
            }
            claim.holdByGrant(lockTimeout);
        }
    }

    private <T> Optional<T> tryAlone(Step<T> step) throws SQLException {
        T result;
        Proposal proposal;
        try {
            result = draft.run(step).get();
            proposal = draft.finish();
        } catch (SQLException e) {
            boolean mayFollowFromData = !Errors.isStopOrOutage(e);
            if (Errors.isConflict(e) || (mayFollowFromData && !claim.isGranted())) {
                return Optional.empty();
            }
            throw e;
        }
        boolean isAccepted = submit(proposal);
        return isAccepted ? Optional.of(result) : Optional.empty();
    }

    /** Adds a step that has no result, and that only matters once the transaction writes. */
    void defer(Consumer<Backend> action) {
        draft.defer(action);
    }

    /** Throws only for a violated constraint, which the application may still correct. Any other failure fails the commit. */
    void checkDeferred() throws SQLException {
        if (!hasWritten || failure != null) {
            return;
        }
        Step<Boolean> check = (pool, backend) -> {
            backend.checkDeferred();
            return true;
        };
        Outcome<Boolean> outcome;
        try {
            beforeStatement();
            outcome = onDraft(() -> draft.peek(check));
        } catch (SQLException e) {
            failure = e;
            return;
        }
        outcome.get();
    }

    /** Ends the transaction if the draft cannot be used any more. */
    private <T> T onDraft(Backend.Call<T> call) throws SQLException {
        try {
            return call.run();
        } catch (SQLException e) {
            failure = e;
            end();
            throw e;
        } finally {
            claim.touch();
        }
    }

    /** Returns once the changes are durable, and this member has applied them. The caller then calls {@link #end}. */
    void commit() throws SQLException {
        if (failure != null) {
            throw failure;
        }
        long endNanos = System.nanoTime() + options.busyTimeout().toNanos();
        while (hasWritten) {
            beforeStatement();
            Proposal proposal = onDraft(draft::finish);
            if (proposal.isEmpty()) {
                break;
            }
            boolean isAccepted = submit(proposal);
            if (isAccepted) {
                return;
            }
            requireTime(endNanos);
        }
        confirmReads();
    }

    private static void requireTime(long endNanos) throws SQLException {
        if (endNanos - System.nanoTime() < 0) {
            throw Errors.conflict("Other transactions kept taking the write lock, and busy_timeout has passed.");
        }
    }

    /**
     * SQLite can reuse its write-ahead log only if no snapshot is open when the member applies a commit. The transaction
     * therefore keeps its snapshot only if it may have lost the lock, and must then check its reads again.
     */
    private boolean submit(Proposal proposal) throws SQLException {
        if (claim.isWithinLease()) {
            reads.end();
        }
        Duration timeout = options.busyTimeout().plus(proposal.replayTime());
        return claim.call(() -> Waits.awaitCommit(claim.send(proposal), timeout));
    }

    /**
     * Ends a transaction that commits no changes. The application may act on what it has read, so this returns only once
     * that state is durable, and the leader has confirmed a lock that the transaction has not requested itself.
     */
    void confirmReads() throws SQLException {
        Chain drafted = draft.base();
        Snapshot snapshot = reads.snapshot();
        Chain seen = drafted == null && snapshot != null ? new Chain(List.of(), snapshot.head) : drafted;
        if (seen == null || failure != null || !isLocking) {
            return;
        }
        draft.discard();
        boolean isConfirmed;
        if (options.consistency() == Consistency.LINEARIZABLE && !hasBarrier && claim.reliesOnClock()) {
            isConfirmed = Waits.await(claim.send(Proposal.ofReads(seen.tip())), options.busyTimeout());
        } else {
            end();
            isConfirmed = Waits.awaitPending(seen, options.busyTimeout());
        }
        if (!isConfirmed) {
            throw Errors.outdatedReads();
        }
    }

    /** Rolls back whatever is not committed, and ends the turn. Open results stay readable. */
    void end() {
        try {
            draft.discard();
        } finally {
            reads.end();
            claim.noteWrites(false);
            if (!claim.isLasting()) {
                claim.release();
            }
        }
    }
}
