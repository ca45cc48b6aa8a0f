package dev.pando;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members and clients that show each other certificates. */
@Timeout(120)
final class TlsTest {
    private static final TestAuthority OLD = new TestAuthority("old authority");
    private static final TestAuthority NEXT = new TestAuthority("next authority");
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int MEMBERS = 3;

    @TempDir
    private Path dir;

    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void close() {
        members.forEach(Member::close);
    }

    private RaftOptions options(int number) {
        return Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("data-" + number))
                .electionTimeout(Duration.ofSeconds(3)) // an election would be one that TLS causes, not a busy machine
                .tls(OLD.member().in(dir, "member-" + number, OLD));
    }

    private void grow() {
        members.add(options(0).start("127.0.0.1:0"));
        for (int i = 1; i < MEMBERS; i++) {
            members.add(
                    options(i).join("127.0.0.1:0", List.of(members.get(0).self().address())));
        }
    }

    /** A connection has a member look at its files; what it says of them is that this works. */
    private void knock(Member member, TlsOptions visitor) {
        PandoClient.connect(List.of(member.self().address()), LIMIT, visitor).close();
        member.log().append("mark".getBytes(UTF_8));
    }

    /** As docs/operations/security.md tells: both are trusted, then certificates are by the next one, then that alone is trusted. */
    @Test
    @Tag("slow")
    void theAuthorityIsReplacedMemberByMemberWhileAClientAppends() {
        grow();
        long term = members.get(0).term().number();
        TlsOptions visitor = NEXT.client().in(dir, "visitor", OLD, NEXT);
        TlsOptions files = OLD.client().in(dir, "client", OLD, NEXT);
        AtomicBoolean isOver = new AtomicBoolean();
        try (PandoClient client = PandoClient.connect(addresses(), LIMIT, files)) {
            CompletableFuture<Integer> load = CompletableFuture.supplyAsync(() -> append(client, isOver));
            List<TestAuthority.Issued> next = new ArrayList<>();
            for (int i = 0; i < MEMBERS; i++) {
                TestAuthority.write(dir.resolve("member-" + i + ".ca"), OLD.certificate() + NEXT.certificate());
                knock(members.get(i), visitor);
                next.add(NEXT.member());
            }
            for (int i = 0; i < MEMBERS; i++) {
                next.get(i).in(dir, "member-" + i, OLD, NEXT);
                knock(members.get(i), visitor);
            }
            NEXT.client().in(dir, "client", NEXT);
            for (int i = 0; i < MEMBERS; i++) {
                next.get(i).in(dir, "member-" + i, NEXT);
                knock(members.get(i), visitor);
            }
            isOver.set(true);

            int appended = load.join();
            assertThat(appended).isPositive();
            assertThat(lines(client)).containsExactlyElementsOf(expected(appended));
        }
        assertThat(members).extracting(member -> member.term().number()).containsOnly(term); // nobody was elected
        TlsOptions old = OLD.client().in(dir, "late", OLD, NEXT);
        assertThatExceptionOfType(NoLeaderException.class)
                .isThrownBy(() -> PandoClient.connect(addresses(), LIMIT, old))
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

    /** What the client has appended, as the log has it. */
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
    void whoHasAClientsCertificateDoesNotJoin() {
        members.add(options(0).start("127.0.0.1:0"));
        List<String> via = addresses();
        RaftOptions thief = Raft.options()
                .segmentBytes(256 << 10)
                .dataDir(dir.resolve("thief"))
                .joinTimeout(Duration.ofMillis(500))
                .tls(OLD.issue("IP:127.0.0.1").in(dir, "thief", OLD));
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> thief.join("127.0.0.1:0", via))
                .withMessageContaining("the peer presented a client certificate");
        assertThat(members.get(0).roster().voters()).hasSize(1);
    }

    @Test
    void withoutTlsAMemberSaysWhichOptionsItNeedsToListenElsewhere() {
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> Raft.options().dataDir(dir.resolve("open")).start("0.0.0.0:0"))
                .withMessageContaining("tls() (--tls-cert, --tls-key, --tls-ca)")
                .withMessageContaining("insecure() (--insecure)");
        assertThat(dir.resolve("open")).doesNotExist();
    }

    @Test
    void withTlsAMemberListensAnywhereWhereItsCertificateIsForWhatItAdvertises() {
        RaftOptions options = options(0);
        members.add(options.advertise("localhost:1").start("0.0.0.0:0"));
        assertThatExceptionOfType(StartException.class)
                .isThrownBy(() -> options.advertise("elsewhere.example:1").start("0.0.0.0:0"))
                .withMessageContaining("the peer's certificate is not for elsewhere.example but for ");
    }

    @Test
    void withAndWithoutTlsAtOnceIsRefused() {
        TlsOptions files = OLD.member().in(dir, "member", OLD);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Raft.options().insecure().tls(files))
                .withMessageContaining("insecure() (--insecure)")
                .withMessageContaining("tls() (--tls-cert)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Raft.options().tls(files).insecure());
    }
}
