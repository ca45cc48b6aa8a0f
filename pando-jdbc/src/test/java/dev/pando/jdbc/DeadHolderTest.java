package dev.pando.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.PandoClient;
import dev.pando.Status;
import dev.pando.service.tools.RemoteService;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills and pauses {@link WriterProcess}es that hold the write lock or wait for it. The lease is far longer than
 * {@code busy_timeout}, so a write fails unless the lock passes to the next writer before the lease expires.
 */
@Tag("real-clock")
@Tag("slow")
@DisabledOnOs(OS.WINDOWS) // has no SIGSTOP
final class DeadHolderTest {
    private static final String HOLD = "BEGIN;INSERT INTO t VALUES ('held')";
    private static final String WRITE = "INSERT INTO t VALUES ('written');SELECT * FROM t";

    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private final List<Writer> writers = new ArrayList<>();
    private Writer leader;
    private Writer second;
    private Writer third;

    @BeforeEach
    void start() throws IOException {
        List<String> peers = List.of(ports.address(), ports.address(), ports.address());
        for (String address : peers) {
            writers.add(new Writer(address, "peers=" + String.join(",", peers) + "&advertise=" + address));
        }
        for (Writer writer : writers) {
            writer.response();
        }
        leader = writers.get(0);
        second = writers.get(1);
        third = writers.get(2);
        leader.awaitStatus(status -> status.spareVoters() == 1);
        leader.ask("lead");
        leader.ask("CREATE TABLE t (v);CREATE TABLE due (v)");
    }

    @AfterEach
    void stop() {
        writers.forEach(Writer::kill);
    }

    @Test
    void lockPassesAKilledFollowerAndAKilledWaiter() throws IOException {
        Writer replica = startReplica();
        second.ask(HOLD);
        replica.send(WRITE);
        leader.awaitWaiters(1);
        third.send(WRITE);
        leader.awaitWaiters(2);

        replica.kill();
        second.kill();

        assertThat(third.response()).isEqualTo("written");
    }

    @Test
    void commandBehindAKilledLeaderRuns() throws IOException {
        leader.ask(HOLD);
        second.send("command INSERT INTO t VALUES ('command')");
        leader.awaitWaiters(1);

        leader.kill();

        assertThat(second.response()).isEqualTo("done");
        assertThat(third.ask(WRITE)).isEqualTo("command written");
    }

    @Test
    void deadlineBehindAKilledReadReplicaRuns() throws IOException {
        Writer replica = startReplica();
        replica.ask("keep-lock");
        replica.ask("BEGIN;INSERT INTO due VALUES ('deadline');COMMIT");
        leader.awaitWaiters(1);

        replica.kill();

        leader.ask("await SELECT * FROM t");
        assertThat(third.ask(WRITE)).isEqualTo("deadline written");
    }

    @Test
    void lockPassesAHolderThatLeavesTheCluster() throws IOException {
        second.ask(HOLD);

        second.ask("leave");

        assertThat(third.ask(WRITE)).isEqualTo("written");
    }

    @Test
    void ownersThatCrashTogetherCostNoLeaseWhetherTheyRestartOrNot() throws Exception {
        leader.ask(HOLD);
        second.send(WRITE);
        third.send(WRITE);
        leader.awaitWaiters(2);
        for (Writer writer : writers) {
            writer.signal("-STOP"); // so that no leader sees another member end
        }
        writers.forEach(Writer::kill);

        leader.launch();
        second.launch();
        leader.response();
        second.response();

        assertThat(second.ask(WRITE)).isEqualTo("written");
    }

    @Test
    void pausedHolderKeepsTheLockAcrossLeadersButAPausedWaiterLosesItsTurn() throws Exception {
        Writer waiter = startReplica();
        third.ask(HOLD);
        waiter.send(WRITE);
        leader.awaitWaiters(1);
        leader.send(WRITE);
        leader.awaitWaiters(2);

        waiter.signal("-STOP");
        third.signal("-STOP");
        second.ask("lead");
        second.awaitUnreachable(third);
        second.awaitUnreachable(waiter);
        third.signal("-CONT");
        third.ask("COMMIT");

        assertThat(leader.response()).isEqualTo("held written");
    }

    private Writer startReplica() throws IOException {
        String address = ports.address();
        Writer replica = new Writer(address, "listen=" + address + "&read-replica=true&join=" + leader.address);
        writers.add(replica);
        replica.response();
        return replica;
    }

    private final class Writer {
        final String address;
        private final String url;
        private Process process;

        Writer(String address, String clusterOptions) throws IOException {
            this.address = address;
            this.url = "jdbc:pando:" + dir.resolve("data" + writers.size()) + "?lease=10m&busy_timeout="
                    + RealClock.TIMEOUT_MS + "&election-timeout=" + RealClock.ELECTION_TIMEOUT.toMillis() + "ms&"
                    + clusterOptions;
            launch();
        }

        void launch() throws IOException {
            List<String> flags = List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-Xmx256m",
                    "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                    "-Dorg.sqlite.tmpdir=" + dir);
            process = ChildJvm.builder(flags, WriterProcess.class, url)
                    .redirectErrorStream(true)
                    .start();
        }

        String ask(String request) throws IOException {
            send(request);
            return response();
        }

        void send(String request) throws IOException {
            process.outputWriter(UTF_8).append(request).append('\n').flush();
        }

        String response() throws IOException {
            StringBuilder skipped = new StringBuilder();
            for (String line = nextLine(); line != null; line = nextLine()) {
                if (line.startsWith("> ")) {
                    return line.substring(2);
                }
                skipped.append(line).append('\n');
            }
            throw new AssertionError("The process has exited:\n" + skipped);
        }

        private String nextLine() throws IOException {
            return process.inputReader(UTF_8).readLine();
        }

        void awaitWaiters(int count) {
            await(client ->
                    new RemoteService(client, "jdbc").describe().writeLock().waiting() == count);
        }

        void awaitUnreachable(Writer other) {
            awaitStatus(status -> status.members().stream()
                    .anyMatch(member -> member.address().equals(other.address)
                            && member.state().equals("unreachable")));
        }

        void awaitStatus(Predicate<Status> condition) {
            await(client -> condition.test(client.status()));
        }

        private void await(Predicate<PandoClient> condition) {
            try (PandoClient client = PandoClient.connect(address)) {
                while (!condition.test(client)) {
                    Thread.yield();
                }
            }
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }

        void signal(String name) throws Exception {
            Process kill = new ProcessBuilder("kill", name, Long.toString(process.pid())).start();
            assertThat(kill.waitFor()).isZero();
        }
    }
}
