package dev.pando.sqlite.internal.transactional;

import dev.pando.CommandRejectedException;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.EffectStore;
import dev.pando.sqlite.internal.changes.Spool;
import dev.pando.sqlite.internal.jdbc.Connections;
import dev.pando.sqlite.internal.transactional.engine.WriteEngine;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs handlers to learn their changes, in one SQLite transaction that never commits. If a failure ends that
 * transaction, the next handler first replays the earlier ones' changes. Runs on the leader's state machine thread.
 */
final class EvaluationTransaction {
    private static final int STEPS_PER_LIMIT_CHECK = 1_000;

    private final WriteEngine engine;
    private final RowChecks rowChecks;
    private final List<Evaluated> evaluated = new ArrayList<>();

    private boolean isOpen;

    /** Whether the transaction holds exactly the {@link #evaluated} changes. False while a handler runs. */
    private boolean isIntact;

    private boolean hasUncheckedResults;

    /** Says whether SQLite should interrupt the running statement. Null between handlers. */
    private @Nullable BooleanSupplier shouldInterrupt;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Evaluated(byte[] changes, long dateMs) {}

    private interface Work<T> {
        T run(Recorder recorder, Connections connections) throws Exception;
    }

    EvaluationTransaction(WriteEngine engine) {
        this.engine = engine;
        this.rowChecks = new RowChecks(engine);
        try {
            engine.link.interruptWhen(
                    STEPS_PER_LIMIT_CHECK, () -> shouldInterrupt != null && shouldInterrupt.getAsBoolean());
        } catch (SQLException e) {
            throw engine.link.links.failure(e);
        }
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Returns whether handlers have run, so the file needs a check for edits. A {@link Recording} checks itself. */
    boolean hasUncheckedResults() {
        return hasUncheckedResults;
    }

    byte[] evaluate(Attempt attempt, ForeignKeyCheck keyCheck, EffectStore.Update<Connection> handler)
            throws Exception {
        byte[] changes = run(
                attempt,
                keyCheck,
                /* isReadOnly= */ false,
                (recording, connections) -> {
                    HandlerScope.run(connections, connection -> {
                        handler.run(connection);
                        return true;
                    });
                    if (connections.hasUndecidedWrites()) {
                        throw new CommandRejectedException(
                                "The handler returned with uncommitted writes in a transaction that"
                                        + " it began, so nothing was changed. Commit or roll back that transaction.");
                    }
                    return recording.finish();
                });
        evaluated.add(new Evaluated(changes, attempt.dateMs()));
        isIntact = true;
        return changes;
    }

    <T> T inspect(Attempt attempt, ForeignKeyCheck keyCheck, EffectStore.Lookup<Connection, T> lookup)
            throws Exception {
        T result = run(
                attempt,
                keyCheck,
                /* isReadOnly= */ true,
                (recording, connections) -> HandlerScope.run(connections, lookup));
        isIntact = true;
        attempt.checkLimits(0);
        return result;
    }

    private <T> T run(Attempt attempt, ForeignKeyCheck keyCheck, boolean isReadOnly, Work<T> work) throws Exception {
        requireUsable();
        beginHandler();
        hasUncheckedResults = true;
        Recorder recording = new Recorder(
                engine, rowChecks, keyCheck, attempt, isReadOnly, /* spooling= */ null, this::beginHandler);
        Connections connections = new Connections(recording, engine.pool);
        T result;
        watch(recording);
        try {
            result = AbandonableRun.current()
                    .withCleanup(() -> work.run(recording, connections), () -> shouldInterrupt = null);
        } catch (Exception e) {
            if (!connections.hasFailed() && engine.isInTransaction()) {
                undoHandler();
            }
            throw e;
        }
        endHandler();
        return result;
    }

    /** Like {@link #evaluate}, for changes that are already recorded. */
    void adopt(Attempt attempt, ForeignKeyCheck keyCheck, byte[] changes, long dateMs) throws SQLException {
        try {
            engine.link.links.requireIntact();
            Recorder unused = beginRecorder(attempt, keyCheck, /* spooling= */ null);
            hasUncheckedResults = true;
            engine.replayer.replay(changes, dateMs);
            if (engine.hasForeignKeys()) {
                engine.scratch.checkDeferred();
            }
        } finally {
            shouldInterrupt = null;
        }
        keep(changes, dateMs);
    }

    /** Like {@link #adopt}, for changes that this member has checked already. */
    void repeat(byte[] changes, long dateMs) {
        requireUsable();
        beginHandler();
        engine.replayer.replay(changes, dateMs);
        keep(changes, dateMs);
    }

    /** Ends a JDBC transaction from {@link #beginAlone}, and keeps its changes for the next one to build on. */
    void keep(byte[] changes, long dateMs) {
        shouldInterrupt = null;
        endHandler();
        evaluated.add(new Evaluated(changes, dateMs));
        isIntact = true;
    }

    /** Begins a JDBC transaction, which lasts until {@link #keep} or {@link #rollBack}, and returns its recorder. */
    Recorder beginAlone(Attempt attempt, ForeignKeyCheck keyCheck, Spool.@Nullable Rule spooling) {
        requireUsable();
        return beginRecorder(attempt, keyCheck, spooling);
    }

    private void requireUsable() {
        engine.link.links.requireUnedited();
        engine.link.links.requireIntact();
    }

    private Recorder beginRecorder(Attempt attempt, ForeignKeyCheck keyCheck, Spool.@Nullable Rule spooling) {
        beginHandler();
        Recorder recording = new Recorder(
                engine, rowChecks, keyCheck, attempt, /* isReadOnly= */ false, spooling, this::beginHandler);
        watch(recording);
        return recording;
    }

    /** Lets the limits of a recorder interrupt its statements, until the next {@link #rollBack}. */
    void watch(Recorder recorder) {
        shouldInterrupt = recorder::shouldInterrupt;
    }

    /**
     * Runs work that the leader may yet commit, as the only content of a new transaction. It lasts until
     * {@link #publish} or {@link #rollBack}.
     */
    void prepare(BooleanSupplier shouldStop, Runnable work) {
        requireUsable();
        engine.scratch.lock();
        isOpen = true;
        engine.begin();
        shouldInterrupt = () -> shouldStop.getAsBoolean() && engine.isInterruptible();
        try {
            work.run();
        } finally {
            shouldInterrupt = null;
        }
    }

    /** Returns whether the transaction holds exactly the changes of this many handlers or commits, and nothing else. */
    boolean holdsExactly(int count) {
        return isOpen && isIntact && engine.isInTransaction() && evaluated.size() == count;
    }

    /** Notes that the caller has checked the file for edits. */
    void noteChecked() {
        hasUncheckedResults = false;
    }

    /**
     * Lets a transaction that was {@linkplain #prepare prepared}, or has only {@linkplain #adopt adopted} changes,
     * continue as an ordinary one, which its owner commits.
     */
    void publish() {
        isIntact = false;
        evaluated.clear();
        engine.scratch.unlock();
        isOpen = false;
    }

    private void beginHandler() {
        if (!isOpen) {
            engine.scratch.lock();
            isOpen = true;
            engine.begin();
        } else if (!isIntact || !engine.isInTransaction()) {
            isIntact = false;
            engine.rollBack();
            engine.begin();
            evaluated.forEach(earlier -> engine.replayer.replay(earlier.changes, earlier.dateMs));
        }
        isIntact = false;
        engine.control("SAVEPOINT pando_handler");
    }

    private void undoHandler() {
        engine.control("ROLLBACK TO pando_handler");
        engine.schema.undone();
        endHandler();
        isIntact = true;
    }

    private void endHandler() {
        engine.control("RELEASE pando_handler");
        engine.resetSettings();
    }

    void rollBack() {
        if (isOpen) {
            isIntact = false;
            shouldInterrupt = null;
            hasUncheckedResults = false;
            evaluated.clear();
            engine.rollBack();
            engine.scratch.unlock();
            isOpen = false;
        }
    }
}
