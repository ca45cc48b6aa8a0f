package dev.pando.transport.tcp;

import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.FrameInput;
import dev.pando.transport.codec.WireFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives an accepted client connection from a shared selector thread, which is the only one that calls the
 * {@link ConnectionHandler}. The thread never waits for a connection: when the handler or the {@link FrameMemory} has
 * no capacity, the connection stops reading, and TCP slows the client down.
 */
final class SelectorDriver implements ConnectionDriver {
    private final TcpConnection connection;
    private final NonBlockingSocket socket;
    private final SelectorLoop loop;
    private final FrameMemory memory;
    private final TcpOptions options;
    private final int maxFrameBytes;
    private final Runnable onEnded;
    private final SelectorWriter writer;
    private final FrameAssembler frames = new FrameAssembler();

    /** Resumes reading. Any thread may run it. */
    private final Runnable resume;

    // Created once, because they are submitted often.
    private final Runnable flushHandler;
    private final Runnable write;

    // Used only by the selector thread.
    private @Nullable SelectionKey key;
    private @Nullable ConnectionHandler handler;
    private boolean isEnded;

    /** The bytes that {@link #memory} counts for this connection. */
    private int countedBytes;

    /** Whether the connection has asked to exceed the memory limit for its current frame. */
    private boolean isInLine;

    /** When the connection asked to exceed the limit, or last resumed reading if that is later. */
    private long exceedingSinceNanos;

    /** The time spent waiting in the middle of frames since progress was last reported. */
    private long slowNanos;

    // Changed only by the selector thread.
    private volatile boolean isPaused;
    private volatile boolean isWriteBlocked;
    private volatile long lastReadNanos = System.nanoTime();

    /** @param onEnded run once when the connection has ended, before the handler is told */
    SelectorDriver(
            TcpConnection connection,
            NonBlockingSocket socket,
            SelectorLoop loop,
            FrameMemory memory,
            WriteBuffer.Pool buffers,
            TcpOptions options,
            Runnable onEnded) {
        this.connection = connection;
        this.socket = socket;
        this.loop = loop;
        this.memory = memory;
        this.options = options;
        this.maxFrameBytes = connection.maxFrameBytes();
        this.onEnded = onEnded;
        this.writer = new SelectorWriter(connection, socket, buffers);
        this.flushHandler = () -> guarded(this::flushHandler);
        this.write = () -> guarded(this::write);
        this.resume = () -> loop.execute(() -> guarded(this::resume));
    }

    /**
     * Opens the connection. Called by the selector thread.
     *
     * @param early the plaintext that arrived together with the handshake
     */
    void start(Supplier<ConnectionHandler> accept, byte[] early) {
        guarded(() -> {
            key = loop.register(socket.channel(), SelectionKey.OP_READ, this::onReady);
            connection.queue().wakeWith(() -> loop.execute(write));
            connection.open(this, maxFrameBytes);
            ConnectionHandler accepted = accept.get();
            handler = accepted;
            deliver(accepted, ByteBuffer.wrap(early));
        });
        if (handler == null) {
            onEnded();
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws IOException, WireFormatException;
    }

    /** Runs a step, whose failure ends only this connection. */
    private void guarded(Step step) {
        try {
            if (!isEnded) {
                step.run();
            }
        } catch (WireFormatException e) {
            connection.violated(e);
        } catch (IOException e) {
            connection.lost(e);
        } catch (CancelledKeyException e) { // another thread has ended the connection, with its own reason
            connection.abort();
        } catch (RuntimeException | Error e) {
            connection.failed(e);
        }
    }

    private void onReady(int operations) {
        if ((operations & SelectionKey.OP_WRITE) != 0) {
            write.run();
        }
        if ((operations & SelectionKey.OP_READ) != 0) {
            guarded(this::read);
        }
    }

    private void write() throws IOException {
        boolean isBlocked = writer.write();
        if (isBlocked != isWriteBlocked) {
            isWriteBlocked = isBlocked;
            updateInterest();
        }
    }

    private void updateInterest() {
        Objects.requireNonNull(key)
                .interestOps((isPaused ? 0 : SelectionKey.OP_READ) | (isWriteBlocked ? SelectionKey.OP_WRITE : 0));
    }

    private void resume() throws IOException, WireFormatException {
        if (isPaused) {
            lastReadNanos = System.nanoTime();
            exceedingSinceNanos = lastReadNanos;
            isPaused = false;
            updateInterest();
            read(); // at once, so that paused connections are served in the order in which they were paused
        }
    }

    private void read() throws IOException, WireFormatException {
        ConnectionHandler receiver = Objects.requireNonNull(handler);
        int allowedBytes = receiver.hasCapacity(resume) ? allowedBytes() : 0;
        if (allowedBytes == 0) {
            isPaused = true;
            updateInterest();
            return;
        }
        long now = System.nanoTime();
        slowNanos += frames.isInFrame() ? now - lastReadNanos : 0;
        lastReadNanos = now;
        deliver(receiver, socket.read(loop.buffers(), allowedBytes));
        if (socket.hasEnded()) {
            if (frames.isInFrame()) {
                throw FrameInput.truncated();
            }
            connection.closedByPeer();
        } else if (isInLine
                && now - exceedingSinceNanos > options.peerTimeout().toNanos()
                && memory.isAwaited(resume)) {
            connection.end(
                    CloseReason.Kind.LOST,
                    connection.remoteAddress() + " did not complete a frame within "
                            + options.peerTimeout().toMillis() + " ms while other clients waited for memory.");
        } else if (slowNanos >= FrameInput.SLOW_FRAME_NANOS) {
            slowNanos = 0;
            connection.progress().advance();
            sendKeepalive(); // reports the progress to the sender
        } else if (socket.hasTlsReply()) {
            sendKeepalive();
        }
    }

    /** Returns how much the memory limit allows to read now; 0 if the connection must wait in line. */
    private int allowedBytes() {
        if (!memory.isExhausted()) {
            return ReadBuffers.READ_BYTES;
        }
        int withoutGrowth =
                Math.max(FrameMemory.FREE_BYTES - frames.heldBytes(), frames.freeBytes()) - socket.unread().length;
        if (withoutGrowth > 0) {
            return withoutGrowth;
        }
        if (!isInLine) {
            isInLine = true;
            exceedingSinceNanos = System.nanoTime();
        }
        return memory.tryExceed(resume) ? Math.max(FrameMemory.FREE_BYTES, frames.missingBytes()) : 0;
    }

    private void deliver(ConnectionHandler receiver, ByteBuffer bytes) throws WireFormatException {
        boolean hasCompleted = false;
        boolean mayPreallocate = memory.isHalfFree();
        byte[] frame;
        while ((frame = frames.next(bytes, maxFrameBytes, mayPreallocate)) != null) {
            FrameCodec.Frame decoded = connection.decode(frame);
            Packet packet = decoded.packet();
            if (packet != null && connection.isOpen()) {
                receiver.gather(connection, decoded.group(), packet);
            }
            if (!hasCompleted) {
                hasCompleted = true;
                loop.defer(flushHandler);
            }
        }
        int heldBytes = frames.heldBytes() + socket.unread().length;
        count(heldBytes > FrameMemory.FREE_BYTES ? heldBytes : 0, hasCompleted || heldBytes == 0);
    }

    private void count(int bytes, boolean leavesLine) {
        if (bytes != countedBytes) {
            memory.add(bytes - countedBytes);
            countedBytes = bytes;
        }
        if (isInLine && leavesLine) {
            isInLine = false;
            memory.leave(resume);
        }
    }

    private void flushHandler() {
        Objects.requireNonNull(handler).flush();
    }

    private void onEnded() {
        if (isEnded) {
            return;
        }
        isEnded = true;
        frames.clear();
        count(0, true);
        onEnded.run(); // first, so that the handler can rely on the connection's slot being free
        if (handler != null) {
            connection.notifyClosed(handler);
        }
    }

    @Override
    public void flush() throws IOException {
        writer.flush();
    }

    @Override
    public void sendKeepalive() throws IOException {
        if (connection.queue().gatherKeepalive()) {
            writer.flush();
        }
    }

    @Override
    public long silentNanos() {
        return isPaused ? 0 : loop.observedNanos() - lastReadNanos;
    }

    @Override
    public long blockedNanos() {
        return isWriteBlocked ? loop.observedNanos() - writer.lastWriteNanos() : 0;
    }

    @Override
    public void retryWrite() {
        loop.execute(write);
    }

    @Override
    public long idleNanos() {
        return isWriteBlocked ? 0 : System.nanoTime() - writer.lastWriteNanos();
    }

    /** A handler that closes the whole transport holds the selector thread, so the last packets are written here. */
    @Override
    public void onClosing() {
        if (loop.isCurrentThread()) {
            write.run();
            write.run(); // ends the output if the first turn has written everything
        }
    }

    /** Also wakes the selector, which must run once before the system frees the socket's descriptor. */
    @Override
    public void close() {
        loop.execute(this::onEnded);
    }
}
