package dev.pando.runtime.statemachine;

import dev.pando.RegisteredMachine;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.runtime.env.Environment;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Names, creates and deletes the directories of one member's state machines. One thread at a time uses it. */
public final class MachineDirectories {

    private static final String OWN_NAMES = ".*-[0-9a-f]{8}(\\.checkpoint)?";

    private final Environment environment;
    private final Path usual;

    /** Null until a state machine needs a directory. */
    private @Nullable Path root;

    public MachineDirectories(Environment environment, Path dataDirectory) {
        this.environment = environment;
        this.usual = dataDirectory.resolve(LocalFiles.FOLDER);
    }

    /** Deletes what a crash has left, even of state machines that are retired or no longer registered. */
    void deleteLeftovers() throws IOException {
        if (LocalFiles.existsOn(environment.disk(), usual)) {
            LocalFiles.deleteMatching(usual, OWN_NAMES);
        }
    }

    /** Returns a context with an empty directory, or null if the state machine needs none. */
    @Nullable StoreContext prepare(RegisteredMachine<?, ?> spec) throws IOException {
        if (!(spec.factory() instanceof DirectoryFactory)) {
            return null;
        }
        Path parent = root;
        if (parent == null) {
            parent = environment.machineDirectory(usual).toAbsolutePath();
            root = parent;
        }
        String name = spec.type().name().replaceAll("[^A-Za-z0-9_-]", "_");
        Path directory = parent.resolve("%.40s-%08x".formatted(name, spec.type().id()));
        return new StoreContext(LocalFiles.makeEmpty(directory), Optional.ofNullable(environment.groupName()));
    }

    static Path checkpointOf(Path directory) {
        return directory.resolveSibling(directory.getFileName() + ".checkpoint");
    }

    void deleteAll() throws IOException {
        if (root != null) {
            LocalFiles.deleteMatching(root, OWN_NAMES);
        }
    }
}
