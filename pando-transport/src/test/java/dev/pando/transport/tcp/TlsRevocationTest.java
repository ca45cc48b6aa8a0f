package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.Transport;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Removing a certificate authority from the CA file closes its peers' connections, whichever end opened them. */
@Tag("real-clock")
@Tag("slow")
final class TlsRevocationTest {
    private static final TestAuthority KEPT = new TestAuthority("kept");
    private static final TestAuthority REVOKED = new TestAuthority("revoked");
    private static final Hello CLIENT = Hello.client(ClusterId.UNKNOWN);
    private static final Duration NEVER = Duration.ofDays(1);

    @TempDir
    private Path directory;

    private final List<Transport> transports = new ArrayList<>();
    private final RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);

    @AfterEach
    void close() {
        transports.forEach(Transport::close);
    }

    /** A transport that trusts both authorities and has a certificate from {@code issuer}. */
    private Transport transport(String name, TestAuthority issuer, Duration checkInterval) {
        TlsOptions tls = issuer.member().in(directory, name, KEPT, REVOKED).checkInterval(checkInterval);
        Transport transport = new TcpTransport(TcpOptions.builder().tls(tls).build());
        transports.add(transport);
        return transport;
    }

    private int listen(Transport transport) throws IOException {
        return transport.listen("127.0.0.1:0", acceptor).port();
    }

    private static RecordingHandler dial(Transport from, int port) {
        RecordingHandler handler = new RecordingHandler();
        from.connect("127.0.0.1:" + port, CLIENT, handler);
        return handler;
    }

    private static RecordingHandler connect(Transport from, int port) throws InterruptedException {
        RecordingHandler handler = dial(from, port);
        assertThat(Await.next(handler.events())).isInstanceOf(Event.Opened.class);
        return handler;
    }

    private void revoke() {
        TestAuthority.write(directory.resolve("self.ca"), KEPT.certificate());
    }

    private static void assertClosedAsUntrusted(RecordingHandler handler) throws InterruptedException {
        assertThat(Await.next(handler.events())).isInstanceOfSatisfying(Event.Closed.class, closed -> {
            assertThat(closed.reason().kind()).isEqualTo(CloseReason.Kind.LOST);
            assertThat(closed.reason().detail()).contains("no longer trusted");
        });
    }

    @Test
    void theNextDialClosesOnlyTheDialledConnectionToTheRevokedPeer() throws IOException, InterruptedException {
        Transport self = transport("self", KEPT, NEVER);
        int trustedPort = listen(transport("trusted", KEPT, NEVER));
        RecordingHandler toTrusted = connect(self, trustedPort);
        RecordingAcceptor.Accepted atTrusted = Await.next(acceptor.accepted());
        RecordingHandler toRevoked = connect(self, listen(transport("peer", REVOKED, NEVER)));

        revoke();
        connect(self, trustedPort);

        assertClosedAsUntrusted(toRevoked);
        atTrusted.connection().send(0, new Packet.ReadIndexReply(1, 2));
        assertThat(Await.next(toTrusted.events())).isInstanceOf(Event.Received.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thePeriodicCheckClosesAnIdleConnection(boolean isDialled) throws IOException, InterruptedException {
        Transport self = transport("self", KEPT, Duration.ofMillis(20));
        Transport peer = transport("peer", REVOKED, NEVER);
        RecordingHandler dialler = isDialled ? connect(self, listen(peer)) : connect(peer, listen(self));
        RecordingHandler accepter = Await.next(acceptor.accepted()).handler();

        revoke();

        assertClosedAsUntrusted(isDialled ? dialler : accepter);
    }

    /** The handshake still uses the old CA file, and the reload does not see the connection yet. */
    @Test
    void aHandshakeThatSpansTheReloadDoesNotOpen() throws IOException, InterruptedException {
        Transport self = transport("self", KEPT, NEVER);
        int revokedPort = listen(transport("peer", REVOKED, NEVER));
        int trustedPort = listen(transport("trusted", KEPT, NEVER));
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});

        try (ServerSocket relay = new ServerSocket(0, 1, loopback)) {
            RecordingHandler toRevoked = dial(self, relay.getLocalPort());
            try (Socket fromSelf = relay.accept()) {
                int firstByteOfHandshake = fromSelf.getInputStream().read();
                revoke();
                connect(self, trustedPort); // reloads the files
                try (Socket toPeer = new Socket(loopback, revokedPort)) {
                    toPeer.getOutputStream().write(firstByteOfHandshake);
                    forward(fromSelf, toPeer);
                    forward(toPeer, fromSelf);

                    assertClosedAsUntrusted(toRevoked);
                }
            }
        }
    }

    /** Copies bytes on a new thread until either socket is closed. */
    private static void forward(Socket from, Socket to) {
        Thread thread = new Thread(() -> {
            try {
                from.getInputStream().transferTo(to.getOutputStream());
            } catch (IOException expected) {
                // The test or the transport has closed a socket.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
