package dev.pando.host.mux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.host.mux.MuxWorld.End;
import dev.pando.host.mux.MuxWorld.Node;
import dev.pando.host.mux.MuxWorld.Pair;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How links are found, shared, rejected and replaced. */
final class LinkSetupTest {
    private final MuxWorld world = new MuxWorld(1);
    private final Node a = world.host("a", 1);
    private final Node b = world.host("b", 2);

    private CloseReason reasonOf(End end) {
        world.runUntil(() -> end.reason != null);
        return end.reason;
    }

    private static CloseReason refused(Verdict.Code code, String reason) {
        return CloseReason.refused(new Verdict.Refusal(code, reason));
    }

    @Test
    void allGroupsShareOneConnectionInBothDirections() {
        for (int i = 0; i < 50; i++) {
            world.pair(a, b, "g" + i);
            assertThat(world.pair(b, a, "g" + i).far().connection.remoteAddress())
                    .isEqualTo("b:1");
        }
        world.runMs(10);
        assertThat(List.of(a.dials, b.dials)).containsExactly(1, 1);
        assertThat(List.of(a.openConnections(), b.openConnections())).containsExactly(1L, 1L);
        assertThat(a.mux.connectedHosts()).containsExactly("b:1");
        assertThat(b.mux.connectedHosts()).containsExactly("a:1");
    }

    @Test
    void simultaneousDialsLeaveOneConnectionAndFailNoChannel() {
        for (int seed = 0; seed < 300; seed++) {
            MuxWorld racing = new MuxWorld(seed);
            Node one = racing.host("a", 1);
            Node other = racing.host("b", seed % 2 == 0 ? 0 : 2);
            List<End> atOne = one.serve("g");
            List<End> atOther = other.serve("g");
            End first = one.connect("g", "b:1");
            racing.scheduler.runFor(seed * 5_000L);
            End second = other.connect("g", "a:1");
            racing.runMs(500);
            assertThat(List.of(first, second)).as("seed %d", seed).allMatch(end -> end.isOpen);
            assertThat(List.of(atOne.size(), atOther.size())).containsExactly(1, 1);
            assertThat(List.of(one.openConnections(), other.openConnections())).containsExactly(1L, 1L);
        }
    }

    @Test
    void channelsToADeadHostShareOneDialAndFailTogether() {
        b.crash();
        List<End> ends = IntStream.range(0, 2_000)
                .mapToObj(i -> a.connect("g" + i, "b:1"))
                .toList();
        assertThat(world.runUntil(() -> ends.get(0).reason != null)).isLessThan(3);
        assertThat(ends).allMatch(end -> end.reason.kind() == CloseReason.Kind.UNREACHABLE);
        assertThat(a.dials).isEqualTo(1);
    }

    @Test
    void aLiveHostHidesNoDeadReplica() throws IOException {
        Pair other = world.pair(a, b, "other");
        Transport replica = b.mux.channels("g");
        replica.listen("", MuxWorld.acceptor(MuxWorld.WELCOME, new ArrayList<>()));
        End end = a.connect("g", "b:1");
        world.runUntil(() -> end.isOpen);
        replica.close();
        assertThat(reasonOf(end)).isEqualTo(new CloseReason(CloseReason.Kind.LOST, "b:1 closed the connection."));
        assertThat(reasonOf(a.connect("g", "b:1"))).isEqualTo(CloseReason.refused(MuxWorld.unknown("g")));
        assertThat(other.near().isOpen).isTrue();
        assertThat(a.dials).isEqualTo(1);
    }

    @Test
    void lateFramesDoNotReachTheNextChannelOfTheGroup() {
        Pair old = world.pair(a, b, "g");
        old.far().send(new Packet.Left(1));
        old.far().send(MuxWorld.payload(3 << 20));
        old.near().connection.close();
        End next = a.connect("g", "b:1");
        world.runMs(100);
        assertThat(next.isOpen).isTrue();
        assertThat(next.packets).isEmpty();
        assertThat(old.near().packets).isEmpty();
        assertThat(old.far().connection.queuedBytes()).isZero();
    }

    @Test
    void aPlainHelloIsToldToSelectAGroup() {
        Transport plain = world.network.transport("plain");
        assertThat(reasonOf(MuxWorld.connect(plain, "a:1", Hello.client(MuxWorld.CLUSTER))))
                .isEqualTo(
                        refused(
                                Verdict.Code.HOST,
                                "a:1 is a host of many groups. Select a group, with group(name) in Java or --group in the CLI."));
        assertThat(reasonOf(MuxWorld.connect(plain, "a:1", MuxWorld.MEMBER_HELLO))
                        .detail())
                .contains("A single-group member cannot join a hosted group");
    }

    @Test
    void aSingleGroupMemberIsReportedAsSuch() throws IOException {
        Transport plain = world.network.transport("plain");
        Verdict other = new Verdict.Refusal(Verdict.Code.OTHER_CLUSTER, "Another cluster.");
        plain.listen("plain:1", MuxWorld.acceptor(other, new ArrayList<>()));
        assertThat(reasonOf(a.connect("g", "plain:1")))
                .isEqualTo(refused(
                        Verdict.Code.HOST,
                        "plain:1 is a single-group member, not a host. Use a host's address, or name no group."));
    }

    @Test
    void aHostRejectsItselfItsCopyAndAnotherElectionTimeout() {
        assertThat(reasonOf(a.connect("g", "a:1")))
                .isEqualTo(refused(Verdict.Code.ITSELF, "The host at a:1 connected to itself."));
        CloseReason copy = reasonOf(world.host("copy", 1).connect("g", "a:1"));
        assertThat(copy.refusal()).isEqualTo(Verdict.Code.OPTIONS);
        assertThat(copy.detail()).contains("have the same id", "must not be copied");
        assertThat(reasonOf(world.host("c", 3, "c:1", 300).connect("g", "a:1")))
                .isEqualTo(refused(
                        Verdict.Code.OPTIONS,
                        "All hosts must use the same election timeout. It is 1000 ms on the host at a:1 and 300 ms on"
                                + " the connecting host."));
    }

    @Test
    void aCopyThatAnnouncesTheOriginalsAddressGetsNoneOfItsChannels() {
        Node copy = world.host("copy", 2, "b:1", 1_000);
        List<End> atCopy = copy.serve("g");
        world.pair(copy, a, "first");
        Pair original = world.pair(a, b, "g");
        world.runMs(5_000);
        assertThat(original.near().isOpen).isTrue();
        assertThat(atCopy).isEmpty();
    }

    @Test
    void aRebootedHostReplacesItsOldLinkAtOnce() {
        Pair old = world.pair(a, b, "g");
        b.loop.close(); // its connection stays open, as if the host had lost power
        world.runMs(500);
        world.pair(world.host("b2", 2, "b:1", 1_000), a, "g");
        assertThat(old.near().reason)
                .isEqualTo(new CloseReason(CloseReason.Kind.LOST, "The host at b:1 has restarted."));
    }

    @Test
    void anUnresponsiveLinkIsRedialledAfterTwoElectionTimeouts() {
        Pair ofHost = world.pair(a, b, "g");
        Pair ofClient = world.pair(world.client("client"), b, "h");
        world.runMs(20_000);
        world.network.cutBoth("a", "b");
        world.network.cutBoth("client", "b");
        world.runMs(1_500);
        assertThat(List.of(ofHost.near(), ofHost.far(), ofClient.near())).allMatch(end -> end.isOpen);
        world.runMs(800);
        assertThat(List.of(ofHost.near(), ofHost.far(), ofClient.near()))
                .allMatch(end -> end.reason != null && end.reason.detail().endsWith("for 2000 ms."));
        world.network.healAll();
        world.pair(a, b, "next");
    }

    @Test
    void aDialFromTheOutageRestartsWhenThePeerConnects() {
        b.serve("g");
        world.network.cutBoth("a", "b");
        End end = a.connect("g", "b:1");
        world.runMs(500);
        world.network.healAll();
        world.pair(b, a, "g");
        assertThat(world.runUntil(() -> end.isOpen)).isLessThan(10);
    }

    @Test
    void aRedialFindsAHostBeforeTheDialFromTheOutageTimesOut() {
        b.serve("g");
        world.network.cutBoth("a", "b");
        End end = a.connect("g", "b:1");
        world.runMs(500);
        world.network.healAll();
        a.mux.redial("b:1");
        assertThat(world.runUntil(() -> end.isOpen)).isLessThan(20);
    }

    @Test
    void redialsDoNotKeepADialFromReachingASlowHost() {
        b.serve("g");
        world.network.delays("a", "b", 200_000_000, 200_000_000);
        world.network.delays("b", "a", 200_000_000, 200_000_000);
        End end = a.connect("g", "b:1");
        for (int round = 0; round < 30; round++) {
            world.runMs(100);
            a.mux.redial("b:1");
        }
        assertThat(end.isOpen).isTrue();
        assertThat(List.of(a.openConnections(), b.openConnections())).containsExactly(1L, 1L);
    }

    @Test
    void aChannelThatOpensOnAStaleLinkTriesANewOne() {
        world.pair(a, b, "g");
        b.crash();
        world.host("b", 2).serve("g");
        End end = a.connect("g", "b:1");
        world.runMs(20);
        assertThat(end.isOpen).isTrue();
    }

    @Test
    void anUnusedLinkCloses() {
        Pair used = world.pair(a, b, "g");
        Node client = world.client("client");
        world.pair(client, b, "h").near().connection.close();
        world.runMs(29_000);
        assertThat(client.mux.connectedHosts()).containsExactly("b:1");
        world.runMs(2_000);
        assertThat(client.openConnections()).isZero();
        assertThat(used.near().isOpen).isTrue();
    }

    @Test
    void closingTheMultiplexerEndsOpenAndWaitingChannels() {
        Pair open = world.pair(a, b, "g");
        End waiting = a.connect("g", "nowhere:1");
        a.mux.close();
        assertThat(List.of(open.near(), waiting, a.connect("g", "b:1")))
                .allMatch(end -> LinkChannel.CLOSED_HERE.equals(end.reason));
        assertThat(reasonOf(open.far()).kind()).isEqualTo(CloseReason.Kind.LOST);
        assertThat(reasonOf(b.connect("g", "a:1")).kind()).isEqualTo(CloseReason.Kind.UNREACHABLE);
    }
}
