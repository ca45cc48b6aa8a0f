package dev.pando.storage.wal.format;

import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log segment's frames sequentially through a sliding buffer. Validates lengths before allocating memory for
 * them. Not thread-safe.
 */
public final class FrameCursor {
    /** The default size of one read, which suits a scan of a whole segment. */
    static final int WINDOW_BYTES = 1 << 20;

    private final Disk.File file;
    private final SegmentKey key;
    private final long limit;
    private long position;

    /** The read buffer. Positions 0 to its limit hold the file's bytes from {@code windowStart}. */
    private ByteBuffer window;

    private long windowStart;

    public FrameCursor(Disk.File file, SegmentKey key, long position, long limit) {
        this(file, key, position, limit, WINDOW_BYTES);
    }

    /**
     * @param position the offset of the first frame
     * @param limit the file offset at which reading stops
     * @param windowBytes how much to read at once; the buffer grows for a larger frame
     */
    public FrameCursor(Disk.File file, SegmentKey key, long position, long limit, int windowBytes) {
        this.file = file;
        this.key = key;
        this.position = position;
        this.limit = limit;
        this.windowStart = position;
        this.window = ByteBuffer.allocate((int) Math.max(FrameHeader.BYTES, Math.min(windowBytes, limit - position)))
                .limit(0);
    }

    public long position() {
        return position;
    }

    public void moveTo(long newPosition) {
        position = newPosition;
    }

    /**
     * Reads the frame at the current position and advances past it.
     *
     * @return the frame, with its header verified but not its entries
     * @throws BadFrameException if there is no valid frame; the position does not change
     */
    public Frame next() throws IOException, BadFrameException {
        Frame frame = tryHead();
        if (frame == null) {
            throw new BadFrameException(position, 0, "no valid frame starts at this offset.");
        }
        int length = frame.header().length();
        if (!load(length)) {
            throw new BadFrameException(position, 0, "the frame is truncated.");
        }
        int at = (int) (position - windowStart);
        Frame whole = new Frame(frame.header(), frame.crc(), position, key, window, at);
        position += whole.header().alignedLength();
        return whole;
    }

    /**
     * Reads only the header and directory of the frame at the position, without advancing. Returns null if they are
     * invalid.
     */
    public @Nullable Frame tryHead() throws IOException {
        if (!load(FrameHeader.BYTES)) {
            return null;
        }
        int headLength = FrameHeader.unverifiedHeadLength(
                window, (int) (position - windowStart), key.format(), limit - position);
        if (headLength == 0 || !load(headLength)) {
            return null;
        }
        int at = (int) (position - windowStart);
        FrameHeader header = FrameHeader.decode(window, at, key, position);
        return header == null
                ? null
                : new Frame(header, FrameHeader.chainedCrcIn(window, at), position, key, window, at);
    }

    /** Searches every aligned offset from the position for a valid frame header. Returns null if none is found. */
    public @Nullable Frame find(long end) throws IOException {
        for (; position < end; position += FrameHeader.ALIGNMENT) {
            if ((int) (peek() >>> 32) == key.format().frameMagic()) {
                Frame frame = tryHead();
                if (frame != null) {
                    return frame;
                }
            }
        }
        return null;
    }

    /** Returns the 8 bytes at the position; 0 beyond the end. */
    public long peek() throws IOException {
        return load(Long.BYTES) ? window.getLong((int) (position - windowStart)) : 0;
    }

    /** Loads {@code length} bytes from the position into the buffer; returns false if they are not available. */
    private boolean load(int length) throws IOException {
        if (length > limit - position) {
            return false;
        }
        boolean isLoaded = position >= windowStart && position + length <= windowStart + window.limit();
        if (!isLoaded) {
            refill(length);
        }
        return window.limit() - (position - windowStart) >= length;
    }

    /** Refills the buffer, keeping the bytes from the position onwards that it already holds. */
    private void refill(int length) throws IOException {
        boolean hasSome = position >= windowStart && position < windowStart + window.limit();
        window.position(hasSome ? (int) (position - windowStart) : window.limit());
        ByteBuffer target = length <= window.capacity()
                ? window.compact()
                : ByteBuffer.allocate(length).put(window);
        target.limit((int) Math.min(target.capacity(), limit - position));
        window = target;
        windowStart = position;
        int kept = target.position();
        try {
            file.read(target, position + kept);
        } catch (IOException e) {
            target.position(kept);
            throw e;
        } finally {
            target.flip();
        }
    }
}
