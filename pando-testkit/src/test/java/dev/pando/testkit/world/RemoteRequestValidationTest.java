package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member enforces its limits and permissions on remote requests, without relying on the sender's checks. */
final class RemoteRequestValidationTest {
    private static final int MAX_ENTRY_BYTES = 4096;
    private static final long SESSION = 77;
    private static final RaftOptions OPTIONS =
            Raft.options().segmentBytes(64 << 10).maxEntryBytes(MAX_ENTRY_BYTES);
    private static final MemberId OUTSIDER = new MemberId(5, 6);

    private static SimulatedMachine leaderOrFollower(SimulatedCluster cluster, boolean isLeader) {
        return isLeader
                ? cluster.leader()
                : cluster.othersThan(cluster.leader()).get(0);
    }

    private static Packet firstResponse(SimulatedCluster cluster, Requester requester) {
        cluster.runUntil(() -> !requester.responses().isEmpty(), 10_000, "a response");
        return requester.responses().get(0);
    }

    /** Sends one payload in a client session, which is opened if necessary. */
    private static Packet append(
            SimulatedCluster cluster, SimulatedMachine via, long sequence, int machine, byte[] payload) {
        Packet open = new Packet.OpenSession(1, SESSION, null, 60_000, false);
        long opened = ((Packet.SessionOpened) firstResponse(cluster, Requester.sendFrom(cluster.machine(), via, open)))
                .index();
        Packet append = new Packet.Append(SESSION, opened, sequence, false, machine, List.of(payload));
        return firstResponse(cluster, Requester.sendFrom(cluster.machine(), via, append));
    }

    /** Sends a request to the leader over a member's connection, as a server that is not in the configuration. */
    private static Requester sendAsOutsider(SimulatedCluster cluster, Packet request) {
        SimulatedMachine leader = cluster.leader();
        ClusterId id = SimulatedCluster.member(leader).status().cluster();
        Hello hello = new Hello(
                1, Hello.LEVEL, id, OUTSIDER, null, MAX_ENTRY_BYTES, OPTIONS.electionTimeoutMs(), 99, "", Descent.NONE);
        return Requester.sendFrom(cluster.machine(), hello, leader, request);
    }

    private static void assertInvalid(Packet response, String detail) {
        assertThat(response).isInstanceOfAny(Packet.Refused.class, Packet.AppendRefused.class);
        Packet.Refusal refusal = response instanceof Packet.Refused refused
                ? refused.refusal()
                : ((Packet.AppendRefused) response).refusal();
        assertThat(refusal.code()).isEqualTo(Packet.Refusal.Code.INVALID);
        assertThat(refusal.detail()).contains(detail);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientsPayloadMayReachTheSizeLimitButNotExceedIt(boolean viaLeader) {
        SimulatedCluster cluster = SimulatedCluster.of(2, 1, OPTIONS);
        SimulatedMachine via = leaderOrFollower(cluster, viaLeader);

        assertThat(append(cluster, via, 1, 0, new byte[MAX_ENTRY_BYTES])).isInstanceOf(Packet.Appended.class);
        assertInvalid(append(cluster, via, 2, 0, new byte[MAX_ENTRY_BYTES + 1]), "4097");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientCannotSkipACommand(boolean viaLeader) {
        SimulatedCluster cluster = SimulatedCluster.of(2, 1, OPTIONS.machine(SumMachine.TYPE, SumMachine::new));
        int operator = new MachineType<>("pando/operator", Codec.longs(), Codec.strings()).id();

        Packet response = append(
                cluster,
                leaderOrFollower(cluster, viaLeader),
                1,
                operator,
                Codec.longs().encode(1L));

        assertThat(response)
                .isInstanceOfSatisfying(
                        Packet.CommandResults.class,
                        results -> assertThat(CommandOutcome.notDoneIn(
                                        results.outcomes().get(0)))
                                .hasMessage("Only a member can skip a command; clients cannot."));
    }

    @Test
    void aMemberCannotOpenASessionForAnotherMember() {
        SimulatedCluster cluster = SimulatedCluster.of(2, 1, OPTIONS);
        MemberId follower =
                SimulatedCluster.member(leaderOrFollower(cluster, false)).self().id();

        Requester requester = sendAsOutsider(cluster, new Packet.OpenSession(1, SESSION, follower, 0, true));

        assertInvalid(firstResponse(cluster, requester), "only for itself");
    }

    @Test
    void aServerOutsideTheConfigurationCannotOpenASession() {
        SimulatedCluster cluster = SimulatedCluster.of(2, 1, OPTIONS);

        Requester requester = sendAsOutsider(cluster, new Packet.OpenSession(1, SESSION, OUTSIDER, 0, true));

        assertInvalid(firstResponse(cluster, requester), OUTSIDER.brief());
    }

    @Test
    void aRaftMessageIsIgnoredIfItsSenderIsNotTheConnectionsMember() {
        SimulatedCluster cluster = SimulatedCluster.of(2, 1, OPTIONS);
        SimulatedMachine leader = cluster.leader();
        MemberId follower =
                SimulatedCluster.member(leaderOrFollower(cluster, false)).self().id();
        long term = cluster.await(SimulatedCluster.append(leader, "before")).term();
        Message fromFollower = new Message.AppendResponse(
                follower, SimulatedCluster.member(leader).self().id(), term + 10, false, 0, 0, 0, 0);

        Requester requester = sendAsOutsider(cluster, new Packet.Raft(fromFollower));
        cluster.runFor(500);

        assertThat(requester.isClosed()).isFalse();
        assertThat(cluster.await(SimulatedCluster.append(leader, "after")).term())
                .isEqualTo(term);
    }
}
