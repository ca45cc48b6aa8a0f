package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Peer;
import dev.pando.Roster;
import dev.pando.Status;
import dev.pando.core.membership.Change;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A voter becomes a read replica, and a voter again. */
@Tag("extended")
final class ReadReplicaTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine replica = cluster.othersThan(leader).get(0);
    private final Peer self = SimulatedCluster.member(replica).self();

    ReadReplicaTest() {
        cluster.reconfigure(leader, new Change.Demote(self.id()));
        cluster.runUntil(() -> roster(replica).replicas().size() == 1, 5_000, "the member learns of its demotion");
    }

    private static Roster roster(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).roster();
    }

    @Test
    void rosterAndStatusListTheReadReplica() {
        assertThat(roster(leader).voters()).hasSize(2).doesNotContain(self);
        assertThat(roster(leader).learners()).isEmpty();
        assertThat(roster(leader).replicas()).containsExactly(self);
        cluster.runFor(1_000);
        assertThat(SimulatedCluster.member(leader).status().members())
                .extracting(Status.MemberStatus::role)
                .containsExactlyInAnyOrder("leader", "voter", "replica");
    }

    @Test
    void readReplicaReceivesItsOwnAndTheLeadersAppends() {
        cluster.await(SimulatedCluster.append(replica, "there"));
        cluster.await(SimulatedCluster.append(leader, "elsewhere"));
        cluster.runFor(1_000);
        assertThat(cluster.readAll(replica)).isEqualTo(cluster.readAll(leader));
    }

    @Test
    void readReplicaKeepsItsRoleAcrossARestartUntilPromoted() {
        replica.crash();
        cluster.up(replica, MemberBootstrap.Intent.RESUME);
        cluster.runFor(30_000);
        assertThat(roster(replica).replicas()).containsExactly(self);
        cluster.reconfigure(leader, new Change.Promote(self.id()));
        cluster.runUntil(() -> roster(replica).voters().size() == 3, 5_000, "the replica is a voter again");
    }

    @Test
    void readReplicaDoesNotCountTowardsTheQuorum() {
        cluster.othersThan(leader, replica).get(0).crash();
        var append = SimulatedCluster.append(leader, "too few");
        cluster.runFor(500);
        assertThat(append).isNotDone();
    }
}
