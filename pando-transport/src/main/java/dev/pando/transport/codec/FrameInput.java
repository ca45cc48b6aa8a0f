package dev.pando.transport.codec;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream into frames, reading many per system call. Each length is checked before anything is allocated, and
 * the array for a long frame grows as its bytes arrive, to at most twice what the peer has sent on this connection.
 *
 * <p>One thread reads; any thread may call {@link #waitingNanos}.
 */
public final class FrameInput {
    /** A frame up to this size is allocated in full, whatever the peer has sent so far. */
    private static final int INITIAL_FRAME_BYTES = 64 << 10;

    /** How long the reader waits in the middle of frames between two calls of {@link #onSlowFrame}. */
    public static final long SLOW_FRAME_NANOS = 10_000_000;

    private InputStream stream;
    private byte[] buffer;
    private final byte[] lengthField = new byte[FrameCodec.LENGTH_BYTES];

    /** The total bytes received. */
    private long received;

    private int position;
    private int limit;

    /** When the current blocking read began; valid only while {@link #waiting}. */
    private volatile long waitingSinceNanos;

    private volatile boolean waiting;

    private Runnable onSlowFrame = () -> {};
    private boolean isInFrame;

    /** The time spent waiting in the middle of frames since {@link #onSlowFrame} was last called. */
    private long slowNanos;

    public FrameInput(InputStream stream, int bufferBytes) {
        this.stream = stream;
        this.buffer = new byte[bufferBytes];
    }

    /** Returns an input that begins with bytes that were already read. {@link #switchTo} supplies the rest. */
    public static FrameInput startingWith(byte[] bytes) {
        FrameInput in = new FrameInput(InputStream.nullInputStream(), 0);
        in.buffer = bytes;
        in.limit = bytes.length;
        return in;
    }

    /**
     * Returns how long the current read has been waiting for data, or 0 while the reader is processing earlier data.
     */
    public long waitingNanos() {
        return waiting ? System.nanoTime() - waitingSinceNanos : 0; // in this order: the time is set before the flag
    }

    /** Sets an action that the reading thread runs repeatedly while frames arrive slowly, in parts. */
    public void onSlowFrame(Runnable action) {
        onSlowFrame = action;
    }

    /** Switches to another stream and buffer size, keeping the bytes already read. */
    public void switchTo(InputStream stream, int bufferBytes) {
        this.stream = stream;
        byte[] resized = new byte[Math.max(bufferBytes, limit - position)];
        System.arraycopy(buffer, position, resized, 0, limit - position);
        limit -= position;
        position = 0;
        buffer = resized;
    }

    /** Reads exactly {@code count} bytes; throws {@link EOFException} if the stream ends first. */
    public byte[] bytes(int count) throws IOException {
        byte[] bytes = new byte[count];
        if (fill(bytes, 0, count) < count) {
            throw new EOFException("The peer closed the connection.");
        }
        return bytes;
    }

    /**
     * Reads the next frame, without its length field.
     *
     * @param maxBytes the maximum frame length
     * @return the frame, or null if the stream ends between frames
     * @throws EOFException if the stream ends within a frame
     * @throws WireFormatException if the frame is too long or too short
     */
    public byte @Nullable [] frame(int maxBytes) throws IOException, WireFormatException {
        int read = fill(lengthField, 0, lengthField.length);
        if (read == 0) {
            return null;
        }
        if (read < lengthField.length) {
            throw truncated();
        }
        int length = ByteBuffer.wrap(lengthField).getInt();
        FrameBound.check(length, maxBytes);
        isInFrame = true;
        byte[] frame = body(length);
        isInFrame = false;
        return frame;
    }

    private byte[] body(int length) throws IOException {
        byte[] frame = new byte[(int) Math.min(length, Math.max(INITIAL_FRAME_BYTES, received))];
        int filled = 0;
        while (true) {
            filled += fill(frame, filled, frame.length - filled);
            if (filled < frame.length) {
                throw truncated();
            }
            if (filled == length) {
                return frame;
            }
            frame = Arrays.copyOf(frame, (int) Math.min(length, 2L * frame.length));
        }
    }

    /** Returns the exception for a stream that ends within a frame. */
    public static EOFException truncated() {
        return new EOFException("The peer closed the connection in the middle of a frame.");
    }

    /** Reads {@code length} bytes, or fewer if the stream ends, and returns the count. */
    private int fill(byte[] target, int offset, int length) throws IOException {
        int filled = 0;
        while (filled < length) {
            if (position < limit) {
                int count = Math.min(length - filled, limit - position);
                System.arraycopy(buffer, position, target, offset + filled, count);
                position += count;
                filled += count;
            } else if (length - filled >= buffer.length) { // bypass the buffer to avoid a second copy
                int count = read(target, offset + filled, length - filled);
                if (count < 0) {
                    return filled;
                }
                filled += count;
            } else {
                int count = read(buffer, 0, buffer.length);
                if (count < 0) {
                    return filled;
                }
                position = 0;
                limit = count;
            }
        }
        return filled;
    }

    private int read(byte[] target, int offset, int length) throws IOException {
        waitingSinceNanos = System.nanoTime();
        waiting = true;
        try {
            int count = stream.read(target, offset, length);
            received += Math.max(0, count);
            if (isInFrame && count > 0) {
                onPartReceived();
            }
            return count;
        } finally {
            waiting = false;
        }
    }

    private void onPartReceived() {
        slowNanos += System.nanoTime() - waitingSinceNanos;
        if (slowNanos >= SLOW_FRAME_NANOS) {
            slowNanos = 0;
            onSlowFrame.run();
        }
    }
}
