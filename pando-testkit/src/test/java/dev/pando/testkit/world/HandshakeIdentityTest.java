package dev.pando.testkit.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member rejects any handshake that is meant for another cluster or another member. */
final class HandshakeIdentityTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(1, 1);
    private final SimulatedMachine member = cluster.leader();
    private final ClusterId clusterId = SimulatedCluster.member(member).status().cluster();
    private final MemberId memberId = SimulatedCluster.member(member).self().id();

    enum Sender {
        CLIENT,
        JOINER,
        MEMBER
    }

    private static Hello hello(Sender sender, ClusterId cluster, MemberId expected) {
        if (sender == Sender.CLIENT) {
            return Hello.client(cluster, expected);
        }
        return new Hello(
                1,
                Hello.LEVEL,
                cluster,
                sender == Sender.MEMBER ? new MemberId(5, 6) : null,
                expected,
                Raft.options().maxEntryBytes(),
                Raft.options().electionTimeoutMs(),
                99,
                "",
                Descent.NONE);
    }

    /** The code with which the member rejects the handshake; empty if the connection opens. */
    private Optional<Verdict.Code> rejectionOf(Hello hello) {
        CompletableFuture<Optional<Verdict.Code>> rejection = new CompletableFuture<>();
        ConnectionHandler handler = new ConnectionHandler() {
            @Override
            public void opened(Connection connection, Verdict.Welcome welcome) {
                rejection.complete(Optional.empty());
            }

            @Override
            public void received(Connection connection, long group, Packet packet) {
                // Only the handshake matters.
            }

            @Override
            public void closed(Connection connection, CloseReason reason) {
                rejection.complete(Optional.ofNullable(reason.refusal()));
            }
        };
        cluster.machine().startClient((loop, transport) -> transport.connect(member.address(), hello, handler));
        return cluster.await(rejection);
    }

    @ParameterizedTest
    @EnumSource
    void clusterIdAndMemberIdMustBothMatch(Sender sender) {
        assertThat(rejectionOf(hello(sender, new ClusterId(1, 2), memberId))).contains(Verdict.Code.OTHER_CLUSTER);
        assertThat(rejectionOf(hello(sender, clusterId, new MemberId(1, 2)))).contains(Verdict.Code.OTHER_MEMBER);
        assertThat(rejectionOf(hello(sender, clusterId, memberId))).isEmpty();
    }
}
