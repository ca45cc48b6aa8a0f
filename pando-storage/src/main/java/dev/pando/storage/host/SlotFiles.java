package dev.pando.storage.host;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.DurableFiles;
import dev.pando.storage.files.SharedFile;
import dev.pando.storage.host.SlotFormat.Copy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Two files with the same fixed-size slots. A commit writes and fsyncs the first file and then the second, so neither a
 * crash nor the corruption of one file takes a slot back. Slot 0 holds the number of slots, which reveals a truncation.
 *
 * <p>Thread-safe. Threads that wait at the same time share a commit. The monitor is never held during a commit.
 */
final class SlotFiles implements AutoCloseable {
    private static final List<String> NAMES = List.of("0.packed", "1.packed");
    private static final int MAX_GROWTH_SLOTS = 128;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final Path directory;
    private final List<SharedFile> files = new ArrayList<>();

    // All guarded by this.
    private Map<Long, ByteBuffer> staged = new TreeMap<>();
    private long lastVersion;
    private long durableVersion;
    private boolean isWriting;
    private @Nullable StorageException failure;

    /** Includes slot 0. Changed only by {@link #grow}. */
    private volatile int count;

    private SlotFiles(Path directory) {
        this.directory = directory;
    }

    static List<Path> pathsIn(Path directory) {
        return NAMES.stream().map(directory::resolve).toList();
    }

    static boolean existIn(Disk disk, Path directory) throws IOException {
        return disk.exists(directory.resolve(NAMES.get(0))) || disk.exists(directory.resolve(NAMES.get(1)));
    }

    /** Durably creates files without slots. */
    static void create(Disk disk, Path directory) throws IOException {
        byte[] header = SlotFormat.encode(0, new Copy(0, header(1)), true).array();
        for (String name : NAMES) {
            DurableFiles.replace(disk, directory, name, header);
        }
    }

    private static ByteBuffer header(int count) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(0, count);
    }

    /** The two copies of a slot, of which at least one is intact. */
    record Found(@Nullable Copy first, @Nullable Copy second) {
        Copy valid() {
            boolean isSecond = first == null || (second != null && second.version() > first.version());
            return Objects.requireNonNull(isSecond ? second : first);
        }
    }

    /** Returns all slots, and changes nothing. */
    static List<Found> read(Disk disk, Path directory) throws IOException {
        List<Path> paths = pathsIn(directory);
        List<Found> slots = new ArrayList<>();
        try (Disk.File first = disk.exists(paths.get(0)) ? disk.open(paths.get(0)) : null;
                Disk.File second = disk.exists(paths.get(1)) ? disk.open(paths.get(1)) : null) {
            do {
                int slot = slots.size();
                Found found = new Found(
                        first == null ? null : SlotFormat.read(first, slot),
                        second == null ? null : SlotFormat.read(second, slot));
                if (found.first() == null && found.second() == null) {
                    throw new StorageException(paths.get(0) + " and " + paths.get(1) + " are both missing or corrupt"
                            + " at offset " + SlotFormat.offsetOf(slot) + ", so replicas may be lost. Nothing was"
                            + " changed. If the files were only moved, put them back. Otherwise start a host with an"
                            + " empty data directory and replace this host's replicas.");
                }
                slots.add(found);
            } while (slots.size() < slots.get(0).valid().content().getInt(0));
        }
        return slots;
    }

    /** Opens the files for writing, and makes what {@link #read} has returned durable in both. */
    static SlotFiles open(Disk disk, Path directory, List<Found> slots) throws IOException {
        SlotFiles opened = new SlotFiles(directory);
        try {
            for (Path path : pathsIn(directory)) {
                if (!disk.exists(path)) {
                    disk.create(path).close();
                    disk.syncDirectory(directory);
                }
                opened.files.add(new SharedFile(() -> disk.open(path)));
            }
            opened.rewrite(slots);
            return opened;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    /**
     * After a killed process or a failed fsync, a copy may exist only in the page cache. Only a first copy that equals
     * the second is known to be durable.
     */
    private synchronized void rewrite(List<Found> slots) throws IOException {
        count = slots.size();
        for (int from = 0; from < count; from += MAX_GROWTH_SLOTS) {
            Map<Long, ByteBuffer> all = new TreeMap<>();
            Map<Long, ByteBuffer> differing = new TreeMap<>();
            for (int slot = from; slot < Math.min(count, from + MAX_GROWTH_SLOTS); slot++) {
                Found found = slots.get(slot);
                ByteBuffer bytes = SlotFormat.encode(slot, found.valid(), true);
                all.put(SlotFormat.offsetOf(slot), bytes);
                if (!Objects.equals(found.first(), found.second())) {
                    differing.put(SlotFormat.offsetOf(slot), bytes);
                }
                lastVersion = Math.max(lastVersion, found.valid().version());
            }
            if (!differing.isEmpty()) {
                files.get(0).writeDurably(differing);
            }
            files.get(1).writeDurably(all);
        }
        durableVersion = lastVersion;
    }

    int count() {
        return count;
    }

    /**
     * Durably adds empty slots. One thread at a time may call this method.
     *
     * @throws DiskFullException if the disk is full; the existing slots remain usable
     */
    void grow() throws IOException {
        int grown = count + Math.min(count, MAX_GROWTH_SLOTS);
        Map<Long, ByteBuffer> added = new TreeMap<>();
        for (int slot = count; slot < grown; slot++) {
            added.put(SlotFormat.offsetOf(slot), SlotFormat.encode(slot, new Copy(0, EMPTY), true));
        }
        boolean unused = takeTurn(Long.MAX_VALUE);
        try {
            writeBoth(added);
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        } finally {
            endTurn(0);
        }
        commit(stage(0, header(grown)));
        count = grown;
    }

    /** Adds a slot's new content to the next commit, and returns its version. Does no I/O. */
    synchronized long stage(int slot, ByteBuffer content) {
        lastVersion++;
        staged.put(SlotFormat.offsetOf(slot), SlotFormat.encode(slot, new Copy(lastVersion, content), false));
        return lastVersion;
    }

    /** Returns when a version and all earlier ones are durable in both files. Needs no disk space. */
    void commit(long version) throws StorageException {
        boolean hasTurn = takeTurn(version);
        if (!hasTurn) {
            return;
        }
        long written = 0;
        try {
            Map<Long, ByteBuffer> batch;
            long batchVersion;
            synchronized (this) {
                batch = staged;
                batchVersion = lastVersion;
                staged = new TreeMap<>();
            }
            writeBoth(batch);
            written = batchVersion;
        } catch (IOException | RuntimeException | Error e) {
            throw fail(e);
        } finally {
            endTurn(written);
        }
    }

    private void writeBoth(Map<Long, ByteBuffer> writes) throws IOException {
        for (SharedFile file : files) {
            file.writeDurably(writes);
        }
    }

    /** Waits until the caller may write. Returns false if another thread has made the version durable. */
    private synchronized boolean takeTurn(long version) throws StorageException {
        boolean wasInterrupted = false;
        while (isWriting && durableVersion < version) {
            try {
                wait();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        checkNotFailed();
        if (durableVersion >= version) {
            return false;
        }
        isWriting = true;
        return true;
    }

    private synchronized void endTurn(long writtenVersion) {
        durableVersion = Math.max(durableVersion, writtenVersion);
        isWriting = false;
        notifyAll();
    }

    /** Rejects all further commits, and returns the first failure. */
    synchronized StorageException fail(Throwable cause) {
        if (failure == null) {
            failure = new StorageException(
                    "Writing a packed replica of " + directory + " failed: " + cause + ". The state of the disk is now"
                            + " unknown, so the write is not retried. Check the disk and restart this host; it will"
                            + " recover from the data on disk.",
                    cause);
        }
        return failure;
    }

    synchronized void checkNotFailed() throws StorageException {
        if (failure != null) {
            throw new StorageException(String.valueOf(failure.getMessage()), failure);
        }
    }

    @Override
    public void close() throws IOException {
        for (SharedFile file : files) {
            file.close();
        }
    }
}
