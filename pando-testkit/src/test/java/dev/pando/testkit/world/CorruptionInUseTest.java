package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CompactionPolicy;
import dev.pando.Consistency;
import dev.pando.Entry;
import dev.pando.Listener;
import dev.pando.MemberEvent;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.RemovedException;
import dev.pando.Snapshot;
import dev.pando.StorageFailedException;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.runtime.local.LocalMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members repair logs and snapshots that become corrupt while the members run. */
@Tag("slow")
final class CorruptionInUseTest {
    private static final RaftOptions SMALL = Raft.options().segmentBytes(8 << 10);

    /** Scrubs all stored data about once a second. */
    private static final RaftOptions SCRUBBED = SMALL.scrubBytesPerSecond(64 << 20);

    private static final RaftOptions NEVER_SCRUBBED = SMALL.scrubBytesPerSecond(0);
    private static final int COUNT = 60;

    private static SimulatedCluster cluster(int members, RaftOptions options) {
        SimulatedCluster cluster = SimulatedCluster.of(members, 1, options);
        append(cluster, "line", COUNT);
        return cluster;
    }

    private static void append(SimulatedCluster cluster, String prefix, int count) {
        List<CompletableFuture<?>> appends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            appends.add(SimulatedCluster.append(cluster.leader(), prefix + " " + i + " " + "x".repeat(500)));
        }
        appends.forEach(cluster::await);
        cluster.runFor(100);
    }

    /** A corruption of one file. */
    private interface Corruption {
        void applyTo(Path file, byte[] bytes) throws IOException;
    }

    /** Corrupts the oldest file whose name ends with {@code kind} and that contains {@code content}. */
    private static void corrupt(SimulatedMachine machine, String kind, String content, Corruption corruption) {
        for (Map.Entry<Path, byte[]> file : machine.disk().files().entrySet()) {
            if (file.getKey().toString().endsWith(kind) && new String(file.getValue(), ISO_8859_1).contains(content)) {
                try {
                    corruption.applyTo(file.getKey(), file.getValue());
                    return;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        throw new AssertionError(content + " is in no file");
    }

    /** Makes the block in which the line begins unreadable. */
    private static void lose(SimulatedMachine machine, String line) {
        corrupt(
                machine,
                ".log",
                line,
                (file, bytes) -> machine.disk().loseBlock(file, new String(bytes, ISO_8859_1).indexOf(line)));
    }

    /** Flips a bit in the last byte of the snapshot's content, before the end mark. */
    private static void flipInSnapshot(SimulatedMachine machine) {
        corrupt(machine, ".snapshot", "", (file, bytes) -> machine.disk().flip(file, bytes.length - 33, 1));
    }

    private static boolean has(SimulatedMachine machine, String line) {
        return machine.disk().files().entrySet().stream()
                .anyMatch(file -> file.getKey().toString().endsWith(".log")
                        && new String(file.getValue(), ISO_8859_1).contains(line));
    }

    private static long count(SimulatedMachine machine, MemberEvent.Kind kind) {
        return SimulatedCluster.member(machine).status().events().stream()
                .filter(event -> event.kind() == kind)
                .count();
    }

    private static void awaitRepair(SimulatedCluster cluster, SimulatedMachine machine) {
        cluster.runUntil(
                () -> count(machine, MemberEvent.Kind.MENDED) == 1, 30_000, machine + " has repaired the corruption");
        assertThat(count(machine, MemberEvent.Kind.DAMAGED)).isEqualTo(1);
        assertThat(SimulatedCluster.member(machine).status().vitals().storage().repairs())
                .isEqualTo(1);
    }

    private static List<String> texts(SimulatedCluster cluster, SimulatedMachine machine) {
        return cluster.readAll(machine).stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8).replaceAll(" x+$", ""))
                .toList();
    }

    private static List<String> lines(int count) {
        return IntStream.range(0, count).mapToObj(i -> "line " + i).toList();
    }

    @Test
    void allMembersRepairDifferentCorruptEntriesWithoutARestart() {
        SimulatedCluster cluster = cluster(3, SCRUBBED);
        List<LocalMember> before =
                cluster.machines().stream().map(SimulatedCluster::member).toList();
        for (int i = 0; i < 3; i++) {
            lose(cluster.machines().get(i), "line " + (5 + 15 * i) + " ");
        }
        append(cluster, "later", 1);
        for (SimulatedMachine machine : cluster.machines()) {
            awaitRepair(cluster, machine);
        }
        for (SimulatedMachine machine : cluster.machines()) {
            assertThat(texts(cluster, machine)).startsWith("line 0").hasSize(COUNT + 1);
        }
        assertThat(cluster.machines()).map(SimulatedCluster::member).isEqualTo(before);
    }

    @Test
    void aRepairFinishesOverALinkOnWhichOneResponseOutlastsTheTimeout() {
        SimulatedCluster cluster = cluster(3, SCRUBBED);
        cluster.await(SimulatedCluster.append(cluster.leader(), "large " + "x".repeat(200_000)));
        append(cluster, "later", COUNT);
        SimulatedMachine follower = cluster.othersThan(cluster.leader()).get(0);
        cluster.limitBandwidth(follower, 50 << 10);

        lose(follower, "large ");

        awaitRepair(cluster, follower);
    }

    @Test
    void readerOfACorruptEntryGetsItAfterTheRepair() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        lose(machine, "line 20 ");
        assertThat(texts(cluster, machine)).isEqualTo(lines(COUNT));
        awaitRepair(cluster, machine);
    }

    @Test
    void followerCatchesUpOnceTheLeaderHasRepairedItsLog() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        SimulatedMachine away = cluster.othersThan(cluster.leader()).get(0);
        away.kill();
        append(cluster, "missed", COUNT);
        List<SimulatedMachine> others = cluster.othersThan(away);
        others.forEach(SimulatedMachine::kill); // empties their entry caches
        others.forEach(machine -> cluster.up(machine, MemberBootstrap.Intent.RESUME));
        cluster.await(SimulatedCluster.append(others.get(0), "afterwards"));
        SimulatedMachine leader = cluster.leader();
        lose(leader, "missed 7 ");

        cluster.up(away, MemberBootstrap.Intent.RESUME);
        cluster.await(SimulatedCluster.append(away, "all is here"));

        awaitRepair(cluster, leader);
        assertThat(cluster.leader()).isEqualTo(leader);
        assertThat(texts(cluster, away)).isEqualTo(texts(cluster, leader)).hasSize(2 * COUNT + 2);
    }

    @Test
    void repairWaitsForADownMemberThatMayHaveTheEntry() {
        SimulatedCluster cluster = cluster(2, SCRUBBED);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine other = cluster.othersThan(leader).get(0);
        other.kill();
        lose(leader, "line 20 ");
        cluster.runFor(60_000);
        assertThat(count(leader, MemberEvent.Kind.DAMAGED)).isEqualTo(1);
        cluster.up(other, MemberBootstrap.Intent.RESUME);
        awaitRepair(cluster, leader);
    }

    /** The other members have compacted the corrupt entry, but that is unknown while one of them is down. */
    @Test
    void memberStopsOnceAllPeersConfirmThatANeededEntryIsGone() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        List<SimulatedMachine> others = cluster.othersThan(machine);
        others.forEach(other -> compact(other, COUNT));
        cluster.runFor(1_000);
        SimulatedMachine away = others.stream()
                .filter(other -> !other.equals(cluster.leader()))
                .findFirst()
                .orElseThrow();
        away.kill();
        lose(machine, "line 20 ");
        CompletableFuture<Void> closed = SimulatedCluster.member(machine).closed();
        try (Listener listener = SimulatedCluster.member(machine).log().listen(1, 1 << 16)) {
            assertThat(listener).isNotNull();
            cluster.runFor(300_000);
            assertThat(closed).isNotDone();
            cluster.up(away, MemberBootstrap.Intent.RESUME);
            cluster.runUntil(closed::isDone, 20_000, "the member has stopped");
        }
        assertThat(closed).isCompletedExceptionally();
    }

    /** One member of five is permanently lost, and has not been removed. */
    @Test
    void repairFailsWithoutWaitingForALostMemberIfEnoughOthersRespond() {
        SimulatedCluster cluster = cluster(5, NEVER_SCRUBBED);
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        List<SimulatedMachine> others = cluster.othersThan(machine);
        others.forEach(other -> compact(other, COUNT));
        cluster.runFor(1_000);
        cluster.othersThan(machine, cluster.leader()).get(0).kill();
        lose(machine, "line 20 ");
        CompletableFuture<Void> closed = SimulatedCluster.member(machine).closed();
        try (Listener listener = SimulatedCluster.member(machine).log().listen(1, 1 << 16)) {
            assertThat(listener).isNotNull();
            cluster.runUntil(closed::isDone, 20_000, "the member has stopped");
        }
        assertThat(closed).isCompletedExceptionally();
    }

    /** A reader that has closed its listener, or stopped retrying for another reason, no longer needs the entry. */
    @Test
    void unrepairableEntryDoesNotStopTheMemberAfterItsReaderCloses() {
        SimulatedCluster cluster = cluster(1, NEVER_SCRUBBED);
        SimulatedMachine only = cluster.leader();
        lose(only, "line 20 ");
        try (Listener listener = SimulatedCluster.member(only).log().listen(1, 1 << 16)) {
            assertThat(listener).isNotNull();
            cluster.runFor(100);
            assertThat(count(only, MemberEvent.Kind.DAMAGED)).isEqualTo(1);
        }
        cluster.runFor(60_000);
        cluster.await(SimulatedCluster.append(only, "it goes on"));
    }

    private static void flip(SimulatedMachine machine, String line) {
        corrupt(
                machine,
                ".log",
                line,
                (file, bytes) -> machine.disk().flip(file, new String(bytes, ISO_8859_1).indexOf(line), 1));
    }

    /** Each member serves the entries that the other has lost, although neighbouring entries are corrupt. */
    @Test
    void twoMembersRepairTheSameSegmentFromEachOther() {
        SimulatedCluster cluster = cluster(2, SCRUBBED.segmentBytes(16 << 10));
        for (String line : List.of("line 5 ", "line 9 ")) {
            flip(cluster.machines().get(0), line);
        }
        for (String line : List.of("line 7 ", "line 11 ")) {
            flip(cluster.machines().get(1), line);
        }
        for (SimulatedMachine machine : cluster.machines()) {
            awaitRepair(cluster, machine);
        }
        for (SimulatedMachine machine : cluster.machines()) {
            assertThat(texts(cluster, machine)).isEqualTo(lines(COUNT));
        }
    }

    /**
     * A frame's header can be rebuilt from its content. The repair is still reported, because the disk may be failing.
     */
    @Test
    void locallyRepairedFrameHeaderIsReported() {
        SimulatedCluster cluster = cluster(1, SCRUBBED);
        SimulatedMachine only = cluster.leader();
        corrupt(only, ".log", "line 0 ", (file, bytes) -> only.disk().flip(file, 4096, 1));
        awaitRepair(cluster, only);
    }

    @Test
    void unrepairableEntryStopsTheMemberOnlyWhenReadAndNamesTheFile() {
        SimulatedCluster cluster = cluster(1, SCRUBBED);
        SimulatedMachine only = cluster.leader();
        CompletableFuture<Void> closed = SimulatedCluster.member(only).closed();
        lose(only, "line 20 ");
        cluster.runFor(60_000);
        assertThat(count(only, MemberEvent.Kind.DAMAGED)).isEqualTo(1);
        cluster.await(SimulatedCluster.append(only, "it goes on"));

        try (Listener listener = SimulatedCluster.member(only).log().listen(1, 1 << 16)) {
            assertThat(listener).isNotNull();
            cluster.runUntil(closed::isDone, 60_000, "the member has stopped");
        }
        assertThat(closed).isCompletedExceptionally();
        assertThat(closed.handle((done, cause) -> cause).join()).hasMessageContaining(".log is corrupt at offset");
    }

    /** The header is not needed until the member's next start. */
    @Test
    void corruptHeaderOfAnOldSegmentDoesNotStopTheMember() {
        SimulatedCluster cluster = cluster(1, SCRUBBED);
        SimulatedMachine only = cluster.leader();
        corrupt(only, ".log", "line 0 ", (file, bytes) -> only.disk().flip(file, 50, 1));
        cluster.runFor(60_000);
        assertThat(count(only, MemberEvent.Kind.DAMAGED)).isEqualTo(1);
        assertThat(texts(cluster, only)).isEqualTo(lines(COUNT));
    }

    /** All members have compacted beyond the corrupt entry, to different indexes. */
    @Test
    void corruptEntryCoveredByTheSnapshotIsDiscarded() {
        assertCoveredEntryIsDiscarded(false);
    }

    /** The member that is down may never return, and other members may need the later entries. */
    @Test
    void corruptEntryCoveredByTheSnapshotIsDiscardedWhileAPeerIsDown() {
        assertCoveredEntryIsDiscarded(true);
    }

    private static void assertCoveredEntryIsDiscarded(boolean isPeerDown) {
        SimulatedCluster cluster = cluster(3, SCRUBBED.segmentBytes(16 << 10));
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        for (SimulatedMachine other : cluster.othersThan(machine)) {
            long last = SimulatedCluster.member(other).status().appliedIndex();
            cluster.await(SimulatedCluster.member(other).log().compactAsync(last, List.of(new byte[] {1})));
        }
        cluster.await(SimulatedCluster.member(machine).log().compactAsync(30, List.of(new byte[] {1})));
        if (isPeerDown) {
            cluster.othersThan(machine).stream()
                    .filter(other -> !other.equals(cluster.leader()))
                    .forEach(SimulatedMachine::kill);
        }
        String first = lines(COUNT).stream()
                .filter(line -> has(machine, line + " "))
                .findFirst()
                .orElseThrow();
        flip(machine, first + " ");
        awaitRepair(cluster, machine);
        append(cluster, "later", 5);
        assertThat(SimulatedCluster.member(machine).status().vitals().storage().firstIndex())
                .isEqualTo(31);
        cluster.runFor(10_000); // the scrubber must not report the corruption again
        awaitRepair(cluster, machine);

        machine.kill(); // the next process finds the same corruption, and does not need the entry either
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        awaitRepair(cluster, machine);
        cluster.await(SimulatedCluster.append(machine, "it goes on"));
    }

    private static SimulatedCluster withMachines(int members) {
        return withMachines(members, SCRUBBED);
    }

    private static SimulatedCluster withMachines(int members, RaftOptions options) {
        SimulatedCluster cluster = SimulatedCluster.of(
                members,
                1,
                options.machine(SumMachine.TYPE, SumMachine::new).compaction(CompactionPolicy.bySize(4 << 10)));
        add200(cluster);
        return cluster;
    }

    private static void add200(SimulatedCluster cluster) {
        for (int i = 0; i < 200; i++) {
            cluster.await(SumMachine.on(cluster.leader()).submitAsync(1L));
        }
        cluster.runFor(1_000);
    }

    private static void assertSumSurvivesRestart(SimulatedCluster cluster, SimulatedMachine machine) {
        machine.kill();
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        assertSum(cluster, machine, 200);
    }

    private static void assertSum(SimulatedCluster cluster, SimulatedMachine machine, long sum) {
        assertThat(cluster.await(SumMachine.on(machine).readAsync(0L, Consistency.LINEARIZABLE)))
                .isEqualTo(sum);
    }

    @Test
    void stateMachinesReplaceACorruptSnapshotWithANewOne() {
        SimulatedCluster cluster = withMachines(1);
        SimulatedMachine only = cluster.leader();
        flipInSnapshot(only);
        awaitRepair(cluster, only);
        assertSumSurvivesRestart(cluster, only);
    }

    /** No member has the entry, but the state machines have applied it. */
    @Test
    void newSnapshotCoversAnUnrepairableEntry() {
        SimulatedCluster cluster = withMachines(1);
        SimulatedMachine only = cluster.leader();
        corrupt(only, ".log", "", (file, bytes) -> only.disk().loseBlock(file, bytes.length - 1));
        awaitRepair(cluster, only);
    }

    @Test
    void memberThatStartsWithACorruptSnapshotCopiesAPeers() {
        SimulatedCluster cluster = withMachines(3);
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        machine.kill();
        flipInSnapshot(machine);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        awaitRepair(cluster, machine);
        assertSumSurvivesRestart(cluster, machine);
    }

    /** The member's log ends before the other members' snapshots, so one of those replaces the log. */
    @Test
    void laggingMemberWithACorruptSnapshotCatchesUp() {
        SimulatedCluster cluster = withMachines(3);
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        machine.kill();
        add200(cluster);
        flipInSnapshot(machine);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        awaitRepair(cluster, machine);
        assertSum(cluster, machine, 400);
    }

    /**
     * The serving member does not scrub the snapshot. The receiver detects the corruption and restarts the transfer.
     */
    @Test
    void memberThatServesACorruptSnapshotRepairsIt() {
        SimulatedCluster cluster = withMachines(3, NEVER_SCRUBBED);
        SimulatedMachine away = cluster.othersThan(cluster.leader()).get(0);
        away.kill();
        add200(cluster);
        List<SimulatedMachine> others = cluster.othersThan(away);
        others.forEach(CorruptionInUseTest::flipInSnapshot);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        assertSum(cluster, away, 400);
        assertThat(others).anyMatch(machine -> count(machine, MemberEvent.Kind.MENDED) == 1);
    }

    @Test
    void corruptSnapshotOfARawLogIsCopiedFromAPeer() {
        SimulatedCluster cluster = cluster(3, SCRUBBED);
        for (SimulatedMachine machine : cluster.machines()) {
            cluster.await(SimulatedCluster.member(machine).log().compactAsync(50, List.of("events".getBytes(UTF_8))));
        }
        SimulatedMachine machine = cluster.leader();
        flipInSnapshot(machine);
        awaitRepair(cluster, machine);
        assertThat(SimulatedCluster.member(machine).log().snapshot().orElseThrow())
                .containsExactly("events".getBytes(UTF_8));
    }

    /** The source's snapshot is identical to the corrupt one. */
    @Test
    void corruptInstalledSnapshotIsFetchedAgain() {
        SimulatedCluster cluster = cluster(1, SCRUBBED);
        compact(cluster.leader(), 50);
        cluster.runFor(1_000);
        SimulatedMachine joined = cluster.machine();
        cluster.up(joined, MemberBootstrap.Intent.JOIN, cluster.leader());
        flipInSnapshot(joined);
        awaitRepair(cluster, joined);
        assertThat(events(joined)).containsExactly("events");
    }

    /** The application is the first to read the snapshot, and the next scrub may be a day away. */
    @Test
    void readingACorruptSnapshotFailsAndTriggersItsRepair() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        for (SimulatedMachine machine : cluster.machines()) {
            cluster.await(SimulatedCluster.member(machine).log().compactAsync(50, List.of("events".getBytes(UTF_8))));
        }
        SimulatedMachine machine = cluster.leader();
        flipInSnapshot(machine);
        assertThatThrownBy(() -> events(machine)).isInstanceOf(StorageFailedException.class);
        awaitRepair(cluster, machine);
        assertThat(events(machine)).containsExactly("events");
    }

    private static List<String> events(SimulatedMachine machine) {
        try (Snapshot snapshot =
                SimulatedCluster.member(machine).log().snapshot().orElseThrow()) {
            List<String> events = new ArrayList<>();
            snapshot.forEach(event -> events.add(new String(event, UTF_8)));
            return events;
        }
    }

    /**
     * The other members' snapshots end before this log begins. The member also needs the entries in between, and a log
     * can be extended backwards only while it is closed.
     */
    @Test
    void irreplaceableSnapshotFoundAtStartIsRepairedAtTheNextStart() {
        assertRepairedAtNextStart(false);
    }

    /** The application has received an exception, and is waiting for the outcome of the repair. */
    @Test
    void irreplaceableSnapshotFoundByAReadIsRepairedAtTheNextStart() {
        assertRepairedAtNextStart(true);
    }

    private static void assertRepairedAtNextStart(boolean isFoundByApplication) {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        int upTo = 20;
        for (SimulatedMachine each : cluster.machines()) {
            int last = each.equals(machine) ? 50 : upTo++;
            cluster.await(SimulatedCluster.member(each).log().compactAsync(last, List.of("events".getBytes(UTF_8))));
        }
        if (isFoundByApplication) {
            flipInSnapshot(machine);
            assertThatThrownBy(() -> events(machine)).isInstanceOf(StorageFailedException.class);
        } else {
            machine.kill();
            flipInSnapshot(machine);
            cluster.up(machine, MemberBootstrap.Intent.RESUME);
        }
        CompletableFuture<Void> closed = SimulatedCluster.member(machine).closed();
        cluster.runUntil(closed::isDone, 60_000, "the member has stopped");
        assertThat(closed.handle((done, cause) -> cause).join()).hasMessageContaining(".snapshot is corrupt at offset");
        machine.kill();

        List<String> others = cluster.othersThan(machine).stream()
                .map(SimulatedMachine::address)
                .toList();
        assertThat(machine.start(MemberBootstrap.Intent.RESUME, others))
                .isNotNull()
                .matches(MemberBootstrap::isRepairable);
        List<Boolean> outcomes = new ArrayList<>();
        machine.repair(others, failure -> outcomes.add(failure == null));
        cluster.runUntil(() -> !outcomes.isEmpty(), 60_000, "the repair is over");
        assertThat(outcomes).containsExactly(true);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        append(cluster, "later", 1);
        assertThat(SimulatedCluster.member(machine).log().snapshot().orElseThrow())
                .containsExactly("events".getBytes(UTF_8));
        assertThat(SimulatedCluster.member(machine).status().vitals().storage().firstIndex())
                .isIn(21L, 22L);
    }

    @Test
    void snapshotIsUsedAfterTransientCorruption() {
        SimulatedCluster cluster = cluster(1, NEVER_SCRUBBED);
        SimulatedMachine only = cluster.leader();
        cluster.await(SimulatedCluster.member(only).log().compactAsync(50, List.of("events".getBytes(UTF_8))));
        only.kill();
        flipInSnapshot(only);
        cluster.up(only, MemberBootstrap.Intent.RESUME);
        cluster.runFor(100);
        flipInSnapshot(only);
        append(cluster, "later", 1);
        assertThat(SimulatedCluster.member(only).log().snapshot().orElseThrow())
                .containsExactly("events".getBytes(UTF_8));
    }

    @Test
    void snapshotIsServedToAJoinerAfterTransientCorruption() {
        SimulatedCluster cluster = cluster(1, SCRUBBED);
        SimulatedMachine only = cluster.leader();
        compact(only, 50);
        cluster.runFor(1_000);
        flipInSnapshot(only);
        cluster.runUntil(() -> count(only, MemberEvent.Kind.DAMAGED) == 1, 30_000, "the corruption is detected");
        flipInSnapshot(only);
        SimulatedMachine joined = cluster.machine();
        cluster.up(joined, MemberBootstrap.Intent.JOIN, only);
        assertThat(events(joined)).containsExactly("events");
    }

    private static void compact(SimulatedMachine machine, long upTo) {
        SimulatedCluster.member(machine).log().compactAsync(upTo, List.of("events".getBytes(UTF_8)));
    }

    /**
     * The leader can serve neither its compacted entries nor the snapshot that covers them. A third member has them
     * all.
     */
    @Test
    void leaderTransfersLeadershipIfAFollowerNeedsItsIrreplaceableSnapshot() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine away = cluster.othersThan(leader).get(0);
        SimulatedMachine third = cluster.othersThan(leader).get(1);
        away.kill();
        append(cluster, "missed", COUNT);
        cluster.runFor(2_000); // the leader retains no entries for a member that is unresponsive this long
        compact(leader, 100);
        cluster.runFor(1_000);
        compact(leader, 110);
        cluster.runFor(1_000);
        flipInSnapshot(leader);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(
                () -> SimulatedCluster.member(away).status().lastIndex() >= 2 * COUNT,
                60_000,
                "the follower has caught up");
        assertThat(cluster.leader()).isEqualTo(third);
        cluster.await(SimulatedCluster.append(leader, "it goes on"));
    }

    /** The member cannot apply its own removal, and receives no further entries up to the other members' snapshots. */
    @Test
    void aMemberThatIsRemovedWhileItWaitsForASnapshotStops() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        SimulatedMachine leader = cluster.leader();
        SimulatedMachine machine = cluster.othersThan(leader).get(0);
        compact(machine, 50);
        cluster.runFor(1_000);
        machine.kill();
        flipInSnapshot(machine);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        LocalMember member = SimulatedCluster.member(machine);
        cluster.runFor(500);

        cluster.await(SimulatedCluster.member(leader).removeAsync(member.self().id()));
        cluster.runFor(500);
        append(cluster, "later", COUNT);
        compact(leader, 2 * COUNT);

        cluster.runUntil(member.closed()::isDone, 20_000, "the member has stopped");
        assertThatThrownBy(member.closed()::join).hasCauseInstanceOf(RemovedException.class);
    }

    /** While the member waits for entries that no member has, a later snapshot replaces its corrupt one. */
    @Test
    void memberWithCorruptUnappliedEntriesContinuesFromACopiedSnapshot() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        compact(machine, 10);
        cluster.othersThan(machine).forEach(other -> compact(other, COUNT));
        cluster.runFor(1_000);
        restartWithoutAnEntry(cluster, machine);
        corruptAndReadSnapshot(machine);

        append(cluster, "later", 1);
        cluster.runFor(30_000);

        assertThat(SimulatedCluster.member(machine).status().appliedIndex())
                .isEqualTo(SimulatedCluster.member(cluster.leader()).status().lastIndex());
        assertThat(events(machine)).containsExactly("events");
    }

    /** The snapshot covers the first entry of the leader's term. */
    @Test
    void leaderThatContinuesFromACopiedSnapshotAcceptsAppends() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        SimulatedMachine former = cluster.leader();
        SimulatedMachine machine = cluster.othersThan(former).get(0);
        compact(machine, 10);
        cluster.othersThan(machine).forEach(other -> compact(other, COUNT));
        cluster.runFor(1_000);
        restartWithoutAnEntry(cluster, machine);
        cluster.runFor(500);
        cluster.await(SimulatedCluster.member(former)
                .transferLeadershipAsync(SimulatedCluster.member(machine).self().id()));
        cluster.runFor(300);
        cluster.othersThan(machine).forEach(other -> compact(other, lastIndex(other)));
        cluster.runFor(300);
        corruptAndReadSnapshot(machine);
        cluster.runFor(30_000);

        cluster.await(SimulatedCluster.append(former, "it goes on"));

        assertThat(cluster.leader()).isEqualTo(machine);
    }

    /** The restarted member has an outdated commit index, and there is no leader to update it. */
    @Test
    void aSnapshotIsNotCopiedBeforeItIsKnownToBeCommitted() {
        SimulatedCluster cluster = cluster(5, NEVER_SCRUBBED);
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        SimulatedMachine source = cluster.othersThan(cluster.leader()).get(1);
        append(cluster, "later", 1);
        compact(machine, 10);
        compact(source, lastIndex(source));
        cluster.runFor(100);
        List<SimulatedMachine> away = cluster.othersThan(machine, source);
        away.forEach(SimulatedMachine::kill);
        restartWithoutAnEntry(cluster, machine);
        assertThat(SimulatedCluster.member(machine).status().commitIndex()).isLessThan(lastIndex(source));
        corruptAndReadSnapshot(machine);
        cluster.runFor(30_000);

        away.forEach(other -> cluster.up(other, MemberBootstrap.Intent.RESUME));
        cluster.runFor(30_000);

        cluster.await(SimulatedCluster.append(machine, "it goes on"));
        assertThat(events(machine)).containsExactly("events");
    }

    /** An earlier snapshot may replace the corrupt one, and the log must then continue from that snapshot. */
    @Test
    void logIsNotCompactedUpToACorruptSnapshot() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        cluster.othersThan(machine).forEach(other -> compact(other, 10));
        machine.stallLogFor(2_000_000_000L);
        compact(machine, COUNT);
        cluster.runFor(500);
        machine.stallSnapshotsFor(3_000_000_000L);

        corruptAndReadSnapshot(machine);
        awaitRepair(cluster, machine);

        assertThat(SimulatedCluster.member(machine).status().vitals().storage().firstIndex())
                .isEqualTo(1);
    }

    /** The snapshot is corrupted just after its installation. The state machines are too far behind to take another. */
    @Test
    void corruptSnapshotAheadOfTheStateMachinesIsCopiedFromAPeer() {
        SimulatedCluster cluster = withMachines(3, NEVER_SCRUBBED);
        SimulatedMachine machine = cluster.othersThan(cluster.leader()).get(0);
        long before = lastIndex(machine);
        machine.kill();
        cluster.runFor(2_000);
        add200(cluster);
        cluster.whenSnapshotIsInstalled(machine, () -> machine.stallSnapshotsFor(2_000_000_000L));
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(() -> lastIndex(machine) > before, 10_000, "the snapshot is installed");
        cluster.runFor(500);

        corrupt(machine, ".snapshot", "", (file, bytes) -> machine.disk().flip(file, 20, 1));

        awaitRepair(cluster, machine);
        assertSum(cluster, machine, 400);
    }

    private static void restartWithoutAnEntry(SimulatedCluster cluster, SimulatedMachine machine) {
        machine.kill();
        flip(machine, "line 20 ");
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(() -> count(machine, MemberEvent.Kind.DAMAGED) == 1, 5_000, "the member waits for the entry");
    }

    private static void corruptAndReadSnapshot(SimulatedMachine machine) {
        flipInSnapshot(machine);
        assertThatThrownBy(() -> events(machine)).isInstanceOf(StorageFailedException.class);
    }

    private static long lastIndex(SimulatedMachine machine) {
        return SimulatedCluster.member(machine).status().lastIndex();
    }
}
