package dev.pando.transport.tcp;

import dev.pando.transport.Address;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.FrameBound;
import dev.pando.transport.codec.FrameInput;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.codec.WireFormatException;
import dev.pando.transport.internal.Failures;
import dev.pando.transport.tcp.RateLimitedLog.Topic;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An accepted socket, which must complete the handshake in time to become a connection. The listener's thread performs
 * the handshake without blocking. A member's connection then gets its own threads, and a client's joins a selector.
 */
final class IncomingConnection implements HandshakeSlots.Pending {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingConnection.class);
    private static final byte[] MAGIC = Handshake.magic();

    /** The handshake's state, which only advances in this order. */
    private enum State {
        /** Waiting for the first data, or for its turn to start TLS. */
        NEW,
        /** Reading the bytes that identify the protocol. */
        IDENTIFYING,
        /** Performing the TLS handshake, if any, and reading the hello. */
        READING_HELLO,
        /** Writing the welcome. */
        WELCOMING,
        /**
         * Writing a final response and waiting for the peer to close. Closing a socket with unread bytes resets the
         * connection, which could discard the response.
         */
        REJECTING,
        /** Closed, or handed over. */
        DONE
    }

    private final TransportContext context;
    private final RateLimitedLog log;
    private final TcpListener listener;
    private final SelectorLoop loop;
    private final HandshakeSlots slots;
    private final NonBlockingSocket socket;
    private final InetAddress from;
    private final String remoteAddress;
    private final TcpConnection connection;
    private final FrameAssembler frames = new FrameAssembler();

    private State state = State.NEW;
    private @Nullable SelectionKey key;
    private TransportTimer.Task deadline = () -> {};

    /** The first bytes received, until the protocol is identified. */
    private final ByteBuffer firstBytes = ByteBuffer.allocate(ForeignProtocol.BYTES);

    /** How many of the magic bytes have been received. */
    private int magicBytes;

    /** Null unless a TLS handshake is in progress. */
    private TlsLayer.@Nullable ServerHandshake tlsHandshake;

    private @Nullable Hello hello;

    /** The plaintext that arrived after the hello. */
    private byte[] early = new byte[0];

    IncomingConnection(
            TransportContext context,
            TcpListener listener,
            SelectorLoop loop,
            HandshakeSlots slots,
            SocketChannel channel)
            throws IOException {
        this.context = context;
        this.log = context.rateLimitedLog();
        this.listener = listener;
        this.loop = loop;
        this.slots = slots;
        this.socket = new NonBlockingSocket(channel);
        InetSocketAddress remote = (InetSocketAddress) channel.getRemoteAddress();
        this.from = remote.getAddress();
        this.remoteAddress = new Address(from.getHostAddress(), remote.getPort()).toString();
        this.connection = new TcpConnection(context, remoteAddress);
        connection.attach(channel.socket());
    }

    void start() throws IOException {
        key = loop.register(socket.channel(), SelectionKey.OP_READ, operations -> onReady());
        connection.onEnd(() -> loop.execute(this::abandon));
        deadline = context.timer().after(context.options().greetingTimeout(), this::onTimeout);
        slots.enter(this);
    }

    @Override
    public InetAddress from() {
        return from;
    }

    @Override
    public void evict() {
        log.info(
                Topic.INCOMPLETE_HANDSHAKE,
                remoteAddress
                        + " was disconnected before completing the handshake, because too many connections "
                        + "were pending.");
        abandon();
    }

    @Override
    public void dismiss() {
        abandon();
    }

    /** Runs on the timer thread. */
    private void onTimeout() {
        log.info(
                Topic.INCOMPLETE_HANDSHAKE,
                remoteAddress + " did not complete the handshake within "
                        + context.options().greetingTimeout().toMillis() + " ms and was disconnected.");
        connection.end(CloseReason.Kind.LOST, "The handshake timed out.");
    }

    private void onReady() {
        if (state == State.NEW && context.tls() != null) {
            try {
                Objects.requireNonNull(key).interestOps(0);
                listener.awaitTurn(this);
            } catch (CancelledKeyException e) { // it has just timed out
                abandon();
            }
        } else {
            takeTurn();
        }
    }

    /** Advances the handshake as far as possible without blocking. */
    void takeTurn() {
        try {
            advance();
        } catch (IOException | CancelledKeyException e) {
            LOG.debug("{} disconnected before completing the handshake: {}", remoteAddress, Failures.messageOf(e));
            abandon();
        } catch (WireFormatException e) {
            log.info(Topic.FOREIGN_PROTOCOL, remoteAddress + " sent an invalid handshake: " + e.getMessage());
            abandon();
        } catch (RuntimeException | Error e) {
            connection.failed(e);
            abandon();
        }
    }

    private void advance() throws IOException, WireFormatException {
        socket.drain();
        if (state == State.NEW) {
            state = State.IDENTIFYING;
            slots.onFirstBytes(this);
        }
        if (state == State.IDENTIFYING) {
            identify();
        }
        if (state == State.READING_HELLO) {
            readHello();
        } else if (state == State.REJECTING) {
            socket.discard(loop.buffers());
        }
        if (state == State.WELCOMING && !socket.hasBacklog()) {
            handOver(Objects.requireNonNull(hello));
        } else if (socket.hasEnded()) {
            abandon();
        } else if (state != State.DONE) {
            int read = state == State.WELCOMING ? 0 : SelectionKey.OP_READ;
            Objects.requireNonNull(key).interestOps(read | (socket.hasBacklog() ? SelectionKey.OP_WRITE : 0));
        }
    }

    private void identify() throws IOException {
        firstBytes.put(socket.read(loop.buffers(), firstBytes.remaining()));
        if (firstBytes.hasRemaining()) {
            return;
        }
        state = State.READING_HELLO;
        ForeignProtocol protocol = ForeignProtocol.of(firstBytes.array());
        TlsLayer tls = context.tls();
        if (tls != null && protocol == ForeignProtocol.TLS) {
            tlsHandshake = tls.accept();
            socket.startTls(tlsHandshake.engine(), firstBytes.array());
        } else if (protocol != null) {
            rejectProtocol(protocol);
        } else if (tls != null) {
            reject(new Verdict.Refusal(
                    Verdict.Code.CERTIFICATE,
                    "This member requires TLS: configure certificates with --tls-dir, or --tls-cert, --tls-key and "
                            + "--tls-ca, or tls() in Java, or tls-dir in a JDBC URL."));
        } else {
            magicBytes = ForeignProtocol.BYTES;
        }
    }

    private void readHello() throws IOException, WireFormatException {
        ByteBuffer in;
        try {
            in = socket.read(loop.buffers(), FrameBound.HANDSHAKE_BYTES);
            if (tlsHandshake != null && !socket.isHandshaking()) {
                Objects.requireNonNull(context.tls()).accepted(connection, tlsHandshake);
                tlsHandshake = null;
            }
        } catch (SSLException e) {
            String reason = Objects.requireNonNull(context.tls()).credentials().explain(e, /* isServer= */ true);
            log.info(Topic.UNTRUSTED, remoteAddress + " failed the TLS handshake: " + reason);
            closeAfterResponse(); // lets the peer read the TLS alert
            return;
        }
        while (magicBytes < MAGIC.length && in.hasRemaining()) {
            if (in.get() != MAGIC[magicBytes++]) {
                rejectProtocol(ForeignProtocol.UNKNOWN);
                return;
            }
        }
        byte[] frame = frames.next(in, FrameBound.HANDSHAKE_BYTES, false);
        if (frame != null) {
            early = new byte[in.remaining()];
            in.get(early);
            respond(Handshake.decodeHello(frame));
        }
    }

    private void respond(Hello received) throws IOException {
        slots.leave(this); // an admitted client can then have the same descriptor
        Verdict verdict = decide(received);
        if (verdict instanceof Verdict.Refusal rejection) {
            listener.admitted().remove(connection);
            slots.enter(this);
            slots.onFirstBytes(this);
            reject(rejection);
            return;
        }
        hello = received;
        connection.onWelcome((Verdict.Welcome) verdict);
        state = State.WELCOMING;
        socket.write(Handshake.encode(verdict));
    }

    private Verdict decide(Hello received) {
        Verdict.Refusal untrusted = context.tls() == null ? null : context.tls().checkIdentity(connection, received);
        if (untrusted != null) {
            return untrusted;
        }
        Optional<Verdict.Refusal> denied = listener.acceptor().checkPeer(connection);
        if (denied.isPresent()) {
            return denied.get();
        }
        String busy = listener.admitted().admit(connection, received.isOfMember(), slots::freeDescriptor);
        return busy == null
                ? Handshake.respond(received, listener.acceptor())
                : new Verdict.Refusal(Verdict.Code.BUSY, busy);
    }

    private void handOver(Hello received) {
        deadline.cancel();
        Objects.requireNonNull(key).cancel();
        connection.onEnd(null);
        // The actions below outlive the handshake, so they do not refer to this object.
        TcpConnection opening = connection;
        Transport.Acceptor acceptor = listener.acceptor();
        Supplier<ConnectionHandler> accept = () -> acceptor.accepted(opening, received);
        Runnable unregister = unregistration();
        if (received.isOfMember()) {
            context.threads().start("pando-read " + remoteAddress, () -> serveMember(accept, unregister));
        } else {
            listener.clients().serve(connection, socket, early, accept, unregister);
        }
        state = State.DONE;
    }

    /** Runs on the connection's reader thread until the connection ends. */
    private void serveMember(Supplier<ConnectionHandler> accept, Runnable unregister) {
        ConnectionHandler handler = null;
        try {
            SSLEngine engine = socket.engine();
            connection.open(
                    socket.channel().socket(),
                    engine == null ? null : TlsStreams.established(engine, socket.unread()),
                    FrameInput.startingWith(early),
                    connection.maxFrameBytes());
            handler = accept.get();
            connection.receive(handler);
        } catch (IOException e) {
            connection.lost(e);
        } catch (RuntimeException | Error e) {
            connection.failed(e);
        }
        unregister.run(); // first, so that the handler can rely on the connection's slot being free
        if (handler != null) {
            connection.notifyClosed(handler);
        }
    }

    private Runnable unregistration() {
        TcpConnection ended = connection;
        AdmittedConnections admitted = listener.admitted();
        TlsLayer tls = context.tls();
        return () -> {
            admitted.remove(ended);
            if (tls != null) {
                tls.unregister(ended);
            }
        };
    }

    /** Closes the socket and frees its slot, unless it was handed over. Idempotent. */
    private void abandon() {
        if (state != State.DONE) {
            state = State.DONE;
            deadline.cancel();
            connection.onEnd(null);
            connection.abort();
            slots.leave(this);
            unregistration().run();
        }
    }

    private void rejectProtocol(ForeignProtocol protocol) throws IOException {
        log.info(
                Topic.FOREIGN_PROTOCOL,
                protocol.description() + " from " + remoteAddress + ". The connection was closed.");
        respondAndClose(protocol.response());
    }

    private void reject(Verdict.Refusal rejection) throws IOException {
        String message = remoteAddress + " was rejected: " + rejection.reason();
        if (rejection.code() == Verdict.Code.OTHER_MEMBER) {
            // A member looks for a lost peer at every address that it knows. It logs a real change of address itself.
            log.debug(message);
        } else if (rejection.code() == Verdict.Code.OPTIONS) {
            log.info(Topic.REJECTED, message + " This member is the accepting one.");
        } else {
            log.info(Topic.REJECTED, message);
        }
        respondAndClose(Handshake.encode(rejection));
    }

    private void respondAndClose(byte[] response) throws IOException {
        if (response.length == 0) {
            abandon();
        } else {
            socket.write(response);
            closeAfterResponse();
        }
    }

    private void closeAfterResponse() throws IOException {
        state = State.REJECTING;
        deadline.cancel();
        deadline = context.timer().after(context.options().closeTimeout(), connection::abort);
        socket.finish();
    }
}
