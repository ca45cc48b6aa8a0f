package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Entry;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.core.membership.Descent;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any reader of the log can see the sessions, but only a session's owner can append in it. */
@Tag("extended")
final class SessionOwnershipTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine owner = cluster.othersThan(leader).get(0);
    private final SimulatedMachine other = cluster.othersThan(leader).get(1);

    /** Returns the entry that opened the latest session, which any client can read. */
    private Entry latestOpening() {
        List<Entry> openings = cluster.readAll(leader).stream()
                .filter(entry -> entry.kind() == Entry.Kind.SESSION)
                .toList();
        return openings.get(openings.size() - 1);
    }

    private static Packet.Append forged(Entry opening, long sequence) {
        return new Packet.Append(
                opening.session(), opening.index(), sequence, false, 0, List.of("forged".getBytes(UTF_8)));
    }

    private Packet exchange(SimulatedMachine member, Packet request) {
        Requester requester = Requester.sendFrom(cluster.machine(), member, request);
        cluster.runUntil(() -> !requester.responses().isEmpty(), 10_000, "a response to " + request);
        return requester.responses().get(0);
    }

    private void assertNoSessionOnAnyMember(Packet request) {
        for (SimulatedMachine member : List.of(owner, leader, other)) {
            Packet response = exchange(member, request);
            assertThat(response)
                    .isInstanceOfSatisfying(
                            Packet.AppendRefused.class,
                            refused -> assertThat(refused.refusal().code()).isEqualTo(Packet.Refusal.Code.NO_SESSION));
        }
    }

    private List<String> texts() {
        return cluster.readAll(leader).stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8))
                .toList();
    }

    private void assertAppends(SimulatedMachine machine, String text) {
        Appended where = cluster.await(SimulatedCluster.append(machine, text));
        cluster.runUntil(
                () -> SimulatedCluster.member(leader).status().appliedIndex() >= where.index(), 1_000, "the commit");
        assertThat(cluster.readAll(leader).get((int) where.index() - 1).payload())
                .asString(UTF_8)
                .isEqualTo(text);
    }

    @Test
    void clientCannotAppendInAFollowersSession() {
        assertAppends(owner, "first");
        Entry opening = latestOpening();
        assertNoSessionOnAnyMember(forged(opening, 2));
        assertThat(exchange(other, new Packet.OpenSession(1, opening.session(), null, 60_000, false)))
                .isInstanceOfSatisfying(
                        Packet.SessionOpened.class,
                        opened -> assertThat(opened.index()).isGreaterThan(opening.index())); // a different session
        assertNoSessionOnAnyMember(forged(opening, 2));
        assertAppends(owner, "second");
        assertThat(texts()).containsExactly("first", "second");
    }

    @Test
    void clientCannotAppendInTheLeadersSession() {
        assertAppends(leader, "first");
        assertNoSessionOnAnyMember(forged(latestOpening(), 2));
        assertAppends(leader, "second");
        assertThat(texts()).containsExactly("first", "second");
    }

    @Test
    void clientCannotAppendInAMembersSessionThroughALaggingFollower() {
        cluster.network().cut(leader.host(), other.host());
        assertAppends(owner, "first");
        Requester.sendFrom(cluster.machine(), other, forged(latestOpening(), 2));
        cluster.runFor(100);
        assertAppends(owner, "second");
        assertThat(texts()).containsExactly("first", "second");
    }

    @Test
    void clientCannotAppendInARestartedMembersFormerSession() {
        assertAppends(owner, "first");
        Entry former = latestOpening();
        owner.kill();
        cluster.up(owner, MemberBootstrap.Intent.RESUME);
        assertThat(exchange(leader, forged(former, 2))).isInstanceOf(Packet.AppendRefused.class);
        assertThat(exchange(owner, forged(former, 2))).isInstanceOf(Packet.AppendRefused.class);
        assertAppends(owner, "second");
        assertThat(texts()).containsExactly("first", "second");
    }

    /** The session id in the log differs from the number that the client needs to append. */
    @Test
    void clientCannotAppendInAnotherClientsSession() {
        long number = 77;
        Packet opened = exchange(owner, new Packet.OpenSession(1, number, null, 60_000, false));
        Entry opening = latestOpening();
        assertThat(opened).isEqualTo(new Packet.SessionOpened(1, number, opening.index()));
        assertThat(opening.session()).isNotEqualTo(number);
        assertNoSessionOnAnyMember(forged(opening, 1));
        for (SimulatedMachine member : List.of(other, leader)) {
            Packet.Append append =
                    new Packet.Append(number, opening.index(), 1, false, 0, List.of("its own".getBytes(UTF_8)));
            assertThat(exchange(member, append)).isInstanceOf(Packet.Appended.class);
        }
        assertThat(texts()).containsExactly("its own");
    }

    /**
     * A member keeps no state for a session once its client has used more newer ones than the cluster's session limit.
     */
    @Test
    void connectionBeyondTheSessionLimitForgetsItsOldestSession() {
        long number = 77;
        Packet opened = exchange(leader, new Packet.OpenSession(1, number, null, 60_000, false));
        long index = ((Packet.SessionOpened) opened).index();
        List<Packet> requests = new ArrayList<>();
        requests.add(new Packet.Append(number, index, 1, false, 0, List.of("first".getBytes(UTF_8))));
        long last = 1000 + 4096;
        for (long other = 1001; other <= last; other++) {
            requests.add(new Packet.Append(other, 1, 1, false, 0, List.of(new byte[1])));
        }
        Requester requester = Requester.sendFrom(cluster.machine(), leader, requests.toArray(Packet[]::new));
        cluster.runUntil(() -> sessionsInResponses(requester).contains(last), 10_000, "a response to the last request");
        int responseCount = requester.responses().size();

        cluster.await(SimulatedCluster.member(leader).transferLeadershipAsync()); // notifies every tracked session
        cluster.runFor(1_000);

        assertThat(texts()).containsExactly("first");
        assertThat(sessionsInResponses(requester)
                        .subList(responseCount, requester.responses().size()))
                .contains(last)
                .doesNotContain(number);
    }

    private static List<Long> sessionsInResponses(Requester requester) {
        return requester.responses().stream()
                .map(response -> response instanceof Packet.Appended run
                        ? run.session()
                        : ((Packet.AppendRefused) response).session())
                .toList();
    }

    /** A member's certificate grants many rights, but not the use of another member's session. */
    @Test
    void memberCannotAppendInAnotherMembersSession() {
        assertAppends(owner, "first");
        Entry opening = latestOpening();
        RaftOptions options = Raft.options();
        Hello hello = new Hello(
                Hello.LEVEL,
                Hello.LEVEL,
                SimulatedCluster.member(leader).status().cluster(),
                SimulatedCluster.member(other).self().id(),
                null,
                options.maxEntryBytes(),
                options.electionTimeoutMs(),
                5,
                "",
                Descent.NONE);
        other.kill();
        cluster.runFor(100);
        for (boolean forwarded : new boolean[] {true, false}) {
            Packet.Append append = new Packet.Append(
                    opening.session(), opening.index(), 2, forwarded, 0, List.of("forged".getBytes(UTF_8)));
            Requester requester = Requester.sendFrom(cluster.machine(), hello, leader, append);
            cluster.runUntil(() -> !requester.responses().isEmpty(), 10_000, "a response");
            assertThat(((Packet.AppendRefused) requester.responses().get(0))
                            .refusal()
                            .code())
                    .isEqualTo(Packet.Refusal.Code.INVALID);
        }
        assertAppends(owner, "second");
        assertThat(texts()).containsExactly("first", "second");
    }
}
