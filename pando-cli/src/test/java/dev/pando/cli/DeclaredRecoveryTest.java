package dev.pando.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Alarm;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Roster;
import dev.pando.cli.support.PandoFacade;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Recovers a copy of a member's directory with each declaration, and lets the original run again over real sockets. */
@Tag("real-clock")
@Tag("slow")
final class DeclaredRecoveryTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final Cli cli = new Cli(PandoFacade.PANDO);
    private String oldAddress;
    private String newAddress;

    @BeforeEach
    void copyAStoppedMember() throws IOException {
        oldAddress = ports.address();
        newAddress = ports.address();
        try (Member original = options("original").start(oldAddress)) {
            for (int i = 0; i < 40; i++) { // so that a joiner receives the old configuration in a request of its own
                original.log().append(new byte[100_000]);
            }
        }
        try (Stream<Path> files = Files.walk(dir.resolve("original"))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        dir.resolve("copy").resolve(dir.resolve("original").relativize(file)));
            }
        }
    }

    @Test
    void clusterThatIsGivenUpStopsAlthoughTheOriginalIsAQuorum() {
        recover("--give-up-old");
        try (Member recovered = options("copy").resume(newAddress);
                Member original = options("original").resume(oldAddress)) {
            assertStops(original, "was replaced by cluster");
            assertThat(recovered.log().append("new".getBytes(UTF_8)).index()).isGreaterThan(40);
        }
    }

    @Test
    void runningOldClusterStopsTheRecoveredMemberUntilTheDeclarationIsRepeated() {
        try (Member original = options("original").resume(oldAddress)) {
            recover("--give-up-old");
            assertThatThrownBy(() -> options("copy").resume(newAddress))
                    .hasMessageContainingAll("which is still running", "--clone", "--give-up-old");

            recover("--give-up-old");
            try (Member recovered = options("copy").resume(newAddress)) {
                assertStops(
                        original,
                        "was replaced by cluster " + recovered.status().cluster());
            }
        }
    }

    @Test
    void cloneAndItsJoinerNeverConnectToTheOldAddress() throws IOException {
        recover("--clone");
        int oldPort = Integer.parseInt(oldAddress.substring(oldAddress.indexOf(':') + 1));
        InetSocketAddress oldSocket = new InetSocketAddress(InetAddress.getLoopbackAddress(), oldPort);
        try (ServerSocketChannel old = ServerSocketChannel.open().bind(oldSocket);
                Member clone = options("copy").resume(newAddress);
                Member joiner = options("joiner").join("127.0.0.1:0", newAddress)) {
            joiner.log().append("new".getBytes(UTF_8));

            CompletableFuture<Roster> moved = new CompletableFuture<>();
            joiner.onRoster(roster -> {
                if (roster.voters().contains(clone.self())) {
                    moved.complete(roster);
                }
            });
            assertThat(moved).succeedsWithin(RealClock.TIMEOUT);
            old.configureBlocking(false);
            assertThat(old.accept()).isNull();
            assertThat(run("give-up-old --yes --via " + newAddress)).isOne();
            assertThat(cli.err()).contains("does not replace another cluster");
        }
    }

    @Test
    void commandThatTheNewClusterSuggestsStopsTheOldOneOnceItIsConfirmed() throws InterruptedException {
        recover("");
        try (Member recovered = options("copy").resume(newAddress);
                Member original = options("original").resume(oldAddress)) {
            String command = awaitAlarm(newAddress);
            assertThat(run("status --via " + oldAddress + "," + newAddress)).isNotZero();
            assertThat(cli.err()).contains("several clusters");

            assertThat(run(command)).isZero();
            assertThat(cli.out()).contains("nothing was changed");
            assertThat(recovered.status().alarms())
                    .extracting(Alarm::kind)
                    .containsExactly(Alarm.Kind.RECOVERY_CONFLICT);

            assertThat(run(command + " --yes")).isZero();
            assertThat(recovered.status().alarms()).isEmpty();
            assertStops(original, "was replaced by cluster");
        }
    }

    @Test
    void alarmOfTheOldClusterOutlastsARestartUntilItIsDismissed() throws InterruptedException {
        recover("");
        try (Member recovered = options("copy").resume(newAddress);
                Member original = options("original").resume(oldAddress)) {
            awaitAlarm(original.self().address());
            assertThat(recovered.closed()).isNotDone();
        }
        try (Member original = options("original").resume(oldAddress)) {
            assertThat(run("give-up-old --via " + oldAddress)).isOne();
            assertThat(cli.err()).contains("is the old cluster; nothing was changed");

            assertThat(run(awaitAlarm(oldAddress))).isZero();
            assertThat(cli.err()).contains("the alarm returns if both still run");
            assertThat(original.status().alarms()).isEmpty();
        }
    }

    private RaftOptions options(String name) {
        return Raft.options()
                .electionTimeout(RealClock.ELECTION_TIMEOUT)
                .segmentBytes(1 << 20)
                .dataDir(dir.resolve(name));
    }

    private void recover(String declaration) {
        assertThat(run(("recover --data " + dir.resolve("copy") + " --yes " + declaration).strip()))
                .as(cli.err())
                .isZero();
    }

    private static void assertStops(Member member, String why) {
        assertThat(member.closed())
                .failsWithin(RealClock.TIMEOUT)
                .withThrowableThat()
                .withMessageContaining(why);
    }

    /** Watches the status until it suggests a command, and returns its arguments. */
    private static String awaitAlarm(String via) throws InterruptedException {
        try (CommandInBackground watch = new CommandInBackground("status", "--via", via, "--watch", "100ms")) {
            String line = watch.nextLine();
            while (!line.contains("To settle it: ")) {
                line = watch.nextLine();
            }
            return line.substring(line.indexOf("pando ") + "pando ".length());
        }
    }

    private int run(String command) {
        return cli.run(command.split(" ", -1));
    }
}
