package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.NotDoneException;
import dev.pando.Status.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader continues without a handler that never returns, and bounds the threads of such handlers. */
@Tag("extended")
final class AbandonedHandlerTest extends EvaluationScenario {
    private static final String ENDLESS = EvaluatedList.ABANDONABLE;

    private final List<SimulatedThread> threads = new ArrayList<>();

    /** Acts as a handler that ignores its interrupt until the leader abandons it, and whose thread then stays alive. */
    private void neverReturn(boolean usesCpu) {
        SimulatedThread thread = SimulatedThread.current();
        threads.add(thread);
        thread.setUsesCpu(usesCpu);
        for (long ms = 0; !thread.isAbandoned() && ms < 2 * EvaluatedList.TIMEOUT_MS; ms += 10) {
            cluster.runFor(10);
            Thread.interrupted();
        }
        thread.keepRunning();
    }

    private CompletableFuture<String> submitEndless(boolean usesCpu) {
        list.duringFirstRun(ENDLESS, () -> neverReturn(usesCpu));
        return submit(second, ENDLESS);
    }

    @Test
    void blockedHandlerFailsOnceAndTheLeaderContinues() {
        long term = member(leader).status().term();
        CompletableFuture<String> endless = submitEndless(/* usesCpu= */ false);

        long waitedMs = cluster.millisUntil(submit(second, "a"));

        assertThat(waitedMs).isBetween(EvaluatedList.TIMEOUT_MS, EvaluatedList.TIMEOUT_MS + 1_000);
        assertThat(endless).isCompleted();
        assertFinalState("abandoned a");
        assertThat(list.runs).containsExactly(ENDLESS, "a");
        assertThat(member(leader).status().term()).isEqualTo(term);
        assertThat(member(leader).readiness().isReady()).isTrue();
    }

    @Test
    void statusNamesTheHandlerUntilItsThreadEnds() {
        cluster.await(submitEndless(/* usesCpu= */ false));

        assertThat(member(leader).status().failures()).singleElement().satisfies(failure -> {
            assertThat(failure.kind()).isEqualTo(Failure.Kind.HANDLER);
            assertThat(failure.message()).contains("the endless of service 'list' is blocked");
        });
        threads.get(0).end();
        cluster.runFor(1_000);
        assertThat(member(leader).status().failures()).isEmpty();
    }

    @Test
    void leaderRejectsAHandlerThatStillUsesACpuAndThenTransfersItsLeadership() {
        CompletableFuture<String> endless = submitEndless(/* usesCpu= */ true);
        CompletableFuture<String> same = submit(second, ENDLESS);
        cluster.await(submit(second, "a"));

        assertThat(endless).isCompleted();
        assertThat(same.handle((result, failure) -> failure).join())
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("still uses a CPU");
        cluster.runFor(10_000);
        assertThat(cluster.leader()).isNotSameAs(leader);
        cluster.await(submit(second, ENDLESS));
        assertFinalState("abandoned a endless");
    }

    @Test
    void leadershipStaysOnceEveryMemberHasASpinningHandler() {
        for (int i = 0; i < 3; i++) {
            cluster.await(submitEndless(/* usesCpu= */ true));
            cluster.runFor(10_000);
        }
        long term = member(leader).status().term();

        cluster.runFor(60_000);
        cluster.await(submit(second, "a"));

        assertThat(member(leader).status().term()).isEqualTo(term);
        assertFinalState("abandoned abandoned abandoned a");
    }

    @Test
    void blockedRunsOfOneHandlerAreBounded() {
        for (int i = 0; i < 7; i++) {
            cluster.await(submitEndless(/* usesCpu= */ false));
        }
        CompletableFuture<String> eighth = submitEndless(/* usesCpu= */ false);

        Throwable ninth = cluster.await(submit(second, ENDLESS).handle((result, failure) -> failure));

        assertThat(eighth).isCompleted();
        assertThat(ninth).isInstanceOf(NotDoneException.class).hasMessageContaining("8 earlier runs");
        assertThat(threads).hasSize(8);
    }
}
