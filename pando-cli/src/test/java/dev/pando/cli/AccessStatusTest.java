package dev.pando.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.access.AccessControl;
import dev.pando.access.AccessControlled;
import dev.pando.cli.output.Json;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import dev.pando.transport.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Shows and changes the access policies of real servers with TLS. */
@Tag("slow")
@Tag("real-clock")
final class AccessStatusTest {
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final String MONITOR = "grant cert:admin monitor *";

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    private final Cli cli = new Cli(PandoFacade.PANDO);

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path folder;

    /** Runs a command line, in which {@code %NAME} is a file in the test's folder. */
    private int run(String line) {
        return cli.run(Stream.of(line.split(" "))
                .map(word ->
                        word.startsWith("%") ? folder.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new));
    }

    private Path write(String name, String... lines) throws IOException {
        return Files.write(folder.resolve(name), List.of(lines));
    }

    @BeforeEach
    void createCertificates() {
        assertThat(run("certs 127.0.0.1 --out %tls")).isZero();
    }

    private RaftOptions options(String name) {
        Path tls = folder.resolve("tls");
        return Raft.options()
                .dataDir(folder.resolve(name))
                .segmentBytes(256 << 10)
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .tls(TlsOptions.of(
                        tls.resolve("member-127.0.0.1.crt"),
                        tls.resolve("member-127.0.0.1.key"),
                        tls.resolve("ca.crt")));
    }

    private int ask(String command, String via) {
        return run(command + " --timeout 60s --tls-dir %tls --via " + via);
    }

    private static void reload(Object server) {
        AccessControl access = ((AccessControlled) server).accessControl();
        access.refresh();
        access.refresh(); // new content counts after two equal reads
    }

    /** Kafka keeps its rules in the replicated log, so a server without a quorum can neither load nor change them. */
    @Test
    void kafkaKip801PolicyIsEnforcedAndChangedWithoutAQuorum() throws IOException {
        RaftOptions options = options("a").accessFile(write("p", "mode enforce"));
        String address = ports.address();
        try (Member first = options.start(address)) {
            options("b").join(ports.address(), List.of(first.self().address())).close();
        }

        try (Member alone = options.resume(address)) {
            assertThat(ask("status", address)).as(cli::err).isEqualTo(12);

            write("p", MONITOR);
            reload(alone);
            assertThat(ask("status --json", address)).as(cli::err).isZero();
            assertThat(Json.parse(cli.out()).required("canCommit").asBoolean()).isFalse();

            write("p", MONITOR, "deny cert:admin");
            reload(alone);
            assertThat(ask("status", address)).as(cli::err).isEqualTo(12);
        }
    }

    @Test
    void deniedBackupIsNotRetried() throws IOException {
        try (Member member = options("a").accessFile(write("p", MONITOR)).start(ANY_PORT)) {
            assertThat(ask("backup %copy", member.self().address())).isEqualTo(12);
            assertThat(member.status().access().denials()).isOne();
        }
    }

    @Test
    void leaderWithoutAPolicyShowsThatOfItsFollower() throws IOException {
        RaftOptions guarded = options("b").accessFile(write("p", MONITOR));
        try (Member leader = options("a").start(ANY_PORT);
                Member follower = guarded.join(ANY_PORT, List.of(leader.self().address()))) {
            long deadlineNanos = System.nanoTime() + RealClock.TIMEOUT.toNanos();
            while (leader.status().peerAccess().isEmpty() && System.nanoTime() - deadlineNanos < 0) {
                leader.log().append(new byte[1]); // a poll has no event, so commits pace this wait
            }

            assertThat(ask("status", follower.self().address())).as(cli::err).isZero();
            assertThat(cli.out())
                    .contains(
                            "the policies differ", "no policy: " + leader.self().address())
                    .contains(follower.status().access().hash() + ": "
                            + follower.self().address());
        }
    }

    @Test
    void listingShowsDifferingHostsAndAnUnusableFile() throws IOException {
        try (Host open = options("a").host(ANY_PORT, group -> Raft.options());
                Host guarded = options("b").accessFile(write("p", MONITOR)).host(ANY_PORT, group -> Raft.options())) {
            write("p", MONITOR, "mistake");
            reload(guarded);

            assertThat(ask("groups list --trouble", open.address() + "," + guarded.address()))
                    .as(cli::err)
                    .isZero();
            assertThat(cli.out())
                    .contains("the policies differ", "no policy: " + open.address())
                    .contains(guarded.status().access().hash() + ": " + guarded.address())
                    .contains(guarded.address() + " keeps its previous policy", "line 2");
        }
    }
}
