package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** An open file of a {@link JournaledDisk}. Several threads may read it while one thread writes. */
final class JournaledFile implements Disk.File {
    /** Absolute and normalized. */
    final Path path;

    final boolean isInBlocks;

    private final JournaledDisk disk;
    private final ReplicaWrites writes;
    private final Disk.File file;

    /** The number of the last deferred write that cannot use the journal for this file. */
    private final long lastDirectWrite;

    /** Whether {@link #path} may lead to another file by now. */
    private volatile boolean hasLostName;

    // These belong to the thread that writes.
    private @Nullable String name;
    private Unsynced unsynced = Unsynced.NOTHING;

    /** The batch of this handle's last record; 0 if there is none. */
    private long lastSequence;

    /** The writes since the last sync, which decide what the next sync must do. */
    private enum Unsynced {
        NOTHING,
        RECORDS,
        POSTPONED,
        DIRECT
    }

    JournaledFile(
            JournaledDisk disk,
            ReplicaWrites writes,
            Path path,
            Disk.File file,
            boolean isInBlocks,
            long lastDirectWrite) {
        this.disk = disk;
        this.writes = writes;
        this.path = path;
        this.file = file;
        this.isInBlocks = isInBlocks;
        this.lastDirectWrite = lastDirectWrite;
    }

    /** Returns the file's name in records; empty if it cannot have any. */
    String name() {
        if (name == null) {
            StringJoiner parts = new StringJoiner("/");
            if (path.startsWith(disk.directory())) {
                disk.directory().relativize(path).forEach(part -> parts.add(part.toString()));
            }
            name = LiveFile.isValidName(parts.toString()) ? parts.toString() : "";
        }
        return name;
    }

    void loseName() {
        hasLostName = true;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        if (mayUseJournal(source.remaining()) && tryJournal(source, position)) {
            source.position(source.limit());
        } else {
            beforeDirectChange();
            file.write(source, position);
        }
    }

    private boolean mayUseJournal(int bytes) {
        return disk.isDeferringAfter(lastDirectWrite)
                && !(isInBlocks && disk.areWritesLarge(bytes))
                && bytes <= JournalRecord.MAX_WRITE_BYTES
                && unsynced != Unsynced.DIRECT
                && !hasLostName
                && !name().isEmpty();
    }

    private boolean tryJournal(ByteBuffer source, long position) throws IOException {
        boolean mayPostpone = !isInBlocks && unsynced == Unsynced.NOTHING && source.remaining() <= Disk.BLOCK_BYTES;
        if (mayPostpone && writes.postpone(this, lastSequence, source, position)) {
            unsynced = Unsynced.POSTPONED;
            return true;
        }
        long sequence = writes.write(this, source, position);
        if (sequence == JournalWriter.FULL) {
            return false;
        }
        lastSequence = sequence;
        unsynced = Unsynced.RECORDS;
        return true;
    }

    private void beforeDirectChange() throws IOException {
        writes.beforeDirectChange(hasLostName ? disk.directory() : path);
        unsynced = Unsynced.DIRECT;
    }

    /** Performs a postponed write for which the journal has no space. Called on any thread. */
    void writeAndSyncDirectly(ByteBuffer source, long position) throws IOException {
        file.write(source, position);
        file.sync();
    }

    @Override
    public void sync() throws IOException {
        if (unsynced == Unsynced.RECORDS || unsynced == Unsynced.POSTPONED) {
            writes.deferSync(lastSequence);
            if (!disk.isDeferringAfter(lastDirectWrite)) {
                writes.barrier();
            }
        } else {
            beforeDirectChange();
            file.sync();
        }
        unsynced = Unsynced.NOTHING;
    }

    @Override
    public void truncate(long size) throws IOException {
        beforeDirectChange();
        file.truncate(size);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        writes.awaitPostponed(path);
        return file.read(target, position);
    }

    @Override
    public long size() throws IOException {
        writes.awaitPostponed(path);
        return file.size();
    }

    @Override
    public void close() throws IOException {
        try (file) {
            writes.awaitPostponed(path);
        } finally {
            disk.closed(this);
        }
    }
}
