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
import dev.pando.transport.tls.TlsErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An accepted socket, which must complete the handshake in time to become a connection. It runs on its own thread,
 * which then becomes the connection's reader.
 */
final class IncomingConnection implements HandshakeSlots.Pending {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingConnection.class);

    private final TransportContext context;
    private final RateLimitedLog log;
    private final TcpListener listener;
    private final HandshakeSlots slots;
    private final Transport.Acceptor acceptor;
    private final Socket socket;
    private final String remoteAddress;
    private final TcpConnection connection;

    /** The stream for handshake responses. Used only by this connection's thread. */
    private OutputStream out;

    /** Null until a TLS handshake has completed. Used only by this connection's thread. */
    private @Nullable TlsStreams tlsStreams;

    IncomingConnection(
            TransportContext context,
            TcpListener listener,
            HandshakeSlots slots,
            Transport.Acceptor acceptor,
            Socket socket)
            throws IOException {
        this.context = context;
        this.log = context.rateLimitedLog();
        this.listener = listener;
        this.slots = slots;
        this.acceptor = acceptor;
        this.socket = socket;
        this.remoteAddress = new Address(socket.getInetAddress().getHostAddress(), socket.getPort()).toString();
        this.connection = new TcpConnection(context, remoteAddress);
        connection.attach(socket);
        this.out = socket.getOutputStream();
    }

    String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public InetAddress from() {
        return socket.getInetAddress();
    }

    @Override
    public void evict() {
        log.info(
                Topic.INCOMPLETE_HANDSHAKE,
                remoteAddress
                        + " was disconnected before completing the handshake, because too many connections "
                        + "were pending.");
        connection.end(CloseReason.Kind.LOST, "The connection was evicted by newer ones during the handshake.");
    }

    @Override
    public void dismiss() {
        connection.abort();
    }

    private void onTimeout() {
        log.info(
                Topic.INCOMPLETE_HANDSHAKE,
                remoteAddress + " did not complete the handshake within "
                        + context.options().greetingTimeout().toMillis() + " ms and was disconnected.");
        connection.end(CloseReason.Kind.LOST, "The handshake timed out.");
    }

    /** A completed handshake: the peer's hello and the input for its further frames. */
    private record Accepted(Hello hello, FrameInput in) {}

    /** Performs the handshake and, if it succeeds, serves the connection until it ends. */
    void run() {
        try {
            Accepted accepted = handshakeWithTimeout();
            if (accepted != null) {
                connection.open(
                        socket,
                        tlsStreams,
                        accepted.in,
                        FrameBound.open(context.options().maxEntryBytes()));
                serve(acceptor.accepted(connection, accepted.hello));
            }
        } catch (IOException e) {
            LOG.debug("{} disconnected before completing the handshake: {}", remoteAddress, Failures.messageOf(e));
        } catch (RuntimeException | Error e) {
            connection.failed(e);
        } finally {
            connection.abort();
            slots.leave(this); // again, in case it was closed before the handshake began
            unregister();
        }
    }

    private void serve(ConnectionHandler handler) {
        connection.receive(handler);
        unregister(); // first, so that the handler can rely on the connection's slot being free
        connection.notifyClosed(handler);
    }

    private void unregister() {
        listener.unregister(connection);
        if (context.tls() != null) {
            context.tls().unregister(connection);
        }
    }

    /** @return null if the handshake failed or was rejected */
    private @Nullable Accepted handshakeWithTimeout() throws IOException {
        TransportTimer.Task deadline = context.timer().after(context.options().greetingTimeout(), this::onTimeout);
        try {
            byte[] firstBytes = socket.getInputStream().readNBytes(ForeignProtocol.BYTES);
            if (firstBytes.length < ForeignProtocol.BYTES) {
                return null;
            }
            slots.onFirstBytes(this);
            InputStream all = new SequenceInputStream(new ByteArrayInputStream(firstBytes), socket.getInputStream());
            ForeignProtocol protocol = ForeignProtocol.of(firstBytes);
            TlsLayer tls = context.tls();
            if (tls == null) {
                return protocol == null ? handshake(all) : rejectProtocol(protocol);
            }
            if (protocol == null) {
                return reject(new Verdict.Refusal(
                        Verdict.Code.CERTIFICATE,
                        "This member requires TLS: configure certificates with --tls-cert, --tls-key and "
                                + "--tls-ca, or tls() in Java."));
            }
            return protocol == ForeignProtocol.TLS ? tlsHandshake(tls, all) : rejectProtocol(protocol);
        } catch (WireFormatException e) {
            log.info(Topic.FOREIGN_PROTOCOL, remoteAddress + " sent an invalid handshake: " + e.getMessage());
            return null;
        } finally {
            deadline.cancel();
            slots.leave(this);
        }
    }

    private @Nullable Accepted rejectProtocol(ForeignProtocol protocol) throws IOException {
        log.info(
                Topic.FOREIGN_PROTOCOL,
                protocol.description() + " from " + remoteAddress + ". The connection was closed.");
        respondAndClose(protocol.response());
        return null;
    }

    private @Nullable Accepted tlsHandshake(TlsLayer tls, InputStream raw) throws IOException, WireFormatException {
        try {
            tlsStreams = tls.accept(connection, raw, socket.getOutputStream());
            out = tlsStreams.output();
            return handshake(tlsStreams.input());
        } catch (SSLException e) {
            log.info(Topic.UNTRUSTED, remoteAddress + " failed the TLS handshake: " + TlsErrors.describe(e) + ".");
            closeAfterResponse(); // lets the peer read the TLS alert
            return null;
        }
    }

    /** @return null if the handshake was rejected */
    private @Nullable Accepted handshake(InputStream stream) throws IOException, WireFormatException {
        FrameInput in = new FrameInput(stream, FrameBound.HANDSHAKE_BYTES);
        byte[] magic = Handshake.magic();
        if (!Arrays.equals(in.bytes(magic.length), magic)) {
            return rejectProtocol(ForeignProtocol.UNKNOWN);
        }
        byte[] frame = in.frame(FrameBound.HANDSHAKE_BYTES);
        if (frame == null) {
            return null;
        }
        Hello hello = Handshake.decodeHello(frame);
        Verdict verdict = decide(hello);
        if (verdict instanceof Verdict.Refusal rejection) {
            return reject(rejection);
        }
        out.write(Handshake.encode(verdict));
        return new Accepted(hello, in);
    }

    private Verdict decide(Hello hello) {
        Verdict.Refusal untrusted = context.tls() == null ? null : context.tls().checkIdentity(connection, hello);
        if (untrusted != null) {
            return untrusted;
        }
        return listener.admit(connection, hello.isOfMember())
                ? Handshake.respond(hello, acceptor)
                : new Verdict.Refusal(Verdict.Code.BUSY, listener.fullMessage());
    }

    private @Nullable Accepted reject(Verdict.Refusal rejection) throws IOException {
        log.info(Topic.REJECTED, remoteAddress + " was rejected: " + rejection.reason());
        respondAndClose(Handshake.encode(rejection));
        return null;
    }

    private void respondAndClose(byte[] response) throws IOException {
        if (response.length > 0) {
            out.write(response);
            closeAfterResponse();
        }
    }

    /**
     * Gives the peer a moment to close first. Closing a socket with unread bytes resets the connection, which could
     * discard the final response.
     */
    private void closeAfterResponse() throws IOException {
        TransportTimer.Task deadline = context.timer().after(context.options().closeTimeout(), connection::abort);
        try {
            socket.shutdownOutput();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } finally {
            deadline.cancel();
        }
    }
}
