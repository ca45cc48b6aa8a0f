package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.append;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.MemberEvent;
import dev.pando.NotDoneException;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A log of an earlier release has an old {@link ProtocolLevel}. The leader raises that level to {@link
 * ProtocolLevel#BASELINE} before it accepts a write.
 */
final class BaselineLevelTest {
    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);

    /** Writes one entry at an earlier level, and stops all members. */
    private List<SimulatedMachine> stoppedAtLevel(int members, int level) {
        List<SimulatedMachine> all = cluster.growAtLevel(members, level, options -> options);
        cluster.await(append(all.get(0), "old"));
        cluster.runFor(1_000);
        for (SimulatedMachine machine : all) {
            machine.kill();
            machine.setBaseLevel(ProtocolLevel.BASELINE);
        }
        return all;
    }

    private void resume(SimulatedMachine machine) {
        cluster.restart(machine, options -> options);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void singleVoterRaisesTheLevelBeforeItsFirstEntry(int level) {
        SimulatedMachine only = stoppedAtLevel(1, level).get(0);
        resume(only);

        cluster.await(append(only, "new"));

        assertThat(cluster.configuration(only).level()).isEqualTo(ProtocolLevel.BASELINE);
        assertThat(cluster.readAll(only))
                .map(Entry::kind)
                .filteredOn(kind -> kind == Entry.Kind.CONFIG || kind == Entry.Kind.DATA)
                .endsWith(Entry.Kind.DATA, Entry.Kind.CONFIG, Entry.Kind.DATA);
    }

    @Test
    void levelRisesWhileAMemberIsDown() {
        List<SimulatedMachine> all = stoppedAtLevel(3, /* level= */ 2);
        resume(all.get(0));
        resume(all.get(1));

        cluster.await(append(all.get(0), "new"));
        resume(all.get(2));
        cluster.await(append(all.get(2), "newer"));

        assertThat(all).map(machine -> member(machine).committedProtocolLevel()).containsOnly(ProtocolLevel.BASELINE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void transactionalServiceRunsItsFirstCommandAtTheRaisedLevel(int members) {
        EvaluatedList list = new EvaluatedList();
        List<SimulatedMachine> all = cluster.growAtLevel(members, /* level= */ 5, list::register);
        cluster.await(EvaluationScenario.submit(all.get(0), "old"));
        cluster.runFor(1_000);
        all.forEach(SimulatedMachine::kill);
        Set<Integer> levels = new HashSet<>();
        list.beforeEachBatch(batch -> levels.add(batch.protocolLevel()));

        for (SimulatedMachine machine : all) {
            machine.setBaseLevel(ProtocolLevel.BASELINE);
            machine.setHighestLevel(ProtocolLevel.BASELINE);
            assertThat(machine.start(MemberBootstrap.Intent.RESUME, List.of())).isNull();
        }
        cluster.await(EvaluationScenario.submit(all.get(0), "new"));

        assertThat(levels).containsExactly(ProtocolLevel.BASELINE);
    }

    @Test
    void logOfLevelOneServesReadsAndRejectsWritesUntilAllMembersHaveStatedTheirStateMachines() {
        List<SimulatedMachine> all = stoppedAtLevel(3, /* level= */ 1);
        resume(all.get(0));
        resume(all.get(1));
        cluster.runFor(10_000);

        for (SimulatedMachine machine : all.subList(0, 2)) {
            CompletableFuture<?> write = append(machine, "early");
            assertThat(cluster.failureOf(write))
                    .hasMessageContainingAll(
                            "protocol level 1", all.get(2).address(), "Start that member, or remove it");
            cluster.await(member(machine).sync().barrierAsync());
        }

        assertThat(cluster.failureOf(append(cluster.leader(), "early"))).isInstanceOf(NotDoneException.class);

        resume(all.get(2));
        cluster.runFor(3_000);
        cluster.await(append(all.get(0), "new"));
        assertThat(cluster.configuration(all.get(0)).level()).isEqualTo(ProtocolLevel.BASELINE);
    }

    @Test
    void leadersStatusSaysWhyALogOfLevelOneRejectsWrites() {
        List<SimulatedMachine> all = stoppedAtLevel(3, /* level= */ 1);
        resume(all.get(0));
        resume(all.get(1));
        cluster.runFor(10_000);

        assertThat(member(cluster.leader()).status().events())
                .filteredOn(event -> event.kind() == MemberEvent.Kind.FAILURE)
                .singleElement()
                .extracting(MemberEvent::detail)
                .asString()
                .contains("accepts no writes", all.get(2).address(), "Start that member, or remove it");
    }
}
