package dev.pando.core;

import static dev.pando.core.Fixture.A;
import static dev.pando.core.Fixture.B;
import static dev.pando.core.Fixture.C;
import static dev.pando.core.Fixture.D;
import static dev.pando.core.Fixture.appended;
import static dev.pando.core.Fixture.data;
import static dev.pando.core.Fixture.rejected;
import static dev.pando.core.Fixture.server;
import static dev.pando.core.Fixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Change;
import dev.pando.core.membership.MemberId;
import dev.pando.core.message.Message.AppendRequest;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Checks which entries a leader sends from its cache, and which it must load from disk. */
class EntriesInMemoryTest {
    private static final int ENTRY_BYTES = 100;
    private static final String TEXT = "x".repeat(ENTRY_BYTES - LogEntry.HEADER_BYTES);

    /** Entries that every responsive follower has may occupy 1/32 of the cache. */
    private static final int UNNEEDED_SHARE = 32;

    /**
     * Returns A as the leader of B and C. Entries 3 to {@code last} are durable on A and B, and therefore committed. C
     * was sent all of them and has acknowledged none.
     */
    private static Member leading(int cachedEntries, int last) {
        CoreOptions options =
                new CoreOptions(10, 10, 2, 1 << 20, 4, 1 << 20, 1 << 20, (long) cachedEntries * ENTRY_BYTES, true);
        Member leader = Member.leading(options, A, voters(A, B, C));
        leader.propose(Collections.nCopies(last - 2, TEXT).toArray(new String[0]));
        leader.drain();
        leader.persisted();
        leader.receive(appended(B, A, 2, last));
        assertThat(leader.drain().commitIndex()).isEqualTo(last);
        leader.drain(); // the entries of a Ready are evicted with the next Ready
        return leader;
    }

    /** Returns the indexes of the entries sent to a follower, and asserts that none is loaded from disk. */
    private static List<Long> sentFromMemory(Member leader, MemberId follower) {
        Ready ready = leader.drain();
        assertThat(ready.loads()).isEmpty();
        return ready.messages().stream()
                .filter(message -> message.to().equals(follower))
                .flatMap(message -> ((AppendRequest) message).entries().stream())
                .map(LogEntry::index)
                .toList();
    }

    private static List<Long> indexes(long from, long to) {
        return LongStream.rangeClosed(from, to).boxed().toList();
    }

    @Test
    void responsiveFollowerLaggingWithinTheCacheIsServedFromMemory() {
        Member leader = leading(20, 20);
        leader.receive(rejected(C, A, 2, 20, 2, 2)); // the request was lost
        assertThat(sentFromMemory(leader, C)).isEqualTo(indexes(3, 20));
    }

    @Test
    void entriesLostWithAConnectionAreResentFromMemory() {
        Member leader = leading(20, 20);
        leader.core.step(new Event.Unreachable(C));
        leader.drain();
        leader.receive(appended(C, A, 2, 2));
        assertThat(sentFromMemory(leader, C)).isEqualTo(indexes(3, 20));
    }

    @Test
    void followerLaggingBeyondTheCachePinsNoEntriesUntilItCatchesUp() {
        Member leader = leading(UNNEEDED_SHARE, 60);

        leader.receive(rejected(C, A, 2, 60, 2, 2));
        assertThat(leader.drain().loads()).containsExactly(new Ready.Load(C, 3, 1 << 20));
        load(leader, 3, 40);
        leader.receive(appended(C, A, 2, 40));
        assertThat(leader.drain().loads()).containsExactly(new Ready.Load(C, 41, 1 << 20));

        leader.propose(TEXT, TEXT, TEXT);
        leader.drain();
        leader.persisted();
        leader.receive(appended(B, A, 2, 63));
        leader.drain();
        leader.drain();
        leader.receive(appended(C, A, 2, 60)); // C had these entries after all

        assertThat(sentFromMemory(leader, C)).isEqualTo(indexes(61, 63));
    }

    @Test
    void hostEvictsOnlyDurableCommittedEntries() {
        Member leader = leading(20, 20);
        leader.propose(TEXT, TEXT);
        leader.drain();

        leader.core.evict(0, 10 * ENTRY_BYTES);
        assertThat(leader.core.cachedBytes()).isEqualTo(10 * ENTRY_BYTES);
        leader.core.dropCache();
        assertThat(List.of(leader.core.cachedBytes(), leader.core.uncommittedBytes()))
                .containsOnly(2L * ENTRY_BYTES);

        leader.receive(rejected(C, A, 2, 20, 2, 2));
        assertThat(leader.drain().loads()).containsExactly(new Ready.Load(C, 3, 1 << 20));
    }

    private static void load(Member leader, long from, long to) {
        List<LogEntry> loaded =
                indexes(from, to).stream().map(index -> data(index, 2, 0, TEXT)).toList();
        leader.core.step(new Event.Loaded(C, from, loaded));
        leader.drain();
    }

    @Test
    void unresponsiveFollowerPinsNoEntries() {
        Member leader = leading(20, 20);
        for (int i = 0; i < 10; i++) {
            leader.tick(1);
            leader.receive(appended(B, A, 2, 20));
            leader.drain();
        }
        leader.receive(rejected(C, A, 2, 20, 2, 2)); // C responds again
        assertThat(leader.drain().loads()).containsExactly(new Ready.Load(C, 3, 1 << 20));
    }

    @Test
    void fullyReplicatedEntriesOccupyOnlyASmallPartOfTheCache() {
        Member leader = leading(5 * UNNEEDED_SHARE, 20);
        leader.receive(appended(C, A, 2, 20));
        leader.drain();
        leader.reconfigure(new Change.AddLearner(server(D))); // entry 21; D needs older entries
        leader.drain();
        leader.receive(rejected(D, A, 2, 20, 14, 2));
        assertThat(leader.drain().loads()).containsExactly(new Ready.Load(D, 15, 1 << 20));
        leader.receive(appended(D, A, 2, 15)); // D had entry 15 after all
        assertThat(sentFromMemory(leader, D)).isEqualTo(indexes(16, 21));
    }
}
