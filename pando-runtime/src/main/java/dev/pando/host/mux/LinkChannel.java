package dev.pando.host.mux;

import dev.pando.internal.channel.Channel;
import dev.pando.internal.channel.ClientShare;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.MuxMessage;
import dev.pando.transport.Packet;
import dev.pando.transport.Principal;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.spi.WireFormat;
import java.net.ProtocolException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a channel: its state and its handler. Thread-safe. The link's reader calls the handler, except for
 * {@code closed}, which the thread that ends the channel calls, or the reader if it is inside the handler just then.
 */
final class LinkChannel implements Channel {
    static final CloseReason CLOSED_HERE =
            new CloseReason(CloseReason.Kind.CLOSED_HERE, "The connection was closed locally.");

    private static final Logger LOG = LoggerFactory.getLogger(LinkChannel.class);

    /** The channel's place on a link. */
    record Binding(Link link, long number, SendLane out, Inbox.Lane in) {}

    private final GroupTransport transport;
    private final String remoteAddress;

    /** Null on the accepting side. */
    private final @Nullable Hello hello;

    // Changed only under this object's lock.
    private volatile @Nullable Binding binding;
    private volatile @Nullable ConnectionHandler handler;

    /** The limit for a packet; 0 unless the channel is open. */
    private volatile int maxPacketBytes;

    // Guarded by this object.
    private @Nullable CloseReason reason;
    private boolean isInHandler;
    private boolean wasRetried;

    private LinkChannel(GroupTransport transport, String remoteAddress, @Nullable Hello hello) {
        this.transport = transport;
        this.remoteAddress = remoteAddress;
        this.hello = hello;
    }

    static LinkChannel connecting(GroupTransport transport, String address, Hello hello, ConnectionHandler handler) {
        LinkChannel channel = new LinkChannel(transport, address, hello);
        channel.handler = handler;
        return channel;
    }

    /** Creates an open channel, whose end is not reported before {@link #accept} has returned. */
    static LinkChannel accepting(GroupTransport transport, String remoteAddress, Verdict.Welcome welcome) {
        LinkChannel channel = new LinkChannel(transport, remoteAddress, null);
        channel.maxPacketBytes = WireFormat.maxPacketBytes(welcome);
        channel.isInHandler = true;
        return channel;
    }

    String group() {
        return transport.group();
    }

    Hello hello() {
        return Objects.requireNonNull(hello);
    }

    boolean isAccepted() {
        return hello == null;
    }

    boolean isOpen() {
        return maxPacketBytes != 0;
    }

    synchronized boolean isOpening() {
        return reason == null && !isOpen();
    }

    /** Returns the packet's frame if this chunk completes it. */
    byte @Nullable [] reassemble(MuxMessage.Chunk chunk) throws ProtocolException {
        int limit = maxPacketBytes;
        return limit == 0 ? null : binding().in.add(chunk, limit);
    }

    @Override
    public ClientShare clientShare() {
        return binding().link.shareOf(transport);
    }

    long number() {
        return binding().number;
    }

    private Binding binding() {
        return Objects.requireNonNull(binding);
    }

    /** Returns false if the channel has already ended. */
    synchronized boolean bind(Binding bound) {
        if (reason == null) {
            binding = bound;
        }
        return reason == null;
    }

    /** Leaves a lost link in order to try another. Possible once, and only before the channel has opened. */
    synchronized boolean unbindForRetry() {
        if (reason != null || isOpen() || wasRetried) {
            return false;
        }
        wasRetried = true;
        binding = null;
        return true;
    }

    /** Obtains the handler of an accepted channel. */
    void accept(Transport.Acceptor acceptor, Hello received) {
        try {
            handler = acceptor.accepted(this, received);
        } catch (RuntimeException e) {
            failed(e);
        } finally {
            leaveHandler();
        }
    }

    void opened(Link link, Verdict.Welcome welcome) {
        synchronized (this) {
            if (reason != null || binding == null || !binding.link.equals(link)) {
                return;
            }
            maxPacketBytes = WireFormat.maxPacketBytes(welcome);
            isInHandler = true;
        }
        try {
            handler().opened(this, welcome);
        } catch (RuntimeException e) {
            failed(e);
        } finally {
            leaveHandler();
        }
    }

    /** Passes a packet to the handler without blocking. {@link #flushHandler} must follow. */
    void deliver(long group, Packet packet, int bytes) throws ProtocolException {
        if (!enterHandler()) {
            return;
        }
        try {
            transport.onReceived(bytes);
            if (binding().in.admit(bytes, handler())) {
                handler().gather(this, group, packet);
            } else {
                end(new CloseReason(
                        CloseReason.Kind.LOST,
                        "The connection with " + remoteAddress + " was reset, because group '" + group()
                                + "' is overloaded and too much data is waiting for such groups."));
            }
        } catch (RuntimeException e) {
            failed(e);
        } finally {
            leaveHandler();
        }
    }

    void flushHandler() {
        if (enterHandler()) {
            try {
                handler().flush();
            } catch (RuntimeException e) {
                failed(e);
            } finally {
                leaveHandler();
            }
        }
    }

    private ConnectionHandler handler() {
        return Objects.requireNonNull(handler);
    }

    private synchronized boolean enterHandler() {
        if (reason == null) {
            isInHandler = true;
        }
        return reason == null;
    }

    private void leaveHandler() {
        CloseReason ended;
        synchronized (this) {
            isInHandler = false;
            ended = reason;
        }
        if (ended != null) {
            notifyClosed(ended);
        }
    }

    private void failed(RuntimeException e) {
        LOG.error("Handling the {} failed; it was closed.", this, e);
        end(new CloseReason(CloseReason.Kind.CLOSED_HERE, "Handling the connection failed: " + e));
    }

    /** Ends the channel. The first reason wins. The caller must hold no lock of the multiplexer. */
    void end(CloseReason cause) {
        boolean notifies;
        Binding bound;
        synchronized (this) {
            if (reason != null) {
                return;
            }
            reason = cause;
            bound = binding;
            if (bound != null) {
                bound.in.close(); // before the reader ignores chunks, so that their packet no longer counts as begun
            }
            maxPacketBytes = 0;
            notifies = !isInHandler;
        }
        transport.remove(this, bound == null);
        if (bound != null) {
            bound.link.release(bound);
        }
        if (notifies) {
            notifyClosed(cause);
        }
    }

    private void notifyClosed(CloseReason cause) {
        ConnectionHandler notified = handler;
        try {
            if (notified != null) {
                notified.closed(this, cause);
            }
        } catch (RuntimeException e) {
            LOG.error("The close handler of the {} threw an exception.", this, e);
        }
    }

    @Override
    public boolean send(long group, Packet packet) {
        return offer(group, packet, true);
    }

    @Override
    public boolean gather(long group, Packet packet) {
        return offer(group, packet, false);
    }

    private boolean offer(long group, Packet packet, boolean sendsNow) {
        int limit = maxPacketBytes;
        if (limit == 0) {
            return false;
        }
        long bytes = FrameCodec.length(packet) - FrameCodec.LENGTH_BYTES;
        if (bytes > limit) {
            throw new IllegalArgumentException("A packet of " + bytes + " bytes exceeds the frame size limit for "
                    + remoteAddress + ", which is " + limit + ". Send it in parts.");
        }
        if (packet instanceof Packet.Mux) {
            throw new IllegalArgumentException("A channel cannot carry another link.");
        }
        Binding bound = binding();
        boolean isQueued = bound.link.outbox().offer(bound.out, group, packet, (int) bytes, sendsNow);
        if (isQueued) {
            transport.onSent((int) bytes);
        }
        return isQueued;
    }

    @Override
    public void flush() {
        Binding bound = binding;
        if (bound != null) {
            bound.link.flushFor(group());
        }
    }

    @Override
    public long queuedBytes() {
        Binding bound = binding;
        return bound == null ? 0 : bound.link.outbox().queuedBytes(bound.out);
    }

    @Override
    public long transferProgress() {
        Binding bound = binding;
        return bound == null ? 0 : bound.link.transferProgress(bound);
    }

    @Override
    public long hostSilentNanos() {
        Binding bound = binding;
        return bound == null ? 0 : bound.link.silence().nanos();
    }

    @Override
    public synchronized void onHostSilent(long nanos, Runnable task) {
        if (isOpen()) {
            binding().link.silence().watch(number(), nanos, task);
        }
    }

    @Override
    public Optional<Principal> principal() {
        Binding bound = binding;
        return bound == null ? Optional.empty() : bound.link.principal();
    }

    @Override
    public boolean isPeerHost() {
        Binding bound = binding;
        return bound != null && bound.link.peer() != null;
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public void close() {
        end(CLOSED_HERE);
    }

    @Override
    public String toString() {
        return "connection of group '" + group() + "' with " + remoteAddress;
    }
}
