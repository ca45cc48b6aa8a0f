package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One replica's disk. Within {@link #defer}, small writes to files that were already open go to the page cache and to
 * the journal, and their syncs complete with the journal's. Those files are the vote and the active segment, whose
 * names are durable. Everything else bypasses the journal. Thread-safe.
 */
public final class JournaledDisk implements Disk, DeferredSync {
    /** From this average size on, writing twice costs more than an fsync, so block files are written directly. */
    private static final int LARGE_WRITE_BYTES = 64 << 10;

    /** Writes count as large until they drop below 1/n of that, because each switch costs several fsyncs. */
    private static final int HYSTERESIS_DIVISOR = 4;

    /** The newest write has this share, 1/n, in the average. */
    private static final int SMOOTHING = 8;

    private final Disk disk;
    private final FreeSpace freeSpace;
    private final Path directory;
    private final ReplicaWrites writes;
    private final Write recovery;
    private final List<JournaledFile> open = new CopyOnWriteArrayList<>();

    /** The thread that is inside {@link #defer}, if any. */
    private volatile @Nullable Thread deferring;

    /** The number of calls of {@link #defer} so far. */
    private volatile long deferredWrites;

    // These belong to the loop that calls defer().
    private int averageBytes;
    private boolean areWritesLarge;

    /** @param recovery brings the replica's files up to date, or throws why it must not start */
    JournaledDisk(Disk disk, FreeSpace freeSpace, Path directory, ReplicaWrites writes, Write recovery) {
        this.disk = disk;
        this.freeSpace = freeSpace;
        this.directory = directory;
        this.writes = writes;
        this.recovery = recovery;
    }

    static Path canonical(Path path) {
        return path.toAbsolutePath().normalize();
    }

    Path directory() {
        return directory;
    }

    ReplicaWrites writes() {
        return writes;
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // one loop calls this method
    public void defer(Write write, Executor loop, Runnable onDurable, Consumer<IOException> onFailure)
            throws IOException {
        deferredWrites++;
        deferring = Thread.currentThread();
        try {
            write.run();
        } finally {
            deferring = null;
        }
        complete(loop, onDurable, onFailure);
    }

    private void complete(Executor loop, Runnable onDurable, Consumer<IOException> onFailure) {
        try {
            if (!writes.isDurable(() -> loop.execute(() -> complete(loop, onDurable, onFailure)))) {
                return;
            }
        } catch (IOException e) {
            onFailure.accept(e);
            return;
        }
        onDurable.run();
    }

    /** Returns whether the calling thread is inside a deferred write with a higher number. */
    boolean isDeferringAfter(long number) {
        return Thread.currentThread().equals(deferring) && deferredWrites > number;
    }

    /** Counts a write to a block file, and returns whether recent ones were large. */
    boolean areWritesLarge(int bytes) {
        averageBytes += (Math.min(bytes, JournalRecord.MAX_WRITE_BYTES) - averageBytes) / SMOOTHING;
        boolean wereLarge = areWritesLarge;
        areWritesLarge = averageBytes >= LARGE_WRITE_BYTES / (wereLarge ? HYSTERESIS_DIVISOR : 1);
        if (areWritesLarge && !wereLarge) {
            writes.report(JournalEvent.BYPASSED);
        }
        return areWritesLarge;
    }

    @Override
    public File open(Path path) throws IOException {
        return track(path, disk.open(path), false, deferredWrites);
    }

    @Override
    public File openBlocks(Path path) throws IOException {
        return track(path, disk.openBlocks(path), true, deferredWrites);
    }

    @Override
    public File openToCheck(Path path) throws IOException {
        return track(path, disk.openToCheck(path), false, Long.MAX_VALUE);
    }

    /** The file is never journaled, because its name may not be durable. */
    @Override
    public File create(Path path) throws IOException {
        writes.beforeDirectChange(canonical(path));
        return track(path, disk.create(path), false, Long.MAX_VALUE);
    }

    private File track(Path path, File file, boolean isInBlocks, long lastDirectWrite) {
        JournaledFile tracked = new JournaledFile(this, writes, canonical(path), file, isInBlocks, lastDirectWrite);
        open.add(tracked);
        return tracked;
    }

    void closed(JournaledFile file) {
        open.remove(file);
    }

    @Override
    public boolean link(Path existing, Path link) throws IOException {
        return disk.link(existing, link);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        beforeNameChange(from);
        beforeNameChange(to);
        disk.rename(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        beforeNameChange(path);
        disk.delete(path);
    }

    private void beforeNameChange(Path path) throws IOException {
        Path changed = canonical(path);
        writes.beforeDirectChange(changed);
        for (JournaledFile file : open) {
            if (file.path.startsWith(changed)) {
                file.loseName();
            }
        }
    }

    @Override
    public void syncDirectory(Path path) throws IOException {
        writes.barrier();
        disk.syncDirectory(path);
    }

    /** Also recovers the replica from an earlier failure, since it locks its directory before it reads anything. */
    @Override
    public Lock lock(Path file) throws IOException {
        Lock lock = disk.lock(file);
        try {
            recovery.run();
            return lock;
        } catch (IOException | RuntimeException | Error e) {
            lock.close();
            throw e;
        }
    }

    @Override
    public void createDirectories(Path path) throws IOException {
        disk.createDirectories(path);
    }

    @Override
    public List<String> list(Path path) throws IOException {
        return disk.list(path);
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return disk.exists(path);
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        return freeSpace.usableBytes(path);
    }

    @Override
    public @Nullable Object fileKey(Path path) throws IOException {
        return disk.fileKey(path);
    }

    @Override
    public boolean canCreateSibling(Path path) throws IOException {
        return disk.canCreateSibling(path);
    }
}
