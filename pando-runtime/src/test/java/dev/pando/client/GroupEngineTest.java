package dev.pando.client;

import static dev.pando.client.ClientWorld.numbered;
import static dev.pando.client.ClientWorld.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.EntryTooLargeException;
import dev.pando.NoLeaderException;
import dev.pando.OutcomeUnknownException;
import dev.pando.UnknownGroupException;
import dev.pando.client.connection.GroupLocator;
import dev.pando.client.connection.GroupLocator.Placement;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.core.membership.ClusterId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a group's client does differently, with fake members and a scripted locator on virtual time. */
final class GroupEngineTest {
    private final ClientWorld world = new ClientWorld();
    private final EventLoop loop = new VirtualLoop(world.scheduler);
    private final List<String> learnedHosts = new ArrayList<>();
    private Placement placement = at(world.a);
    private int lookups;

    private final ClientEngine client = new ClientEngine(
            loop,
            world.network.transport("client"),
            world.random,
            Runnable::run,
            new KnownAddresses("g", new ScriptedLocator()),
            world.limiter,
            ClientEngine.SESSION_TTL_MS);

    private final class ScriptedLocator implements GroupLocator {
        @Override
        public void locate(Request request, Consumer<Placement> onResult) {
            lookups++;
            loop.execute(() -> onResult.accept(placement));
        }

        @Override
        public void learnHosts(Collection<String> addresses) {
            learnedHosts.addAll(addresses);
        }

        @Override
        public boolean isGiven(String address) {
            return true;
        }

        @Override
        public void close() {}
    }

    private Placement at(FakeMember member) {
        return new Placement(world.cluster.id(), List.of(member.address()), "", null);
    }

    private void dropReplicas() {
        for (FakeMember member : List.of(world.a, world.b, world.c)) {
            member.rejectTemporarily(Verdict.Code.UNKNOWN_GROUP);
            member.dropConnections();
        }
    }

    @Test
    void theFirstCallFindsTheGroupAndTheRosterNamesFurtherHosts() {
        world.pass(seconds(60));
        assertThat(lookups).isZero();

        world.await(world.append(client, "first"));

        assertThat(lookups).isEqualTo(1);
        assertThat(learnedHosts).containsExactly("a:1", "b:1", "c:1");
    }

    @Test
    void anIdleClientSendsNothingButTheEndOfItsSession() {
        world.await(world.append(client, "first"));
        world.pass(seconds(2));
        List<Packet> received = new ArrayList<>();
        world.a.script((connection, packet) -> !received.add(packet));

        world.pass(seconds(3_600));

        assertThat(received).hasExactlyElementsOfTypes(Packet.CloseSession.class);
        assertThat(world.cluster.sessions()).isEmpty();
        world.await(world.append(client, "second"));
        assertThat(world.cluster.texts()).containsExactly("first", "second");
    }

    @Test
    void aClientThatWasIdleStillLeavesAnUnresponsiveMember() {
        world.await(client.status(seconds(10)));
        world.pass(seconds(60));
        world.a.script((connection, packet) -> true);

        assertThat(world.await(client.status(seconds(3))).self()).isNotEqualTo(world.a.id());
    }

    @Test
    void anIdleClientStopsRetryingWhenAllItsMembersAreGone() {
        world.await(client.status(seconds(10)));
        dropReplicas();
        world.pass(seconds(2));
        long handshakes = world.a.handshakes() + world.b.handshakes() + world.c.handshakes();

        world.pass(seconds(600));

        assertThat(world.a.handshakes() + world.b.handshakes() + world.c.handshakes())
                .isEqualTo(handshakes);
        assertThat(lookups).isEqualTo(1);
    }

    @Test
    void theSessionSurvivesAMoveThatTheClientMissed() {
        world.await(world.append(client, "first"));
        world.pass(seconds(2));
        dropReplicas();
        FakeMember d = world.member(world.cluster, "d");
        placement = at(d);

        world.await(world.append(client, "second"));

        assertThat(d.receivedPackets()).hasExactlyElementsOfTypes(Packet.Append.class);
        assertThat(world.cluster.texts()).containsExactly("first", "second");
    }

    @Test
    void aReplicaThatMissedItsRemovalDoesNotHoldTheClient() {
        world.await(client.status(seconds(10)));
        world.pass(seconds(2));
        world.crash(world.b);
        world.crash(world.c);
        world.a.follow(null);
        Packet.StatusReply stale = world.a.status(0);
        world.a.script((connection, packet) -> !(packet instanceof Packet.Status) || connection.send(0, stale));
        FakeMember d = world.member(world.cluster, "d");
        placement = at(d);

        CompletableFuture<Appended> append = world.append(client, "first");
        world.pass(seconds(4)); // less than the time after which any stalled append fails over

        assertThat(append).isCompleted();
        assertThat(client.member()).isEqualTo(d.id());
    }

    @Test
    void aDeletedGroupFailsEachCallAccordingToWhetherItWasSent() {
        world.await(world.append(client, "first"));
        world.a.script((connection, packet) -> packet instanceof Packet.Append);
        CompletableFuture<Appended> sent = world.append(client, "sent");
        world.until(
                "it is sent", () -> world.a.receivedPackets(Packet.Append.class).size() == 2);
        UnknownGroupException gone = new UnknownGroupException("It is gone.");
        placement = new Placement(ClusterId.UNKNOWN, List.of(), "", gone);
        dropReplicas();

        assertThat(world.failure(sent))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageStartingWith("It is gone. The request was sent");
        assertThat(world.failure(world.append(client, "unsent"))).isSameAs(gone);
        assertThat(world.failure(client.status(seconds(10)))).isSameAs(gone);

        world.b.acceptHandshakes();
        placement = at(world.b);
        world.await(world.append(client, "after all"));
        assertThat(world.cluster.texts()).containsExactly("first", "after all");
    }

    @Test
    void leaderlessReplicaBesideASuccessorHoldsCallsForFifteenSeconds() {
        world.await(client.status(seconds(10)));
        world.crash(world.b);
        world.crash(world.c);
        world.a.follow(null);
        world.a.script((connection, packet) -> !(packet instanceof Packet.Status));
        UnknownGroupException replaced = new UnknownGroupException("The name has a new cluster.");
        placement = new Placement(world.cluster.id(), List.of("a:1"), "", null, replaced);

        CompletableFuture<Appended> append = world.append(client, "first");
        world.pass(seconds(15));
        assertThat(append).isNotDone();
        world.pass(seconds(5));

        assertThat(append).isDone();
        assertThat(world.failure(append)).isSameAs(replaced);
    }

    @Test
    void aTimeoutReportsWhyTheGroupWasNotFound() {
        placement = new Placement(ClusterId.UNKNOWN, List.of(), " Host x:1 did not respond.", null);

        assertThat(world.failure(client.connect(seconds(10))))
                .isInstanceOf(NoLeaderException.class)
                .hasMessage(
                        "No member accepted the connection within 10000 ms at the hosts of group 'g'. Host x:1 did not respond.");
    }

    @Test
    void anOversizedPayloadFromBeforeTheFirstConnectionFailsAloneAndUnsent() {
        CompletableFuture<Appended> oversized = world.append(client, new byte[FakeMember.MAX_ENTRY_BYTES + 1]);
        CompletableFuture<Appended> small = world.append(client, "small");

        assertThat(world.failure(oversized)).isInstanceOf(EntryTooLargeException.class);
        world.await(small);
        assertThat(world.cluster.texts()).containsExactly("small");
    }

    /** Appends one payload per millisecond. Returns the sequence numbers that the members received. */
    private List<Long> writeSteadily(int count) {
        world.a.follow(world.c);
        for (String text : numbered(0, count)) {
            CompletableFuture<Appended> unused = world.append(client, text);
            world.pass(1_000_000);
        }
        world.pass(seconds(2));
        assertThat(world.cluster.texts()).isEqualTo(numbered(0, count));
        return world.cluster.members().stream()
                .flatMap(member -> member.receivedPackets(Packet.Append.class).stream())
                .map(Packet.Append::firstSequence)
                .toList();
    }

    @Test
    void aSteadyWriterMovesToTheLeaderWithoutRetryingAnything() {
        world.a.script((connection, packet) -> {
            if (packet instanceof Packet.Append append) {
                loop.schedule(5_000_000, () -> world.a.append(connection, append)); // so that some are always in flight
            }
            return packet instanceof Packet.Append;
        });

        assertThat(writeSteadily(2_000)).doesNotHaveDuplicates();

        assertThat(client.member()).isEqualTo(world.c.id());
        assertThat(world.c.receivedPackets(Packet.Append.class)).hasSizeGreaterThan(1_000);
    }

    @Test
    void anOccasionalWriterStaysOnTheHostThatItWasGiven() {
        writeSteadily(10);

        assertThat(client.member()).isEqualTo(world.a.id());
    }

    @Test
    void aLeaderThatTheClientCannotReachIsTriedOncePerTerm() {
        world.c.rejectTemporarily(Verdict.Code.BUSY);

        writeSteadily(3_000);

        assertThat(List.of(world.a.handshakes(), world.b.handshakes(), world.c.handshakes()))
                .containsExactly(1L, 0L, 1L);
    }
}
