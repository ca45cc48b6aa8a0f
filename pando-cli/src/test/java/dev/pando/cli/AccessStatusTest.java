package dev.pando.cli;

import static dev.pando.cli.ExpectedExitCodes.ACCESS_DENIED;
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

/**
 * Shows and changes the access policies of real servers with TLS. The CLI connects as {@code cert:admin}, the client
 * that {@code pando certs} creates by default. Despite its name, a policy gives it only the roles that it lists.
 */
@Tag("slow")
@Tag("real-clock")
final class AccessStatusTest {
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final String GRANT_MONITOR = "grant cert:admin monitor *";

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

    private int runAsClient(String command, String via) {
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
        RaftOptions options = options("a").accessFile(write("policy", "mode enforce"));
        String address = ports.address();
        // Creates a cluster of two, of which only one member restarts below.
        try (Member first = options.start(address)) {
            options("b")
                    .allowNoPolicy()
                    .join(ports.address(), List.of(first.self().address()))
                    .close();
        }

        try (Member alone = options.resume(address)) {
            assertThat(runAsClient("status", address)).as(cli::err).isEqualTo(ACCESS_DENIED);

            write("policy", GRANT_MONITOR);
            reload(alone);
            assertThat(runAsClient("status --json", address)).as(cli::err).isZero();
            assertThat(Json.parse(cli.out()).required("canCommit").asBoolean()).isFalse();

            write("policy", GRANT_MONITOR, "deny cert:admin");
            reload(alone);
            assertThat(runAsClient("status", address)).as(cli::err).isEqualTo(ACCESS_DENIED);
        }
    }

    @Test
    void deniedBackupIsNotRetried() throws IOException {
        try (Member member =
                options("a").accessFile(write("policy", GRANT_MONITOR)).start(ANY_PORT)) {
            assertThat(runAsClient("backup %copy", member.self().address())).isEqualTo(ACCESS_DENIED);
            assertThat(member.status().access().denials()).isOne();
        }
    }

    @Test
    void leaderWithoutAPolicyShowsThatOfItsFollower() throws IOException {
        RaftOptions guarded = options("b").accessFile(write("policy", GRANT_MONITOR));
        try (Member leader = options("a").start(ANY_PORT);
                Member follower = guarded.join(ANY_PORT, List.of(leader.self().address()))) {
            long deadlineNanos = System.nanoTime() + RealClock.TIMEOUT.toNanos();
            while (leader.status().peerAccess().isEmpty() && System.nanoTime() - deadlineNanos < 0) {
                // No event tells when the leader has learned the follower's policy, so each round waits for a commit.
                leader.log().append(new byte[1]);
            }

            assertThat(runAsClient("status", follower.self().address()))
                    .as(cli::err)
                    .isZero();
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
                Host guarded = options("b")
                        .accessFile(write("policy", GRANT_MONITOR))
                        .host(ANY_PORT, group -> Raft.options())) {
            write("policy", GRANT_MONITOR, "mistake");
            reload(guarded);

            assertThat(runAsClient("groups list --trouble", open.address() + "," + guarded.address()))
                    .as(cli::err)
                    .isZero();
            assertThat(cli.out())
                    .contains("the policies differ", "no policy: " + open.address())
                    .contains(guarded.status().access().hash() + ": " + guarded.address())
                    .contains(guarded.address() + " keeps its previous policy", "line 2");
        }
    }
}
