package dev.pando.runtime.statemachine.instance;

import dev.pando.RegisteredMachine;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.env.SystemEnvironment;
import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.CleanStop;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Names, creates and deletes the working directories of one member's state machines. A state machine that keeps files
 * gets an empty directory for each new instance, unless a {@link CleanStop} has kept one. The durable state is in the
 * snapshot and the log, so these directories can be deleted when the member starts or stops. One thread at a time uses this class.
 */
public final class MachineDirectories {

    /** Matches the names from {@link #pathOf} and {@link #checkpointOf}. Nothing else is deleted. */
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
        deleteInDefaultRoot(child -> !CleanStop.existsIn(child));
    }

    /** Deletes the directories that a clean stop has kept, and that no instance has taken. */
    public void deleteKept() throws IOException {
        deleteInDefaultRoot(CleanStop::existsIn);
    }

    private void deleteInDefaultRoot(Predicate<Path> which) throws IOException {
        if (LocalFiles.existsOn(disk, defaultRoot)) {
            LocalFiles.deleteMatching(defaultRoot, which.and(MachineDirectories::hasOwnName));
        }
    }

    private static boolean hasOwnName(Path child) {
        return String.valueOf(child.getFileName()).matches(OWN_NAMES);
    }

    /** Returns a context with an empty directory, or null if the state machine needs none. */
    public @Nullable StoreContext prepare(RegisteredMachine<?, ?> spec) throws IOException {
        if (!(spec.factory() instanceof DirectoryFactory)) {
            return null;
        }
        return contextOf(LocalFiles.makeEmpty(pathOf(spec)));
    }

    public StoreContext contextOf(Path directory) {
        return new StoreContext(directory, Optional.ofNullable(group));
    }

    /** Returns the path of a state machine's directory, which may not exist. */
    public Path pathOf(RegisteredMachine<?, ?> spec) throws IOException {
        Path parent = root;
        if (parent == null) {
            parent = locator.locate(defaultRoot).toAbsolutePath();
            root = parent;
        }
        String name = spec.type().name().replaceAll("[^A-Za-z0-9_-]", "_");
        // At most 40 characters of the name, and then the id in hexadecimal.
        return parent.resolve("%.40s-%08x".formatted(name, spec.type().id()));
    }

    /** Returns whether the member's next start will find the directories. */
    public boolean arePermanent() {
        return root != null && !LocalFiles.isTemporary(root);
    }

    /** Returns where the state machine with this working directory writes the files for a snapshot. */
    public static Path checkpointOf(Path directory) {
        return directory.resolveSibling(directory.getFileName() + ".checkpoint");
    }

    /** Deletes all directories that have no {@link CleanStop}. */
    public void deleteAll() throws IOException {
        if (root != null) {
            LocalFiles.deleteMatching(root, child -> hasOwnName(child) && !CleanStop.existsIn(child));
        }
    }
}
