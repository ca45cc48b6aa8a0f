package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.status;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A skip shares its member's session with the application's commands. At protocol level 1, a rejection ends that. */
@Tag("extended")
final class RejectedSkipTest {
    private static final int COMMANDS = 200;

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);

    @Test
    void rejectedSkipFailsNoOtherCommand() {
        List<SimulatedMachine> voters = cluster.grow(3, Build.USUAL);
        SimulatedMachine caller = voters.get(1);
        SimulatedMachine replica = cluster.machine();
        replica.tune(options -> Build.CORRECTED.apply(options).readReplica());
        cluster.up(replica, Intent.JOIN, caller);
        cluster.await(submit(replica, A, Build.POISON));
        cluster.runFor(1_000);

        CompletableFuture<Void> skip = member(caller).skipAsync(status(caller).haltedIndex());
        List<CompletableFuture<String>> commands = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            commands.add(submit(caller, B, "x"));
            cluster.runFor(1);
        }

        assertThat(cluster.failureOf(skip)).hasMessageContaining("has passed entry");
        commands.forEach(cluster::await);
        assertThat(cluster.await(read(caller, B))).isEqualTo(Integer.toString(COMMANDS));
    }
}
