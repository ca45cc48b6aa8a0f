package dev.pando.transport.tcp;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.Principal;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.FrameBound;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.FrameInput;
import dev.pando.transport.codec.WireFormatException;
import dev.pando.transport.internal.Failures;
import dev.pando.transport.tls.ChainExpiry;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a TCP connection: its state, send queue and timeouts. A {@link ConnectionDriver} performs the I/O and
 * calls the {@link ConnectionHandler}. The timer thread detects an unresponsive peer.
 *
 * <p>Ending the connection records a close reason and closes the socket, which stops the driver. The first reason wins.
 */
final class TcpConnection implements Connection {
    private static final Logger LOG = LoggerFactory.getLogger(TcpConnection.class);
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
    private record Open(ConnectionDriver driver, int maxFrameBytes, TransportTimer.Task livenessCheck) {}

    private final TransportContext context;
    private final String remoteAddress;
    private final SendQueue queue;
    private final TransferProgress progress;
    private final Object lock = new Object();

    /** Changed only under the lock. */
    private volatile State state = State.OPENING;

    // The fields below are guarded by the lock.
    private @Nullable Socket socket;
    private @Nullable CloseReason reason;

    /** Set before the state becomes OPEN, and never again. */
    private volatile @Nullable Open open;

    private volatile @Nullable Runnable onEnd;

    /** Whether a packet was queued since the last {@link #takeHasSent}. */
    private volatile boolean hasSent;

    /** The accepting side's election timeout, or 0 if it states none. Set before the connection opens. */
    private volatile int electionTimeoutMs;

    /** The largest payload that the welcome allows; 0 before the handshake. */
    private volatile int maxEntryBytes;

    /** Set by the TLS handshake, before the connection opens. */
    private volatile Optional<Principal> principal = Optional.empty();

    /** Set with the principal; null without TLS. */
    private volatile @Nullable ChainExpiry expiry;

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
        synchronized (lock) {
            if (state != State.ENDED) {
                socket = attached;
                return;
            }
        }
        attached.close();
        throw new IOException("it was closed locally");
    }

    /** Sets or removes an action that the thread runs which ends the connection. The action must not block. */
    void onEnd(@Nullable Runnable action) {
        onEnd = action;
    }

    void onAuthenticated(Principal peer, ChainExpiry until) {
        expiry = until;
        principal = Optional.of(peer);
    }

    /** Returns the expiry of the peer's certificate chain if it has passed, otherwise null. */
    @Nullable ChainExpiry passedExpiry() {
        ChainExpiry until = expiry;
        return until != null && until.hasPassed() ? until : null;
    }

    void onWelcome(Verdict.Welcome welcome) {
        electionTimeoutMs = welcome.electionTimeoutMs();
        maxEntryBytes = welcome.maxEntryBytes();
    }

    /** Returns the limit on frames in both directions. Valid after {@link #onWelcome}. */
    int maxFrameBytes() {
        return FrameBound.open(Math.max(maxEntryBytes, context.options().maxEntryBytes()));
    }

    Duration peerTimeout() {
        return context.options().peerTimeout(electionTimeoutMs);
    }

    SendQueue queue() {
        return queue;
    }

    TransferProgress progress() {
        return progress;
    }

    /**
     * Opens a connection to a member after the handshake, with a writer thread. The caller becomes the reader.
     *
     * @param attached the socket that was last {@linkplain #attach attached}
     * @param tls the streams of a completed TLS handshake, or null without TLS
     * @param maxFrameBytes the longest frame to receive or send
     * @throws IOException if the connection has ended meanwhile
     */
    void open(Socket attached, @Nullable TlsStreams tls, FrameInput in, int maxFrameBytes) throws IOException {
        ThreadDriver driver = new ThreadDriver(this, attached, tls, in);
        open(driver, maxFrameBytes);
        context.memberHosts().add(attached.getInetAddress());
        context.threads().start("pando-write " + remoteAddress, driver::write);
    }

    /**
     * Opens the connection for packets after the handshake.
     *
     * @throws IOException if the connection has ended meanwhile
     */
    void open(ConnectionDriver driver, int maxFrameBytes) throws IOException {
        Duration interval = context.options().keepaliveInterval().dividedBy(2);
        TransportTimer.Task livenessCheck = context.timer().every(interval, this::checkLiveness);
        open = new Open(driver, maxFrameBytes, livenessCheck);
        synchronized (lock) {
            if (state == State.OPENING) {
                state = State.OPEN;
                context.traffic().opened();
                return;
            }
        }
        livenessCheck.cancel();
        driver.close();
        throw new IOException("it was closed locally");
    }

    /** Passes received packets to the handler until the connection ends. Called once, by the reader thread. */
    void receive(ConnectionHandler handler) {
        Open opened = open;
        if (opened == null || !(opened.driver instanceof ThreadDriver driver)) {
            throw new IllegalStateException("Nothing can be received before the handshake is done.");
        }
        driver.read(handler, opened.maxFrameBytes);
    }

    /** Counts and decodes a received frame. Called by the reading thread. */
    FrameCodec.Frame decode(byte[] frame) throws WireFormatException {
        context.traffic().received(FrameCodec.LENGTH_BYTES + frame.length);
        FrameCodec.Frame decoded = FrameCodec.decode(frame);
        if (decoded.packet() == null) {
            progress.onKeepalive(System.nanoTime());
        }
        return decoded;
    }

    /** Returns whether received packets are passed to the handler. */
    boolean isOpen() {
        return state == State.OPEN;
    }

    /** Ends the connection because the peer has closed it between two frames. */
    void closedByPeer() {
        end(CloseReason.Kind.LOST, remoteAddress + " closed the connection.");
    }

    /** Ends the connection because the peer has violated the protocol. */
    void violated(WireFormatException e) {
        String detail = "Data from " + remoteAddress + " violates the protocol. " + e.getMessage();
        context.rateLimitedLog().info(RateLimitedLog.Topic.PROTOCOL, detail + " The connection was closed.");
        end(CloseReason.Kind.PROTOCOL, detail);
    }

    /** Handles a bug in a handler or in this library by closing only this connection. */
    void failed(Throwable e) {
        context.threads().report(LOG, "Handling the connection to " + remoteAddress + " failed; it was closed.", e);
        end(CloseReason.Kind.CLOSED_HERE, "Handling the connection failed: " + e);
    }

    /** Notifies the handler that the connection has closed. Called once, as the reading thread's last action. */
    void notifyClosed(ConnectionHandler handler) {
        try {
            handler.closed(this, reason());
        } catch (RuntimeException | Error e) {
            context.threads()
                    .report(LOG, "The close handler of the connection to " + remoteAddress + " threw an exception.", e);
        }
    }

    /** Returns how long a write has been blocked because the peer is not reading. */
    long blockedNanos() {
        Open opened = open;
        return opened == null ? 0 : Math.max(0, opened.driver.blockedNanos());
    }

    /** Sends a keepalive on an idle connection and closes an unresponsive or expired one. Runs on the timer thread. */
    private void checkLiveness() {
        Open opened = open;
        if (opened == null) {
            return;
        }
        ChainExpiry until = passedExpiry();
        if (until != null) {
            String detail = "The connection to " + remoteAddress + " was closed: the peer's " + until.describe() + ".";
            context.rateLimitedLog().info(RateLimitedLog.Topic.UNTRUSTED, detail);
            end(CloseReason.Kind.LOST, detail);
            return;
        }
        Duration timeout = peerTimeout();
        long blockedNanos = opened.driver.blockedNanos();
        if (opened.driver.silentNanos() > timeout.toNanos()) {
            end(
                    CloseReason.Kind.LOST,
                    "No data was received from " + remoteAddress + " for " + timeout.toMillis() + " ms.");
        } else if (Math.min(blockedNanos, progress.nanosSinceReport(System.nanoTime())) > timeout.toNanos()) {
            end(
                    CloseReason.Kind.LOST,
                    remoteAddress + " read nothing for " + timeout.toMillis() + " ms, with " + queue.queuedBytes()
                            + " bytes waiting.");
        } else if (blockedNanos > 0) {
            opened.driver.retryWrite();
        } else if (opened.driver.idleNanos()
                > context.options().keepaliveInterval().dividedBy(2).toNanos()) {
            try {
                opened.driver.sendKeepalive();
            } catch (IOException e) {
                lost(e);
            } catch (RuntimeException | Error e) {
                failed(e);
            }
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
        synchronized (lock) {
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
        }
        queue.abort();
        Open opened = open;
        if (opened != null) {
            opened.livenessCheck.cancel();
        }
        if (attached != null) {
            close(attached, opened == null ? null : opened.driver);
        }
        Runnable action = onEnd;
        if (action != null) {
            action.run();
        }
    }

    private void close(Socket attached, @Nullable ConnectionDriver driver) {
        try (driver;
                attached) {
            LOG.trace("The socket to {} is closed.", remoteAddress);
        } catch (IOException e) {
            LOG.debug("Closing the socket to {} failed.", remoteAddress, e);
        }
    }

    private CloseReason reason() {
        synchronized (lock) {
            return reason == null ? new CloseReason(CloseReason.Kind.LOST, "The connection has not ended.") : reason;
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
        if (bytes > FrameBound.open(context.options().maxEntryBytes())) {
            queue.growTo(2 * bytes); // the queue was sized for this process's limit, but another member's is higher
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
            opened.driver.flush();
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
    public Optional<Principal> principal() {
        return principal;
    }

    @Override
    public void close() {
        boolean wasOpen;
        synchronized (lock) {
            wasOpen = state == State.OPEN;
            if (state.compareTo(State.CLOSING) >= 0) {
                return;
            }
            if (wasOpen) {
                state = State.CLOSING;
                reason = CLOSED_LOCALLY;
            }
        }
        if (wasOpen) {
            queue.finish();
            abortUnlessProgressing(System.nanoTime());
            Objects.requireNonNull(open).driver.onClosing();
        } else {
            abort();
        }
    }

    /**
     * Aborts after the close timeout, or later while data is crossing a slow link. The peer reports a slow frame with
     * keepalives; a closed socket would answer them with a reset and drop the data that it has not sent yet.
     */
    private void abortUnlessProgressing(long closedNanos) {
        long before = progress.count();
        context.timer().after(context.options().closeTimeout(), () -> {
            boolean isOverdue = System.nanoTime() - closedNanos
                    > context.options().peerTimeout().toNanos();
            if (isOverdue || progress.count() == before) {
                abort();
            } else {
                abortUnlessProgressing(closedNanos);
            }
        });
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
