package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.testsupport.RealClock;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members and clients that use mutual TLS. */
@Tag("real-clock")
final class TlsTest {
    private static final TestAuthority OLD_CA = new TestAuthority("old authority");
    private static final TestAuthority NEW_CA = new TestAuthority("next authority");
    private static final int MEMBERS = 3;

    @TempDir
    private Path dir;

    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void close() {
        members.forEach(Member::close);
    }

    private RaftOptions options(int number) {
        return TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("data-" + number))
                .tls(OLD_CA.member().in(dir, "member-" + number, OLD_CA));
    }

    private void startCluster() {
        members.add(options(0).start("127.0.0.1:0"));
        for (int i = 1; i < MEMBERS; i++) {
            members.add(
                    options(i).join("127.0.0.1:0", List.of(members.get(0).self().address())));
        }
    }

    /** Connects so that the member reloads its TLS files, and checks that the member still commits. */
    private void triggerReload(Member member, TlsOptions probe) {
        PandoClient.connect(List.of(member.self().address()), RealClock.TIMEOUT, probe)
                .close();
        member.log().append("mark".getBytes(UTF_8));
    }

    /**
     * Follows docs/operations/security.md: trust both CAs, issue certificates from the new CA, then trust only that CA.
     */
    @Test
    @Tag("slow")
    void rollingCaRotationLosesNoAppendAndCausesNoElection() {
        startCluster();
        long term = members.get(0).term().number();
        TlsOptions probe = NEW_CA.client().in(dir, "visitor", OLD_CA, NEW_CA);
        TlsOptions files = OLD_CA.client().in(dir, "client", OLD_CA, NEW_CA);
        AtomicBoolean isOver = new AtomicBoolean();
        try (PandoClient client = PandoClient.connect(addresses(), RealClock.TIMEOUT, files)) {
            CompletableFuture<Integer> load = CompletableFuture.supplyAsync(() -> append(client, isOver));
            List<TestAuthority.Issued> next = new ArrayList<>();
            for (int i = 0; i < MEMBERS; i++) {
                TestAuthority.write(dir.resolve("member-" + i + ".ca"), OLD_CA.certificate() + NEW_CA.certificate());
                triggerReload(members.get(i), probe);
                next.add(NEW_CA.member());
            }
            for (int i = 0; i < MEMBERS; i++) {
                next.get(i).in(dir, "member-" + i, OLD_CA, NEW_CA);
                triggerReload(members.get(i), probe);
            }
            NEW_CA.client().in(dir, "client", NEW_CA);
            for (int i = 0; i < MEMBERS; i++) {
                next.get(i).in(dir, "member-" + i, NEW_CA);
                triggerReload(members.get(i), probe);
            }
            isOver.set(true);

            int appended = load.join();
            assertThat(appended).isPositive();
            assertThat(lines(client)).containsExactlyElementsOf(expected(appended));
        }
        assertThat(members).extracting(member -> member.term().number()).containsOnly(term); // no election
        TlsOptions old = OLD_CA.client().in(dir, "late", OLD_CA, NEW_CA);
        assertThatExceptionOfType(NoLeaderException.class)
                .isThrownBy(() -> PandoClient.connect(addresses(), RealClock.TIMEOUT, old))
                .withMessageContaining("the peer rejected this side's certificate");
    }

    private List<String> addresses() {
        return members.stream().map(member -> member.self().address()).toList();
    }

    private static int append(PandoClient client, AtomicBoolean isOver) {
        int appended = 0;
        while (!isOver.get()) {
            client.append(("line " + appended++).getBytes(UTF_8));
        }
        return appended;
    }

    private static List<String> expected(int count) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            lines.add("line " + i);
        }
        return lines;
    }

    /** Returns the client's lines as read back from the log. */
    private static List<String> lines(PandoClient client) {
        List<String> lines = new ArrayList<>();
        try (Listener entries = client.tail(1, false)) {
            for (Entry entry : entries) {
                String line = new String(entry.payload(), UTF_8);
                if (entry.kind() == Entry.Kind.DATA && line.startsWith("line ")) {
                    lines.add(line);
                }
            }
        }
        return lines;
    }

    @Test
    void joinWithAClientCertificateIsRejected() {
        members.add(options(0).start("127.0.0.1:0"));
        List<String> via = addresses();
        RaftOptions joiner = TestOptions.realClock()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("thief"))
                .tls(OLD_CA.issue("IP:127.0.0.1").in(dir, "thief", OLD_CA));
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> joiner.join("127.0.0.1:0", via))
                .withMessageContaining("the peer presented a client certificate");
        assertThat(members.get(0).roster().voters()).hasSize(1);
    }

    @Test
    void publicAddressWithoutTlsIsRejectedWithTheRequiredOptions() {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() ->
                        TestOptions.realClock().dataDir(dir.resolve("open")).start("0.0.0.0:0"))
                .withMessageContaining("tls() (--tls-cert, --tls-key, --tls-ca)")
                .withMessageContaining("insecure() (--insecure)");
        assertThat(dir.resolve("open")).doesNotExist();
    }

    @Test
    void publicAddressNeedsACertificateForTheAdvertisedName() {
        RaftOptions options = options(0);
        members.add(options.advertise("localhost:1").start("0.0.0.0:0"));
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> options.advertise("elsewhere.example:1").start("0.0.0.0:0"))
                .withMessageContaining("its certificate is not for elsewhere.example but for ");
    }

    @Test
    void combiningTlsAndInsecureIsRejected() {
        TlsOptions files = OLD_CA.member().in(dir, "member", OLD_CA);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Raft.options().insecure().tls(files))
                .withMessageContaining("insecure() (--insecure)")
                .withMessageContaining("tls() (--tls-cert)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Raft.options().tls(files).insecure());
    }
}
