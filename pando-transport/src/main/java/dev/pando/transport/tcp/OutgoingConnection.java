package dev.pando.transport.tcp;

import dev.pando.core.membership.MemberId;
import dev.pando.transport.Address;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Verdict;
import dev.pando.transport.codec.FrameBound;
import dev.pando.transport.codec.FrameInput;
import dev.pando.transport.codec.Handshake;
import dev.pando.transport.codec.WireFormatException;
import dev.pando.transport.internal.Failures;
import dev.pando.transport.tls.TlsErrors;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * An outgoing connection: connects to a peer, performs the handshake and then receives packets. It runs on its own
 * thread, which becomes the connection's reader.
 */
final class OutgoingConnection {
    private final TransportContext context;
    private final String address;
    private final Hello hello;
    private final ConnectionHandler handler;
    private final TcpConnection connection;

    OutgoingConnection(TransportContext context, String address, Hello hello, ConnectionHandler handler) {
        this.context = context;
        this.address = address;
        this.hello = hello;
        this.handler = handler;
        this.connection = new TcpConnection(context, address);
    }

    TcpConnection connection() {
        return connection;
    }

    /** Runs until the connection ends, then notifies the handler. */
    void run() {
        try {
            Socket socket = dial();
            if (socket != null) {
                handshake(socket);
            }
        } catch (WireFormatException e) {
            connection.end(
                    CloseReason.Kind.PROTOCOL,
                    "The server at " + address + " is not a Pando member. " + e.getMessage());
        } catch (SSLException e) {
            onTlsFailure(TlsErrors.describe(e));
        } catch (TlsStreams.PlainTextException e) {
            onTlsFailure(e.getMessage());
        } catch (IOException e) {
            connection.lost(e);
        } catch (RuntimeException | Error e) {
            connection.failed(e);
        } finally {
            if (context.tls() != null) {
                context.tls().unregister(connection);
            }
            connection.notifyClosed(handler);
        }
    }

    private void onTlsFailure(@Nullable String cause) {
        String reason = "The TLS handshake with " + address + " failed: " + cause + ".";
        connection.end(CloseReason.refused(new Verdict.Refusal(Verdict.Code.CERTIFICATE, reason)));
    }

    /**
     * Tries each IP address of the host, sharing the connect timeout among them.
     *
     * @return null if the peer is unreachable; the connection has then ended
     */
    private @Nullable Socket dial() throws IOException {
        long deadline = System.nanoTime() + context.options().connectTimeout().toNanos();
        Address target;
        List<InetAddress> hosts;
        try {
            target = Address.parse(address);
            if (target.port() == 0) {
                return unreachable("The address '" + address + "' has port 0, which is valid only for listening.");
            }
            hosts = target.resolve();
        } catch (IllegalArgumentException | UnknownHostException e) {
            return unreachable(Failures.messageOf(e));
        }
        String problem = "";
        for (int i = 0; i < hosts.size(); i++) {
            Socket socket = context.sockets().unconnected();
            connection.attach(socket);
            long shareMs = (deadline - System.nanoTime()) / 1_000_000 / (hosts.size() - i);
            try {
                socket.connect(new InetSocketAddress(hosts.get(i), target.port()), (int) Math.max(1, shareMs));
                Sockets.tune(socket);
                return socket;
            } catch (SocketTimeoutException e) {
                problem = "no response within "
                        + context.options().connectTimeout().toMillis() + " ms";
                socket.close();
            } catch (IOException e) {
                problem = Failures.messageOf(e);
                socket.close();
            }
        }
        return unreachable("Can't connect to " + address + " (" + problem + "): is the member running there?");
    }

    private @Nullable Socket unreachable(String detail) {
        connection.end(CloseReason.Kind.UNREACHABLE, detail);
        return null;
    }

    private void handshake(Socket socket) throws IOException, WireFormatException {
        FrameInput in;
        Verdict verdict;
        TlsStreams tls = null;
        TransportTimer.Task deadline = context.timer().after(context.options().greetingTimeout(), this::onTimeout);
        try {
            InputStream input = socket.getInputStream();
            OutputStream output = socket.getOutputStream();
            if (context.tls() != null) {
                tls = context.tls().dial(connection, Address.parse(address), input, output);
                input = tls.input();
                output = tls.output();
            }
            in = new FrameInput(input, FrameBound.HANDSHAKE_BYTES);
            output.write(Handshake.encode(hello));
            verdict = verdict(in);
        } finally {
            deadline.cancel();
        }
        if (verdict instanceof Verdict.Welcome welcome) {
            checkIdentity(welcome.member());
            // Members agree on the limit; a client has none of its own and uses the member's.
            int maxEntryBytes =
                    Math.max(welcome.maxEntryBytes(), context.options().maxEntryBytes());
            connection.open(socket, tls, in, FrameBound.open(maxEntryBytes));
            handler.opened(connection, welcome);
            connection.receive(handler);
        } else {
            connection.end(CloseReason.refused((Verdict.Refusal) verdict));
        }
    }

    /** Checks the member id in the peer's certificate, if it contains one. */
    private void checkIdentity(MemberId member) throws SSLException {
        if (context.tls() != null && !context.tls().isMember(connection, member)) {
            throw new SSLException("the peer's certificate belongs to a member other than " + member);
        }
    }

    private Verdict verdict(FrameInput in) throws IOException, WireFormatException {
        byte[] magic = Handshake.magic();
        if (!Arrays.equals(in.bytes(magic.length), magic)) {
            throw new WireFormatException("The peer's response does not start with Pando's handshake.");
        }
        byte[] frame = in.frame(FrameBound.HANDSHAKE_BYTES);
        if (frame == null) {
            throw new EOFException("The peer closed the connection without responding to the handshake.");
        }
        return Handshake.decodeVerdict(hello, frame);
    }

    private void onTimeout() {
        connection.end(
                CloseReason.Kind.UNREACHABLE,
                address + " accepted the connection, but did not respond within "
                        + context.options().greetingTimeout().toMillis() + " ms: is it stopped, or overloaded?");
    }
}
