package dev.pando.sqlite.internal.connection;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the header of SQLite's WAL index, which describes the write-ahead log. The getters return the values of the last
 * {@link #read}. See https://www.sqlite.org/walformat.html. Not thread-safe.
 */
final class WalIndex implements AutoCloseable {
    private static final int COMMIT_COUNT_OFFSET = 8;
    private static final int PAGE_SIZE_OFFSET = 14;
    private static final int FRAME_COUNT_OFFSET = 16;
    private static final int SALT_OFFSET = 32;

    /** The index begins with two copies of its header, which differ while a commit changes them. */
    private static final int HEADER_BYTES = 48;

    private static final int MOVED_FRAMES_OFFSET = 2 * HEADER_BYTES;
    private static final int MAX_PAGE_BYTES = 65_536;

    private static final int LOG_SALT_OFFSET = 16;
    private static final int LOG_HEADER_BYTES = 32;
    private static final int FRAME_HEADER_BYTES = 24;

    /** Stays open as long as the connections, because closing it releases the process's POSIX locks on the index. */
    private final RandomAccessFile index;

    /** The mapped header, whose reads cost no system call. Null on Windows, which cannot delete a mapped file. */
    private final @Nullable ByteBuffer mapped;

    private final RandomAccessFile log;
    private final ByteBuffer header =
            ByteBuffer.allocate(MOVED_FRAMES_OFFSET + Integer.BYTES).order(ByteOrder.nativeOrder());
    private final ByteBuffer logSalt = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());

    WalIndex(Path database) throws IOException {
        log = new RandomAccessFile(database + "-wal", "r");
        try {
            index = new RandomAccessFile(database + "-shm", "r");
        } catch (IOException e) {
            Link.closeQuietly(log);
            throw e;
        }
        try {
            boolean isPosix =
                    database.getFileSystem().supportedFileAttributeViews().contains("posix");
            mapped = isPosix ? index.getChannel().map(FileChannel.MapMode.READ_ONLY, 0, header.capacity()) : null;
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    void read() throws IOException {
        if (mapped != null) {
            mapped.get(0, header.array());
        } else {
            index.seek(0);
            index.readFully(header.array());
        }
    }

    /** Returns the number of commits by all programs. It wraps around. */
    int commitCount() {
        return header.getInt(COMMIT_COUNT_OFFSET);
    }

    /** Returns the number of pages in the log, or 0 if the database has all of them. */
    int framesToMove() {
        return header.getInt(MOVED_FRAMES_OFFSET) == frames() ? 0 : frames();
    }

    /** Returns the size of the pages in the log that the database lacks. */
    long unmovedBytes() {
        return Math.max(0, frames() - header.getInt(MOVED_FRAMES_OFFSET)) * pageBytes();
    }

    private long pageBytes() {
        int encodedSize = header.getChar(PAGE_SIZE_OFFSET);
        return encodedSize == 1 ? MAX_PAGE_BYTES : encodedSize;
    }

    private int frames() {
        return header.getInt(FRAME_COUNT_OFFSET);
    }

    /** Returns whether another program has emptied or overwritten the log, even if the store has appended since. */
    boolean hasForeignLog() throws IOException {
        if (frames() == 0) {
            return false;
        }
        log.seek(LOG_SALT_OFFSET);
        int bytes = log.read(logSalt.array());
        boolean isSame = bytes == Long.BYTES && logSalt.getLong(0) == header.getLong(SALT_OFFSET);
        return !isSame && isStillCurrent();
    }

    /** Returns whether the log lacks the end of the last commit. */
    boolean hasShortLog() throws IOException {
        return frames() > 0 && log.length() < committedBytes() && isStillCurrent();
    }

    /** Returns how much of the log follows the last commit. */
    long unusedBytes() throws IOException {
        return Math.max(0, log.length() - committedBytes());
    }

    private long committedBytes() {
        return LOG_HEADER_BYTES + frames() * (FRAME_HEADER_BYTES + pageBytes());
    }

    /** Returns whether the last read is consistent and current. Another thread may have restarted the log since. */
    private boolean isStillCurrent() throws IOException {
        byte[] earlier = header.array().clone();
        read();
        return Arrays.equals(earlier, 0, HEADER_BYTES, earlier, HEADER_BYTES, 2 * HEADER_BYTES)
                && Arrays.equals(earlier, 0, HEADER_BYTES, header.array(), 0, HEADER_BYTES);
    }

    @Override
    public void close() {
        Link.closeQuietly(index);
        Link.closeQuietly(log);
    }
}
