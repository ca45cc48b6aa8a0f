package dev.pando.testkit.workload;

import dev.pando.CommandContext;
import dev.pando.CommandRejectedException;
import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.MachineType;
import dev.pando.QueryType;
import dev.pando.StateMachine;
import dev.pando.storage.Disk;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.situation.SituationCounter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Wraps an in-memory state machine of the workload as a {@link FileStateMachine}, so that the simulation covers Pando's
 * handling of embedded stores. Its checkpoints are real {@link StateFiles}.
 *
 * <p>A real store relies on the order of its member's calls. This class therefore reports a violation if, for example,
 * it is read in the middle of a batch, used after a failed command, or closed during a read. It also counts the rare
 * {@link Situation}s that it sees. {@link FileMachines} creates it, and all calls come on the simulation's thread.
 */
final class FileMachine<C, R> implements FileStateMachine<C, R>, ConcurrentQueryable<C, R>, AutoCloseable {
    private final FileMachines.Slot slot;
    private final QueryType<C, R> queryType;
    private final StateMachine<C, R> state;
    private final StateFiles files;
    private final SituationCounter reached;
    /** The writes since the last {@link #endBatch}. */
    private final StringBuilder batch = new StringBuilder();

    private int openReads;

    /** Whether {@link #checkpoint} has returned a task that has not run yet. */
    private boolean isCheckpointPending;

    /** Whether a batch has ended since the last checkpoint began. */
    private boolean isAheadOfCheckpoint;

    /** Whether a command has thrown anything but a rejection. The member must then discard this instance. */
    private boolean hasFailed;

    private boolean isClosed;

    FileMachine(FileMachines.Slot slot, MachineType<C, R> type, StateMachine<C, R> state, SituationCounter reached) {
        this.slot = slot;
        this.queryType = queryTypeOf(type);
        this.state = state;
        this.files = new StateFiles(slot.directory);
        this.reached = reached;
        try {
            byte[] stored = files.read();
            if (stored != null) {
                state.restore(new ByteArrayInputStream(stored));
                reached.reached(Situation.OPENED_FROM_CHECKPOINT);
            }
        } catch (IOException e) {
            slot.reportViolation("cannot be opened: " + e);
        }
    }

    static <C, R> QueryType<C, R> queryTypeOf(MachineType<C, R> type) {
        return new QueryType<>(type.commands(), type.results());
    }

    @Override
    public R apply(CommandContext context, C command) {
        addToBatch(context);
        try {
            return state.apply(context, command);
        } catch (RuntimeException | Error e) {
            hasFailed = !(e instanceof CommandRejectedException);
            throw e;
        }
    }

    @Override
    public void onDeadline(CommandContext context) {
        addToBatch(context);
        state.onDeadline(context);
    }

    private void addToBatch(CommandContext context) {
        checkUsable();
        reached.reachedIf(openReads > 0, Situation.READ_OVERLAPPED_COMMAND);
        batch.append("entry ").append(context.index()).append('\n');
    }

    @Override
    public long nextDeadlineMs() {
        checkUsable();
        return state.nextDeadlineMs();
    }

    @Override
    public void endBatch() {
        checkUsable();
        try {
            files.append(batch.toString());
        } catch (IOException e) {
            slot.reportViolation("cannot write a batch: " + e);
        }
        batch.setLength(0);
        isAheadOfCheckpoint = true;
    }

    @Override
    public R query(C query) {
        checkBetweenBatches();
        return state.query(query);
    }

    @Override
    public QueryType<C, R> queryType() {
        return queryType;
    }

    @Override
    public Read<R> beginRead(C query) {
        R resultAtStart = query(query);
        openReads++;
        return new Read<>() {
            private boolean isOpen = true;

            @Override
            public R run() {
                slot.check(isOpen, "ran a closed read");
                return resultAtStart;
            }

            @Override
            public void close() {
                slot.check(isOpen, "had a read closed twice");
                isOpen = false;
                openReads--;
            }
        };
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) throws IOException {
        slot.check(!isCheckpointPending, "began a checkpoint before the task of the previous one had run");
        ByteArrayOutputStream capturedState = new ByteArrayOutputStream();
        snapshot(capturedState);
        isCheckpointPending = true;
        isAheadOfCheckpoint = false;
        return () -> writeCheckpoint(capturedState.toByteArray(), empty);
    }

    private Set<Path> writeCheckpoint(byte[] capturedState, Path target) throws IOException {
        slot.check(isCheckpointPending && !isClosed, "ran a checkpoint's task twice, or after it was closed");
        isCheckpointPending = false;
        reached.reachedIf(slot.usableBytes() < Disk.BLOCK_BYTES, Situation.CHECKPOINT_ON_FULL_DISK);
        try {
            return files.checkpoint(capturedState, target);
        } catch (IOException e) {
            slot.reportViolation("cannot write a checkpoint: " + e);
            throw e;
        }
    }

    @Override
    public void snapshot(OutputStream out) throws IOException {
        checkBetweenBatches();
        state.snapshot(out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        checkBetweenBatches();
        state.restore(in);
    }

    private void checkBetweenBatches() {
        checkUsable();
        slot.check(batch.isEmpty(), "was read before its batch had ended");
    }

    private void checkUsable() {
        slot.check(!isClosed, "was used after it was closed");
        slot.check(!hasFailed, "was used after a command had failed");
    }

    @Override
    public void close() {
        slot.check(!isClosed, "was closed twice");
        slot.check(openReads == 0, "was closed during a read");
        reached.reachedIf(hasFailed, Situation.BATCH_DISCARDED);
        end();
    }

    /** Ends this instance with its process. */
    void crash() {
        reached.reachedIf(isAheadOfCheckpoint, Situation.CRASHED_AFTER_BATCH);
        reached.reachedIf(isCheckpointPending, Situation.CRASHED_IN_CHECKPOINT);
        end();
    }

    /** Closes the files, and frees the directory for the next instance. */
    void end() {
        try {
            files.close();
        } catch (IOException e) {
            slot.reportViolation("cannot be closed: " + e);
        }
        isClosed = true;
        slot.free();
    }
}
