package dev.pando.runtime.statemachine.instance;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The {@link MachineContext} that the factory of a state machine with files receives. There is one for each instance.
 * Besides the directory, it holds the first corruption that the instance's <em>store</em> (its embedded database) has
 * found in its files. {@code StoreRepair} then rebuilds the instance. Thread-safe.
 */
public final class StoreContext implements MachineContext {
    /** Bounds the search for a cause, because causes may form a cycle. */
    private static final int MAX_CAUSES = 32;

    private final Path directory;
    private final Optional<String> group;
    private final CompletableFuture<CorruptStoreException> corruption = new CompletableFuture<>();

    /**
     * The files that were restored from a snapshot into the directory, as they were before the factory ran. Null unless
     * the factory is opening such files.
     */
    private volatile @Nullable Map<Path, LocalFiles.Stamp> checkpoint;

    public StoreContext(Path directory, Optional<String> group) {
        this.directory = directory;
        this.group = group;
    }

    /** Returns the corruption that has caused a failure, or null if it has another cause. */
    static @Nullable CorruptStoreException corruptionIn(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof CorruptStoreException found) {
                return found;
            }
            cause = cause.getCause();
        }
        return null;
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public Optional<String> group() {
        return group;
    }

    @Override
    public void reportCorruption(CorruptStoreException found) {
        corruption.complete(Objects.requireNonNull(found, "corruption"));
    }

    /** Notes that the directory holds a checkpoint, which the factory has not seen yet. */
    public void recordCheckpoint() throws IOException {
        checkpoint = LocalFiles.stamps(directory);
    }

    void forgetCheckpoint() {
        checkpoint = null;
    }

    @Override
    public Optional<Set<Path>> changesToCheckpoint() {
        Map<Path, LocalFiles.Stamp> restored = checkpoint;
        try {
            return restored == null ? Optional.empty() : Optional.of(LocalFiles.changedSince(restored, directory));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns what to report for a failure of the state machine, and records any corruption among its causes. A corrupt
     * store may fail in any way, so known corruption is reported in place of every failure that is not fatal to the
     * JVM.
     */
    public Throwable explain(Throwable failure) {
        CorruptStoreException cause = corruptionIn(failure);
        if (cause != null) {
            reportCorruption(cause);
        }
        boolean blamesCorruption = corruption.isDone() && !HostedMachine.isFatal(failure);
        return blamesCorruption ? corruption.join() : failure;
    }

    @Nullable CorruptStoreException corruption() {
        return corruption.isDone() ? corruption.join() : null;
    }

    /** Runs a task once, on the thread that reports the corruption. */
    public void whenCorrupt(Runnable task) {
        CompletableFuture<?> unused = corruption.thenRun(task);
    }
}
