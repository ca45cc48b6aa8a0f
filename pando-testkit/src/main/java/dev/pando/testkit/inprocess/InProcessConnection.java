package dev.pando.testkit.inprocess;

import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.spi.WireFormat;
import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of a connection in an {@link InProcessNetwork}. The other end puts encoded messages into this end's inbox.
 * Each end has a thread that decodes them and calls the handler, so a blocked handler delays only its own connection.
 */
final class InProcessConnection implements Connection {
    private static final Logger LOG = LoggerFactory.getLogger(InProcessConnection.class);

    /** The inbox size at which {@link #send} rejects further packets. */
    static final long MAX_QUEUED_BYTES = 32 << 20;

    final InProcessTransport transport;
    private final InProcessNetwork network;
    private final String remoteAddress;

    /** Null on the connecting side. */
    private final @Nullable InProcessListener listener;

    /** Null until the handshake has succeeded. */
    private volatile Verdict.@Nullable Welcome welcome;

    /** Null until the handler is known. Used only by this end's thread. */
    private @Nullable ConnectionHandler handler;

    // The fields below are guarded by the network's lock.
    private final Condition changed;
    private final Deque<byte[]> inbox = new ArrayDeque<>();
    private long inboxBytes;

    /** Null if the address was unreachable. */
    private @Nullable InProcessConnection peer;

    /** Null until the connection ends. The handler receives it after the rest of the inbox. */
    private @Nullable CloseReason reason;

    InProcessConnection(InProcessTransport transport, String remoteAddress, @Nullable InProcessListener listener) {
        this.transport = transport;
        this.network = transport.network;
        this.remoteAddress = remoteAddress;
        this.listener = listener;
        this.changed = network.lock.newCondition();
    }

    /** Joins this connecting end to an accepting one, and sends the hello. The caller holds the lock. */
    void link(InProcessConnection accepting, Hello hello) {
        peer = accepting;
        accepting.peer = this;
        network.connections.add(this);
        network.connections.add(accepting);
        offer(WireFormat.encodeHello(hello));
    }

    /** Runs the connecting side's thread. */
    void runConnecting(Hello hello, ConnectionHandler connecting) {
        handler = connecting;
        run(first -> {
            Verdict verdict = WireFormat.decodeVerdict(first, hello);
            if (verdict instanceof Verdict.Welcome accepted) {
                welcome = accepted;
                connecting.opened(this, accepted);
            } else {
                end(CloseReason.refused((Verdict.Refusal) verdict));
            }
        });
    }

    /** Runs the accepting side's thread. After a rejection, the connecting side ends the connection. */
    void runAccepting(Transport.Acceptor acceptor) {
        run(first -> {
            Hello hello = WireFormat.decodeHello(first);
            Verdict verdict = WireFormat.respond(hello, acceptor);
            if (offer(WireFormat.encodeVerdict(verdict)) && verdict instanceof Verdict.Welcome accepted) {
                welcome = accepted;
                handler = acceptor.accepted(this, hello);
            }
        });
    }

    private interface Handshake {
        void receive(byte[] first) throws ProtocolException;
    }

    private void run(Handshake handshake) {
        try {
            byte[] message = take();
            if (message != null) {
                handshake.receive(message);
            }
            while ((message = take()) != null) {
                WireFormat.Frame frame = WireFormat.decodePacket(message);
                Objects.requireNonNull(handler).received(this, frame.group(), frame.packet());
            }
        } catch (ProtocolException e) {
            end(new CloseReason(CloseReason.Kind.PROTOCOL, String.valueOf(e.getMessage())));
        } catch (RuntimeException | Error e) {
            LOG.error("The handler of the connection from {} threw an exception. The connection is closed.", this, e);
            end(new CloseReason(CloseReason.Kind.CLOSED_HERE, "The connection's handler threw " + e));
        }
        CloseReason ended = forget();
        if (handler != null) {
            handler.closed(this, ended);
        }
    }

    /** Waits for the next message. Returns null once the connection has ended and the inbox is empty. */
    private byte @Nullable [] take() {
        network.lock.lock();
        try {
            while (inbox.isEmpty() && reason == null) {
                changed.awaitUninterruptibly();
            }
            byte[] message = inbox.poll();
            if (message != null) {
                inboxBytes -= message.length;
                transport.receivedBytes += message.length;
            }
            return message;
        } finally {
            network.lock.unlock();
        }
    }

    /** Removes this ended connection from the network, and returns why it ended. */
    private CloseReason forget() {
        network.lock.lock();
        try {
            network.connections.remove(this);
            return Objects.requireNonNull(reason);
        } finally {
            network.lock.unlock();
        }
    }

    @Override
    public boolean send(long group, Packet packet) {
        Verdict.Welcome accepted = welcome;
        return accepted != null && offer(WireFormat.encodePacket(group, packet, accepted));
    }

    private boolean offer(byte[] message) {
        network.lock.lock();
        try {
            if (reason != null || peer == null || peer.inboxBytes >= MAX_QUEUED_BYTES) {
                return false;
            }
            peer.inbox.add(message);
            peer.inboxBytes += message.length;
            peer.changed.signal();
            transport.sentBytes += message.length;
            return true;
        } finally {
            network.lock.unlock();
        }
    }

    @Override
    public long queuedBytes() {
        network.lock.lock();
        try {
            return peer == null ? 0 : peer.inboxBytes;
        } finally {
            network.lock.unlock();
        }
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public void close() {
        end(new CloseReason(CloseReason.Kind.CLOSED_HERE, "The connection was closed locally."));
    }

    /** Ends the connection and discards this end's inbox. The other end still receives what was sent to it. */
    void end(CloseReason why) {
        network.lock.lock();
        try {
            discardInbox();
            setReason(why);
            if (peer != null) {
                peer.setReason(new CloseReason(CloseReason.Kind.LOST, peer.remoteAddress + " closed the connection."));
            }
        } finally {
            network.lock.unlock();
        }
    }

    /** Called for both ends while the caller holds the lock. */
    void breakIfPartitioned() {
        if (peer != null && network.isPartitioned(transport.host, peer.transport.host)) {
            discardInbox();
            setReason(new CloseReason(
                    CloseReason.Kind.LOST, "A network partition broke the connection to " + remoteAddress + "."));
        }
    }

    private void discardInbox() {
        inbox.clear();
        inboxBytes = 0;
    }

    private void setReason(CloseReason why) {
        if (reason == null) {
            reason = why;
            changed.signal();
        }
    }

    /** The caller holds the lock. */
    boolean isOpen() {
        return welcome != null && reason == null;
    }

    boolean wasAcceptedBy(InProcessListener candidate) {
        return listener == candidate;
    }

    @Override
    public String toString() {
        return transport.host + " to " + remoteAddress;
    }
}
