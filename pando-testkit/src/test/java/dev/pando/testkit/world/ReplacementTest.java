package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Peer;
import dev.pando.Roster;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.directory.Admission;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new member replaces only a lost member, and a blocked membership change delays no other change. */
@Tag("extended")
final class ReplacementTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine lost = cluster.othersThan(leader).get(0);
    private final MemberId id = SimulatedCluster.member(lost).self().id();

    private Roster roster() {
        return SimulatedCluster.member(leader).roster();
    }

    private Admission asReplacement() {
        return new Admission(List.of(leader.address()), false, id);
    }

    @Test
    void memberIsReplacedOnlyOnceItIsUnresponsive() {
        SimulatedMachine machine = cluster.machine();
        machine.start(MemberBootstrap.Intent.JOIN, asReplacement());
        cluster.runFor(20_000);
        assertThat(roster().voters()).extracting(Peer::id).hasSize(3).contains(id);
        assertThat(roster().learners()).isEmpty();

        lost.crash();
        cluster.runUntil(machine::isReady, 20_000, "the replacement is ready");
        assertThat(roster().voters())
                .hasSize(3)
                .contains(SimulatedCluster.member(machine).self())
                .extracting(Peer::id)
                .doesNotContain(id);
    }

    @Test
    void replacementCompletesDespiteRepeatedCrashes() {
        lost.crash();
        lost.disk().wipe();
        for (int i = 0; i < 20; i++) {
            lost.start(i == 0 ? MemberBootstrap.Intent.JOIN : MemberBootstrap.Intent.RESUME, asReplacement());
            cluster.runFor(100);
            lost.crash();
        }
        cluster.up(lost, MemberBootstrap.Intent.RESUME);
        MemberId replacement = SimulatedCluster.member(lost).self().id();
        cluster.runUntil(
                () -> roster().voters().contains(new Peer(replacement, lost.address())),
                20_000,
                "the replacement is a voter");
        assertThat(roster().voters()).hasSize(3).extracting(Peer::id).doesNotContain(id);
    }

    @Test
    void replicaAdmittedByALostEntryRejoinsOnResume() {
        SimulatedMachine replica = cluster.machine();
        List<SimulatedMachine> others = cluster.othersThan(leader, replica);
        boolean[] isAppended = {false};
        cluster.whenConfigurationIsAppended(leader, () -> {
            isAppended[0] = true;
            cluster.cutOff(leader, others); // only the replica receives the entry
        });
        replica.start(
                MemberBootstrap.Intent.JOIN,
                new Admission(List.of(leader.address(), others.get(0).address()), true, null));
        cluster.runUntil(() -> isAppended[0], 10_000, "the leader admits the replica");
        cluster.runUntil(
                () -> !SimulatedCluster.member(replica).roster().replicas().isEmpty(),
                5_000,
                "the replica has the entry");
        cluster.runFor(100);
        leader.crash();
        cluster.runUntil(
                () -> SimulatedCluster.member(others.get(0)).term().number() > 1, 20_000, "a new term has begun");
        cluster.runUntil(
                () -> SimulatedCluster.member(others.get(0)).term().leader().isPresent(),
                20_000,
                "the new leader is known");
        replica.crash();
        replica.start(MemberBootstrap.Intent.RESUME, List.of());
        cluster.runUntil(
                () -> !SimulatedCluster.member(others.get(0))
                        .roster()
                        .replicas()
                        .isEmpty(),
                20_000,
                "the replica is admitted again");
    }

    @Test
    void promotionOfAStalledReplicaDoesNotBlockOtherChanges() {
        SimulatedMachine slow = cluster.machine();
        slow.start(MemberBootstrap.Intent.JOIN, new Admission(List.of(leader.address()), true, null));
        cluster.runUntil(slow::isReady, 20_000, "the replica has joined");
        slow.stallDiskFor(60_000_000_000L);
        SimulatedMachine other = cluster.machine();
        other.start(MemberBootstrap.Intent.JOIN, new Admission(List.of(leader.address()), true, null));
        cluster.runUntil(other::isReady, 20_000, "a second replica has joined");

        Change promotion =
                new Change.Promote(SimulatedCluster.member(slow).self().id());
        CompletableFuture<Void> pendingPromotion =
                SimulatedCluster.member(leader).reconfigureAsync(Reconfiguration.of(promotion));
        cluster.runFor(10);
        CompletableFuture<Void> removal = SimulatedCluster.member(leader)
                .removeAsync(SimulatedCluster.member(other).self().id());
        cluster.runUntil(removal::isDone, 5_000, "the removal ends");
        assertThat(removal).isCompleted();
        assertThat(pendingPromotion).isNotDone();

        cluster.runUntil(pendingPromotion::isDone, 120_000, "the promotion succeeds or times out");
        assertThat(roster().voters()).hasSize(pendingPromotion.isCompletedExceptionally() ? 3 : 4);
    }
}
