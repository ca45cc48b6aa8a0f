package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Appended;
import dev.pando.Entry;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whoever reads the log knows which sessions there are, and can append in none but its own. */
final class SessionOwnershipTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final Machine leader = cluster.leader();
    private final Machine owner = cluster.othersThan(leader).get(0);
    private final Machine other = cluster.othersThan(leader).get(1);

    /** The entry that has opened the latest session, as any client can read it. */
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

    private Packet ask(Machine member, Packet request) {
        Asker asker = Asker.asks(cluster.machine(), member, request);
        cluster.runUntil(() -> !asker.answers().isEmpty(), 10_000, "an answer to " + request);
        return asker.answers().get(0);
    }

    private void isNothingToAnybody(Packet request) {
        for (Machine member : List.of(owner, leader, other)) {
            Packet answer = ask(member, request);
            assertThat(answer).isInstanceOfSatisfying(Packet.AppendRefused.class, refused -> assertThat(
                            refused.refusal().code())
                    .isEqualTo(Packet.Refusal.Code.NO_SESSION));
        }
    }

    private List<String> texts() {
        return cluster.readAll(leader).stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8))
                .toList();
    }

    private void appends(Machine machine, String text) {
        Appended where = cluster.await(SimulatedCluster.append(machine, text));
        assertThat(cluster.readAll(leader).get((int) where.index() - 1).payload())
                .asString(UTF_8)
                .isEqualTo(text);
    }

    @Test
    void aClientDoesNotAppendInAMembersSession() {
        appends(owner, "first");
        Entry opening = latestOpening();
        isNothingToAnybody(forged(opening, 2));
        assertThat(ask(other, new Packet.OpenSession(1, opening.session(), null, 60_000, false)))
                .isInstanceOfSatisfying(Packet.SessionOpened.class, opened -> assertThat(opened.index())
                        .isGreaterThan(opening.index())); // another one, as it turns out
        isNothingToAnybody(forged(opening, 2));
        appends(owner, "second");
        assertThat(texts()).containsExactly("first", "second");
    }

    @Test
    void norInThatOfTheLeader() {
        appends(leader, "first");
        isNothingToAnybody(forged(latestOpening(), 2));
        appends(leader, "second");
        assertThat(texts()).containsExactly("first", "second");
    }

    @Test
    void norThroughAMemberThatHasNotHeardOfTheSession() {
        cluster.network().cut(leader.host(), other.host());
        appends(owner, "first");
        Asker.asks(cluster.machine(), other, forged(latestOpening(), 2));
        cluster.runFor(100);
        appends(owner, "second");
        assertThat(texts()).containsExactly("first", "second");
    }

    @Test
    void norInOneWhoseMemberHasStartedAnew() {
        appends(owner, "first");
        Entry former = latestOpening();
        owner.kill();
        cluster.up(owner, MemberBootstrap.Intent.RESUME);
        assertThat(ask(leader, forged(former, 2))).isInstanceOf(Packet.AppendRefused.class);
        assertThat(ask(owner, forged(former, 2))).isInstanceOf(Packet.AppendRefused.class);
        appends(owner, "second");
        assertThat(texts()).containsExactly("first", "second");
    }

    /** What the log says of a client's session is not what one has to know to append in it. */
    @Test
    void norDoesAClientAppendInAnothersSession() {
        long number = 77;
        Packet opened = ask(owner, new Packet.OpenSession(1, number, null, 60_000, false));
        Entry opening = latestOpening();
        assertThat(opened).isEqualTo(new Packet.SessionOpened(1, number, opening.index()));
        assertThat(opening.session()).isNotEqualTo(number);
        isNothingToAnybody(forged(opening, 1));
        for (Machine member : List.of(other, leader)) {
            Packet.Append append =
                    new Packet.Append(number, opening.index(), 1, false, 0, List.of("its own".getBytes(UTF_8)));
            assertThat(ask(member, append)).isInstanceOf(Packet.Appended.class);
        }
        assertThat(texts()).containsExactly("its own");
    }

    /** Nothing is kept for a session that its client has left for more others than a cluster has. */
    @Test
    void aClientWithEverNewSessionsIsToldNothingOfTheFirst() {
        long number = 77;
        Packet opened = ask(leader, new Packet.OpenSession(1, number, null, 60_000, false));
        long index = ((Packet.SessionOpened) opened).index();
        List<Packet> requests = new ArrayList<>();
        requests.add(new Packet.Append(number, index, 1, false, 0, List.of("first".getBytes(UTF_8))));
        long last = 1000 + 4096;
        for (long other = 1001; other <= last; other++) {
            requests.add(new Packet.Append(other, 1, 1, false, 0, List.of(new byte[1])));
        }
        Asker asker = Asker.asks(cluster.machine(), leader, requests.toArray(Packet[]::new));
        cluster.runUntil(() -> sessionsTold(asker).contains(last), 10_000, "an answer to the last");
        int answers = asker.answers().size();

        cluster.await(
                SimulatedCluster.member(leader).transferLeadershipAsync()); // all whose sessions it knows hear of that
        cluster.runFor(1_000);

        assertThat(texts()).containsExactly("first");
        assertThat(sessionsTold(asker).subList(answers, asker.answers().size())).contains(last);
        assertThat(sessionsTold(asker)).doesNotContain(0L);
    }

    private static List<Long> sessionsTold(Asker asker) {
        return asker.answers().stream()
                .map(answer -> answer instanceof Packet.Appended run
                        ? run.session()
                        : ((Packet.AppendRefused) answer).session())
                .toList();
    }

    /** Whoever has a member's certificate may do much, but this is noticed. */
    @Test
    void norDoesAMemberAppendInAnothersSession() {
        appends(owner, "first");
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
                5);
        other.kill();
        cluster.runFor(100);
        for (boolean forwarded : new boolean[] {true, false}) {
            Packet.Append append = new Packet.Append(
                    opening.session(), opening.index(), 2, forwarded, 0, List.of("forged".getBytes(UTF_8)));
            Asker asker = Asker.asks(cluster.machine(), hello, leader, append);
            cluster.runUntil(() -> !asker.answers().isEmpty(), 10_000, "an answer");
            assertThat(((Packet.AppendRefused) asker.answers().get(0)).refusal().code())
                    .isEqualTo(Packet.Refusal.Code.INVALID);
        }
        appends(owner, "second");
        assertThat(texts()).containsExactly("first", "second");
    }
}
