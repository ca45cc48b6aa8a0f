package dev.pando.runtime.statemachine;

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

/** A checkpoint whose state is fixed. It begins on the state machine loop, and then belongs to one other thread. */
final class PendingCheckpoint {

    final MachineUse use;
    private final Path directory;
    private final CallTracker taskCalls;
    private @Nullable Callable<Set<Path>> task;
    private @Nullable Checkpoint checkpoint;

    /** @param taskCalls the tracker of the thread that runs the task */
    PendingCheckpoint(MachineUse use, CallTracker taskCalls) {
        this.taskCalls = taskCalls;
        this.use = use;
        this.directory = MachineDirectories.checkpointOf(Objects.requireNonNull(use.machine.directory()));
    }

    void begin() {
        try {
            LocalFiles.makeEmpty(directory);
            task = Objects.requireNonNull(
                    use.machine.call(MachineCall.CHECKPOINT, () -> ((FileStateMachine<?, ?>) use.machine.machine())
                            .checkpoint(directory)),
                    "checkpoint() returned null instead of a task.");
            checkpoint = new Checkpoint(use.machine.id(), use.machine.type().name(), directory);
        } catch (Exception e) {
            throw failed(e);
        }
    }

    /** Runs the state machine's task, and adds the files to a snapshot. */
    void writeTo(FileSnapshotWriter writer, Runnable abortCheck) throws StorageException {
        Set<Path> immutable;
        try {
            immutable = runTask();
            use.check();
        } catch (Exception e) {
            use.check();
            throw failed(e);
        }
        try {
            Objects.requireNonNull(checkpoint).complete(immutable);
            writer.add(checkpoint, abortCheck);
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private Set<Path> runTask() throws Exception {
        Callable<Set<Path>> once = task;
        task = null;
        return once == null || use.isCancelled() ? Set.of() : use.call(taskCalls, MachineCall.CHECKPOINT_TASK, once);
    }

    private NotDoneException failed(Exception cause) {
        return new NotDoneException(
                "The checkpoint of state " + use.machine.type() + " failed: " + cause
                        + ". The log and the previous snapshot are unchanged.",
                cause);
    }

    /** Deletes the directory. If the snapshot failed early, first runs the task, which may have something to release. */
    void close() throws Exception {
        try {
            runTask();
        } finally {
            LocalFiles.delete(directory);
        }
    }
}
