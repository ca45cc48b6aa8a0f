package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.append;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Appended;
import dev.pando.ClientSession;
import dev.pando.CompactedException;
import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.NotDoneException;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Snapshot;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.client.tail.ExportConnection;
import dev.pando.core.entry.EntryKind;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.transport.Packet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retention by size and age, and compaction on request, in virtual time. */
@Tag("extended")
final class RetentionTest {
    private static final int RETAINED_BYTES = 64 << 10;
    private static final long MINUTE_MS = 60_000;
    private static final RaftOptions BY_SIZE = Raft.options().retainBytes(RETAINED_BYTES);
    private static final RaftOptions BY_AGE = Raft.options()
            .retainAge(Duration.ofMinutes(10))
            .segmentBytes(64 << 10)
            .electionTimeout(Duration.ofSeconds(5));

    private SimulatedCluster cluster;

    /** The acknowledged payloads by index. */
    private final NavigableMap<Long, String> acknowledged = new TreeMap<>();

    private long write(SimulatedMachine via, int count) {
        for (int i = 0; i < count; i++) {
            String payload = acknowledged.size() + "x".repeat(2_000);
            acknowledged.put(cluster.await(append(via, payload)).index(), payload);
            cluster.runFor(10);
        }
        return acknowledged.lastKey();
    }

    private static long first(SimulatedMachine machine) {
        return member(machine).log().firstIndex();
    }

    private static long logBytes(SimulatedMachine machine) {
        return member(machine).status().vitals().storage().logBytes();
    }

    private void assertHoldsAllFromItsFirstIndex(SimulatedMachine machine) {
        Map<Long, String> read = new TreeMap<>();
        long first = first(machine);
        try (Listener listener = member(machine).log().listen(first)) {
            cluster.runFor(1_000);
            for (Optional<Entry> next = listener.poll(Duration.ZERO);
                    next.isPresent();
                    next = listener.poll(Duration.ZERO)) {
                if (next.get().encoded().kind() == EntryKind.DATA) {
                    read.put(next.get().index(), new String(next.get().payload(), UTF_8));
                }
            }
        }
        assertThat(read).isEqualTo(acknowledged.tailMap(first, true));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void crashesALaggingFollowerAndAJoinerLoseNoRetainedEntry(long seed) {
        cluster = SimulatedCluster.of(3, seed, BY_SIZE.retainAge(Duration.ofSeconds(60)));
        SimulatedMachine lagging = cluster.othersThan(cluster.leader()).get(0);
        lagging.crash();
        write(cluster.leader(), 80);
        cluster.up(lagging, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(() -> !cluster.sources(lagging).isEmpty(), 10_000, "it has fetched a snapshot");
        for (int round = 0; round < 12; round++) {
            SimulatedMachine victim = cluster.machines().get(cluster.random().nextInt(3));
            SimulatedMachine via = cluster.othersThan(victim).get(0);
            write(via, 1 + cluster.random().nextInt(20));
            cluster.runFor(cluster.random().nextInt(round % 3 == 0 ? 20_000 : 60));
            victim.crash();
            write(via, 5);
            cluster.up(victim, MemberBootstrap.Intent.RESUME);
        }
        cluster.up(cluster.machine(), MemberBootstrap.Intent.JOIN, lagging);
        write(lagging, 40);
        cluster.runFor(2_000);

        for (SimulatedMachine machine : cluster.machines()) {
            assertThat(logBytes(machine)).isBetween((long) RETAINED_BYTES, RETAINED_BYTES * 5L / 4);
            assertHoldsAllFromItsFirstIndex(machine);
        }
    }

    @Test
    void uncommittedEntriesAreKeptBeyondBothLimits() {
        cluster = SimulatedCluster.of(3, 1, BY_SIZE.retainAge(Duration.ofSeconds(1)));
        SimulatedMachine leader = cluster.leader();
        long committed = write(leader, 1);
        List<SimulatedMachine> followers = cluster.othersThan(leader);
        followers.forEach(SimulatedMachine::crash);
        for (int i = 0; i < 100; i++) {
            CompletableFuture<?> unused = append(leader, "x".repeat(2_000));
        }
        cluster.runFor(10_000);

        assertThat(logBytes(leader)).isGreaterThan(2L * RETAINED_BYTES);
        assertThat(first(leader)).isLessThanOrEqualTo(committed + 1);
        assertThat(cluster.failureOf(member(leader).compactAsync(committed + 1)))
                .isInstanceOf(NotDoneException.class)
                .hasMessageContaining("committed entries end at " + committed);
    }

    @Test
    void uncommittedEntriesDoNotCountTowardsTheRetainedSize() {
        cluster = SimulatedCluster.of(3, 1, BY_SIZE);
        SimulatedMachine leader = cluster.leader();
        write(leader, 20);
        cluster.othersThan(leader).forEach(SimulatedMachine::crash);
        for (int i = 0; i < 100; i++) {
            CompletableFuture<?> unused = append(leader, "x".repeat(2_000));
        }
        cluster.runFor(10_000);

        assertThat(logBytes(leader)).isGreaterThan(2L * RETAINED_BYTES);
        assertThat(first(leader)).isEqualTo(1);
    }

    @Test
    void anIdleLogExpiresAndThenStaysQuiet() {
        cluster = SimulatedCluster.of(3, 1, BY_AGE);
        long old = write(cluster.leader(), 3);
        cluster.runFor(5 * MINUTE_MS);
        long young = write(cluster.leader(), 1);

        cluster.runFor(5 * MINUTE_MS - 1_000);
        assertThat(cluster.machines()).allMatch(machine -> first(machine) == 1);
        cluster.runFor(10 * MINUTE_MS / 3 + 1_000);
        assertThat(cluster.machines()).allMatch(machine -> first(machine) > old && first(machine) <= young);
        cluster.runFor(5 * MINUTE_MS);
        assertThat(cluster.machines()).allMatch(machine -> first(machine) > young);

        long head = member(cluster.leader()).log().head();
        cluster.runFor(3 * MINUTE_MS);
        assertThat(member(cluster.leader()).log().head()).isEqualTo(head);
    }

    @Test
    void ageSurvivesRestartsThatAreMoreFrequentThanIt() {
        cluster = SimulatedCluster.of(1, 1, BY_AGE);
        SimulatedMachine only = cluster.leader();
        long last = write(only, 3);
        for (int minutes = 3; minutes <= 15; minutes += 3) {
            cluster.runFor(3 * MINUTE_MS);
            only.crash();
            cluster.up(only, MemberBootstrap.Intent.RESUME);
            if (minutes < 10) {
                assertThat(first(only)).isEqualTo(1);
            }
        }
        assertThat(first(only)).isGreaterThan(last);
    }

    @Test
    void aFollowerExpiresAnIdleLogThatItsLeaderKeeps() {
        cluster = SimulatedCluster.of(3, 1, Raft.options().segmentBytes(64 << 10));
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine follower = cluster.othersThan(leader).get(0);
        cluster.restart(follower, options -> options.retainAge(Duration.ofSeconds(20)));
        long last = write(leader, 3);
        cluster.runFor(30_000);

        assertThat(List.of(first(leader), first(follower))).containsExactly(1L, last + 1);
    }

    @Test
    void aClockJumpAffectsOnlyRetention() {
        cluster = SimulatedCluster.of(3, 1, BY_AGE);
        SimulatedMachine leader = cluster.leader();
        write(leader, 3);
        cluster.runFor(1_000);
        cluster.othersThan(leader).get(0).jumpClock(Duration.ofDays(1).toNanos());
        cluster.runFor(MINUTE_MS);
        long last = write(cluster.leader(), 3);
        cluster.runFor(MINUTE_MS);

        for (SimulatedMachine machine : cluster.machines()) {
            assertThat(first(machine)).isLessThan(last - 1);
            assertHoldsAllFromItsFirstIndex(machine);
        }
    }

    @Test
    void aRetriedAppendIsRecognizedAfterItsEntryIsDeletedAndARestart() {
        cluster = SimulatedCluster.of(1, 1, BY_SIZE);
        SimulatedMachine only = cluster.leader();
        ClientSession session = cluster.await(member(only).openClientSession(Duration.ofHours(1)));
        List<byte[]> payload = List.of(new byte[1]);
        List<Appended> where = cluster.await(session.append(1, payload));
        write(only, 80);
        only.crash();
        cluster.up(only, MemberBootstrap.Intent.RESUME);

        assertThat(first(only)).isGreaterThan(where.get(0).index());
        assertThat(cluster.await(member(only).clientSession(session.id()).append(1, payload)))
                .isEqualTo(where);
    }

    private ExportConnection exportFrom(SimulatedMachine only) {
        ExportConnection[] export = new ExportConnection[1];
        cluster.machine()
                .startClient((loop, transport) -> export[0] = new ExportConnection(
                        loop,
                        transport,
                        new SplittableRandom(1),
                        new KnownAddresses(List.of(only.address())),
                        only::address,
                        closed -> {}));
        return export[0];
    }

    @Test
    void aStalledBackupDoesNotMakeAQuietLogAddSegments() {
        cluster = SimulatedCluster.of(1, 1, BY_AGE.retainAge(Duration.ofSeconds(8)));
        SimulatedMachine only = cluster.leader();
        write(only, 1);
        ExportConnection export = exportFrom(only);
        cluster.await(export.call(id -> new Packet.ExportOpen(id, true), 0));
        long used = 0;
        for (int second = 0; second < 30; second++) {
            used = second == 15 ? only.disk().used() : used;
            cluster.await(append(only, "x"));
            cluster.runFor(1_000);
        }
        assertThat(first(only)).isEqualTo(1);
        assertThat(only.disk().used()).isLessThan(used + BY_AGE.segmentBytes());

        long last = write(only, 1);
        export.close();
        cluster.runFor(15_000);
        assertThat(first(only)).isGreaterThan(last);
    }

    @Test
    void anIdleLogStopsGrowingWhileTheApplicationsSnapshotPausesRetention() {
        cluster = SimulatedCluster.of(1, 1, BY_AGE.retainAge(Duration.ofSeconds(8)));
        SimulatedMachine only = cluster.leader();
        cluster.await(member(only).log().compactAsync(write(only, 1), List.of(new byte[] {7})));
        write(only, 1);
        cluster.runFor(30_000);
        List<Long> before = List.of(member(only).log().head(), only.disk().used());
        cluster.runFor(MINUTE_MS);

        assertThat(List.of(member(only).log().head(), only.disk().used())).isEqualTo(before);
    }

    @Test
    void aBackupInProgressKeepsItsEntriesUntilItEnds() {
        cluster = SimulatedCluster.of(1, 1, BY_SIZE);
        SimulatedMachine only = cluster.leader();
        write(only, 80);
        cluster.runFor(1_000);
        ExportConnection export = exportFrom(only);
        Packet.ExportOpened opened =
                (Packet.ExportOpened) cluster.await(export.call(id -> new Packet.ExportOpen(id, true), 0))
                        .packet();
        write(only, 80);
        assertThat(first(only)).isEqualTo(opened.point().index() + 1);

        export.close();
        cluster.runFor(2_000);
        assertThat(logBytes(only)).isLessThanOrEqualTo(RETAINED_BYTES * 5L / 4);
    }

    @Test
    void aListenerThatFallsBehindLearnsTheFirstIndex() {
        cluster = SimulatedCluster.of(1, 1, BY_SIZE);
        SimulatedMachine only = cluster.leader();
        try (Listener slow = member(only).log().listen(1, 1)) {
            write(only, 80);
            cluster.runFor(1_000);

            assertThatThrownBy(() -> {
                        for (int i = 0; i < 100; i++) {
                            Optional<Entry> unused = slow.poll(Duration.ZERO);
                            cluster.runFor(10);
                        }
                    })
                    .isInstanceOfSatisfying(
                            CompactedException.class,
                            e -> assertThat(e.firstIndex()).isEqualTo(first(only)))
                    .hasMessageContaining("the first available index is " + first(only) + ".");
        }
    }

    @Test
    void theApplicationsSnapshotIsNeverDiscarded() throws Exception {
        cluster = SimulatedCluster.of(1, 1, BY_SIZE);
        SimulatedMachine only = cluster.leader();
        long index = write(only, 1);
        cluster.await(member(only).log().compactAsync(index, List.of(new byte[] {7})));
        try (MemberLogCapture lines = new MemberLogCapture()) {
            long last = write(only, 80);
            cluster.runFor(30_000);
            assertThat(cluster.failureOf(member(only).compactAsync(last)))
                    .isInstanceOf(NotDoneException.class)
                    .hasMessageContaining("holds the application's state");
            assertThat(lines.take())
                    .filteredOn(line -> line.contains("Retention cannot delete entries"))
                    .hasSize(1);
        }
        try (Snapshot snapshot = member(only).log().snapshot().orElseThrow()) {
            assertThat(snapshot).containsExactly(new byte[] {7});
        }
    }

    /** Corrupts the oldest entry that a follower retains, and returns that follower. */
    private SimulatedMachine corruptOldestEntry(RaftOptions options) throws IOException {
        cluster = SimulatedCluster.of(3, 1, options);
        write(cluster.leader(), 80);
        cluster.runFor(2_000);
        SimulatedMachine follower = cluster.othersThan(cluster.leader()).get(0);
        String payload = acknowledged.ceilingEntry(first(follower)).getValue();
        for (Map.Entry<Path, byte[]> file : follower.disk().files().entrySet()) {
            int at = new String(file.getValue(), ISO_8859_1).indexOf(payload);
            if (at >= 0) {
                follower.disk().flip(file.getKey(), at + 10, 1);
            }
        }
        return follower;
    }

    @Test
    void aCorruptRetainedEntryIsRepaired() throws IOException {
        SimulatedMachine follower = corruptOldestEntry(BY_SIZE.scrubBytesPerSecond(64 << 20));
        cluster.runUntil(() -> member(follower).status().vitals().storage().repairs() == 1, 30_000, "it is repaired");

        assertHoldsAllFromItsFirstIndex(follower);
    }

    @Test
    void aCorruptEntryThatPeersHaveDeletedIsReplacedByASnapshotAtTheNextStart() throws IOException {
        SimulatedMachine follower = corruptOldestEntry(BY_SIZE.scrubBytesPerSecond(0));
        CompletableFuture<Void> closed = member(follower).closed();
        follower.stallSnapshotsFor(Duration.ofSeconds(5).toNanos());
        write(cluster.leader(), 80);
        cluster.runUntil(closed::isDone, 60_000, "it stops, like after any unrepairable read");
        follower.kill();
        CompletableFuture<Optional<Throwable>> repair = new CompletableFuture<>();
        follower.repair(List.of(), failure -> repair.complete(Optional.ofNullable(failure)));
        assertThat(cluster.await(repair)).isEmpty();
        follower.kill();
        cluster.up(follower, MemberBootstrap.Intent.RESUME);
        write(cluster.leader(), 40);
        cluster.runFor(2_000);

        assertThat(logBytes(follower)).isBetween((long) RETAINED_BYTES, RETAINED_BYTES * 5L / 4);
        assertHoldsAllFromItsFirstIndex(follower);
    }

    @Test
    void aFullDiskOnlyDelaysRetention() {
        cluster = SimulatedCluster.of(1, 1, BY_AGE.retainAge(Duration.ofSeconds(5)));
        SimulatedMachine only = cluster.leader();
        long last = write(only, 3);
        only.disk().setCapacity(only.disk().used());
        cluster.runFor(20_000);
        assertThat(first(only)).isEqualTo(1);

        only.disk().setCapacity(Long.MAX_VALUE);
        cluster.runFor(20_000);
        assertThat(first(only)).isGreaterThan(last);
        write(only, 1);
    }
}
