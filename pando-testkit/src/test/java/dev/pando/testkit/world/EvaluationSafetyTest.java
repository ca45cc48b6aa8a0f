package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.RaftOptions;
import dev.pando.client.ThreadlessClient;
import dev.pando.core.membership.Change;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log gets only effects, each on the state that its handler saw, and a handler runs again only if it must. */
@Tag("extended")
final class EvaluationSafetyTest extends EvaluationScenario {
    @Test
    void nextBatchWaitsUntilEarlierEffectsAreApplied() {
        list.duringFirstRun("a", () -> {
            submitAndWait(third, "b");
            cluster.machines().forEach(host -> host.stallLogFor(300_000_000));
        });

        cluster.await(submit(second, "a"));

        assertFinalState("a b");
        assertThat(list.runs).containsExactly("a", "b");
    }

    /** Waits until the command is in the leader's queue. */
    private void submitAndWait(SimulatedMachine host, String command) {
        CompletableFuture<String> unused = submit(host, command);
        cluster.runFor(200);
    }

    @Test
    void newLeaderWaitsUntilItsStateMachineHasAppliedEarlierEffects() {
        for (SimulatedMachine follower : List.of(second, third)) {
            deploy(follower, list.register(withSum(), 0, () -> follower.spendInStateMachine(100_000_000)));
        }
        IntStream.range(0, 100)
                .mapToObj(i -> submit(leader, "x".repeat(50_000)))
                .toList()
                .forEach(cluster::await);

        leader.kill();

        assertThat(cluster.await(submit(second, "a"))).isEqualTo("101");
    }

    @Test
    void leaderThatRebuildsItsStoreEvaluatesOnlyAfterTheReplay() {
        SimulatedCluster single = SimulatedCluster.of(1, /* seed= */ 1, list.register(withSum()));
        SimulatedMachine only = single.leader();
        List<MachineContext> stores = new ArrayList<>();
        List<CompletableFuture<String>> calls = new ArrayList<>();
        RaftOptions release = list.registerInDirectory(withSum(), store -> {
            stores.add(store);
            if (stores.size() == 2) {
                calls.add(submit(only, "b"));
                single.runFor(200);
            }
        });
        single.restart(only, options -> release.dataDir(Path.of("/" + only)));
        single.await(submit(only, "a"));

        stores.get(0).reportCorruption(new CorruptStoreException("A page is corrupt.", new IOException()));
        single.runUntil(() -> !calls.isEmpty(), 10_000, "the store is rebuilt");

        assertThat(single.await(calls.get(0))).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void effectOfAnEndedLeadershipIsDiscarded(boolean isRegained) {
        list.duringFirstRun("a", () -> {
            third.pauseFor(3_000_000_000L); // so that only the first leader has the command
            cluster.await(transfer(leader, second));
            cluster.await(submit(second, "b"));
            if (isRegained) {
                cluster.await(transfer(second, leader));
                cluster.runFor(3_500);
            }
        });

        assertThat(cluster.await(submit(third, "a"))).isEqualTo("2");

        assertFinalState("b a");
        assertThat(list.runs).containsExactly("a", "b", "a");
        assertThat(cluster.leader()).isSameAs(isRegained ? leader : second);
    }

    @Test
    void sessionThatEndsDuringAnEvaluationDiscardsTheRestOfTheBatch() {
        SimulatedMachine clientHost = cluster.machine();
        ThreadlessClient client = startClient(clientHost, 2_000);
        cluster.await(client.submit(URGENT_SUM, 1L));
        list.duringFirstRun("a", () -> {
            CompletableFuture<String> unused = client.submit(EvaluatedList.TYPE, "lost");
            cluster.runFor(200);
            submitAndWait(second, "b");
        });
        list.duringFirstRun("b", () -> {
            clientHost.kill();
            cluster.runFor(3_000);
            cluster.await(member(third).machine(URGENT_SUM).submitAsync(1L)); // its time expires the session
        });

        cluster.await(submit(leader, "a"));

        assertFinalState("a b");
        assertThat(list.runs).containsExactly("a", "lost", "b", "b");
    }

    @Test
    void clientDoesNotRepeatACommandWhoseSessionEndedInTheMiddleOfItsPacket() {
        deploy(second, list.register(withSum(), 0, () -> second.spendInStateMachine(4_000_000_000L)));
        cluster.runFor(2_000); // a member redirects clients until a voter has confirmed the results that it replayed
        cluster.await(submit(second, "slow")); // the member's next result is then late
        SimulatedMachine clientHost = cluster.machine();
        ThreadlessClient client = startClient(clientHost, second, 2_000);
        list.duringFirstRun("a", () -> cluster.runFor(100)); // ends the batch
        list.duringFirstRun("b", () -> {
            clientHost.pauseFor(3_000_000_000L);
            cluster.runFor(2_500);
            cluster.await(member(third).machine(URGENT_SUM).submitAsync(1L)); // its time expires the session
        });

        CompletableFuture<String> unused = client.submit(EvaluatedList.TYPE, "a");
        cluster.await(client.submit(EvaluatedList.TYPE, "b"));

        assertFinalState("slow a b");
    }

    @Test
    void retriesDuringAnEvaluationRunOnce() {
        list.duringFirstRun("a", () -> {
            submitAndWait(second, "b");
            submitAndWait(second, "c");
            cluster.resetConnections(second, List.of(leader));
            cluster.runFor(100);
            cluster.allowConnections(second, List.of(leader));
            cluster.runFor(10_000);
        });

        assertThat(cluster.await(submit(second, "a"))).isEqualTo("1");

        assertFinalState("a b c");
        assertThat(list.runs).containsExactly("a", "b", "c");
    }

    @Test
    void fullLogDelaysEffectsWithoutRunningHandlersAgain() {
        String b = "b".repeat(MAX_UNCOMMITTED_BYTES);
        list.duringFirstRun("a", () -> {
            submitAndWait(second, b);
            submitAndWait(third, "c");
        });

        cluster.await(submit(leader, "a"));

        assertFinalState("a " + b + " c");
        assertThat(list.runs).containsExactly("a", b, "c");
    }

    @Test
    void failedTransferDelaysEffectsWithoutRunningHandlersAgain() {
        List<CompletableFuture<Void>> transfers = new ArrayList<>();
        list.duringFirstRun("a", () -> {
            cluster.cutOff(third, List.of(leader, second));
            transfers.add(transfer(leader, third));
            cluster.runFor(100);
        });

        assertThat(cluster.millisUntil(submit(second, "a"))).isGreaterThan(500);

        assertThat(cluster.failureOf(transfers.get(0))).isInstanceOf(RaftException.class);
        assertThat(stateOf(second)).isEqualTo("a");
        assertThat(list.runs).containsExactly("a");
    }

    @Test
    void leaderThatLacksTheServiceAppendsNoCommand() {
        second.kill();
        cluster.await(submit(third, "a"));
        deploy(second, withSum());
        cluster.runFor(2_000);
        cluster.reconfigure(
                leader,
                new Change.Demote(member(leader).self().id()),
                new Change.Demote(member(third).self().id()));
        cluster.runUntil(() -> SimulatedCluster.leads(second), 30_000, "the only voter leads");

        Throwable failure = cluster.failureOf(submit(third, "2:forged"));

        assertThat(failure).isInstanceOf(NotDoneException.class).hasMessageContaining("The leader lacks");
        assertThat(stateOf(third)).isEqualTo("a");
    }
}
