package dev.pando.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Principal;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.testing.RecordingAcceptor;
import dev.pando.transport.testing.RecordingHandler;
import dev.pando.transport.testing.RecordingHandler.Event;
import dev.pando.transport.testing.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which identity a certificate proves on a real connection, and for how long. */
@Tag("real-clock")
@Tag("slow")
final class TlsPrincipalTest {
    private static final TestAuthority CA = new TestAuthority("authority");
    private static final Hello CLIENT = Hello.client(ClusterId.UNKNOWN);

    @TempDir
    private Path directory;

    private final List<Transport> transports = new ArrayList<>();
    private final RecordingAcceptor acceptor = new RecordingAcceptor(LoopbackServer.WELCOME);

    @AfterEach
    void close() {
        transports.forEach(Transport::close);
    }

    private Transport transport(TestAuthority.Issued issued) {
        String name = "peer-" + transports.size();
        Transport transport = new TcpTransport(TcpOptions.builder().tls(issued.in(directory, name, CA)).build());
        transports.add(transport);
        return transport;
    }

    private RecordingHandler dial(Transport from, Transport to, Hello hello) throws IOException {
        int port = to.listen("127.0.0.1:0", acceptor).port();
        RecordingHandler handler = new RecordingHandler();
        from.connect("127.0.0.1:" + port, hello, handler);
        return handler;
    }

    private Principal principalOf(TestAuthority.Issued issued) throws Exception {
        dial(transport(issued), transport(CA.member()), CLIENT);
        return Await.next(acceptor.accepted()).connection().principal().orElseThrow();
    }

    private static CloseReason closeReason(RecordingHandler handler) throws InterruptedException {
        return ((Event.Closed) Await.next(handler.events())).reason();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "O=x,CN=Zoë B|cert:Zoë B",
                "CN=ann+OU=x|cert:ann",
                "O=x\\,CN\\=admin|cert:",
                "CN=ann,CN=admin|cert:",
                "CN=spiffe://example.org/a|cert:spiffe://example.org/a"
            })
    void onlyASingleCommonNameNamesThePrincipal(String subject, String name) throws Exception {
        Principal principal = principalOf(CA.clientNamed(subject));

        assertThat(principal.name()).isEqualTo(name);
        assertThat(principal.serial()).matches("[1-9a-f][0-9a-f]*");
        assertThat(principal.isMember()).isFalse();
    }

    @Test
    void spiffeIdAndMemberMarkArePartOfThePrincipal() throws Exception {
        assertThat(principalOf(CA.issue("URI:spiffe://example.org/a")).name()).isEqualTo("spiffe://example.org/a");
        assertThat(principalOf(CA.member()).isMember()).isTrue();
    }

    /** In Consul, any certificate of the authority could use the Raft protocol. */
    @Test
    void consulCve202137219ClientCertificateCannotConnectAsAMember() throws Exception {
        Hello ofMember = new Hello(1, Hello.LEVEL, ClusterId.UNKNOWN, new MemberId(7, 7), null, 1024, 1000, 1);

        RecordingHandler handler = dial(transport(CA.clientNamed("CN=a")), transport(CA.memberNamed("CN=a")), ofMember);

        assertThat(closeReason(handler).refusal()).isEqualTo(Verdict.Code.CERTIFICATE);
        assertThat(acceptor.accepted()).isEmpty();
    }

    @Test
    void expiryOfALeafOrItsIssuerClosesConnectionsInBothDirections() throws Exception {
        Transport self = transport(CA.member());
        Instant midlife = Instant.now().minus(Duration.ofDays(1)).plusSeconds(8);
        List<Transport> peers = List.of(
                transport(CA.issue(TestAuthority.keys("EC", 256), midlife, "IP:127.0.0.1", "URI:pando:member")),
                transport(CA.memberOfIntermediate(midlife)));
        List<RecordingHandler> ownEnds = new ArrayList<>();
        for (Transport peer : peers) {
            dial(peer, self, CLIENT);
            ownEnds.add(Await.next(acceptor.accepted()).handler());
            RecordingHandler dialled = dial(self, peer, CLIENT);
            assertThat(Await.next(dialled.events())).isInstanceOf(Event.Opened.class);
            Await.next(acceptor.accepted());
            ownEnds.add(dialled);
        }

        for (RecordingHandler handler : ownEnds) {
            assertThat(closeReason(handler).detail()).contains("the peer's certificate", "expired on");
        }
        for (Transport peer : peers) {
            assertThat(closeReason(dial(peer, self, CLIENT)).detail()).contains("This side's certificate", "expired on");
        }
    }
}
