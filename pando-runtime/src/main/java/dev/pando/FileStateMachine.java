package dev.pando;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * A state machine whose snapshot is a directory of files. Register it with {@link RaftOptions#machineInDirectory}.
 *
 * <p>Each instance starts from the files of a checkpoint, and receives the commands after it. The state machine
 * therefore stores no applied index, and needs neither fsync nor a write-ahead log.
 *
 * <p>After a full disk, the member continues by itself only if the store keeps the system's {@code IOException}, or
 * SQLite's checked exception, among the causes of what it throws. Pando recognizes the English message.
 *
 * @param <C> the type of commands and queries
 * @param <R> the type of their results
 * @apiNote Application API.
 */
public interface FileStateMachine<C, R> extends StateMachine<C, R> {

    /**
     * Fixes the current state, and returns a task that completes a copy of it while commands continue. The task runs
     * once, on another thread, and ends before the next checkpoint begins. It is skipped or interrupted only if this
     * state machine is about to be closed. An exception from this method or the task fails only that snapshot.
     *
     * <p>The task returns the <i>immutable</i> files, as absolute paths or relative to {@code empty}. These may be hard
     * links to live files, which the state machine may delete but must never change. Pando links them instead of
     * copying them, and reads each only once. All other files must be copies. Symbolic links are not allowed.
     *
     * <p>If an immutable file changes, the next checkpoint fails. Unless data was only appended, the previous
     * checkpoint is then corrupt too, and must be repaired from another member.
     *
     * @param empty an empty directory for the copy, on the file system of {@link MachineContext#directory}. It may be
     *     deleted and created again
     */
    Callable<Set<Path>> checkpoint(Path empty) throws IOException;

    /**
     * Returns whether the store holds data that came neither from commands nor from a checkpoint. Pando calls this
     * method once after the factory has run on an empty directory. If the result is true, other members may lack
     * that data, so all members continue from one member's checkpoint. Data that the factory creates alike on every
     * member, such as a schema, does not count.
     *
     * <p>Such data is called <i>initial files</i>, and has these rules:
     *
     * <ul>
     *   <li>A new cluster starts from the initial files of its first member. If that member had none, a factory that
     *       writes some later halts the state machine.
     *   <li>If the state machine is added later, followers copy the leader's checkpoint, and calls wait until every
     *       member has it. A follower halts if only one of it and its leader has initial files. Correct the factory, or
     *       remove that member.
     *   <li>A member serves no reads, not even local ones, until it has a checkpoint or has compared its files with the
     *       leader's.
     *   <li>A restore fails if the backup has no checkpoint.
     * </ul>
     *
     * @return empty (the default) to declare nothing. The store's files then cause no halt, and the factory must create
     *     the same content on every member
     */
    default Optional<Boolean> hasInitialState() {
        return Optional.empty();
    }

    /** Called instead of {@link #checkpoint} only while the cluster is below protocol level 3. By default, it fails. */
    @Override
    default void snapshot(OutputStream out) throws IOException {
        throw new UnsupportedOperationException(
                "The checkpoints of " + getClass().getName()
                        + " need protocol level 3. The cluster reaches it once an upgraded member leads.");
    }

    /** Called only for a snapshot that was written as a stream, such as by an earlier version. By default, it fails. */
    @Override
    default void restore(InputStream in) throws IOException {
        throw new UnsupportedOperationException("The snapshot is a stream, not a checkpoint. Implement restore() in "
                + getClass().getName() + " to import it.");
    }

    /**
     * Returns the store's metrics for {@link Member#storeMetrics}, or empty (the default). The thread that collects
     * metrics calls this method, concurrently with all others and possibly after {@code close}. It must be fast.
     * Whatever it throws counts as empty.
     */
    default Optional<StoreMetrics> storeMetrics() {
        return Optional.empty();
    }
}
