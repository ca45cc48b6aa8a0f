package dev.pando.transport.tcp;

import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * An output stream that tracks how long a write has been blocked. Large writes are split into chunks, so that a slow
 * reader is not mistaken for one that has stopped reading. One thread at a time writes; any thread may read the times.
 */
final class TimedStream extends NonBlockingOutput {
    /** The chunk size, which is also what the JDK passes to one system call. */
    private static final int CHUNK_BYTES = 128 << 10;

    private final OutputStream stream;

    /** The same stream if it supports non-blocking writes, otherwise null. */
    private final @Nullable NonBlockingOutput nonBlocking;

    private volatile boolean writing;
    /** When the current write began or, if none is in progress, when the last one ended. */
    private volatile long sinceNanos = System.nanoTime();

    TimedStream(OutputStream stream) {
        this.stream = stream;
        this.nonBlocking = stream instanceof NonBlockingOutput output ? output : null;
    }

    boolean canWriteNow() {
        return nonBlocking != null;
    }

    /** Writes without blocking and returns the bytes written; 0 if the stream does not support that. */
    @Override
    int writeNow(byte[] bytes, int offset, int length) throws IOException {
        if (nonBlocking == null) {
            return 0;
        }
        int written = nonBlocking.writeNow(bytes, offset, length);
        sinceNanos = System.nanoTime();
        return written;
    }

    @Override
    boolean hasBuffered() {
        return nonBlocking != null && nonBlocking.hasBuffered();
    }

    /** Writes the buffered bytes, blocking as long as necessary. */
    @Override
    public void flush() throws IOException {
        if (hasBuffered()) {
            sinceNanos = System.nanoTime();
            writing = true;
            stream.flush();
            sinceNanos = System.nanoTime();
            writing = false;
        }
    }

    /** Returns how long the current write has taken, or 0 if none is in progress. */
    long writingNanos() {
        return writing ? System.nanoTime() - sinceNanos : 0; // in this order: the time is set before the flag
    }

    /** Returns the time since the last write, or 0 while one is in progress. */
    long idleNanos() {
        return writing ? 0 : System.nanoTime() - sinceNanos;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int end = offset + length;
        for (int from = offset; from < end; from += CHUNK_BYTES) {
            sinceNanos = System.nanoTime();
            writing = true;
            stream.write(bytes, from, Math.min(CHUNK_BYTES, end - from));
        }
        sinceNanos = System.nanoTime();
        writing = false;
    }
}
