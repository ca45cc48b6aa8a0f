package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.NotDoneException;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Reconfiguration;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** While one of three members is down, that member may be removed but no other may leave (L1). */
final class LostQuorumTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine other = cluster.othersThan(leader).get(0);
    private final SimulatedMachine down = cluster.othersThan(leader, other).get(0);
    private final MemberId downId = SimulatedCluster.member(down).self().id();

    LostQuorumTest() {
        down.crash();
        cluster.runFor(3_000);
    }

    @Test
    void l1_leaveThatWouldLoseTheQuorumIsRejected() {
        var leaving = SimulatedCluster.member(other).leaveAsync();
        cluster.runUntil(leaving::isDone, 20_000, "a response");
        assertThatThrownBy(leaving::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(NotDoneException.class)
                .hasMessage("The member can't leave: The change would leave too few responsive voters for a quorum. "
                        + "Not responding: member %s at %s.".formatted(downId.brief(), down.address())
                        + " Start enough of them, first remove those that are permanently lost, or force the change.");
        cluster.await(SimulatedCluster.append(other, "still served"));
    }

    @Test
    void memberMayLeaveOnceTheDownMemberIsRemoved() {
        Requester requester = Requester.sendFrom(
                cluster.machine(),
                leader,
                new Packet.Reconfigure(7, Reconfiguration.of(new Change.Remove(downId)), false));
        cluster.runUntil(() -> !requester.responses().isEmpty(), 5_000, "a response");
        assertThat(requester.responses()).hasSize(1).allMatch(Packet.Reconfigured.class::isInstance);
        cluster.await(SimulatedCluster.member(other).leaveAsync());
        assertThat(SimulatedCluster.member(leader).roster().voters())
                .isEqualTo(List.of(SimulatedCluster.member(leader).self()));
    }
}
