package dev.pando;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * What the factory of {@link RaftOptions#machineInDirectory} needs to open a state machine.
 *
 * @apiNote Application API.
 */
public interface MachineContext {

    /**
     * Returns the state machine's own directory, as an absolute path. It holds the files of the last {@linkplain
     * FileStateMachine#checkpoint checkpoint}, or nothing. It lies in the member's data directory, or is temporary if
     * the member has none.
     */
    Path directory();

    /** Returns the name of the replica's group on a host; empty for a member with a port of its own. */
    Optional<String> group();

    /**
     * Reports corrupt files, with the same effect as if the state machine had thrown the exception. A store calls this
     * method from any thread when it finds corruption in the background, or if the application might catch the
     * exception. The call returns at once.
     */
    default void reportCorruption(CorruptStoreException corruption) {}

    /**
     * Registers a resource that Pando closes if the factory throws. A base class that opens a store calls this method,
     * because no instance exists to be closed if the constructor of its subclass fails.
     */
    default void closeIfFactoryFails(AutoCloseable resource) {}

    /**
     * Returns the files that were added, changed or deleted since Pando restored the checkpoint, relative to {@link
     * #directory}. A store calls this method before it opens its files, and throws if the factory has changed them,
     * because other members lack that change.
     *
     * @return empty unless the factory is running, and has received a checkpoint
     * @throws java.io.UncheckedIOException if the directory cannot be read
     */
    default Optional<Set<Path>> changesToCheckpoint() {
        return Optional.empty();
    }
}
