package dev.pando.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.testsupport.RealClock;
import dev.pando.transport.Connection;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Dials a server whose certificate is on the deny list. */
@Tag("real-clock")
@Tag("extended")
final class DenyListTransportTest {
    private static final TestAuthority CA = new TestAuthority("authority");

    @TempDir
    private Path dir;

    static List<Verdict> verdicts() {
        return List.of(
                new Verdict.Welcome(
                        1,
                        new ClusterId(1, 1),
                        new MemberId(2, 2),
                        1024,
                        1,
                        0,
                        0,
                        Descent.NONE,
                        1024,
                        Optional.empty()),
                new Verdict.Refusal(Verdict.Code.COPY, "Stop."));
    }

    private Transport transport(String name) {
        return new TcpTransport(TcpOptions.builder()
                .tls(CA.memberNamed("CN=" + name).in(dir, name, CA))
                .build());
    }

    @ParameterizedTest
    @MethodSource("verdicts")
    void verdictOfADeniedServerIsIgnored(Verdict verdict) throws Exception {
        Path file = Files.writeString(dir.resolve("access"), "deny cert:b");
        AccessControl access = AccessControl.byFile(AccessFile.open(file), AuditLog.discarding());
        try (Transport denied = transport("b");
                Transport self = DenyListTransport.around(transport("a"), access)) {
            int port =
                    denied.listen("127.0.0.1:0", new RecordingAcceptor(verdict)).port();
            RecordingHandler handler = new RecordingHandler();

            self.connect("127.0.0.1:" + port, Hello.client(ClusterId.UNKNOWN), handler);

            Event first = handler.events().poll(RealClock.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            assertThat(first).isInstanceOfSatisfying(Event.Closed.class, closed -> {
                assertThat(closed.reason().refusal()).isEqualTo(Verdict.Code.CERTIFICATE);
                assertThat(closed.reason().detail()).contains("deny list");
            });
            assertThat(access.status().certificateProblem()).contains("the certificate of 127.0.0.1:" + port);
        }
    }

    /** A denied request is final, whereas a client retries after a disconnection, with the certificate it has then. */
    @Test
    void connectionIsClosedBeforeAnyRequestOnItIsDenied() throws Exception {
        Path file = Files.writeString(dir.resolve("access"), "mode audit");
        AtomicReference<Runnable> onAuditLine = new AtomicReference<>(() -> {});
        AuditLog audit =
                new AuditLog(InstantSource.system(), line -> onAuditLine.get().run());
        AccessControl access = AccessControl.byFile(AccessFile.open(file), audit);
        try (Transport peer = transport("b");
                Transport self = DenyListTransport.around(transport("a"), access)) {
            int port = peer.listen(
                            "127.0.0.1:0", new RecordingAcceptor(verdicts().get(0)))
                    .port();
            RecordingHandler handler = new RecordingHandler();
            Connection connection = self.connect("127.0.0.1:" + port, Hello.client(ClusterId.UNKNOWN), handler);
            assertThat(handler.events().take()).isInstanceOf(Event.Opened.class);
            List<Boolean> denialsSent = new CopyOnWriteArrayList<>();
            Runnable serveRequest = () -> {
                if (!access.allows(connection.principal().orElseThrow(), HostCaller.FLEET_MONITOR)) {
                    denialsSent.add(connection.send(0, new Packet.Status(1, true)));
                }
            };
            onAuditLine.set(serveRequest); // lines are written at each stage of a change

            Files.writeString(file, "deny cert:b");
            access.refresh();
            access.refresh();
            serveRequest.run();

            assertThat(denialsSent).containsOnly(false);
        }
    }
}
