package dev.pando.sqlite.internal.connection;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.SQLException;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Finds out whether the disk of a database is full. Thread-safe. */
public final class DiskSpace {
    /** A disk with less free space counts as full, as it does for the rest of the member. */
    private static final long RESERVE_BYTES = 1 << 20;

    private static final int PROBE_BYTES = 64 << 10;

    private final Disk disk = new FileDisk();
    private final Path directory;

    public DiskSpace(Path directory) {
        this.directory = directory;
    }

    /** Returns how many bytes can be written before the disk counts as full. Negative if it does so already. */
    public long spareBytes() {
        try {
            long usableBytes = disk.usableBytes(directory);
            return usableBytes < 0 ? Long.MAX_VALUE : usableBytes - RESERVE_BYTES;
        } catch (IOException e) {
            return Long.MAX_VALUE; // a broken disk fails the next write
        }
    }

    /**
     * Returns whether a lack of space has caused an error. SQLite reports an exceeded quota as an I/O error, and a lack
     * of inodes as a file that it cannot open, so a trial write decides in these cases.
     */
    boolean hasCaused(SQLException error) {
        if (!(error instanceof SQLiteException sqlite)) {
            return false;
        }
        return switch (sqlite.getResultCode()) {
            case SQLITE_FULL, SQLITE_IOERR_SHMSIZE -> true;
            case SQLITE_IOERR_WRITE, SQLITE_IOERR_FSYNC, SQLITE_IOERR_TRUNCATE, SQLITE_IOERR_SHMOPEN -> rejectsWrite();
            default -> sqlite.getErrorCode() == SQLiteErrorCode.SQLITE_CANTOPEN.code && rejectsWrite();
        };
    }

    private boolean rejectsWrite() {
        Path probe = directory.resolve("probe-" + Thread.currentThread().threadId());
        try (Disk.File file = disk.create(probe)) {
            file.write(ByteBuffer.allocate(PROBE_BYTES), 0);
            return false;
        } catch (IOException e) {
            return e instanceof DiskFullException;
        } finally {
            Link.closeQuietly(() -> disk.delete(probe));
        }
    }
}
