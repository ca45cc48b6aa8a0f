package dev.pando;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import dev.pando.transport.TlsOptions;
import dev.pando.transport.testing.TestAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The manual's procedure for the options that cannot roll: stop everything, and start it with the new value. */
@Tag("real-clock")
@Tag("slow")
final class FullStopTest {
    private static final byte[] PAYLOAD = {1, 2, 3};

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path folder;

    private RaftOptions in(String directory, RaftOptions options) {
        return options.dataDir(folder.resolve(directory)).segmentBytes(64 << 10);
    }

    private static void assertKeepsEntryAndCommits(PandoClient client, long index) {
        assertThat(client.append(new byte[1]).index()).isGreaterThan(index);
        try (Listener tail = client.tail(index, false)) {
            assertThat(tail.next().payload()).isEqualTo(PAYLOAD);
        }
    }

    @Test
    void clusterTurnsTlsOn() {
        String a = ports.address();
        String b = ports.address();
        RaftOptions plain = TestOptions.shortElections();
        long index;
        try (Member first = in("a", plain).start(a);
                Member second = in("b", plain).join(b, first.self().address())) {
            index = second.log().append(PAYLOAD).index();
        }

        TestAuthority authority = new TestAuthority("ca");
        TlsOptions tls = authority.member().in(folder, "member", authority);
        try (Member first = in("a", plain.tls(tls)).resume(a);
                Member second = in("b", plain.tls(tls)).resume(b);
                PandoClient client = PandoClient.connect(
                        List.of(first.self().address(), second.self().address()), RealClock.TIMEOUT, tls)) {
            assertKeepsEntryAndCommits(client, index);
        }
    }

    private Host host(String directory, String address, Duration electionTimeout) {
        RaftOptions group = Raft.options().segmentBytes(64 << 10);
        return Raft.options()
                .dataDir(folder.resolve(directory))
                .electionTimeout(electionTimeout)
                .host(address, name -> group);
    }

    @Test
    void hostsChangeTheirElectionTimeout() {
        String a = ports.address();
        String b = ports.address();
        long index;
        try (Host first = host("a", a, Duration.ofMillis(700));
                Host second = host("b", b, Duration.ofMillis(700))) {
            first.start("g");
            index = second.join("g", a).log().append(PAYLOAD).index();
        }

        try (Host first = host("a", a, Duration.ofMillis(500));
                Host second = host("b", b, Duration.ofMillis(500));
                PandoClient client =
                        PandoClient.connect(List.of(first.address(), second.address()), RealClock.TIMEOUT)) {
            assertKeepsEntryAndCommits(client.group("g"), index);
        }
    }
}
