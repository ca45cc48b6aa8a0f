package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.read;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A state machine's deadlines fire in replicated time, with or without traffic. */
@Tag("extended")
final class DeadlineTest {
    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final List<String> calls = new ArrayList<>();

    private final List<SimulatedMachine> all = cluster.grow(3, this::withJournal);

    private RaftOptions withJournal(RaftOptions options) {
        return options.machine(A, () -> new JournalMachine(calls)).compaction(situation -> true);
    }

    private List<String> deadlines() {
        return calls.stream().filter(call -> call.startsWith("deadline")).toList();
    }

    private long lastIndex() {
        return member(cluster.leader()).status().lastIndex();
    }

    @Test
    void aDeadlineFiresOnAnIdleClusterAtOneIndexOnAllMembers() {
        cluster.await(submit(all.get(1), A, "@3000"));

        cluster.runFor(2_900);
        assertThat(deadlines()).isEmpty();
        cluster.runFor(250);

        assertThat(deadlines()).hasSize(3).containsOnly("deadline at index " + lastIndex());
    }

    @Test
    void anIdleClusterWithoutADeadlineWritesNothing() {
        cluster.await(submit(all.get(1), A, "@100"));
        cluster.runFor(1_000);
        long before = lastIndex();

        cluster.runFor(120_000);

        assertThat(lastIndex()).isEqualTo(before);
    }

    @Test
    void aDistantDeadlineCostsOneEntryAMinute() {
        cluster.await(submit(all.get(1), A, "@86400000"));
        long before = lastIndex();

        cluster.runFor(150_000);

        assertThat(lastIndex() - before).isEqualTo(2);
    }

    @Test
    void leaderChangesDoNotRestartTheWait() {
        cluster.await(submit(all.get(1), A, "@5000"));

        for (int i = 0; i < 7; i++) {
            cluster.runFor(1_000);
            cluster.await(member(all.get(0)).transferLeadershipAsync());
        }

        assertThat(deadlines()).hasSize(3);
    }

    @Test
    void aDeadlineSurvivesInTheSnapshot() {
        cluster.await(submit(all.get(1), A, "@10000"));
        cluster.runFor(6_000);
        all.forEach(SimulatedMachine::kill);
        calls.clear();
        all.forEach(machine -> cluster.up(machine, MemberBootstrap.Intent.RESUME));

        cluster.runFor(7_000);

        assertThat(calls).filteredOn("restore"::equals).hasSize(3);
        assertThat(calls).doesNotContain("@10000");
        assertThat(cluster.await(read(all.get(2), A))).isEqualTo("*");
    }

    @Test
    void aDueDeadlineFiresBeforeTheNextCommand() {
        submit(all.get(0), A, "@0");

        assertThat(cluster.await(submit(all.get(0), A, "1"))).isEqualTo("*1");
    }
}
