package dev.pando.transport.tcp;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.FrameInput;
import dev.pando.transport.codec.WireFormatException;
import dev.pando.transport.internal.Failures;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a TCP connection. The reader thread, which also performed the handshake, is the only one that calls the
 * {@link ConnectionHandler}. The writer thread sends queued packets. The timer thread detects an unresponsive peer.
 *
 * <p>Ending the connection records a close reason and closes the socket, which unblocks the reader and the writer. The
 * first reason wins.
 */
final class TcpConnection implements Connection {
    private static final Logger LOG = LoggerFactory.getLogger(TcpConnection.class);
    private static final int READ_BUFFER_BYTES = 128 << 10;
    private static final CloseReason CLOSED_LOCALLY =
            new CloseReason(CloseReason.Kind.CLOSED_HERE, "The connection was closed locally.");

    /** The connection's state, which only advances in this order. */
    private enum State {
        /** Connecting or in the handshake. */
        OPENING,
        OPEN,
        /** Closed locally; the writer still drains the queue, and the reader waits for the peer to close. */
        CLOSING,
        ENDED
    }

    /** The parts that exist only once the connection is open. */
    private record Open(
            FrameInput in,
            int maxFrameBytes,
            ConnectionWriter writer,
            TransportTimer.Task livenessCheck,
            @Nullable ChannelStreams streams) {}

    private final TransportContext context;
    private final String remoteAddress;
    private final SendQueue queue;
    private final TransferProgress progress;
    private final ReentrantLock lock = new ReentrantLock();

    /** Changed only under the lock. */
    private volatile State state = State.OPENING;

    // The fields below are guarded by the lock.
    private @Nullable Socket socket;
    private @Nullable CloseReason reason;

    /** Set before the state becomes OPEN, and never again. */
    private volatile @Nullable Open open;

    /** Whether a packet was queued since the last {@link #takeHasSent}. */
    private volatile boolean hasSent;

    TcpConnection(TransportContext context, String remoteAddress) {
        this.context = context;
        this.remoteAddress = remoteAddress;
        this.queue = new SendQueue(context.options().sendQueueBytes());
        this.progress = new TransferProgress(context.options().keepaliveInterval(), System.nanoTime());
    }

    /**
     * Attaches the socket that is closed when the connection ends.
     *
     * @throws IOException if the connection has already ended; the socket is then closed
     */
    void attach(Socket attached) throws IOException {
        lock.lock();
        try {
            if (state != State.ENDED) {
                socket = attached;
                return;
            }
        } finally {
            lock.unlock();
        }
        attached.close();
        throw new IOException("it was closed locally");
    }

    /**
     * Opens the connection for packets after the handshake.
     *
     * @param attached the socket that was last {@linkplain #attach attached}
     * @param tls the streams of a completed TLS handshake, or null without TLS
     * @param maxFrameBytes the longest frame to receive or send
     * @throws IOException if the connection has ended meanwhile
     */
    void open(Socket attached, @Nullable TlsStreams tls, FrameInput in, int maxFrameBytes) throws IOException {
        SocketChannel channel = attached.getChannel();
        ChannelStreams streams = channel == null ? null : new ChannelStreams(channel, progress::advance);
        InputStream input = streams == null ? attached.getInputStream() : streams.input();
        OutputStream output = streams == null ? attached.getOutputStream() : streams.output();

        if (tls != null) {
            tls.switchTo(input, output);
            input = tls.input();
            output = tls.output();
        }
        in.switchTo(input, READ_BUFFER_BYTES);
        in.onSlowFrame(() -> {
            progress.advance();
            queue.offerKeepalive(); // reports the progress to the sender
        });
        ConnectionWriter writer = new ConnectionWriter(queue, output);
        Duration interval = context.options().keepaliveInterval().dividedBy(2);
        TransportTimer.Task livenessCheck = context.timer().every(interval, this::checkLiveness);
        open = new Open(in, maxFrameBytes, writer, livenessCheck, streams);
        context.threads().start("pando-write " + remoteAddress, () -> write(writer, attached, tls));
        lock.lock();
        try {
            if (state == State.OPENING) {
                state = State.OPEN;
                context.traffic().opened();
                return;
            }
        } finally {
            lock.unlock();
        }
        livenessCheck.cancel();
        close(attached, streams);
        throw new IOException("it was closed locally");
    }

    /** Passes received packets to the handler until the connection ends. Called once, by the reader thread. */
    void receive(ConnectionHandler handler) {
        Open opened = open;
        if (opened == null) {
            throw new IllegalStateException("Nothing can be received before the handshake is done.");
        }
        try {
            byte[] frame;
            while ((frame = opened.in.frame(opened.maxFrameBytes)) != null) {
                context.traffic().received(FrameCodec.LENGTH_BYTES + frame.length);
                FrameCodec.Frame decoded = FrameCodec.decode(frame);
                Packet packet = decoded.packet();
                if (packet == null) {
                    progress.onKeepalive(System.nanoTime());
                } else if (state == State.OPEN) {
                    handler.received(this, decoded.group(), packet);
                }
            }
            end(CloseReason.Kind.LOST, remoteAddress + " closed the connection.");
        } catch (WireFormatException e) {
            String detail = "Data from " + remoteAddress + " violates the protocol. " + e.getMessage();
            context.rateLimitedLog().info(RateLimitedLog.Topic.PROTOCOL, detail + " The connection was closed.");
            end(CloseReason.Kind.PROTOCOL, detail);
        } catch (IOException e) {
            lost(e);
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    /** Handles a bug in a handler or in this library by closing only this connection. */
    void failed(Throwable e) {
        LOG.error("Handling the connection to {} failed; it was closed.", remoteAddress, e);
        end(CloseReason.Kind.CLOSED_HERE, "Handling the connection failed: " + e);
    }

    /** Notifies the handler that the connection has closed. Called once, as the reader thread's last action. */
    void notifyClosed(ConnectionHandler handler) {
        try {
            handler.closed(this, reason());
        } catch (RuntimeException | Error e) {
            LOG.error("The close handler of the connection to {} threw an exception.", remoteAddress, e);
        }
    }

    private void write(ConnectionWriter writer, Socket attached, @Nullable TlsStreams tls) {
        try {
            writer.run();
            if (tls != null) {
                tls.finish();
            }
            attached.shutdownOutput(); // the peer reads everything, sees the end of the stream, and closes
        } catch (IOException e) {
            lost(e);
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    /** Sends a keepalive on an idle connection and closes an unresponsive one. Runs on the timer thread. */
    private void checkLiveness() {
        Open opened = open;
        if (opened == null) {
            return;
        }
        Duration timeout = context.options().peerTimeout();
        if (opened.in.waitingNanos() > timeout.toNanos()) {
            end(
                    CloseReason.Kind.LOST,
                    "No data was received from " + remoteAddress + " for " + timeout.toMillis() + " ms.");
        } else if (opened.writer.blockedNanos() > timeout.toNanos()) {
            end(
                    CloseReason.Kind.LOST,
                    remoteAddress + " read nothing for " + timeout.toMillis() + " ms, with " + queue.queuedBytes()
                            + " bytes waiting.");
        } else if (opened.writer.idleNanos()
                > context.options().keepaliveInterval().dividedBy(2).toNanos()) {
            queue.offerKeepalive();
        }
    }

    /** Ends the connection because the network or the peer broke it. */
    void lost(IOException e) {
        end(lossReason(e));
    }

    CloseReason lossReason(IOException e) {
        String detail = e instanceof EOFException
                ? remoteAddress + ": " + Failures.messageOf(e)
                : "The connection to " + remoteAddress + " broke: " + Failures.messageOf(e) + ".";
        return new CloseReason(CloseReason.Kind.LOST, detail);
    }

    /** Ends the connection immediately. Thread-safe and idempotent. */
    void end(CloseReason.Kind kind, String detail) {
        end(new CloseReason(kind, detail));
    }

    /** Ends the connection immediately. Thread-safe and idempotent. */
    void end(CloseReason cause) {
        Socket attached;
        lock.lock();
        try {
            if (state == State.ENDED) {
                return;
            }
            if (state != State.OPENING) {
                context.traffic().ended();
            }
            state = State.ENDED;
            if (reason == null) {
                reason = cause;
            }
            attached = socket;
        } finally {
            lock.unlock();
        }
        queue.abort();
        Open opened = open;
        if (opened != null) {
            opened.livenessCheck.cancel();
        }
        if (attached != null) {
            close(attached, opened == null ? null : opened.streams);
        }
    }

    private void close(Socket attached, @Nullable ChannelStreams streams) {
        try (attached;
                streams) {
            LOG.trace("The socket to {} is closed.", remoteAddress);
        } catch (IOException e) {
            LOG.debug("Closing the socket to {} failed.", remoteAddress, e);
        }
    }

    private CloseReason reason() {
        lock.lock();
        try {
            return reason == null ? new CloseReason(CloseReason.Kind.LOST, "The connection has not ended.") : reason;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean send(long group, Packet packet) {
        boolean isQueued = gather(group, packet);
        if (isQueued) {
            queue.wakeWriter();
        }
        return isQueued;
    }

    @Override
    public boolean gather(long group, Packet packet) {
        long bytes = FrameCodec.length(packet);
        Open opened = open;
        if (opened == null) {
            return false;
        }
        if (bytes - FrameCodec.LENGTH_BYTES > opened.maxFrameBytes) {
            throw new IllegalArgumentException("A packet of " + bytes + " bytes exceeds the frame size limit for "
                    + remoteAddress + ", which is " + opened.maxFrameBytes + ". Send it in parts.");
        }
        boolean isQueued = queue.offer(group, packet, bytes);
        if (isQueued) {
            context.traffic().sent(bytes);
            if (!hasSent) {
                hasSent = true;
            }
        }
        return isQueued;
    }

    /** Returns whether a packet was queued since the previous call. */
    boolean takeHasSent() {
        boolean result = hasSent;
        if (result) {
            hasSent = false;
        }
        return result;
    }

    @Override
    public void flush() {
        Open opened = open;
        if (opened == null) {
            return;
        }
        try {
            opened.writer.flush();
        } catch (IOException e) {
            lost(e);
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    @Override
    public long queuedBytes() {
        return queue.queuedBytes();
    }

    @Override
    public long transferProgress() {
        return progress.count();
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public void close() {
        boolean wasOpen;
        lock.lock();
        try {
            wasOpen = state == State.OPEN;
            if (state.compareTo(State.CLOSING) >= 0) {
                return;
            }
            if (wasOpen) {
                state = State.CLOSING;
                reason = CLOSED_LOCALLY;
            }
        } finally {
            lock.unlock();
        }
        if (wasOpen) {
            queue.finish();
            context.timer().after(context.options().closeTimeout(), this::abort);
        } else {
            abort();
        }
    }

    /** Ends the connection immediately as closed locally, without sending what is queued. */
    void abort() {
        end(CLOSED_LOCALLY);
    }

    @Override
    public String toString() {
        return "connection to " + remoteAddress;
    }
}
