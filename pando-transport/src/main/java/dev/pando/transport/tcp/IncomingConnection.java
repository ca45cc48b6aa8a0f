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

    private final Engine engine;
    private final TcpListener listener;
    private final Transport.Acceptor acceptor;
    private final Socket socket;
    private final String remoteAddress;
    private final TcpConnection connection;

    /** The stream for handshake responses. Used only by this connection's thread. */
    private OutputStream out;

    IncomingConnection(Engine engine, TcpListener listener, Transport.Acceptor acceptor, Socket socket)
            throws IOException {
        this.engine = engine;
        this.listener = listener;
        this.acceptor = acceptor;
        this.socket = socket;
        this.remoteAddress = new Address(socket.getInetAddress().getHostAddress(), socket.getPort()).toString();
        this.connection = new TcpConnection(engine, remoteAddress);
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
        engine.rateLimitedLog()
                .info(
                        RateLimitedLog.Topic.SILENT,
                        remoteAddress
                                + " was disconnected before completing the handshake, because too many connections "
                                + "were pending.");
        connection.end(CloseReason.Kind.LOST, "The connection was evicted by newer ones during the handshake.");
    }

    @Override
    public void dismiss() {
        connection.endClosedHere();
    }

    private void onTimeout() {
        engine.rateLimitedLog()
                .info(
                        RateLimitedLog.Topic.SILENT,
                        remoteAddress + " did not complete the handshake within "
                                + engine.options().greetingTimeout().toMillis() + " ms and was disconnected.");
        connection.end(CloseReason.Kind.LOST, "The handshake timed out.");
    }

    /** A completed handshake: the peer's hello and the input for its further frames. */
    private record Accepted(Hello hello, FrameInput in) {}

    /** Performs the handshake and, if it succeeds, serves the connection until it ends. */
    void run() {
        try {
            Accepted greeted = handshakeWithTimeout();
            if (greeted != null) {
                connection.open(greeted.in, FrameBound.open(engine.options().maxEntryBytes()));
                serve(acceptor.accepted(connection, greeted.hello));
            }
        } catch (IOException e) {
            LOG.debug("{} disconnected before completing the handshake: {}", remoteAddress, e.getMessage());
        } catch (RuntimeException | Error e) {
            connection.failed(e);
        } finally {
            connection.endClosedHere();
            listener.greeted(this); // again, in case it was closed before the handshake began
            leave();
        }
    }

    private void serve(ConnectionHandler handler) {
        connection.receive(handler);
        leave(); // first, so that the handler can rely on the connection's slot being free
        connection.notifyClosed(handler);
    }

    private void leave() {
        listener.left(connection);
        if (engine.tls() != null) {
            engine.tls().left(connection);
        }
    }

    /** @return null if the handshake failed or was rejected */
    private @Nullable Accepted handshakeWithTimeout() throws IOException {
        Watch.Task deadline = engine.timer().after(engine.options().greetingTimeout(), this::onTimeout);
        try {
            byte[] beginning = socket.getInputStream().readNBytes(ForeignProtocol.BYTES);
            if (beginning.length < ForeignProtocol.BYTES) {
                return null;
            }
            listener.onFirstBytes(this);
            InputStream all = new SequenceInputStream(new ByteArrayInputStream(beginning), socket.getInputStream());
            ForeignProtocol protocol = ForeignProtocol.of(beginning);
            TlsLayer tls = engine.tls();
            if (tls == null) {
                return protocol == null ? greet(all) : rejectProtocol(protocol);
            }
            if (protocol == null) {
                return refuse(new Verdict.Refusal(
                        Verdict.Code.CERTIFICATE,
                        "This member requires TLS: configure certificates with --tls-cert, --tls-key and "
                                + "--tls-ca, or tls() in Java."));
            }
            return protocol == ForeignProtocol.TLS ? tlsHandshake(tls, all) : rejectProtocol(protocol);
        } catch (WireFormatException e) {
            engine.rateLimitedLog()
                    .info(
                            RateLimitedLog.Topic.FOREIGN_PROTOCOL,
                            remoteAddress + " sent an invalid handshake: " + e.getMessage());
            return null;
        } finally {
            deadline.cancel();
            listener.greeted(this);
        }
    }

    private @Nullable Accepted rejectProtocol(ForeignProtocol protocol) throws IOException {
        engine.rateLimitedLog()
                .info(
                        RateLimitedLog.Topic.FOREIGN_PROTOCOL,
                        protocol.description() + " from " + remoteAddress + ". The connection was closed.");
        respondAndClose(protocol.response());
        return null;
    }

    private @Nullable Accepted tlsHandshake(TlsLayer tls, InputStream raw) throws IOException, WireFormatException {
        try {
            TlsStreams streams = tls.accept(connection, raw, socket.getOutputStream());
            connection.secure(streams);
            out = streams.output();
            return greet(streams.input());
        } catch (SSLException e) {
            engine.rateLimitedLog()
                    .info(
                            RateLimitedLog.Topic.UNTRUSTED,
                            remoteAddress + " failed the TLS handshake: " + TlsErrors.describe(e) + ".");
            closeAfterResponse(); // lets the peer read the TLS alert
            return null;
        }
    }

    /** @return null if the handshake was rejected */
    private @Nullable Accepted greet(InputStream stream) throws IOException, WireFormatException {
        FrameInput in = new FrameInput(stream, FrameBound.GREETING_BYTES);
        byte[] magic = Handshake.magic();
        if (!Arrays.equals(in.bytes(magic.length), magic)) {
            return rejectProtocol(ForeignProtocol.UNKNOWN);
        }
        byte[] frame = in.frame(FrameBound.GREETING_BYTES);
        if (frame == null) {
            return null;
        }
        Hello hello = Handshake.decodeHello(frame);
        Verdict verdict = answer(hello);
        if (verdict instanceof Verdict.Refusal refusal) {
            return refuse(refusal);
        }
        out.write(Handshake.encode(verdict));
        return new Accepted(hello, in);
    }

    private Verdict answer(Hello hello) {
        Verdict.Refusal distrust = engine.tls() == null ? null : engine.tls().refuse(connection, hello);
        if (distrust != null) {
            return distrust;
        }
        return listener.admit(connection, hello.isOfMember())
                ? Handshake.answer(hello, acceptor)
                : new Verdict.Refusal(Verdict.Code.BUSY, listener.fullMessage());
    }

    private @Nullable Accepted refuse(Verdict.Refusal refusal) throws IOException {
        engine.rateLimitedLog()
                .info(RateLimitedLog.Topic.REFUSED, remoteAddress + " was rejected: " + refusal.reason());
        respondAndClose(Handshake.encode(refusal));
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
        Watch.Task deadline = engine.timer().after(engine.options().closeTimeout(), connection::endClosedHere);
        try {
            socket.shutdownOutput();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } finally {
            deadline.cancel();
        }
    }
}
