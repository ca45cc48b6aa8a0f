package dev.pando.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.ReservedPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
            writers.add(newWriter(address, "peers=" + String.join(",", peers) + "&advertise=" + address));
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
        Writer replica = newWriter(address, "listen=" + address + "&read-replica=true&join=" + leader.address);
        writers.add(replica);
        replica.response();
        return replica;
    }

    private Writer newWriter(String address, String clusterOptions) throws IOException {
        return new Writer(dir.resolve("data" + writers.size()), address, "lease=10m&" + clusterOptions);
    }
}
