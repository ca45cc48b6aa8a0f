package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.transactional.StagedChanges;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link StagedCommit} on the writing connection before it is published, on a thread of its own. The state machine
 * thread stays free meanwhile, so reads of the old state continue. Like a draft, the open transaction is only a cache:
 * it gives way to any other use of the connection, and a member that lacks it runs the changes when they are published.
 * Thread-safe.
 */
final class Preparation implements Drafter {
    enum State {
        /** It has not ended yet, and may not have begun. */
        RUNNING,
        /** The changes are in the connection. */
        READY,
        /** The changes cannot be run on this member. */
        FAILED,
        /** It has given way to another use of the connection. */
        DROPPED
    }

    final StagedCommit staged;

    private final SharedWriter writer;
    private final StagedChanges changes;
    private final Progress progress;

    private volatile State state = State.RUNNING;
    private volatile @Nullable Throwable failure;
    private volatile boolean isCancelled;
    private volatile long nanos;

    Preparation(StagedCommit staged, SharedWriter writer, StagedChanges changes, Progress progress) {
        this.staged = staged;
        this.writer = writer;
        this.changes = changes;
        this.progress = progress;
    }

    State state() {
        return state;
    }

    /** Returns the reason for the state {@link State#FAILED}. */
    @Nullable Throwable failure() {
        return failure;
    }

    /** Returns how long the changes have run, once they are ready. */
    long nanos() {
        return nanos;
    }

    void run() {
        try {
            Optional<Boolean> _ = writer.lendTo(this, new Chain(List.of(), staged.base()), (_, beneath, _) -> {
                if (isCancelled || !beneath.tip().equals(staged.base())) {
                    throw new Stopped();
                }
                long startNanos = System.nanoTime();
                prepare();
                nanos = System.nanoTime() - startNanos;
                state = State.READY;
                return true;
            });
        } catch (Stopped e) {
            state = State.DROPPED;
        } catch (SQLException | RuntimeException | OutOfMemoryError e) {
            failure = e;
            state = State.FAILED;
        }
    }

    /** SQLite reports an interrupted statement as an error, which must not count as a failure of the changes. */
    private void prepare() throws Stopped {
        try {
            changes.prepare(staged.chunks(), staged.dateMs(), this::shouldStop);
        } catch (RuntimeException e) {
            if (shouldStop()) {
                throw new Stopped();
            }
            throw e;
        }
    }

    private boolean shouldStop() {
        progress.step();
        return isCancelled || writer.isWanted() || writer.isClosed();
    }

    /** Makes the preparation stop soon, or never begin. What it has completed stays in the connection. */
    void cancel() {
        isCancelled = true;
    }

    @Override
    public void beforeDrop() {
        state = State.DROPPED;
    }

    @Override
    public void whileWaiting(long waitedNanos) throws Stopped {
        if (isCancelled) {
            throw new Stopped();
        }
    }

    /** Ends a preparation that is no longer needed, or that must give way. */
    static final class Stopped extends SQLException {
        private static final long serialVersionUID = 1;
    }
}
