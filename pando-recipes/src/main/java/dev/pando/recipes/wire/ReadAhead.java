package dev.pando.recipes.wire;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Buffers a stream of items without reading past the last one, because the stream's owner may read on from there. The
 * reader states how many bytes are certain to follow. Not thread-safe.
 */
public final class ReadAhead extends InputStream {
    private static final int MAX_BUFFER_BYTES = 64 << 10;

    private final InputStream source;
    private final ByteBuffer buffer;
    private long certainBytes;

    /** @param items the number of items, which limits the size of the buffer */
    public ReadAhead(InputStream source, long items) {
        this.source = source;
        this.buffer = ByteBuffer.allocate((int) Math.max(1, Math.min(MAX_BUFFER_BYTES, items)))
                .limit(0);
    }

    /** States that at least this many bytes follow the item that is read next. */
    public void expect(long bytes) {
        certainBytes = bytes;
    }

    /** Returns the bytes that have been read ahead, which the caller may consume in place. */
    public ByteBuffer buffered() {
        return buffer;
    }

    @Override
    public int read() throws IOException {
        fillIfEmpty(1);
        return buffer.hasRemaining() ? Byte.toUnsignedInt(buffer.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0 || (!buffer.hasRemaining() && length >= buffer.capacity())) {
            return source.read(target, offset, length);
        }
        fillIfEmpty(length);
        int count = Math.min(length, buffer.remaining());
        buffer.get(target, offset, count);
        return count == 0 ? -1 : count;
    }

    private void fillIfEmpty(int neededBytes) throws IOException {
        if (!buffer.hasRemaining()) {
            int length = (int) Math.min(buffer.capacity(), Math.max(neededBytes, certainBytes));
            int offset = buffer.arrayOffset();
            int count = source.readNBytes(buffer.array(), offset, length);
            buffer.clear().limit(count);
        }
    }
}
