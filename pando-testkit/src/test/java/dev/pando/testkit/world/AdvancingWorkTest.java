package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Readiness;
import dev.pando.Readiness.State;
import dev.pando.internal.service.Evaluator;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A call that would make its member stuck after 5 s does not, while {@link Evaluator#progress} changes. Only one member
 * is slow here, so the others do not share its backlog.
 */
@Tag("extended")
final class AdvancingWorkTest extends EvaluationScenario {
    private final AtomicLong progress = new AtomicLong();

    /** The states that the slow member had during its work, without consecutive duplicates. */
    private final List<State> states = new ArrayList<>();

    /** What the slow member, {@link #third}, does in each effect. */
    private Runnable work = () -> {};

    AdvancingWorkTest() {
        deploy(third, list.registerWithProgress(withSum(), progress, () -> work.run()));
        cluster.runFor(5_000);
    }

    private void advance(int steps, long stepMs) {
        for (int i = 0; i < steps; i++) {
            progress.incrementAndGet();
            stall(stepMs);
        }
    }

    private void stall(long millis) {
        for (long passedMs = 0; passedMs < millis; passedMs += 100) {
            cluster.runFor(100);
            State state = member(third).readiness().state();
            if (states.isEmpty() || states.getLast() != state) {
                states.add(state);
            }
        }
    }

    private void applyOneCommand() {
        var _ = submit(second, "a");
        cluster.runFor(1_000); // returns only after the work
        cluster.runFor(5_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void memberWhoseCallAdvancesStaysReadyAndKeepsItsRole(boolean isLeader) {
        if (isLeader) {
            cluster.await(transfer(cluster.leader(), third));
            cluster.runFor(2_000);
        }
        long term = member(third).term().number();
        work = () -> advance(/* steps= */ 30, /* stepMs= */ 4_000);

        applyOneCommand();

        assertThat(states).containsExactly(State.READY);
        assertThat(member(third).term().number()).isEqualTo(term);
        assertFinalState("a");
    }

    @Test
    void leaderIsStuckOnceItsCallStopsAdvancing() {
        cluster.await(transfer(cluster.leader(), third));
        cluster.runFor(2_000);
        List<State> afterFourSeconds = new ArrayList<>();
        work = () -> {
            advance(/* steps= */ 20, /* stepMs= */ 1_000);
            stall(3_000);
            afterFourSeconds.addAll(states);
            stall(6_000);
        };

        applyOneCommand();

        assertThat(afterFourSeconds).containsExactly(State.READY);
        assertThat(states).endsWith(State.STUCK);
        assertThat(cluster.leader()).isNotSameAs(third);
    }

    @Test
    void backlogOfShortCallsCountsAsLagAlthoughTheyAdvance() {
        work = () -> advance(/* steps= */ 5, /* stepMs= */ 100);

        for (int i = 0; i < 40; i++) {
            var _ = submit(second, "a");
        }
        cluster.runFor(30_000);

        assertThat(states).startsWith(State.READY, State.CATCHING_UP);
    }

    @Test
    void restartedMemberCatchesUpWhileItsReplayAdvancesAndExtendsTimeouts() {
        applyOneCommand();
        long timeoutNanos = 10_000_000_000L;
        List<Boolean> isExtended = new ArrayList<>();
        isExtended.add(member(third).extensionNanos(timeoutNanos) > 0);
        work = () -> {
            advance(/* steps= */ 30, /* stepMs= */ 1_000);
            isExtended.add(member(third).extensionNanos(timeoutNanos) > 0);
        };

        deploy(third, list.registerWithProgress(withSum(), progress, work));
        cluster.runFor(5_000);
        cluster.runFor(10_000);
        isExtended.add(member(third).extensionNanos(timeoutNanos) > 0);

        assertThat(states).contains(State.CATCHING_UP).doesNotContain(State.READY, State.STUCK);
        assertThat(isExtended).containsExactly(false, true, false);
        assertThat(member(third).readiness()).isEqualTo(Readiness.READY);
    }
}
