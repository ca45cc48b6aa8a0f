package dev.pando.runtime.statemachine.instance;

import dev.pando.FileStateMachine;
import dev.pando.NotDoneException;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.Checkpoint;
import dev.pando.storage.snapshot.FileSnapshotWriter;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * One checkpoint while it is being taken. A <em>checkpoint</em> is the set of files that a {@link FileStateMachine}
 * contributes to a snapshot. It is taken in three steps, so that commands wait only for the first:
 *
 * <ol>
 *   <li>{@link #begin} runs on the state machine loop. The state machine fixes its state, and returns a task.
 *   <li>{@link #writeTo} may run on another thread. It runs that task, which completes the files.
 *   <li>{@link #close} follows on the same thread, even after a failure.
 * </ol>
 */
public final class PendingCheckpoint {

    final MachineUse use;
    private final Path directory;
    private final CallTracker taskCalls;
    /** The state machine's task, while it has yet to run; otherwise null. */
    private @Nullable Callable<Set<Path>> task;

    private @Nullable Checkpoint checkpoint;

    /** @param taskCalls the tracker of the thread that runs the task */
    public PendingCheckpoint(MachineUse use, CallTracker taskCalls) {
        this.taskCalls = taskCalls;
        this.use = use;
        this.directory = MachineDirectories.checkpointOf(Objects.requireNonNull(use.machine.directory()));
    }

    public void begin() {
        try {
            LocalFiles.makeEmpty(directory);
            FileStateMachine<?, ?> store = (FileStateMachine<?, ?>) use.machine.machine();
            task = use.machine.call(MachineCall.CHECKPOINT, () -> store.checkpoint(directory));
            Objects.requireNonNull(task, "checkpoint() returned null instead of a task.");
            checkpoint = new Checkpoint(use.machine.id(), use.machine.type().name(), directory);
        } catch (Exception e) {
            throw failed(e);
        }
    }

    /** Runs the state machine's task, and adds the files to a snapshot. */
    public void writeTo(FileSnapshotWriter writer, Runnable abortCheck) throws StorageException {
        Set<Path> immutableFiles;
        try {
            immutableFiles = runTask();
            use.check();
        } catch (Exception e) {
            use.check(); // if a cancellation has caused the failure, report the cancellation
            throw failed(e);
        }
        try {
            Objects.requireNonNull(checkpoint).complete(immutableFiles);
            writer.add(checkpoint, abortCheck);
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Runs the task at most once. Returns the files that the state machine will never change. */
    private Set<Path> runTask() throws Exception {
        Callable<Set<Path>> pendingTask = task;
        task = null;
        if (pendingTask == null || use.isCancelled()) {
            return Set.of();
        }
        return use.call(taskCalls, MachineCall.CHECKPOINT_TASK, pendingTask);
    }

    private NotDoneException failed(Exception cause) {
        return new NotDoneException(
                "The checkpoint of state " + use.machine.type() + " failed: " + cause
                        + ". The log and the previous snapshot are unchanged.",
                cause);
    }

    /** Deletes the directory. If the snapshot failed early, first runs the task, which may have something to release. */
    public void close() throws Exception {
        try {
            runTask();
        } finally {
            LocalFiles.delete(directory);
        }
    }
}
