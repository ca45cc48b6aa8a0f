package dev.pando.recipes.wire;

import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads a buffer in place. Not thread-safe. */
public final class BufferInput extends InputStream {
    private final ByteBuffer buffer;

    public BufferInput(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    @Override
    public int read() {
        return buffer.hasRemaining() ? Byte.toUnsignedInt(buffer.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        int count = Math.min(length, buffer.remaining());
        buffer.get(target, offset, count);
        return count == 0 && length > 0 ? -1 : count;
    }

    @Override
    public int available() {
        return buffer.remaining();
    }
}
