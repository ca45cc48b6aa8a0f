package dev.pando.storage.snapshot.format;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.Failures;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/** Reads a snapshot's content chunk by chunk, verifying each chunk before returning it. Not thread-safe. */
public final class SnapshotInput implements AutoCloseable {
    private static final int WINDOW_BYTES = 256 << 10;

    private final Disk.File file;
    private final Path path;
    private final long id;
    private final long limit;
    private final boolean hasFiles;
    private final CRC32C contentCrc;
    private final Inflater inflater = new Inflater(true);
    private final byte[] inflated = new byte[ChunkFormat.MAX_CONTENT_BYTES];

    /** The read buffer. Positions 0 to its limit hold the file's bytes from {@code windowStart}. */
    private final ByteBuffer window;

    private long windowStart;
    private long position;
    private int chunks;
    private long contentBytes;

    /** @param limit the file offset at which reading stops */
    public SnapshotInput(Disk.File file, Path path, SnapshotHeader.Found found, long limit) {
        this.file = file;
        this.path = path;
        this.id = found.header().id();
        this.limit = limit;
        this.hasFiles = found.header().hasFiles();
        this.contentCrc = ChunkFormat.contentCrc(found.crc());
        this.position = found.length();
        this.windowStart = position;
        this.window = ByteBuffer.allocate(
                        (int) Math.max(ChunkFormat.HEADER_BYTES, Math.min(WINDOW_BYTES, limit - position)))
                .limit(0);
    }

    /**
     * Returns the next chunk's content, valid until the next call. Returns null at the end, once the whole content has
     * been verified.
     *
     * @throws CorruptLogException if verification fails
     */
    public @Nullable ByteBuffer next() throws IOException {
        ChunkFormat.Header header = loadChunk();
        if (header == null) {
            throw corrupt("the file ends in the middle of a chunk.");
        }
        int at = (int) (position - windowStart);
        check(header, at);
        ByteBuffer bytes = window.slice(at + ChunkFormat.HEADER_BYTES, header.length());
        if (header.kind() == ChunkFormat.END) {
            checkEnd(header, bytes);
            return null;
        }
        ByteBuffer content = header.kind() == ChunkFormat.DEFLATED ? inflate(bytes, header.contentLength()) : bytes;
        contentCrc.update(content.duplicate());
        contentBytes += header.contentLength();
        chunks++;
        position += ChunkFormat.HEADER_BYTES + header.length();
        return content;
    }

    /** Extrapolates the content read so far to the whole file. */
    public long estimatedContentBytes() {
        return (long) ((double) contentBytes / position * limit);
    }

    /** Returns the end offset of the last valid chunk that lies entirely below the limit. Used to resume a transfer. */
    public long validUpTo(Notices notices) throws IOException {
        try {
            while (loadChunk() != null) {
                if (next() == null) {
                    return limit;
                }
            }
        } catch (CorruptLogException e) {
            notices.warn(
                    "The partial snapshot {} is corrupt at offset {}: {} The transfer resumes from that offset.",
                    path,
                    position,
                    e.what());
        }
        return position;
    }

    /** Loads a chunk into the buffer; returns null if it extends beyond the limit. */
    private ChunkFormat.@Nullable Header loadChunk() throws IOException {
        if (!load(ChunkFormat.HEADER_BYTES)) {
            return null;
        }
        ChunkFormat.Header header = ChunkFormat.header(window, (int) (position - windowStart));
        if (!header.isPlausible()) {
            throw corrupt("the chunk header is invalid.");
        }
        return load(ChunkFormat.HEADER_BYTES + header.length()) ? header : null;
    }

    private boolean load(int length) throws IOException {
        if (length > limit - position) {
            return false;
        }
        if (position + length > windowStart + window.limit()) {
            window.clear().limit((int) Math.min(window.capacity(), limit - position));
            file.read(window, position);
            window.flip();
            windowStart = position;
        }
        return window.limit() - (position - windowStart) >= length;
    }

    private void check(ChunkFormat.Header header, int at) throws CorruptLogException {
        if (header.crc() != ChunkFormat.crc(window, at, header.length(), id)) {
            throw corrupt("the chunk's checksum is wrong.");
        }
        if (header.number() != chunks) {
            throw corrupt("found chunk " + header.number() + " where chunk " + chunks + " was expected.");
        }
    }

    private void checkEnd(ChunkFormat.Header header, ByteBuffer bytes) throws CorruptLogException {
        if (bytes.getLong(0) != contentBytes || bytes.getInt(Long.BYTES) != (int) contentCrc.getValue()) {
            throw corrupt("the checksum of the whole snapshot content is wrong.");
        }
        if (!hasFiles && position + ChunkFormat.HEADER_BYTES + header.length() != limit) {
            throw corrupt("there is unexpected data after the end marker.");
        }
    }

    private ByteBuffer inflate(ByteBuffer bytes, int contentLength) throws CorruptLogException {
        inflater.reset();
        inflater.setInput(bytes);
        try {
            int length = 0;
            while (length < contentLength && !inflater.finished()) {
                int more = inflater.inflate(inflated, length, contentLength - length);
                if (more == 0 && (inflater.needsInput() || inflater.needsDictionary())) {
                    break;
                }
                length += more;
            }
            // The inflater may only detect the end of the stream when asked for more output.
            boolean ended = inflater.finished() || (inflater.inflate(new byte[1]) == 0 && inflater.finished());
            if (length != contentLength || !ended || inflater.getRemaining() > 0) {
                throw corrupt("the decompressed chunk does not have the length stated in its header.");
            }
        } catch (DataFormatException e) {
            throw corrupt("the chunk cannot be decompressed: " + Failures.messageOf(e) + ".");
        }
        return ByteBuffer.wrap(inflated, 0, contentLength);
    }

    private CorruptLogException corrupt(String what) {
        return new CorruptLogException(path, position, 0, what);
    }

    /** Reads a snapshot's whole content, which verifies every chunk and the end marker. */
    public static void verify(Disk.File file, Path path, SnapshotHeader.Found found, long limit) throws IOException {
        try (SnapshotInput input = new SnapshotInput(file, path, found, limit)) {
            while (input.next() != null) {
                // reading verifies each chunk
            }
        }
    }

    /** Returns the exception to throw for a failed read. A read error of the disk counts as corruption. */
    public static StorageException readFailure(Path path, IOException cause) {
        return cause instanceof StorageException known
                ? known
                : new CorruptLogException(path, 0, 0, "the disk returned a read error: " + cause + ".");
    }

    /** Checks that a file ends with its end marker, and so was not truncated. */
    public static void checkNotTruncated(Disk.File file, Path path, SnapshotHeader.Found found) throws IOException {
        int length = ChunkFormat.HEADER_BYTES + ChunkFormat.END_BYTES;
        long at = file.size() - length;
        ByteBuffer end = ByteBuffer.allocate(length);
        boolean intact = at >= found.length() && file.read(end, at) == length;
        if (intact) {
            ChunkFormat.Header header = ChunkFormat.header(end, 0);
            intact = header.kind() == ChunkFormat.END
                    && header.isPlausible()
                    && header.crc()
                            == ChunkFormat.crc(
                                    end, 0, header.length(), found.header().id());
        }
        if (!intact) {
            throw new CorruptLogException(
                    path, Math.max(0, at), 0, "the end marker is missing: the file is truncated.");
        }
    }

    /** Does not close the file, which the caller owns. */
    @Override
    public void close() {
        inflater.end();
    }
}
