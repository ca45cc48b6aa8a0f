package dev.pando.campaigns.hosts;

import static dev.pando.campaigns.hosts.QuiescentGroup.replica;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.testkit.world.EvaluatedList;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transactional service keeps its group awake while the leader has work, and wakes the group for a deadline. */
@Tag("extended")
final class QuiescentEvaluationTest {
    private final EvaluatedList list = new EvaluatedList();
    private final QuiescentGroup group =
            new QuiescentGroup(3, /* seed= */ 1, list.register(Raft.options().segmentBytes(64 << 10)));
    private final HostScenario scenario = group.scenario;

    private void setDeadlineAndQuiesce() {
        long dueMs = scenario.core(group.leader, QuiescentGroup.NAME).replicatedTimeMs() + 600_000;
        scenario.await(replica(group.follower(0)).machine(EvaluatedList.TYPE).submitAsync(EvaluatedList.dueAt(dueMs)));
        group.awaitQuiescence(scenario.hosts());
        list.runs.clear();
    }

    @Test
    void deadlineWakesTheGroup() {
        setDeadlineAndQuiesce();

        scenario.runFor(600_000);

        assertThat(list.runs).containsExactly(EvaluatedList.DEADLINE);
        group.awaitQuiescence(scenario.hosts());
    }

    @Test
    void newLeaderFindsTheDeadlineWithoutACommand() {
        setDeadlineAndQuiesce();

        group.leader.kill();
        scenario.runFor(630_000);

        assertThat(list.runs).containsExactly(EvaluatedList.DEADLINE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupQuiescesAfterItsMigration(boolean fails) {
        scenario.await(replica(group.leader).machine(EvaluatedList.TYPE).submitAsync("a"));
        if (fails) {
            list.failMigrations();
        }

        for (SimulatedHost host : scenario.hosts()) {
            host.tuneGroups(old -> list.register(Raft.options().segmentBytes(64 << 10), 1, () -> {}));
            scenario.restart(host);
        }
        scenario.awaitSilence();

        assertThat(scenario.group(QuiescentGroup.NAME)
                        .configuration()
                        .machine("list")
                        .orElseThrow()
                        .version())
                .isEqualTo(fails ? 0 : 1);
    }

    /** The ticks of a group enforce the timeout. */
    @Test
    void slowHandlerWhoseCallerHasGoneKeepsTheLeaderAwake() {
        List<Boolean> quiescence = new ArrayList<>();
        list.duringFirstRun("a", () -> {
            scenario.restart(group.follower(0));
            for (int second = 0; second < 20; second++) {
                scenario.runFor(1_000);
                quiescence.add(replica(group.leader).isQuiescent());
            }
        });

        CompletableFuture<String> unused =
                replica(group.follower(0)).machine(EvaluatedList.TYPE).submitAsync("a");
        scenario.runFor(25_000);

        assertThat(quiescence).hasSize(20).containsOnly(false);
        group.awaitQuiescence(scenario.hosts());
    }
}
