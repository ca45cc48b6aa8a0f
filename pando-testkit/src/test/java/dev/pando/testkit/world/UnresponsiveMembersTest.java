package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Peer;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.directory.Admission;
import dev.pando.testsupport.Sweep;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Unresponsive members are removed automatically if so configured, unless the quorum needs them. */
@Tag("extended")
final class UnresponsiveMembersTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(5, 1);

    private void removeSilentAfter(Duration timeout) {
        for (SimulatedMachine machine : cluster.machines()) {
            machine.tune(options -> options.removeSilentAfter(timeout));
            machine.crash();
            cluster.up(machine, MemberBootstrap.Intent.RESUME);
        }
        cluster.runUntil(
                () -> SimulatedCluster.member(anyRunningHost()).term().leader().isPresent(),
                20_000,
                "a leader is known");
    }

    private SimulatedMachine anyRunningHost() {
        return cluster.machines().stream()
                .filter(machine -> machine.member() != null)
                .findFirst()
                .orElseThrow();
    }

    private List<MemberId> voters() {
        return SimulatedCluster.member(anyRunningHost()).roster().voters().stream()
                .map(Peer::id)
                .toList();
    }

    @Test
    void unresponsiveMemberIsRemovedAfterTheTimeoutAndStopsOnReturn() {
        removeSilentAfter(Duration.ofSeconds(30));
        SimulatedMachine away = cluster.othersThan(cluster.leader()).get(0);
        MemberId id = SimulatedCluster.member(away).self().id();
        away.crash();
        cluster.runFor(25_000);
        assertThat(voters()).hasSize(5).contains(id);
        cluster.runUntil(() -> voters().size() == 4, 20_000, "the member is removed");
        assertThat(voters()).doesNotContain(id);

        away.start(MemberBootstrap.Intent.RESUME, List.of());
        cluster.runUntil(() -> away.member() == null, 20_000, "the removed member stops");
    }

    @Test
    void votersAreRemovedOnlyWhileAQuorumResponds() {
        removeSilentAfter(Duration.ofSeconds(30));
        List<SimulatedMachine> others = cluster.othersThan(cluster.leader());
        others.get(0).crash();
        others.get(1).crash();
        cluster.runUntil(() -> voters().size() == 3, 60_000, "two voters are removed");
        others.get(2).crash();
        cluster.runUntil(() -> voters().size() == 2, 60_000, "a third voter is removed");
        others.get(3).crash();
        cluster.runFor(120_000);
        assertThat(voters()).hasSize(2); // one of two voters cannot commit a removal
    }

    @Test
    void unresponsiveJoinerIsRemoved() {
        removeSilentAfter(Duration.ofSeconds(30));
        SimulatedMachine joiner = cluster.machine();
        SimulatedMachine leader = cluster.leader();
        cluster.whenConfigurationIsAppended(leader, joiner::crash);
        joiner.start(MemberBootstrap.Intent.JOIN, new Admission(List.of(leader.address()), false, null));
        cluster.runUntil(
                () -> !SimulatedCluster.member(leader).roster().learners().isEmpty(),
                10_000,
                "the joiner is a learner");
        cluster.runUntil(
                () -> SimulatedCluster.member(leader).roster().learners().isEmpty(), 60_000, "the member is removed");
        assertThat(voters()).hasSize(5);
    }

    @Test
    void joinerWithoutProgressIsRemovedByDefault() {
        for (SimulatedMachine machine : cluster.machines()) {
            machine.tune(options -> options.joinTimeout(Duration.ofSeconds(3)));
            machine.crash();
            cluster.up(machine, MemberBootstrap.Intent.RESUME);
        }
        cluster.runUntil(
                () -> SimulatedCluster.member(anyRunningHost()).term().leader().isPresent(),
                20_000,
                "a leader is known");
        SimulatedMachine joiner = cluster.machine();
        SimulatedMachine leader = cluster.leader();
        cluster.whenConfigurationIsAppended(leader, joiner::crash);
        joiner.start(MemberBootstrap.Intent.JOIN, new Admission(List.of(leader.address()), false, null));
        cluster.runUntil(
                () -> !SimulatedCluster.member(leader).roster().learners().isEmpty(),
                10_000,
                "the joiner is a learner");
        cluster.runFor(25_000);
        assertThat(SimulatedCluster.member(leader).roster().learners()).hasSize(1);
        cluster.runUntil(
                () -> SimulatedCluster.member(leader).roster().learners().isEmpty(), 10_000, "the member is removed");
        assertThat(voters()).hasSize(5);

        joiner.start(MemberBootstrap.Intent.RESUME, List.of());
        cluster.runUntil(() -> joiner.member() == null, 20_000, "the removed member stops");
    }

    @Test
    void unresponsiveVoterIsNotRemovedByDefault() {
        cluster.othersThan(cluster.leader()).get(0).crash();
        cluster.runFor(Sweep.isSampled() ? 60_000 : 600_000);
        assertThat(voters()).hasSize(5);
    }
}
