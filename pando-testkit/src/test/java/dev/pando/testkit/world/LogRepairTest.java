package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.RaftException;
import dev.pando.RemovedException;
import dev.pando.Snapshot;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import dev.pando.storage.Disk;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member restarts with corrupt entries that the other members have compacted or never had. */
@Tag("extended")
final class LogRepairTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final SimulatedMachine leader = cluster.leader();
    private final SimulatedMachine away = cluster.othersThan(leader).get(0);
    private final MemberId awayId = SimulatedCluster.member(away).self().id();

    private void append(SimulatedMachine machine, String prefix, int count) {
        List<CompletableFuture<?>> appends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            appends.add(SimulatedCluster.append(machine, prefix + " " + i + " " + "x".repeat(2_000)));
        }
        appends.forEach(cluster::await);
    }

    /** Makes the block unreadable in which the payload first occurs, in the newest segment that contains it. */
    private static void lose(MemoryDisk disk, String payload) {
        for (Map.Entry<Path, byte[]> file : disk.files().descendingMap().entrySet()) {
            int at = new String(file.getValue(), ISO_8859_1).indexOf(payload);
            if (at >= 0 && file.getKey().toString().endsWith(".log")) {
                try {
                    disk.loseBlock(file.getKey(), at);
                    return;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        throw new AssertionError(payload + " is in no segment");
    }

    /** Makes all frames of the newest segment unreadable, so that the end of the log is unknown. */
    private static void loseEnd(MemoryDisk disk) throws IOException {
        Path newest = disk.files().descendingKeySet().stream()
                .filter(path -> path.toString().endsWith(".log"))
                .findFirst()
                .orElseThrow();
        int end = new String(disk.bytes(newest), ISO_8859_1).lastIndexOf("xxx");
        for (int at = Disk.BLOCK_BYTES; at <= end; at += Disk.BLOCK_BYTES) {
            disk.loseBlock(newest, at);
        }
    }

    /** Repairs the member's log, resumes the member and appends through it. */
    private void repairAndResume(SimulatedMachine machine) {
        assertThat(tryRepair(machine)).isNull();
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        append(machine, "afterwards", 1);
    }

    /** Asserts that the start fails, and runs a repair. Returns the repair's failure, or null. */
    private @Nullable Throwable tryRepair(SimulatedMachine machine) {
        List<String> others = cluster.othersThan(machine).stream()
                .map(SimulatedMachine::address)
                .toList();
        RaftException rejection = machine.start(MemberBootstrap.Intent.RESUME, others);
        assertThat(rejection).isNotNull().matches(MemberBootstrap::isRepairable);
        List<@Nullable Throwable> outcomes = new ArrayList<>();
        machine.repair(others, outcomes::add);
        cluster.runUntil(() -> !outcomes.isEmpty(), 60_000, "the repair is over");
        return outcomes.get(0);
    }

    private void compactOnOtherMembers() {
        append(leader, "later", 100);
        for (SimulatedMachine machine : cluster.othersThan(away)) {
            long last = SimulatedCluster.member(machine).status().appliedIndex();
            cluster.await(SimulatedCluster.member(machine).log().compactAsync(last, List.of(new byte[] {1})));
        }
    }

    private void killAndCorruptFollower() {
        append(leader, "first", 20);
        away.kill();
        lose(away.disk(), "first 7 ");
        cluster.runFor(2_000); // the leader retains no entries for a member that is unresponsive this long
    }

    @Test
    void corruptEntriesThatPeersHaveCompactedAreReplacedByASnapshot() {
        killAndCorruptFollower();
        compactOnOtherMembers();
        long compacted = SimulatedCluster.member(leader).log().firstIndex() - 1;
        repairAndResume(away);
        try (Snapshot snapshot = SimulatedCluster.member(away).log().snapshot().orElseThrow()) {
            assertThat(snapshot.index()).isGreaterThanOrEqualTo(compacted);
            assertThat(snapshot).containsExactly(new byte[] {1});
        }
    }

    @Test
    void repairOfARemovedMemberReportsTheRemoval() {
        killAndCorruptFollower();
        cluster.await(SimulatedCluster.member(leader).removeAsync(awayId));
        compactOnOtherMembers(); // still retains the entries that the removed member may need
        compactOnOtherMembers();
        assertThat(tryRepair(away)).isInstanceOf(RemovedException.class);
        assertThat(away.start(MemberBootstrap.Intent.RESUME, List.of()))
                .hasMessageContaining("was removed from its cluster");
    }

    /** A partitioned leader has appended several segments of uncommitted entries, and the end of its log is corrupt. */
    @Test
    void logThatDivergesLongBeforeItsCorruptionIsReplacedByThePeersLog() throws IOException {
        append(leader, "first", 20);
        SimulatedMachine former = leader;
        cluster.cutOff(former, cluster.othersThan(former));
        for (int i = 0; i < 200; i++) {
            CompletableFuture<?> unused = SimulatedCluster.append(former, "never " + i + " " + "x".repeat(2_000));
        }
        cluster.runFor(300);
        former.kill();
        loseEnd(former.disk());
        cluster.network().healAll();
        append(away, "later", 5);
        former.setHeapBytes(40_000); // less than the log, so the replacement arrives in parts
        repairAndResume(former);
        assertThat(texts(former)).isEqualTo(texts(away)).hasSize(26).noneMatch(text -> text.startsWith("never"));
    }

    /** The entries to repair at once may exceed the heap. A snapshot that covers them has no such limit. */
    @Test
    void repairTooLargeForTheHeapSucceedsOnceASnapshotCoversIt() {
        killAndCorruptFollower();
        away.setHeapBytes(6_000);
        assertThat(tryRepair(away)).hasMessageContaining("exceed the 1 KiB that this process can repair at once");
        compactOnOtherMembers();
        repairAndResume(away);
        assertThat(SimulatedCluster.member(away).log().snapshot()).isPresent();
    }

    private List<String> texts(SimulatedMachine machine) {
        return cluster.readAll(machine).stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8))
                .toList();
    }
}
