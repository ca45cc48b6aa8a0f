package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.Snapshot;
import dev.pando.sqlite.internal.jdbc.Backend;
import dev.pando.sqlite.internal.jdbc.Compiled;
import dev.pando.sqlite.internal.transactional.Recording;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One transaction of a connection, or one statement in auto-commit mode. Until its first write, it reads a snapshot.
 * From then on, it works on a {@link Draft}, which its commit sends to the leader. One thread uses it at a time.
 */
final class Transaction {
    private final Database database;
    private final ConnectionOptions options;
    private final Recording.State start;
    private final BooleanSupplier isCancelled;
    private final LockQueue.Claim claim;
    private final boolean keepsLock;
    private final SnapshotReads reads = new SnapshotReads();
    private final Draft draft;

    /** Whether each statement needs the write lock. */
    private boolean isLocking;

    private boolean hasWritten;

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
        this.claim = kept == null ? database.lock.new Claim() : kept;
        this.keepsLock = kept != null;
        this.isLocking = keepsLock;
        this.draft = new Draft(database, start, reads, options, this::shouldStop);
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
        return hasWritten || failure != null || reads.snapshot() != null;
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
            claim.hold(lockTimeout, /* outwaitsOthers= */ keepsLock);
        } catch (SQLException e) {
            if (hasWritten || reads.snapshot() != null) {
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
        if (hasWritten) {
            return onDraft(() -> draft.run(step)).get();
        }
        Snapshot snapshot = snapshot();
        reads.add(step);
        return step.run(snapshot.pool(), snapshot);
    }

    /** Starts a {@code SELECT}. After a write, the draft may be dropped at any time, so the whole result is read at once. */
    Backend.Opened open(String sql, List<@Nullable Object> values, long maxRows) throws SQLException {
        if (hasWritten) {
            return new Backend.Opened(
                    null, read(Step.reading(sql, values, maxRows)).rows());
        }
        beforeStatement();
        Snapshot snapshot = snapshot();
        reads.add(new StreamedRead(sql, values, maxRows));
        return new Backend.Opened(SnapshotCursor.open(snapshot, sql, values, maxRows), null);
    }

    private Snapshot snapshot() throws SQLException {
        Snapshot snapshot = reads.snapshot();
        if (snapshot == null) {
            if (!isLocking) { // the grant of the lock is a barrier too
                database.barrier(options.busyTimeout());
            }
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
            DriverService.Commit commit = onDraft(() -> draft.finish(database.lock.owner, keepMs()));
            if (commit.changes().length == 0) {
                return;
            }
            boolean isAccepted = claim.call(() -> submit(commit));
            if (isAccepted) {
                if (!keepsLock) {
                    claim.releaseAfterCommit();
                }
                return;
            }
            if (endNanos - System.nanoTime() < 0) {
                throw Errors.conflict("Other transactions kept taking the write lock, and busy_timeout has passed.");
            }
            claim.noteLoss();
        }
    }

    private long keepMs() {
        return keepsLock ? database.lock.lease.toMillis() : 0;
    }

    private boolean submit(DriverService.Commit commit) throws SQLException {
        try {
            return database.client.submit(commit, options.busyTimeout().plus(draft.replayTime()));
        } catch (RuntimeException e) {
            throw Errors.ofCommit(e);
        }
    }

    /** Rolls back whatever is not committed, and releases the lock. Open results stay readable. */
    void end() {
        try {
            draft.discard();
        } finally {
            reads.end();
            claim.noteWrites(false);
            if (!keepsLock) {
                claim.release();
            }
        }
    }
}
