package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.NotDoneException;
import dev.pando.Readiness;
import dev.pando.Status;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A state machine can report that its store stalls writes, as RocksDB does when its compaction falls behind. If the
 * stall lasts, the member counts as stuck: it is not ready, and leads only if no voter would do better.
 *
 * <p>A member is slow after 2.5 s of a stall, and stuck after 5 s. A break reduces that time, but does not reset it. A
 * member that was slow in the last 30 s does not take over from a healthy or stuck leader.
 */
@Tag("extended")
final class StuckMemberTest {

    /** Long enough for a member to count as stuck. */
    private static final long LONG_STALL_MS = 8_000;

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final Set<SimulatedMachine> stalled = new HashSet<>();
    private final SimulatedMachine preferred = create(/* priority= */ 9);
    private final SimulatedMachine second = create(/* priority= */ 0);
    private final SimulatedMachine third = create(/* priority= */ 0);

    StuckMemberTest() {
        cluster.up(preferred, Intent.START);
        cluster.up(second, Intent.JOIN, preferred);
        cluster.up(third, Intent.JOIN, preferred);
    }

    private SimulatedMachine create(int priority) {
        SimulatedMachine machine = cluster.machine();
        machine.tune(options -> options.priority(priority).machine(SumMachine.TYPE, () -> new SumMachine() {
            @Override
            public Optional<String> writeStall() {
                return stalled.contains(machine) ? Optional.of("too many files") : Optional.empty();
            }
        }));
        return machine;
    }

    /**
     * Stalls exactly these members, which may be none. Then submits a command, and lets time pass. The stall outlasts
     * this call, until {@link #stalled} changes again.
     */
    private void stallFor(long millis, SimulatedMachine... machines) {
        stalled.clear();
        stalled.addAll(List.of(machines));
        cluster.await(SumMachine.on(second).submitAsync(1L));
        cluster.runFor(millis);
    }

    private long term() {
        return member(second).term().number();
    }

    @Test
    void stalledLeaderSaysWhyTransfersAndRecoversWithoutACommand() {
        stallFor(LONG_STALL_MS, preferred, second);

        assertThat(cluster.leader()).isSameAs(third);
        assertThat(member(preferred).readiness().state()).isEqualTo(Readiness.State.STUCK);
        assertThat(member(preferred).readiness().reason()).contains("'sum'", "too many files", " s ago");
        assertThat(member(third).status().members())
                .map(Status.MemberStatus::state)
                .containsExactlyInAnyOrder("stuck", "stuck", "ok");
        assertThat(cluster.failureOf(member(third)
                        .transferLeadershipAsync(member(second).self().id())))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("stuck");

        stalled.clear();
        cluster.runFor(10_000);
        assertThat(member(preferred).readiness()).isEqualTo(Readiness.READY);
        assertThat(cluster.leader()).isSameAs(third);

        // Leadership returns only after the preferred member has stayed healthy for a while.
        cluster.runFor(30_000);
        assertThat(cluster.leader()).isSameAs(preferred);
    }

    @Test
    void shortStallChangesNothing() {
        stallFor(4_000, preferred);

        assertThat(member(preferred).readiness()).isEqualTo(Readiness.READY);
        assertThat(term()).isOne();
    }

    @Test
    void stallWithShortBreaksCounts() {
        for (int i = 0; i < 10; i++) {
            stallFor(1_000, preferred);
            stallFor(200);
        }

        assertThat(cluster.leader()).isNotSameAs(preferred);
    }

    @Test
    void leadershipStaysWhileAllStallInTurnAndMovesOnceAVoterStaysHealthy() {
        stallFor(LONG_STALL_MS, preferred, second, third);
        for (int i = 0; i < 3; i++) {
            stallFor(LONG_STALL_MS, preferred);
            stallFor(LONG_STALL_MS, second, third);
        }
        assertThat(term()).isOne();

        stallFor(40_000, preferred);
        assertThat(term()).isEqualTo(2);
    }
}
