package dev.pando.transport.tcp;

import java.io.IOException;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Writes a client connection's queued packets without blocking. A thread that queues a small batch writes it itself
 * ({@link #flush}); the selector thread writes everything else ({@link #write}). The {@link SendQueue} admits one of
 * them at a time.
 */
final class SelectorWriter {
    /** The selector thread turns to other connections once it has written this much. */
    private static final long TURN_BYTES = 512 << 10;

    private final SendQueue queue;
    private final TransferProgress progress;
    private final NonBlockingSocket socket;
    private final WriteBuffer.Pool buffers;

    /** The size of the frames that reach into the socket's backlog, which still count as queued. */
    private long backlogBytes;

    // Used only by the selector thread.
    private @Nullable Queue<SendQueue.Item> taken;
    private boolean isFinished;

    private volatile long lastWriteNanos = System.nanoTime();

    SelectorWriter(TcpConnection connection, NonBlockingSocket socket, WriteBuffer.Pool buffers) {
        this.queue = connection.queue();
        this.progress = connection.progress();
        this.socket = socket;
        this.buffers = buffers;
    }

    /** Thread-safe. */
    long lastWriteNanos() {
        return lastWriteNanos;
    }

    /** Sends the queued packets on the calling thread if they are few, otherwise wakes the selector thread. */
    void flush() throws IOException {
        Queue<SendQueue.Item> items = queue.takeIfSmall(WriteBuffer.BYTES);
        if (items != null) {
            try {
                write(items, true);
            } finally {
                queue.done(socket.hasBacklog());
            }
        }
    }

    /** Takes one turn at writing. Returns whether to call again when the socket is writable. */
    boolean write() throws IOException {
        if (isFinished) {
            socket.drain();
            return socket.hasBacklog();
        }
        Queue<SendQueue.Item> items = taken == null ? queue.poll() : taken;
        if (items == null) {
            isFinished = queue.isDrained();
            if (isFinished) {
                socket.finish();
            }
            return isFinished && socket.hasBacklog();
        }
        taken = items;
        if (socket.drain()) {
            lastWriteNanos = System.nanoTime();
            progress.advance();
        }
        if (!socket.hasBacklog()) {
            write(items, false);
        }
        if (socket.hasBacklog() || !items.isEmpty()) {
            return true;
        }
        taken = null;
        queue.done(false);
        return false;
    }

    private void write(Queue<SendQueue.Item> items, boolean mustWriteAll) throws IOException {
        WriteBuffer buffer = buffers.borrow(socket);
        long bytes = 0;
        while (!items.isEmpty() && (mustWriteAll || (bytes < TURN_BYTES && !socket.hasBacklog()))) {
            SendQueue.Item item = items.remove();
            item.writeTo(buffer.out());
            bytes += item.bytes();
        }
        buffer.out().flush();
        buffers.giveBack(buffer);
        lastWriteNanos = System.nanoTime();
        backlogBytes += bytes;
        if (!socket.hasBacklog()) {
            queue.sent(backlogBytes);
            backlogBytes = 0;
        }
    }
}
