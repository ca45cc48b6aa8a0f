package dev.pando.archive;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** Reports how many bytes are read from a stream. */
class CountingStream extends FilterInputStream {
    private final LongConsumer onRead;

    CountingStream(InputStream source, LongConsumer onRead) {
        super(source);
        this.onRead = onRead;
    }

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return readNBytes(one, 0, 1) == 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = in.read(target, offset, length);
        onRead.accept(Math.max(0, count));
        return count;
    }
}
