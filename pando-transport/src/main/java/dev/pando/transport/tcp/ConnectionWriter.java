package dev.pando.transport.tcp;

import dev.pando.transport.codec.BufferedOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Writes a connection's queued packets, batching as many as possible into each write. One writer thread runs it. A
 * thread that queues packets may write a small batch itself without blocking ({@link #flush}); the writer thread then
 * writes whatever the socket did not accept.
 */
final class ConnectionWriter {
    private static final int BUFFER_BYTES = 128 << 10;

    /** The largest batch that a sender writes itself. It fits in the buffer. */
    private static final int INLINE_WRITE_BYTES = BUFFER_BYTES;

    private final SendQueue queue;
    private final TimedStream stream;

    /** Used only by the thread that has currently taken the queue's items. */
    private final BufferedOutput out;

    ConnectionWriter(SendQueue queue, OutputStream stream) {
        this.queue = queue;
        this.stream = new TimedStream(stream);
        this.out = new BufferedOutput(this.stream, BUFFER_BYTES);
    }

    /** Returns how long a write has been blocked because the peer is not reading. Thread-safe. */
    long blockedNanos() {
        return stream.writingNanos();
    }

    /** Returns how long nothing has been sent. Thread-safe. */
    long idleNanos() {
        return stream.idleNanos();
    }

    /** Writes until the queue has finished and all of it was written. */
    void run() throws IOException {
        Queue<SendQueue.Item> taken;
        while ((taken = queue.take()) != null) {
            try {
                write(taken);
                out.flush();
                stream.flush();
            } finally {
                queue.done(false);
            }
        }
    }

    /** Sends the queued packets: on the calling thread if that does not block, otherwise by waking the writer. */
    void flush() throws IOException {
        Queue<SendQueue.Item> taken = stream.canWriteNow() ? queue.takeIfSmall(INLINE_WRITE_BYTES) : null;
        if (taken == null) {
            queue.wakeWriter();
            return;
        }
        boolean hasLeftover = false;
        try {
            write(taken);
            hasLeftover = !out.flushNow(stream::writeNow) || stream.hasBuffered();
        } finally {
            queue.done(hasLeftover);
        }
    }

    private void write(Queue<SendQueue.Item> items) throws IOException {
        SendQueue.@Nullable Item item;
        while ((item = items.poll()) != null) {
            item.writeTo(out);
            queue.sent(item.bytes());
        }
    }
}
