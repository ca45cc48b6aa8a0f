package dev.pando.cli.support;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stream line by line, as bytes. Lines end at {@code \n}; a preceding carriage return is kept. Any bytes after
 * the last newline form a final line, and an empty stream has no lines. Buffers one line at a time. Not thread-safe.
 */
public final class LineReader implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final InputStream in;
    private final IntSupplier maxLineBytes;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    private long number;
    private long bytesRead;

    /** @param maxLineBytes the maximum line length; a longer line fails without being read to its end */
    public LineReader(InputStream in, int maxLineBytes) {
        this(in, () -> maxLineBytes);
    }

    /** Creates a reader whose maximum line length may change while it reads. */
    public LineReader(InputStream in, IntSupplier maxLineBytes) {
        this.in = in;
        this.maxLineBytes = maxLineBytes;
    }

    /**
     * Returns the next line without its newline, or null at the end of the stream.
     *
     * @throws LineTooLongException if the line exceeds the maximum; earlier lines remain valid
     */
    public byte @Nullable [] next() throws IOException {
        if (position == limit && !fill()) {
            return null;
        }
        number++;
        int end = newline();
        if (end == limit) {
            return longLine();
        }
        checkLength(end - position);
        byte[] line = Arrays.copyOfRange(buffer, position, end);
        position = end + 1;
        return line;
    }

    /**
     * Reads a line that extends past the buffer, or that has no final newline. Collects it in parts, so that refusing
     * it takes no more memory than the maximum length.
     */
    private byte[] longLine() throws IOException {
        List<byte[]> parts = new ArrayList<>();
        int length = 0;
        boolean isComplete;
        do {
            int end = newline();
            checkLength(length + end - position);
            parts.add(Arrays.copyOfRange(buffer, position, end));
            length += end - position;
            isComplete = end < limit;
            position = isComplete ? end + 1 : end;
        } while (!isComplete && fill());
        ByteBuffer line = ByteBuffer.allocate(length);
        parts.forEach(line::put);
        return line.array();
    }

    /** Returns the 1-based number of the line that {@link #next} last returned, or 0 before the first. */
    public long number() {
        return number;
    }

    /** Returns the number of bytes read from the stream so far. */
    public long bytesRead() {
        return bytesRead;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    /** Returns the buffer position of the next newline, or the limit if there is none. */
    private int newline() {
        for (int i = position; i < limit; i++) {
            if (buffer[i] == '\n') {
                return i;
            }
        }
        return limit;
    }

    private void checkLength(int bytes) throws LineTooLongException {
        int maxBytes = maxLineBytes.getAsInt();
        if (bytes > maxBytes) {
            throw new LineTooLongException(number, maxBytes);
        }
    }

    private boolean fill() throws IOException {
        position = 0;
        limit = Math.max(0, in.read(buffer));
        bytesRead += limit;
        return limit > 0;
    }
}
