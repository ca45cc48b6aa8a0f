package dev.pando.testkit.world;

import static dev.pando.testkit.world.JournalMachine.A;
import static dev.pando.testkit.world.JournalMachine.B;
import static dev.pando.testkit.world.JournalMachine.registering;
import static dev.pando.testkit.world.JournalMachine.submit;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.pando.InvalidDataException;
import dev.pando.Members;
import dev.pando.Peer;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Roster;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.core.membership.Server;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How a witness joins and keeps its role, and which membership changes its cluster rejects.
 *
 * <p>A witness is a voter that stores the log and snapshots, but runs no state machine. The other members are full
 * members.
 */
@Tag("extended")
final class WitnessMembershipTest {

    private final SimulatedCluster cluster = new SimulatedCluster(/* seed= */ 1);
    private final CompletableFuture<Throwable> joinFailure = new CompletableFuture<>();

    private List<SimulatedMachine> fullMembers(int count) {
        return cluster.grow(count, registering(List.of(A)));
    }

    private SimulatedMachine startJoining(SimulatedMachine via, UnaryOperator<RaftOptions> options) {
        SimulatedMachine joiner = cluster.machine(new SimulatedMachine.Owner() {
            @Override
            public void notReady(SimulatedMachine machine, Throwable cause) {
                joinFailure.complete(cause);
            }
        });
        joiner.tune(options);
        joiner.start(Intent.JOIN, List.of(via.address()));
        return joiner;
    }

    private SimulatedMachine addWitness() {
        SimulatedMachine witness = startJoining(cluster.leader(), RaftOptions::witness);
        cluster.runUntil(witness::isReady, 20_000, "the witness's join");
        cluster.runFor(2_000);
        return witness;
    }

    private static MemberId id(SimulatedMachine machine) {
        return member(machine).self().id();
    }

    private static CompletableFuture<Void> force(SimulatedMachine through, Change... changes) {
        return member(through).reconfigureAsync(Reconfiguration.of(changes).forced());
    }

    @Test
    void joinMarksTheWitness() {
        SimulatedMachine follower = cluster.grow(2, options -> options).get(1);

        SimulatedMachine witnessHost = addWitness();
        Peer witness = member(witnessHost).self();

        assertThat(member(follower).roster().witnesses()).containsExactly(witness);
        Members reported = Members.of(cluster.await(member(follower).clusterStatus()));
        assertThat(reported.roster()).isEqualTo(member(follower).roster());
        assertThat(reported.status().spareVoters()).isEqualTo(1);
    }

    @Test
    void memberCannotBeAddedAgainInTheOtherRole() {
        List<SimulatedMachine> full = fullMembers(2);
        SimulatedMachine witness = addWitness();
        for (SimulatedMachine host : List.of(full.get(1), witness)) {
            Server other =
                    new Server(id(host), host.address(), !member(host).self().isWitness());
            assertThat(cluster.failureOf(force(full.get(1), new Change.AddLearner(other))))
                    .hasMessageContaining("role cannot change");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void joinFailsIfTheMemberWasAddedManuallyInTheOtherRole(boolean isWitness) {
        List<SimulatedMachine> full = fullMembers(2);
        addWitness();
        SimulatedMachine leader = full.get(0);
        SimulatedMachine joiner = startJoining(leader, isWitness ? RaftOptions::witness : registering(List.of(A)));
        MemberId joinerId = id(joiner);
        cluster.cutOff(joiner, full);
        cluster.await(force(leader, new Change.AddLearner(new Server(joinerId, joiner.address(), !isWitness))));
        cluster.network().healAll();

        assertThat(cluster.await(joinFailure)).hasMessageContaining("role");
        cluster.await(member(joiner).abandonJoin()); // as the launcher does
        cluster.runFor(5_000);
        assertThat(cluster.configuration(leader).isVoter(joinerId)).isFalse();
    }

    @Test
    void witnessRejectsStateMachines() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> registering(List.of(A)).apply(Raft.options().witness()));
    }

    @Test
    void movedWitnessKeepsItsMark() {
        SimulatedMachine leader = fullMembers(2).get(0);
        SimulatedMachine witness = addWitness();
        witness.kill();
        witness.move();
        cluster.up(witness, Intent.RESUME);
        cluster.runFor(10_000);
        assertThat(member(leader).roster().witnesses())
                .containsExactly(new Peer(id(witness), witness.address(), /* isWitness= */ true));
    }

    @Test
    void dataDirectoryRejectsTheOtherRole() {
        SimulatedMachine full = fullMembers(2).get(1);
        SimulatedMachine witness = addWitness();
        full.kill();
        witness.kill();
        full.tune(RaftOptions::witness);
        witness.tune(registering(List.of(A)));

        assertThat(full.start(Intent.RESUME, List.of()))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("belongs to a full member");
        assertThat(witness.start(Intent.RESUME, List.of()))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining("belongs to a witness");
    }

    @Test
    void lastFullVoterCannotBeRemovedOrDemotedAndCannotLeave() {
        SimulatedMachine full = fullMembers(1).get(0);
        addWitness();
        assertThat(cluster.failureOf(force(full, new Change.Remove(id(full))))).hasMessageContaining("last full voter");
        assertThat(cluster.failureOf(force(full, new Change.Demote(id(full))))).hasMessageContaining("last full voter");
        assertThat(cluster.failureOf(member(full).leaveAsync())).hasMessageContaining("last full voter");
    }

    @Test
    void jointAndConcurrentChangesKeepAFullVoter() {
        List<SimulatedMachine> full = fullMembers(2);
        addWitness();
        SimulatedMachine leader = full.get(0);
        Change demoteLeader = new Change.Demote(id(leader));
        Change demoteFollower = new Change.Demote(id(full.get(1)));
        assertThat(cluster.failureOf(force(leader, demoteLeader, demoteFollower)))
                .hasMessageContaining("last full voter");

        CompletableFuture<Void> first = force(leader, demoteFollower);
        CompletableFuture<Void> second = force(leader, demoteLeader);

        cluster.await(first);
        assertThat(cluster.failureOf(second)).hasMessageContaining("last full voter");
    }

    @Test
    void lastResponsiveFullVoterIsNeitherSpareNorRemovable() {
        List<SimulatedMachine> full = fullMembers(2);
        for (int i = 0; i < 3; i++) {
            addWitness();
        }
        SimulatedMachine leader = full.get(0);
        full.get(1).crash();
        cluster.runFor(5_000);

        assertThat(member(leader).status().spareVoters()).isZero();
        assertThat(cluster.failureOf(member(leader).leaveAsync())).hasMessageContaining("no responsive full voter");
    }

    /** The catalog is the list of state machines in the cluster's configuration. */
    @Test
    void leadingWitnessKeepsTheCatalogAndTheFullVoters() {
        List<SimulatedMachine> full = fullMembers(2);
        for (int i = 0; i < 3; i++) {
            SimulatedMachine witness = addWitness();
            cluster.restart(witness, options -> options.witness().removeSilentAfter(Duration.ofSeconds(10)));
        }
        Roster before = member(full.get(0)).roster(); // its index changes with the catalog too

        full.forEach(SimulatedMachine::crash);
        cluster.runFor(60_000);

        assertThat(member(cluster.leader()).roster()).isEqualTo(before);
    }

    @Test
    void lostLastFullVoterIsRemovedOnlyAfterAnotherHasJoined() {
        SimulatedMachine full = fullMembers(1).get(0);
        SimulatedMachine witness = addWitness();
        addWitness();
        cluster.await(submit(full, A, "kept"));
        MemberId lost = id(full);
        full.crash();
        cluster.runFor(20_000);

        startJoining(witness, options -> registering(List.of(A)).apply(options).replaces(lost));
        assertThat(cluster.await(joinFailure)).hasMessageContaining("last full voter");

        SimulatedMachine added = startJoining(witness, registering(List.of(A)));
        cluster.runUntil(added::isReady, 30_000, "the join");
        cluster.await(member(added).removeAsync(lost));
        assertThat(cluster.await(JournalMachine.read(added, A))).contains("kept");
    }

    @Test
    void unresponsiveWitnessIsRemoved() {
        cluster.grow(2, options -> options.removeSilentAfter(Duration.ofSeconds(10)));
        addWitness().crash();
        cluster.runFor(20_000);
        assertThat(member(cluster.leader()).roster().witnesses()).isEmpty();
    }

    @Test
    void stateMachinesAreAddedAndRetiredWhileTheWitnessIsDown() {
        List<SimulatedMachine> full = fullMembers(2);
        addWitness().crash();
        full.forEach(machine -> cluster.restart(machine, registering(List.of(A, B))));
        cluster.runFor(10_000);

        cluster.await(submit(full.get(0), B, "x"));
        cluster.await(member(full.get(0)).retireAsync(A.name()));
    }
}
