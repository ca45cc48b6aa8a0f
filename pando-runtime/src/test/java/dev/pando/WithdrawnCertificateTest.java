package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.access.AccessControl;
import dev.pando.access.AccessControlled;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Withdraws certificates from real members and hosts, by the deny list and by removing their authority. */
@Tag("real-clock")
@Tag("slow")
final class WithdrawnCertificateTest {
    private static final TestAuthority CA = new TestAuthority("authority");
    private static final TestAuthority CLIENT_CA = new TestAuthority("client authority");
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final byte[] PAYLOAD = {1};

    @RegisterExtension
    private final ReservedPorts ports = new ReservedPorts();

    @TempDir
    private Path dir;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @BeforeEach
    void grant() {
        writePolicy("");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        opened.push(resource);
        return resource;
    }

    private void writePolicy(String line) {
        TestAuthority.write(dir.resolve("access"), "grant cert:ann admin *\n" + line);
    }

    private RaftOptions options(String name) {
        TlsOptions tls = CA.memberNamed("CN=" + name).in(dir, name, CA, CLIENT_CA);
        return TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve(name))
                .accessFile(dir.resolve("access"))
                .tls(tls.checkInterval(Duration.ofMillis(100)));
    }

    private String startServer(boolean isHost) {
        if (!isHost) {
            return closedLater(options("a").start(ANY_PORT)).self().address();
        }
        Host host = closedLater(options("a").host(ANY_PORT, group -> Raft.options()));
        host.start("g");
        return host.address();
    }

    private TlsOptions issueClient(TestAuthority issuer) {
        return issuer.clientNamed("CN=ann").in(dir, "ann", CA);
    }

    private PandoClient connect(String address) {
        return closedLater(PandoClient.connect(List.of(address), RealClock.TIMEOUT, issueClient(CLIENT_CA)));
    }

    /** Returns a tail that is connected and has read the whole log. */
    private static Listener caughtUpTail(PandoClient client) {
        Listener tail = client.tail(client.append(PAYLOAD).index(), true);
        tail.next();
        return tail;
    }

    private static void readToEnd(Listener tail) {
        while (true) {
            tail.next();
        }
    }

    /** In etcd, one listener ignored the revocation list. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void etcd22007DenyListAppliesToThePortsOfMembersAndHosts(boolean isHost) {
        String address = startServer(isHost);
        PandoClient root = connect(address);
        PandoClient client = isHost ? root.group("g") : root;
        Listener tail = caughtUpTail(client);

        writePolicy("deny cert:ann");

        assertThatThrownBy(() -> readToEnd(tail)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> connect(address)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(client::status).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> client.append(PAYLOAD))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("withdrawn the credential of cert:ann");
        assertThatThrownBy(client::leave).isInstanceOf(AccessDeniedException.class);
        if (isHost) {
            assertThatThrownBy(() -> root.group("other").status()).isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> root.groups().list()).isInstanceOf(AccessDeniedException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void distrustedClientFailsWithTheCauseUntilItsFilesAreRenewed(boolean isHost) {
        PandoClient root = connect(startServer(isHost));
        PandoClient client = isHost ? root.group("g") : root;
        Listener tail = caughtUpTail(client);
        String cause = "the peer rejected this side's certificate";

        // The server stops trusting CLIENT_CA, which issued the client's certificate.
        TestAuthority.write(dir.resolve("a.ca"), CA.certificate());

        assertThatThrownBy(() -> readToEnd(tail)).hasMessageContaining(cause);
        assertThatThrownBy(() -> client.appendAsync(PAYLOAD).join()).hasMessageContaining(cause);
        if (isHost) {
            assertThatThrownBy(() -> root.group("other").appendAsync(PAYLOAD).join())
                    .hasMessageContaining(cause);
        }
        // Overwrites the client's files with a certificate that the server still trusts.
        issueClient(CA);
        assertThat(client.append(PAYLOAD).index()).isPositive();
    }

    @Test
    void deniedClientFailsAlthoughAnotherAddressIsDown() {
        Member first = closedLater(options("a").start(ANY_PORT));
        List<String> via = List.of(first.self().address(), ports.address());
        PandoClient client = closedLater(PandoClient.connect(via, RealClock.TIMEOUT, issueClient(CA)));
        Listener tail = caughtUpTail(client);

        writePolicy("deny cert:ann");

        assertThatThrownBy(() -> readToEnd(tail)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> client.appendAsync(PAYLOAD).join()).hasMessageContaining("Access denied");
    }

    @Test
    void denyListAppliesAndIsReloadedWhileAMemberWaitsForItsPeers() throws InterruptedException {
        writePolicy("deny cert:ann");
        String address = ports.address();
        RaftOptions options = options("a").peers(address, ports.address());
        TlsOptions bob = CA.clientNamed("CN=bob").in(dir, "bob", CA);
        Thread starting = new Thread(new FutureTask<>(() -> options.run(address)));
        starting.start();
        try {
            assertThatThrownBy(() -> connect(address)).isInstanceOf(AccessDeniedException.class);
            writePolicy("deny cert:bob");
            assertThatThrownBy(() -> PandoClient.connect(List.of(address), RealClock.TIMEOUT, bob))
                    .isInstanceOf(AccessDeniedException.class);
        } finally {
            starting.interrupt();
            starting.join();
        }
    }

    @Test
    void deniedMemberCannotJoin() {
        writePolicy("deny cert:b");
        List<String> via = List.of(startServer(false));

        assertThatThrownBy(() -> closedLater(options("b").join(ANY_PORT, via)))
                .isInstanceOf(JoinException.class)
                .hasMessageContaining("withdrawn the credential of cert:b");
    }

    @Test
    void deniedMemberIsCutOffButReturnsWhenTheLineIsRemoved() {
        Member first = closedLater(options("a").start(ANY_PORT));
        Member second =
                closedLater(options("b").join(ANY_PORT, List.of(first.self().address())));

        writePolicy("deny cert:b");
        reload(first);

        assertThatThrownBy(() -> first.log().append(PAYLOAD, Duration.ofSeconds(1)))
                .isInstanceOf(RaftException.class);
        writePolicy("");
        assertThat(second.log().append(PAYLOAD).index()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rekeyedClientLosesNoCallWhenItsOldSerialIsDenied(boolean isHost) {
        PandoClient root = connect(startServer(isHost));
        PandoClient client = isHost ? root.group("g") : root;
        Listener tail = caughtUpTail(client);
        String denyOld = "deny serial:" + serialOf("ann");
        issueClient(CA);

        writePolicy(denyOld);
        CompletableFuture<Void> applied = CompletableFuture.runAsync(() -> reload(opened.getLast()));
        List<CompletableFuture<Appended>> appends = new ArrayList<>();
        while (!applied.isDone()) {
            appends.add(client.appendAsync(PAYLOAD));
            client.status();
        }
        appends.add(client.appendAsync(PAYLOAD));

        for (CompletableFuture<Appended> append : appends) {
            assertThat(tail.next().index()).isEqualTo(append.join().index());
        }
    }

    @Test
    void rekeyedMembersKeepCommittingWhenTheirOldSerialsAreDenied() {
        Member first = closedLater(options("a").start(ANY_PORT));
        Member second =
                closedLater(options("b").join(ANY_PORT, List.of(first.self().address())));
        String denyOld = "deny serial:" + serialOf("a") + "\ndeny serial:" + serialOf("b");
        CA.memberNamed("CN=a").in(dir, "a", CA);
        CA.memberNamed("CN=b").in(dir, "b", CA);

        writePolicy(denyOld);
        reload(first);
        reload(second);

        assertThat(second.log().append(PAYLOAD).index()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statusNamesTheServersOwnDeniedCertificateUntilItIsReplaced(boolean isHost) {
        String address = startServer(isHost);
        PandoClient client = connect(address);
        Supplier<AccessStatus> status = () -> isHost
                ? client.groups().list().hosts().get(0).access().orElseThrow()
                : client.status().access();

        writePolicy("deny serial:" + serialOf("a"));
        reload(opened.getLast());

        assertThat(status.get().certificateProblem()).contains("own certificate (cert:a serial:" + serialOf("a"));
        assertThat(status.get().certificateExpiry())
                .contains(TestAuthority.read(dir.resolve("a.ca")).getNotAfter().toInstant());
        CA.memberNamed("CN=a").in(dir, "a", CA, CLIENT_CA);
        connect(address); // a new connection makes the server reload its files
        assertThat(status.get().certificateProblem()).isEmpty();
    }

    private String serialOf(String name) {
        return TestAuthority.read(dir.resolve(name + ".crt")).getSerialNumber().toString(16);
    }

    private static void reload(Object server) {
        AccessControl access = ((AccessControlled) server).accessControl();
        access.refresh();
        access.refresh(); // a changed file applies once it has been read twice
    }
}
