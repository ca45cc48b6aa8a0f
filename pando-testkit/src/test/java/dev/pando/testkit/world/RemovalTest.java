package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Appended;
import dev.pando.InvalidDataException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.RemovedException;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.local.LocalMember;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Removal of a member, usually a permanently lost one, at another member's request. */
final class RemovalTest {
    private static final int LONG_MS = 20_000;

    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final List<SimulatedMachine> others = cluster.othersThan(leader);

    private static MemberId id(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).self().id();
    }

    private RaftException failure(CompletableFuture<?> future) {
        cluster.runUntil(future::isDone, 100_000, "the call fails");
        return (RaftException) future.handle((done, failure) ->
                        failure instanceof CompletionException wrapped ? wrapped.getCause() : failure)
                .join();
    }

    @Test
    void followerRemovesADeadMemberAndAppendsContinue() {
        SimulatedMachine dead = others.get(0);
        MemberId id = id(dead);
        LocalMember caller = SimulatedCluster.member(others.get(1));
        dead.crash();
        cluster.await(caller.removeAsync(id));
        assertThat(caller.roster().voters())
                .hasSize(2)
                .noneMatch(peer -> peer.id().equals(id));
        Appended appended = cluster.await(SimulatedCluster.append(others.get(1), "afterwards"));
        assertThat(cluster.await(SimulatedCluster.append(leader, "and once more"))
                        .index())
                .isGreaterThan(appended.index());
        assertThat(failure(caller.removeAsync(caller.self().id()))).isInstanceOf(NotDoneException.class);
    }

    @Test
    void aDeadLeaderIsRemovedOnceThereIsAnotherOne() {
        MemberId id = id(leader);
        leader.crash();
        LocalMember caller = SimulatedCluster.member(others.get(0));
        cluster.await(caller.removeAsync(id));
        assertThat(caller.roster().voters()).hasSize(2);
        cluster.await(SimulatedCluster.append(others.get(1), "afterwards"));
    }

    @Test
    void removingAnUnknownOrRemovedMemberSucceeds() {
        LocalMember caller = SimulatedCluster.member(others.get(1));
        cluster.await(caller.removeAsync(new MemberId(1, 2)));
        assertThat(caller.roster().voters()).hasSize(3);

        MemberId id = id(others.get(0));
        others.get(0).crash();
        CompletableFuture<Void> once = SimulatedCluster.member(leader).removeAsync(id);
        CompletableFuture<Void> twice = caller.removeAsync(id);
        cluster.await(once);
        cluster.await(twice);
        long index = caller.roster().index();
        cluster.await(caller.removeAsync(id));
        assertThat(caller.roster().index()).isEqualTo(index);
    }

    @Test
    void aMemberThatRunsIsRemovedAndStops() {
        LocalMember member = SimulatedCluster.member(others.get(0));
        cluster.await(
                SimulatedCluster.member(others.get(1)).removeAsync(member.self().id()));
        cluster.runUntil(() -> member.closed().isDone(), LONG_MS, "the removed member stops");
        assertThatThrownBy(member.closed()::join).hasCauseInstanceOf(RemovedException.class);
    }

    @Test
    void appendsContinueAfterTheRunningLeaderIsRemoved() {
        LocalMember member = SimulatedCluster.member(leader);
        cluster.await(SimulatedCluster.member(others.get(0)).removeAsync(id(leader)));
        cluster.await(SimulatedCluster.append(others.get(0), "afterwards"));
        cluster.runUntil(() -> member.closed().isDone(), LONG_MS, "the removed member stops");
    }

    @Test
    void removingOneselfOrTheLastVoterIsRejected() {
        others.forEach(other -> cluster.await(SimulatedCluster.member(other).leaveAsync()));
        LocalMember last = SimulatedCluster.member(leader);
        assertThat(failure(last.removeAsync(last.self().id())))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("leave()");

        Requester requester = Requester.sendFrom(
                cluster.machine(),
                leader,
                new Packet.Reconfigure(
                        7, Reconfiguration.of(new Change.Remove(last.self().id())), false));
        cluster.runUntil(() -> !requester.responses().isEmpty(), LONG_MS, "the removal gets a response");
        Packet.Refusal rejection = new Packet.Refusal(
                Packet.Refusal.Code.INVALID,
                leader.address(),
                "The last voter can't be removed or demoted to a replica.");
        assertThat(requester.responses()).containsExactly(new Packet.Refused(7, rejection));
        assertThat(last.roster().voters()).containsExactly(last.self());
    }

    @Test
    void removalHasAnUnknownOutcomeWithoutAQuorumAndFailsWithoutALeader() {
        MemberId id = id(others.get(0));
        others.forEach(SimulatedMachine::crash);
        assertThat(failure(SimulatedCluster.member(leader).removeAsync(id)))
                .isInstanceOf(OutcomeUnknownException.class)
                .matches(RaftException::mayHaveTakenEffect);
        assertThat(failure(SimulatedCluster.member(leader).removeAsync(id)))
                .isInstanceOf(NoLeaderException.class)
                .matches(e -> !e.mayHaveTakenEffect());
    }

    @Test
    void l2_removedLeaderAcknowledgesItsRemovalAndTransfersLeadership() {
        LocalMember old = SimulatedCluster.member(leader);
        Requester requester = Requester.sendFrom(
                cluster.machine(),
                leader,
                new Packet.Reconfigure(7, Reconfiguration.of(new Change.Remove(id(leader))), false));
        cluster.runUntil(() -> !requester.responses().isEmpty(), 2_000, "the removal gets a response");
        assertThat(requester.responses()).hasSize(1).allMatch(Packet.Reconfigured.class::isInstance);
        cluster.runUntil(
                () -> others.stream()
                        .anyMatch(other ->
                                SimulatedCluster.member(other).status().leader().equals(Optional.of(id(other)))),
                300, // less than an election timeout
                "one of the others leads");
        cluster.runUntil(() -> old.closed().isDone(), 10_000, "the removed member stops");
    }

    /** The leader does not change, so only the broken connection shows that no response will arrive. */
    @Test
    void removalLostWithItsConnectionIsRetriedImmediately() {
        SimulatedMachine caller = others.get(1);
        cluster.network().cut(caller.host(), leader.host());
        CompletableFuture<Void> removal = SimulatedCluster.member(caller).removeAsync(id(others.get(0)));
        cluster.runFor(10);

        cluster.network().breakConnections(caller.host(), leader.host());
        cluster.network().healAll();

        cluster.runUntil(removal::isDone, 2_000, "the removal gets a response");
        assertThat(removal).isCompleted();
        assertThat(cluster.leader()).isEqualTo(leader);
    }

    @Test
    void appendOnALeavingMemberIsRejected() {
        SimulatedMachine leaving = others.get(0);
        cluster.cutOff(leaving, cluster.othersThan(leaving));
        CompletableFuture<Void> left = SimulatedCluster.member(leaving).leaveAsync();
        cluster.runFor(10);

        assertThat(failure(SimulatedCluster.append(leaving, "too late")))
                .isInstanceOf(NotDoneException.class)
                .hasMessage("The append was not sent: it will not be committed. The member is leaving its cluster.");
        assertThat(left).isNotDone();
    }

    @Test
    void memberThatIsRemovedBeforeItRequestsItsOwnRemovalStaysOut() {
        SimulatedMachine removed = others.get(0);
        LocalMember member = SimulatedCluster.member(removed);
        cluster.network().cut(removed.host(), leader.host());
        CompletableFuture<Appended> pending = SimulatedCluster.append(removed, "delays the leave");
        cluster.runFor(10);
        CompletableFuture<Void> left = member.leaveAsync();
        cluster.await(SimulatedCluster.member(leader).removeAsync(member.self().id()));
        cluster.await(left);
        assertThat(pending).isCompletedExceptionally();
        cluster.network().healAll();
        removed.kill();

        assertThat(removed.start(MemberBootstrap.Intent.JOIN, List.of(leader.address())))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageEndingWith("Join as a new member with an empty data directory.");
    }
}
