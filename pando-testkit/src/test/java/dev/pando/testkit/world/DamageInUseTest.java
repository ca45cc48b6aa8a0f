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

/** What members have stored rots while they run: they go on, and it is as it was again. */
@Tag("slow")
final class DamageInUseTest {
    private static final RaftOptions SMALL = Raft.options().segmentBytes(8 << 10);

    /** All that is stored is read once a second or so. */
    private static final RaftOptions SCRUBBED = SMALL.scrubBytesPerSecond(64 << 20);

    private static final RaftOptions NEVER_SCRUBBED = SMALL.scrubBytesPerSecond(0);
    private static final int COUNT = 60;

    private static SimulatedCluster cluster(int members, RaftOptions options) {
        SimulatedCluster cluster = SimulatedCluster.of(members, 1, options);
        append(cluster, "line", COUNT);
        return cluster;
    }

    private static void append(SimulatedCluster cluster, String what, int count) {
        List<CompletableFuture<?>> appends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            appends.add(SimulatedCluster.append(cluster.leader(), what + " " + i + " " + "x".repeat(500)));
        }
        appends.forEach(cluster::await);
        cluster.runFor(100);
    }

    /** Something that is done to a file of a machine that runs. */
    private interface Rot {
        void befall(Path file, byte[] bytes) throws IOException;
    }

    /** Befalls the oldest file of a kind in which something stands. */
    private static void rot(Machine machine, String kind, String content, Rot rot) {
        for (Map.Entry<Path, byte[]> file : machine.disk().files().entrySet()) {
            if (file.getKey().toString().endsWith(kind) && new String(file.getValue(), ISO_8859_1).contains(content)) {
                try {
                    rot.befall(file.getKey(), file.getValue());
                    return;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        throw new AssertionError(content + " is nowhere");
    }

    /** The block that this begins in can't be read any more. */
    private static void lose(Machine machine, String line) {
        rot(machine, ".log", line, (file, bytes) -> machine.disk()
                .loseBlock(file, new String(bytes, ISO_8859_1).indexOf(line)));
    }

    /** The last bit of its content, before the end mark. */
    private static void flipInSnapshot(Machine machine) {
        rot(machine, ".snapshot", "", (file, bytes) -> machine.disk().flip(file, bytes.length - 33, 1));
    }

    private static boolean has(Machine machine, String line) {
        return machine.disk().files().entrySet().stream()
                .anyMatch(file -> file.getKey().toString().endsWith(".log")
                        && new String(file.getValue(), ISO_8859_1).contains(line));
    }

    private static long count(Machine machine, MemberEvent.Kind kind) {
        return SimulatedCluster.member(machine).status().events().stream()
                .filter(event -> event.kind() == kind)
                .count();
    }

    private static void isMended(SimulatedCluster cluster, Machine machine) {
        cluster.runUntil(() -> count(machine, MemberEvent.Kind.MENDED) == 1, 30_000, machine + " has mended its log");
        assertThat(count(machine, MemberEvent.Kind.DAMAGED)).isEqualTo(1);
        assertThat(SimulatedCluster.member(machine).status().vitals().storage().repairs())
                .isEqualTo(1);
    }

    private static List<String> texts(SimulatedCluster cluster, Machine machine) {
        return cluster.readAll(machine).stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8).replaceAll(" x+$", ""))
                .toList();
    }

    private static List<String> lines(int count) {
        return IntStream.range(0, count).mapToObj(i -> "line " + i).toList();
    }

    @Test
    void allOfThreeMembersMendWhatRotsOnTheirDisks() {
        SimulatedCluster cluster = cluster(3, SCRUBBED);
        List<LocalMember> before =
                cluster.machines().stream().map(SimulatedCluster::member).toList();
        for (int i = 0; i < 3; i++) {
            lose(cluster.machines().get(i), "line " + (5 + 15 * i) + " ");
        }
        append(cluster, "later", 1);
        for (Machine machine : cluster.machines()) {
            isMended(cluster, machine);
        }
        for (Machine machine : cluster.machines()) {
            assertThat(texts(cluster, machine)).startsWith("line 0").hasSize(COUNT + 1);
        }
        assertThat(cluster.machines()).map(SimulatedCluster::member).isEqualTo(before);
    }

    @Test
    void aRepairFinishesOverALinkOnWhichOneResponseOutlastsTheTimeout() {
        SimulatedCluster cluster = cluster(3, SCRUBBED);
        cluster.await(SimulatedCluster.append(cluster.leader(), "large " + "x".repeat(200_000)));
        append(cluster, "later", COUNT);
        Machine follower = cluster.othersThan(cluster.leader()).get(0);
        cluster.limitBandwidth(follower, 50 << 10);

        lose(follower, "large ");

        isMended(cluster, follower);
    }

    @Test
    void whoReadsWhatIsDamagedWaitsAndGetsIt() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        lose(machine, "line 20 ");
        assertThat(texts(cluster, machine)).isEqualTo(lines(COUNT));
        isMended(cluster, machine);
    }

    /** A leader has lost what a follower needs that was away: that gets it all the same, in order. */
    @Test
    void aFollowerWaitsForWhatItsLeaderHasLost() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        Machine away = cluster.othersThan(cluster.leader()).get(0);
        away.kill();
        append(cluster, "missed", COUNT);
        List<Machine> others = cluster.othersThan(away);
        others.forEach(Machine::kill); // so that nobody has it in memory
        others.forEach(machine -> cluster.up(machine, MemberBootstrap.Intent.RESUME));
        cluster.await(SimulatedCluster.append(others.get(0), "afterwards"));
        Machine leader = cluster.leader();
        lose(leader, "missed 7 ");

        cluster.up(away, MemberBootstrap.Intent.RESUME);
        cluster.await(SimulatedCluster.append(away, "all is here"));

        isMended(cluster, leader);
        assertThat(cluster.leader()).isEqualTo(leader);
        assertThat(texts(cluster, away)).isEqualTo(texts(cluster, leader)).hasSize(2 * COUNT + 2);
    }

    /** As long as somebody is away who may have it, nobody gives up. */
    @Test
    void whoMayHaveItIsWaitedFor() {
        SimulatedCluster cluster = cluster(2, SCRUBBED);
        Machine leader = cluster.leader();
        Machine other = cluster.othersThan(leader).get(0);
        other.kill();
        lose(leader, "line 20 ");
        cluster.runFor(60_000);
        assertThat(count(leader, MemberEvent.Kind.DAMAGED)).isEqualTo(1);
        cluster.up(other, MemberBootstrap.Intent.RESUME);
        isMended(cluster, leader);
    }

    /** Others have dropped what is damaged here; as long as one of them was away, nobody knew. */
    @Test
    void whoWaitsForWhatNobodyHasHearsOfItSoonAfterAllAreThereAgain() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        List<Machine> others = cluster.othersThan(machine);
        others.forEach(other -> compact(other, COUNT));
        cluster.runFor(1_000);
        Machine away = others.stream()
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
            cluster.runUntil(closed::isDone, 20_000, "it has stopped");
        }
        assertThat(closed).isCompletedExceptionally();
    }

    /** One member of five is gone for good, and nobody has removed it yet. */
    @Test
    void whoIsGoneIsNotWaitedForWhereEnoughOthersAnswer() {
        SimulatedCluster cluster = cluster(5, NEVER_SCRUBBED);
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        List<Machine> others = cluster.othersThan(machine);
        others.forEach(other -> compact(other, COUNT));
        cluster.runFor(1_000);
        cluster.othersThan(machine, cluster.leader()).get(0).kill();
        lose(machine, "line 20 ");
        CompletableFuture<Void> closed = SimulatedCluster.member(machine).closed();
        try (Listener listener = SimulatedCluster.member(machine).log().listen(1, 1 << 16)) {
            assertThat(listener).isNotNull();
            cluster.runUntil(closed::isDone, 20_000, "it has stopped");
        }
        assertThat(closed).isCompletedExceptionally();
    }

    /** Who has closed its listener, or does not ask again for another reason, waits for nothing. */
    @Test
    void whoHasStoppedWaitingStopsNoMember() {
        SimulatedCluster cluster = cluster(1, NEVER_SCRUBBED);
        Machine only = cluster.leader();
        lose(only, "line 20 ");
        try (Listener listener = SimulatedCluster.member(only).log().listen(1, 1 << 16)) {
            assertThat(listener).isNotNull();
            cluster.runFor(100);
            assertThat(count(only, MemberEvent.Kind.DAMAGED)).isEqualTo(1);
        }
        cluster.runFor(60_000);
        cluster.await(SimulatedCluster.append(only, "it goes on"));
    }

    private static void flip(Machine machine, String line) {
        rot(machine, ".log", line, (file, bytes) -> machine.disk()
                .flip(file, new String(bytes, ISO_8859_1).indexOf(line), 1));
    }

    /** Each gives the other what that has lost, though something beside it is damaged here. */
    @Test
    void twoMembersMendTheSameSegment() {
        SimulatedCluster cluster = cluster(2, SCRUBBED.segmentBytes(16 << 10));
        for (String line : List.of("line 5 ", "line 9 ")) {
            flip(cluster.machines().get(0), line);
        }
        for (String line : List.of("line 7 ", "line 11 ")) {
            flip(cluster.machines().get(1), line);
        }
        for (Machine machine : cluster.machines()) {
            isMended(cluster, machine);
        }
        for (Machine machine : cluster.machines()) {
            assertThat(texts(cluster, machine)).isEqualTo(lines(COUNT));
        }
    }

    /** The head of a frame follows from what is in it. It is told all the same: the disk is getting old. */
    @Test
    void whatNeedsNobodyIsToldAsWell() {
        SimulatedCluster cluster = cluster(1, SCRUBBED);
        Machine only = cluster.leader();
        rot(only, ".log", "line 0 ", (file, bytes) -> only.disk().flip(file, 4096, 1));
        isMended(cluster, only);
    }

    @Test
    void whatNobodyHasStopsTheMemberByNameOnceSomebodyNeedsIt() {
        SimulatedCluster cluster = cluster(1, SCRUBBED);
        Machine only = cluster.leader();
        CompletableFuture<Void> closed = SimulatedCluster.member(only).closed();
        lose(only, "line 20 ");
        cluster.runFor(60_000);
        assertThat(count(only, MemberEvent.Kind.DAMAGED)).isEqualTo(1);
        cluster.await(SimulatedCluster.append(only, "it goes on"));

        try (Listener listener = SimulatedCluster.member(only).log().listen(1, 1 << 16)) {
            assertThat(listener).isNotNull();
            cluster.runUntil(closed::isDone, 60_000, "it has stopped");
        }
        assertThat(closed).isCompletedExceptionally();
        assertThat(closed.handle((done, cause) -> cause).join()).hasMessageContaining(".log is corrupt at offset");
    }

    /** Its next start may have to do something about it; the member itself has no use for it. */
    @Test
    void aDamagedHeaderOfAnOldSegmentStopsNobody() {
        SimulatedCluster cluster = cluster(1, SCRUBBED);
        Machine only = cluster.leader();
        rot(only, ".log", "line 0 ", (file, bytes) -> only.disk().flip(file, 50, 1));
        cluster.runFor(60_000);
        assertThat(count(only, MemberEvent.Kind.DAMAGED)).isEqualTo(1);
        assertThat(texts(cluster, only)).isEqualTo(lines(COUNT));
    }

    /** All have dropped the beginning, each up to another entry; what is damaged there nobody needs. */
    @Test
    void whatTheSnapshotStandsForIsNotMissed() {
        isNotMissed(false);
    }

    /** Who is away may be so for ever, and others may need what comes after it. */
    @Test
    void whatTheSnapshotStandsForIsNotWaitedFor() {
        isNotMissed(true);
    }

    private static void isNotMissed(boolean isSomebodyAway) {
        SimulatedCluster cluster = cluster(3, SCRUBBED.segmentBytes(16 << 10));
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        for (Machine other : cluster.othersThan(machine)) {
            long last = SimulatedCluster.member(other).status().appliedIndex();
            cluster.await(SimulatedCluster.member(other).log().compactAsync(last, List.of(new byte[] {1})));
        }
        cluster.await(SimulatedCluster.member(machine).log().compactAsync(30, List.of(new byte[] {1})));
        if (isSomebodyAway) {
            cluster.othersThan(machine).stream()
                    .filter(other -> !other.equals(cluster.leader()))
                    .forEach(Machine::kill);
        }
        String first = lines(COUNT).stream()
                .filter(line -> has(machine, line + " "))
                .findFirst()
                .orElseThrow();
        flip(machine, first + " ");
        isMended(cluster, machine);
        append(cluster, "later", 5);
        assertThat(SimulatedCluster.member(machine).status().vitals().storage().firstIndex())
                .isEqualTo(31);
        cluster.runFor(10_000); // it is not found again and again
        isMended(cluster, machine);

        machine.kill(); // the next process finds it on the disk still, and does without it as well
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        isMended(cluster, machine);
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

    private static void comesBackWithItsSum(SimulatedCluster cluster, Machine machine) {
        machine.kill();
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        hasSum(cluster, machine, 200);
    }

    private static void hasSum(SimulatedCluster cluster, Machine machine, long sum) {
        assertThat(cluster.await(SumMachine.on(machine).readAsync(0L, Consistency.LINEARIZABLE)))
                .isEqualTo(sum);
    }

    @Test
    void machinesTakeAnotherSnapshotInThePlaceOfADamagedOne() {
        SimulatedCluster cluster = withMachines(1);
        Machine only = cluster.leader();
        flipInSnapshot(only);
        isMended(cluster, only);
        comesBackWithItsSum(cluster, only);
    }

    /** Nobody has the entry, but the machines have what it came to. */
    @Test
    void aSnapshotStandsForWhatNobodyHasAnyMore() {
        SimulatedCluster cluster = withMachines(1);
        Machine only = cluster.leader();
        rot(only, ".log", "", (file, bytes) -> only.disk().loseBlock(file, bytes.length - 1));
        isMended(cluster, only);
    }

    /** It was found only when the member started with it. */
    @Test
    void aMemberStartsWithTheSnapshotOfAnotherWhereItsOwnIsDamaged() {
        SimulatedCluster cluster = withMachines(3);
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        machine.kill();
        flipInSnapshot(machine);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        isMended(cluster, machine);
        comesBackWithItsSum(cluster, machine);
    }

    /** Its log ends before what the others' snapshots go up to: it is given one of these in the place of its log. */
    @Test
    void aMemberThatHasMissedMuchStartsThoughItsSnapshotIsDamaged() {
        SimulatedCluster cluster = withMachines(3);
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        machine.kill();
        add200(cluster);
        flipInSnapshot(machine);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        isMended(cluster, machine);
        hasSum(cluster, machine, 400);
    }

    /** Nobody on that member reads it; who gets it finds it damaged, and begins anew. */
    @Test
    void whoGivesADamagedSnapshotFindsOutAsWell() {
        SimulatedCluster cluster = withMachines(3, NEVER_SCRUBBED);
        Machine away = cluster.othersThan(cluster.leader()).get(0);
        away.kill();
        add200(cluster);
        List<Machine> others = cluster.othersThan(away);
        others.forEach(DamageInUseTest::flipInSnapshot);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        hasSum(cluster, away, 400);
        assertThat(others).anyMatch(machine -> count(machine, MemberEvent.Kind.MENDED) == 1);
    }

    @Test
    void aLogOfUsersGetsTheSnapshotOfAnotherMember() {
        SimulatedCluster cluster = cluster(3, SCRUBBED);
        for (Machine machine : cluster.machines()) {
            cluster.await(SimulatedCluster.member(machine).log().compactAsync(50, List.of("events".getBytes(UTF_8))));
        }
        Machine machine = cluster.leader();
        flipInSnapshot(machine);
        isMended(cluster, machine);
        assertThat(SimulatedCluster.member(machine).log().snapshot().orElseThrow())
                .containsExactly("events".getBytes(UTF_8));
    }

    /** It came from there, so it is the very same. */
    @Test
    void whoGotItsSnapshotFromAnotherMemberGetsItOnceMore() {
        SimulatedCluster cluster = cluster(1, SCRUBBED);
        compact(cluster.leader(), 50);
        cluster.runFor(1_000);
        Machine joined = cluster.machine();
        cluster.up(joined, MemberBootstrap.Intent.JOIN, cluster.leader());
        flipInSnapshot(joined);
        isMended(cluster, joined);
        assertThat(events(joined)).containsExactly("events");
    }

    /** Nobody else has read it, and its next turn may be a day away. */
    @Test
    void aProgramThatComesUponADamagedSnapshotHearsWhenThereIsAnother() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        for (Machine machine : cluster.machines()) {
            cluster.await(SimulatedCluster.member(machine).log().compactAsync(50, List.of("events".getBytes(UTF_8))));
        }
        Machine machine = cluster.leader();
        flipInSnapshot(machine);
        assertThatThrownBy(() -> events(machine)).isInstanceOf(StorageFailedException.class);
        isMended(cluster, machine);
        assertThat(events(machine)).containsExactly("events");
    }

    private static List<String> events(Machine machine) {
        try (Snapshot snapshot =
                SimulatedCluster.member(machine).log().snapshot().orElseThrow()) {
            List<String> events = new ArrayList<>();
            snapshot.forEach(event -> events.add(new String(event, UTF_8)));
            return events;
        }
    }

    /** Those of the others end before this log begins: it needs what came after them, too, and only a log that does not run can begin earlier. */
    @Test
    void aMemberWhoseSnapshotNoOtherCanReplaceIsMendedWhenItStartsAgain() {
        isMendedByAnotherStart(false);
    }

    /** The program has got an exception, and waits to hear of it. */
    @Test
    void aProgramHearsThatNoOtherCanReplaceTheSnapshotThatItNeeds() {
        isMendedByAnotherStart(true);
    }

    private static void isMendedByAnotherStart(boolean isFoundByProgram) {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        int upTo = 20;
        for (Machine each : cluster.machines()) {
            int last = each.equals(machine) ? 50 : upTo++;
            cluster.await(SimulatedCluster.member(each).log().compactAsync(last, List.of("events".getBytes(UTF_8))));
        }
        if (isFoundByProgram) {
            flipInSnapshot(machine);
            assertThatThrownBy(() -> events(machine)).isInstanceOf(StorageFailedException.class);
        } else {
            machine.kill();
            flipInSnapshot(machine);
            cluster.up(machine, MemberBootstrap.Intent.RESUME);
        }
        CompletableFuture<Void> closed = SimulatedCluster.member(machine).closed();
        cluster.runUntil(closed::isDone, 60_000, "it has stopped");
        assertThat(closed.handle((done, cause) -> cause).join()).hasMessageContaining(".snapshot is corrupt at offset");
        machine.kill();

        List<String> others =
                cluster.othersThan(machine).stream().map(Machine::address).toList();
        assertThat(machine.start(MemberBootstrap.Intent.RESUME, others))
                .isNotNull()
                .matches(MemberBootstrap::isRepairable);
        List<Boolean> ends = new ArrayList<>();
        machine.repair(others, failure -> ends.add(failure == null));
        cluster.runUntil(() -> !ends.isEmpty(), 60_000, "the repair is over");
        assertThat(ends).containsExactly(true);
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        append(cluster, "later", 1);
        assertThat(SimulatedCluster.member(machine).log().snapshot().orElseThrow())
                .containsExactly("events".getBytes(UTF_8));
        assertThat(SimulatedCluster.member(machine).status().vitals().storage().firstIndex())
                .isIn(21L, 22L);
    }

    /** It was not the disk, or not for long. */
    @Test
    void aSnapshotThatCanBeReadAfterAllIsUsed() {
        SimulatedCluster cluster = cluster(1, NEVER_SCRUBBED);
        Machine only = cluster.leader();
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

    /** The same, where nobody on that member needs it. */
    @Test
    void aSnapshotThatCanBeReadAfterAllIsGivenToOthers() {
        SimulatedCluster cluster = cluster(1, SCRUBBED);
        Machine only = cluster.leader();
        compact(only, 50);
        cluster.runFor(1_000);
        flipInSnapshot(only);
        cluster.runUntil(() -> count(only, MemberEvent.Kind.DAMAGED) == 1, 30_000, "it is found");
        flipInSnapshot(only);
        Machine joined = cluster.machine();
        cluster.up(joined, MemberBootstrap.Intent.JOIN, only);
        assertThat(events(joined)).containsExactly("events");
    }

    private static void compact(Machine machine, long upTo) {
        SimulatedCluster.member(machine).log().compactAsync(upTo, List.of("events".getBytes(UTF_8)));
    }

    /** A leader can't give what it has dropped, nor the snapshot that stands for it. Another one, which has all of it, takes over. */
    @Test
    void whoNeedsASnapshotThatNobodyCanReplaceIsNotLeftWaiting() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        Machine leader = cluster.leader();
        Machine away = cluster.othersThan(leader).get(0);
        Machine third = cluster.othersThan(leader).get(1);
        away.kill();
        append(cluster, "missed", COUNT);
        cluster.runFor(2_000); // the leader keeps nothing for whom it has not heard of so long
        compact(leader, 100);
        cluster.runFor(1_000);
        compact(leader, 110);
        cluster.runFor(1_000);
        flipInSnapshot(leader);
        cluster.up(away, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(
                () -> SimulatedCluster.member(away).status().lastIndex() >= 2 * COUNT, 60_000, "it has what it missed");
        assertThat(cluster.leader()).isEqualTo(third);
        cluster.await(SimulatedCluster.append(leader, "it goes on"));
    }

    /** It can't apply the entry that removes it, and is sent no more of the log up to the others' snapshots. */
    @Test
    void aMemberThatIsRemovedWhileItWaitsForASnapshotStops() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        Machine leader = cluster.leader();
        Machine machine = cluster.othersThan(leader).get(0);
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

        cluster.runUntil(member.closed()::isDone, 20_000, "it has stopped");
        assertThatThrownBy(member.closed()::join).hasCauseInstanceOf(RemovedException.class);
    }

    /** It waits for entries that nobody has, and meanwhile gets a later snapshot for its damaged one. */
    @Test
    void whoGivesUpEntriesThatItHasNotAppliedGoesOnFromTheSnapshot() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        compact(machine, 10);
        cluster.othersThan(machine).forEach(other -> compact(other, COUNT));
        cluster.runFor(1_000);
        restartWithoutAnEntry(cluster, machine);
        findSnapshotDamaged(machine);

        append(cluster, "later", 1);
        cluster.runFor(30_000);

        assertThat(SimulatedCluster.member(machine).status().appliedIndex())
                .isEqualTo(SimulatedCluster.member(cluster.leader()).status().lastIndex());
        assertThat(events(machine)).containsExactly("events");
    }

    /** The entry that began its term is among those that it gives up. */
    @Test
    void aLeaderThatGoesOnFromASnapshotTakesAppends() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        Machine former = cluster.leader();
        Machine machine = cluster.othersThan(former).get(0);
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
        findSnapshotDamaged(machine);
        cluster.runFor(30_000);

        cluster.await(SimulatedCluster.append(former, "it goes on"));

        assertThat(cluster.leader()).isEqualTo(machine);
    }

    /** It has forgotten how far its log is committed, and there is no leader to tell it. */
    @Test
    void aSnapshotIsNotCopiedBeforeItIsKnownToBeCommitted() {
        SimulatedCluster cluster = cluster(5, NEVER_SCRUBBED);
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        Machine giver = cluster.othersThan(cluster.leader()).get(1);
        append(cluster, "later", 1);
        compact(machine, 10);
        compact(giver, lastIndex(giver));
        cluster.runFor(100);
        List<Machine> away = cluster.othersThan(machine, giver);
        away.forEach(Machine::kill);
        restartWithoutAnEntry(cluster, machine);
        assertThat(SimulatedCluster.member(machine).status().commitIndex()).isLessThan(lastIndex(giver));
        findSnapshotDamaged(machine);
        cluster.runFor(30_000);

        away.forEach(other -> cluster.up(other, MemberBootstrap.Intent.RESUME));
        cluster.runFor(30_000);

        cluster.await(SimulatedCluster.append(machine, "it goes on"));
        assertThat(events(machine)).containsExactly("events");
    }

    /** An earlier one may be on its way to take its place, from which the log has to go on. */
    @Test
    void nothingIsDroppedForASnapshotThatIsDamaged() {
        SimulatedCluster cluster = cluster(3, NEVER_SCRUBBED);
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        cluster.othersThan(machine).forEach(other -> compact(other, 10));
        machine.stallLogFor(2_000_000_000L);
        compact(machine, COUNT);
        cluster.runFor(500);
        machine.stallSnapshotsFor(3_000_000_000L);

        findSnapshotDamaged(machine);
        isMended(cluster, machine);

        assertThat(SimulatedCluster.member(machine).status().vitals().storage().firstIndex())
                .isEqualTo(1);
    }

    /** It rots as soon as it has come. What the machines could take is of no use: they are not that far. */
    @Test
    void aSnapshotThatTheMachinesHaveNotReachedIsCopied() {
        SimulatedCluster cluster = withMachines(3, NEVER_SCRUBBED);
        Machine machine = cluster.othersThan(cluster.leader()).get(0);
        long before = lastIndex(machine);
        machine.kill();
        cluster.runFor(2_000);
        add200(cluster);
        cluster.whenSnapshotIsInstalled(machine, () -> machine.stallSnapshotsFor(2_000_000_000L));
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(() -> lastIndex(machine) > before, 10_000, "the snapshot has come");
        cluster.runFor(500);

        rot(machine, ".snapshot", "", (file, bytes) -> machine.disk().flip(file, 20, 1));

        isMended(cluster, machine);
        hasSum(cluster, machine, 400);
    }

    private static void restartWithoutAnEntry(SimulatedCluster cluster, Machine machine) {
        machine.kill();
        flip(machine, "line 20 ");
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        cluster.runUntil(() -> count(machine, MemberEvent.Kind.DAMAGED) == 1, 5_000, "it waits for the entry");
    }

    private static void findSnapshotDamaged(Machine machine) {
        flipInSnapshot(machine);
        assertThatThrownBy(() -> events(machine)).isInstanceOf(StorageFailedException.class);
    }

    private static long lastIndex(Machine machine) {
        return SimulatedCluster.member(machine).status().lastIndex();
    }
}
