package dev.pando.transport.tcp;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/**
 * Wraps a non-blocking socket channel in blocking streams, and adds a non-blocking write for threads that must not
 * wait. One thread reads, one thread at a time writes, and any thread may close.
 */
final class ChannelStreams implements AutoCloseable {
    /** Limits one transfer, because the JDK caches a direct buffer per thread as large as its largest transfer. */
    private static final int TRANSFER_BYTES = 128 << 10;

    private final SocketChannel channel;
    private final Runnable onDrained;
    private final Selector readable;
    private final Selector writable;
    private final InputStream input = new Input();
    private final NonBlockingOutput output = new Output();

    private volatile long lastDrainedNanos = System.nanoTime();

    /**
     * @param channel a connected channel, which is switched to non-blocking mode
     * @param onDrained run by the writing thread whenever the socket's buffer was full and accepts data again
     */
    ChannelStreams(SocketChannel channel, Runnable onDrained) throws IOException {
        this.onDrained = onDrained;
        this.channel = channel;
        this.readable = Selector.open();
        try {
            this.writable = Selector.open();
        } catch (IOException e) {
            readable.close();
            throw e;
        }
        try {
            channel.configureBlocking(false);
            channel.register(readable, SelectionKey.OP_READ);
            channel.register(writable, SelectionKey.OP_WRITE);
        } catch (IOException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    InputStream input() {
        return input;
    }

    NonBlockingOutput output() {
        return output;
    }

    /** Returns the time since the socket's full buffer last accepted data, or else since the streams were created. */
    long nanosSinceDrained() {
        return System.nanoTime() - lastDrainedNanos;
    }

    /** Makes a blocked writer try again, although the socket is not reported as writable. */
    void retryWrite() {
        writable.wakeup();
    }

    /** Wakes blocked readers and writers. The channel's owner closes the channel itself. */
    @Override
    public void close() throws IOException {
        try {
            readable.close();
        } finally {
            writable.close();
        }
    }

    private static void await(Selector selector) throws IOException {
        try {
            selector.select(key -> {});
        } catch (ClosedSelectorException e) {
            throw (IOException) new SocketException("Socket closed").initCause(e);
        }
        if (Thread.interrupted() && !selector.isOpen()) { // clear stray interrupts, or select would spin
            throw new SocketException("Socket closed");
        }
    }

    /** A read or write on the channel. */
    @FunctionalInterface
    private interface Transfer {
        int run() throws IOException;
    }

    /**
     * Runs a transfer with the interrupt flag cleared. The caller may be any thread, and a channel closes itself when
     * an interrupted thread uses it.
     */
    private static int uninterrupted(Transfer transfer) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            return transfer.run();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private final class Input extends InputStream {
        /** Wraps the array of the last read, which the next read often uses again. */
        private ByteBuffer view = ByteBuffer.allocate(0);

        /** Whether the last read filled its buffer, so that more data may be ready. */
        private boolean mayHaveMore;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public int read(byte[] target, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (view.array() != target) {
                view = ByteBuffer.wrap(target);
            }
            int wanted = Math.min(length, TRANSFER_BYTES);
            while (true) {
                if (!mayHaveMore) {
                    await(readable);
                }
                int count = uninterrupted(
                        () -> channel.read(view.limit(offset + wanted).position(offset)));
                mayHaveMore = count == wanted;
                if (count != 0) {
                    return count;
                }
            }
        }
    }

    private final class Output extends NonBlockingOutput {
        @Override
        int writeNow(byte[] bytes, int offset, int length) throws IOException {
            return uninterrupted(() -> channel.write(ByteBuffer.wrap(bytes, offset, length)));
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length);
            boolean wasFull = false;
            while (rest.hasRemaining()) {
                boolean isFull = uninterrupted(() -> channel.write(rest)) == 0;
                if (isFull) {
                    await(writable);
                } else if (wasFull) {
                    lastDrainedNanos = System.nanoTime();
                    onDrained.run();
                }
                wasFull = isFull;
            }
        }
    }
}
