package dev.pando.transport.testing;

import dev.pando.transport.Address;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.FrameBound;
import dev.pando.transport.codec.FrameCodec;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.codec.WireFormatException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One end of an in-memory connection. */
final class MemoryConnection implements Connection {
    private enum State {
        CONNECTING,
        OPEN,
        ENDED
    }

    private final MemoryNetwork network;
    private final MemoryTransport transport;
    private final String remoteAddress;
    private State state = State.CONNECTING;
    private int maxFrameBytes;
    private long transferProgress;

    /** The hello that was sent; set only on the connecting side. */
    private @Nullable Hello hello;

    /** Null until a handler is assigned. */
    private @Nullable ConnectionHandler handler;

    /** Null until the peer exists. */
    private @Nullable Pipe out;

    private @Nullable String otherHost;

    MemoryConnection(MemoryNetwork network, MemoryTransport transport, String remoteAddress) {
        this.network = network;
        this.transport = transport;
        this.remoteAddress = remoteAddress;
        this.maxFrameBytes = FrameBound.open(network.options().maxEntryBytes());
    }

    // The connecting side.

    void connect(Hello offer, ConnectionHandler connecting, String localAddress) {
        hello = offer;
        handler = connecting;
        if (transport.isClosed()) {
            end(CloseReason.Kind.CLOSED_HERE, "The transport is closed.");
            return;
        }
        Address address;
        try {
            address = Address.parse(remoteAddress);
        } catch (IllegalArgumentException e) {
            end(CloseReason.Kind.UNREACHABLE, String.valueOf(e.getMessage()));
            return;
        }
        String target = address.host().isEmpty() ? transport.host() : address.host();
        Link there = network.link(transport.host(), target);
        Link back = network.link(target, transport.host());
        network.scheduler().schedule(network.options().connectTimeoutNanos(), () -> {
            if (state == State.CONNECTING) {
                abandon(CloseReason.Kind.UNREACHABLE, "No response from " + remoteAddress + ".");
            }
        });
        network.scheduler().schedule(there.delayNanos(), () -> {
            if (state == State.CONNECTING && !there.isCut() && !back.isCut()) {
                deliverHello(offer, target, address.port(), localAddress, there, back);
            }
        });
    }

    /** Delivers the hello to the other host. */
    private void deliverHello(Hello offer, String target, int port, String localAddress, Link there, Link back) {
        MemoryTransport other = network.find(target);
        MemoryListener listener = other == null || there.isRefusing() ? null : other.listener(port);
        if (listener == null) {
            String problem = other == null ? "the host does not resolve" : "connection refused";
            network.scheduler().schedule(back.delayNanos(), () -> {
                if (state == State.CONNECTING) {
                    end(CloseReason.Kind.UNREACHABLE, "Can't connect to " + remoteAddress + " (" + problem + ").");
                }
            });
            return;
        }
        MemoryConnection accepting = new MemoryConnection(network, listener.transport(), localAddress);
        accepting.otherHost = transport.host();
        accepting.out = new Pipe(network, back, this);
        otherHost = target;
        out = new Pipe(network, there, accepting);
        accepting.onHello(Handshake.encode(offer), listener);
    }

    // The accepting side.

    private void onHello(byte[] handshake, MemoryListener listener) {
        Hello peerHello;
        try {
            peerHello = Handshake.decodeHello(handshakeFrame(handshake));
        } catch (WireFormatException e) {
            throw new AssertionError("An encoded hello could not be decoded.", e);
        }
        Verdict verdict = Handshake.respond(peerHello, listener.acceptor());
        out().put(Handshake.encode(verdict), Pipe.UNSEEN);
        if (verdict instanceof Verdict.Refusal) {
            state = State.ENDED;
            out().end();
            return;
        }
        state = State.OPEN;
        maxFrameBytes = Math.max(maxFrameBytes, FrameBound.open(((Verdict.Welcome) verdict).maxEntryBytes()));
        listener.add(this);
        handler = listener.acceptor().accepted(this, peerHello);
    }

    // Both sides.

    /** Handles bytes delivered by the pipe. */
    void arrived(byte[] bytes) {
        if (state == State.CONNECTING) {
            onVerdict(bytes);
        } else if (state == State.OPEN) {
            try {
                FrameCodec.Frame frame =
                        FrameCodec.decode(Arrays.copyOfRange(bytes, FrameCodec.LENGTH_BYTES, bytes.length));
                Packet packet = frame.packet();
                if (packet != null) {
                    handler().received(this, frame.group(), packet);
                }
            } catch (WireFormatException e) {
                abandon(CloseReason.Kind.PROTOCOL, String.valueOf(e.getMessage()));
            }
        }
    }

    /** Records that part of a frame has arrived over a slow link, and reports that to the sender. */
    void partArrived() {
        if (state == State.OPEN) {
            transferProgress++;
            out().reportPart();
        }
    }

    void partAcknowledged() {
        transferProgress++;
    }

    private void onVerdict(byte[] bytes) {
        Verdict verdict;
        try {
            verdict = Handshake.decodeVerdict(hello(), handshakeFrame(bytes));
        } catch (WireFormatException e) {
            abandon(CloseReason.Kind.PROTOCOL, String.valueOf(e.getMessage()));
            return;
        }
        if (verdict instanceof Verdict.Welcome welcome) {
            state = State.OPEN;
            maxFrameBytes = Math.max(maxFrameBytes, FrameBound.open(welcome.maxEntryBytes()));
            handler().opened(this, welcome);
        } else {
            abandon(CloseReason.refused((Verdict.Refusal) verdict));
        }
    }

    private static byte[] handshakeFrame(byte[] handshake) {
        return Arrays.copyOfRange(handshake, Handshake.magic().length + FrameCodec.LENGTH_BYTES, handshake.length);
    }

    void otherEndClosed() {
        abandon(CloseReason.Kind.LOST, remoteAddress + " closed the connection.");
    }

    void onPeerTimeout() {
        abandon(CloseReason.Kind.LOST, "No data was received from " + remoteAddress + " within the peer timeout.");
    }

    void breakIfTo(String host) {
        if (host.equals(otherHost)) {
            abandon(CloseReason.Kind.LOST, "The connection to " + remoteAddress + " broke.");
        }
    }

    /** Ends the connection immediately and notifies the peer. */
    private void abandon(CloseReason.Kind kind, String detail) {
        abandon(new CloseReason(kind, detail));
    }

    private void abandon(CloseReason reason) {
        if (state != State.ENDED) {
            if (out != null) {
                out.reset();
            }
            end(reason);
        }
    }

    void crash() {
        if (state != State.ENDED) {
            state = State.ENDED;
            if (out != null) {
                out.reset();
            }
        }
    }

    /** Ends the connection. The handler is notified in a separate task. */
    private void end(CloseReason.Kind kind, String detail) {
        end(new CloseReason(kind, detail));
    }

    private void end(CloseReason reason) {
        state = State.ENDED;
        transport.forget(this);
        network.scheduler().schedule(0, () -> {
            if (!transport.hasCrashed()) {
                handler().closed(this, reason);
            }
        });
    }

    @Override
    public boolean send(long group, Packet packet) {
        long length = FrameCodec.length(packet);
        if (state != State.OPEN) {
            return false;
        }
        if (length - FrameCodec.LENGTH_BYTES > maxFrameBytes) {
            throw new IllegalArgumentException("A packet of " + length + " bytes exceeds the frame size limit.");
        }
        long queued = queuedBytes();
        if (queued > 0 && queued + length > network.options().sendQueueBytes()) {
            return false;
        }
        byte[] frame = FrameCodec.encode(group, packet);
        NetworkTap tap = network.tap();
        long number = tap == null || otherHost == null ? Pipe.UNSEEN : tap.sent(transport.host(), otherHost, packet);
        if (PacketFaults.appliesTo(packet)) {
            putWithFaults(frame, number);
        } else if (!PacketFaults.canChannelLose(packet)
                || !happens(network.packetFaults().lostPerMille())) {
            out().put(frame, number);
        }
        return true;
    }

    private void putWithFaults(byte[] frame, long number) {
        PacketFaults faults = network.packetFaults();
        if (happens(faults.lostPerMille())) {
            return;
        }
        if (happens(faults.latePerMille())) {
            out().putLate(frame, number);
            return;
        }
        out().put(frame, number);
        if (happens(faults.repeatedPerMille())) {
            out().putLate(frame, number);
        }
    }

    private boolean happens(int perMille) {
        return perMille > 0 && network.random().nextInt(1_000) < perMille;
    }

    @Override
    public long queuedBytes() {
        return out == null ? 0 : out.queuedBytes();
    }

    @Override
    public long transferProgress() {
        return transferProgress;
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public void close() {
        if (state == State.ENDED) {
            return;
        }
        if (out != null) {
            out.end();
        }
        end(CloseReason.Kind.CLOSED_HERE, "The connection was closed locally.");
    }

    private Hello hello() {
        return required(hello);
    }

    private ConnectionHandler handler() {
        return required(handler);
    }

    private Pipe out() {
        return required(out);
    }

    private static <T> T required(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("The connection is not established yet.");
        }
        return part;
    }

    @Override
    public String toString() {
        return transport.host() + " to " + remoteAddress;
    }
}
