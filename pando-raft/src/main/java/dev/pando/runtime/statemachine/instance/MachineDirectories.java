package dev.pando.runtime.statemachine.instance;

import dev.pando.RegisteredMachine;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.SystemEnvironment;
import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Names, creates and deletes the working directories of one member's state machines. A state machine that keeps files
 * gets an empty directory for each new instance. The durable state is in the snapshot and the log, so these directories
 * can be deleted when the member starts or stops. One thread at a time uses this class.
 */
public final class MachineDirectories {

    /** Matches the names from {@link #prepare} and {@link #checkpointOf}. Nothing else is deleted. */
    private static final String OWN_NAMES = ".*-[0-9a-f]{8}(\\.checkpoint)?";

    private final Disk disk;
    private final Locator locator;
    private final @Nullable String group;
    private final Path defaultRoot;

    /** The parent of the directories, as the environment chooses it; null until a state machine needs a directory. */
    private @Nullable Path root;

    /** See {@link Environment#machineDirectory}. */
    private interface Locator {
        Path locate(Path usual) throws IOException;
    }

    public MachineDirectories(Environment environment, Path dataDirectory) {
        this(environment.disk(), environment::machineDirectory, environment.groupName(), dataDirectory);
    }

    /** Creates the directories of a member that does not run. */
    public MachineDirectories(Disk disk, @Nullable String group, Path dataDirectory) {
        this(disk, usual -> SystemEnvironment.machineDirectoryOn(disk, usual), group, dataDirectory);
    }

    private MachineDirectories(Disk disk, Locator locator, @Nullable String group, Path dataDirectory) {
        this.disk = disk;
        this.locator = locator;
        this.group = group;
        this.defaultRoot = dataDirectory.resolve(LocalFiles.FOLDER);
    }

    /** Deletes what a crash has left, even of state machines that are retired or no longer registered. */
    public void deleteLeftovers() throws IOException {
        if (LocalFiles.existsOn(disk, defaultRoot)) {
            LocalFiles.deleteMatching(defaultRoot, OWN_NAMES);
        }
    }

    /** Returns a context with an empty directory, or null if the state machine needs none. */
    public @Nullable StoreContext prepare(RegisteredMachine<?, ?> spec) throws IOException {
        if (!(spec.factory() instanceof DirectoryFactory)) {
            return null;
        }
        Path parent = root;
        if (parent == null) {
            parent = locator.locate(defaultRoot).toAbsolutePath();
            root = parent;
        }
        String name = spec.type().name().replaceAll("[^A-Za-z0-9_-]", "_");
        // At most 40 characters of the name, and then the id in hexadecimal.
        Path directory = parent.resolve("%.40s-%08x".formatted(name, spec.type().id()));
        Path emptyDirectory = LocalFiles.makeEmpty(directory);
        return new StoreContext(emptyDirectory, Optional.ofNullable(group));
    }

    /** Returns where the state machine with this working directory writes the files for a snapshot. */
    public static Path checkpointOf(Path directory) {
        return directory.resolveSibling(directory.getFileName() + ".checkpoint");
    }

    public void deleteAll() throws IOException {
        if (root != null) {
            LocalFiles.deleteMatching(root, OWN_NAMES);
        }
    }
}
