package dev.pando.host.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Host;
import dev.pando.Member;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.Peer;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StaleRosterException;
import dev.pando.TestOptions;
import dev.pando.client.hosts.HostRequests;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.mux.Multiplexer;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.ThreadEventLoop;
import dev.pando.runtime.local.LocalMember;
import dev.pando.transport.HostPacket;
import dev.pando.transport.HostPacket.Operate;
import dev.pando.transport.HostPacket.Operation;
import dev.pando.transport.Transport;
import dev.pando.transport.tcp.TcpOptions;
import dev.pando.transport.tcp.TcpTransport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a host does with requests that rest on an outdated listing, or are invalid. */
@Tag("real-clock")
@Tag("extended")
final class AdminServerTest {
    private static final MemberId OTHER = new MemberId(1, 2);

    private final List<EventLoop> loops = new CopyOnWriteArrayList<>();
    private final Host host = TestOptions.realClock().ephemeral().host("127.0.0.1:0", group -> Raft.options());
    private final Member member = host.start("g");
    private final ClusterId cluster = member.status().cluster();
    private final Transport network = new TcpTransport(TcpOptions.builder().build());
    private final Multiplexer mux = Multiplexer.forClient(network, this::newLoop);
    private final HostRequests requests = new HostRequests(mux.channels(Multiplexer.ADMIN), newLoop());
    private long lastId;

    private EventLoop newLoop() {
        EventLoop loop = new ThreadEventLoop("admin-test", Thread::new, failure -> {});
        loops.add(loop);
        return loop;
    }

    @AfterEach
    void close() {
        mux.close();
        network.close();
        loops.forEach(EventLoop::close);
        host.close();
    }

    private AbstractThrowableAssert<?, ?> failureOf(
            Operation operation, String group, ClusterId meant, MemberId subject, String... via) {
        Operate request = new Operate(++lastId, operation, group, meant, subject, List.of(via));
        return assertThatThrownBy(
                        () -> requests.operate(host.address(), request).join())
                .cause();
    }

    @Test
    void aGroupIsLocated() {
        assertThat(requests.locate(host.address(), "g").join())
                .isEqualTo(new HostRequests.Located(cluster, true, List.of()));
        assertThat(requests.locate(host.address(), "no such name").join())
                .isEqualTo(new HostRequests.Located(null, false, List.of()));
    }

    @Test
    void aRequestForAPredecessorSparesItsSuccessor() {
        failureOf(Operation.DELETE, "g", new ClusterId(1, 2), null)
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("belongs to cluster " + cluster);
        failureOf(Operation.DISCARD, "g", cluster, OTHER).hasMessageContaining("so it was not deleted");

        assertThat(host.member("g")).containsSame(member);
    }

    @Test
    void aStoppedReplicaRejectsRequestsForAnotherCluster() {
        member.close();

        for (Operation operation : List.of(Operation.RESUME, Operation.REPLACE, Operation.DISCARD)) {
            failureOf(operation, "g", new ClusterId(1, 2), null, host.address())
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("belongs to cluster " + cluster);
        }

        Operate ofOlderClient = new Operate(++lastId, Operation.RESUME, "g", ClusterId.UNKNOWN, null, List.of());
        requests.operate(host.address(), ofOlderClient).join();
        assertThat(host.member("g")).isPresent();
    }

    @Test
    void aDiscardSparesAReplicaThatHasRunSinceItWasListed() {
        member.close();
        Operate stale = discardAsListed();
        Member resumed = host.resume("g");

        assertThatThrownBy(() -> requests.operate(host.address(), stale).join())
                .hasMessageContaining("was restarted or replaced after it was listed");
        assertThat(host.member("g")).containsSame(resumed);

        resumed.close();
        Operate again =
                new Operate(++lastId, Operation.DISCARD, "g", cluster, stale.member(), List.of(), stale.argument());
        assertThatThrownBy(() -> requests.operate(host.address(), again).join())
                .hasCauseInstanceOf(NotDoneException.class);
        requests.operate(host.address(), discardAsListed()).join();
        assertThat(host.groups()).isEmpty();
    }

    private Operate discardAsListed() {
        HostPacket.Replica listed = requests.call(host.address(), new Request.Inspect(List.of(), ""))
                .join()
                .page()
                .replicas()
                .get(0);
        return new Operate(
                ++lastId, Operation.DISCARD, "g", listed.cluster(), listed.member(), List.of(), listed.launch());
    }

    @Test
    void aMoveNeverRemovesAVoterWithoutPromotingAnother() {
        MemberId self = member.self().id();

        failureOf(Operation.REMOVE_NON_VOTER, "g", cluster, self).hasMessageContaining("has become a voter");
        failureOf(Operation.TAKE_OVER, "g", cluster, self).isInstanceOf(StaleRosterException.class);
    }

    /**
     * A replica's roster may show an uncommitted change, and after a success the client may delete the old voter's
     * data.
     */
    @Test
    @Tag("slow")
    void aRepeatedTakeOverSucceedsOnlyIfALeaderConfirmsIt() {
        AtomicReference<RaftOptions> options = new AtomicReference<>(Raft.options());
        try (Host second = TestOptions.realClock().ephemeral().host("127.0.0.1:0", group -> Raft.options());
                Host third = TestOptions.realClock().ephemeral().host("127.0.0.1:0", group -> options.get())) {
            MemberId predecessor = second.join("g", host.address()).self().id();
            Function<Operation, CompletableFuture<?>> askThird = operation -> requests.operate(
                    third.address(),
                    new Operate(++lastId, operation, "g", cluster, predecessor, List.of(host.address())));
            askThird.apply(Operation.JOIN_AS_READ_REPLICA).join();
            askThird.apply(Operation.TAKE_OVER).join();
            askThird.apply(Operation.TAKE_OVER).join();

            ((LocalMember) member).closeImmediately(); // leaves the third host's replica without a quorum
            ((LocalMember) third.member("g").orElseThrow()).closeImmediately();
            options.set(Raft.options().joinTimeout(TestOptions.BEYOND_A_STALL));
            assertThat(third.resume("g").roster().voters())
                    .extracting(Peer::address)
                    .containsExactlyInAnyOrder(host.address(), third.address());
            assertThatThrownBy(() -> askThird.apply(Operation.TAKE_OVER).join())
                    .hasCauseInstanceOf(NoLeaderException.class);
            ((LocalMember) third.member("g").orElseThrow()).closeImmediately(); // it could not leave
        }
    }

    @Test
    void invalidRequestsFailAlone() {
        failureOf(Operation.START, "../g", cluster, null).isInstanceOf(IllegalArgumentException.class);
        failureOf(Operation.REMOVE, "g", cluster, null).hasMessage("The operation REMOVE needs a member id.");
        failureOf(Operation.JOIN, "h", cluster, null, host.address() + "," + host.address())
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(host.groups()).hasSize(1);
    }
}
