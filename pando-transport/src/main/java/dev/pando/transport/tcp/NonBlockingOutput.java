package dev.pando.transport.tcp;

import java.io.IOException;
import java.io.OutputStream;

/** An output stream that also supports non-blocking writes. */
abstract class NonBlockingOutput extends OutputStream {
    /**
     * Writes as much as possible without blocking.
     *
     * @return the number of leading bytes accepted
     */
    abstract int writeNow(byte[] bytes, int offset, int length) throws IOException;

    /**
     * Returns whether bytes accepted by {@link #writeNow} are still buffered. {@link #flush} writes them and may block.
     */
    boolean hasBuffered() {
        return false;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }
}
