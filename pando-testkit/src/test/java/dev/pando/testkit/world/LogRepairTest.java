package dev.pando.testkit.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Entry;
import dev.pando.RaftException;
import dev.pando.RemovedException;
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
import org.junit.jupiter.api.Test;

/** A member comes back whose log has rotted, and the others don't have what stood there, but something else. */
final class LogRepairTest {
    private final SimulatedCluster cluster = SimulatedCluster.of(3, 1);
    private final Machine leader = cluster.leader();
    private final Machine away = cluster.othersThan(leader).get(0);
    private final MemberId awayId = SimulatedCluster.member(away).self().id();

    private void append(Machine machine, String what, int count) {
        List<CompletableFuture<?>> appends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            appends.add(SimulatedCluster.append(machine, what + " " + i + " " + "x".repeat(2_000)));
        }
        appends.forEach(cluster::await);
    }

    /** The block that the first such payload begins in can't be read any more: of those in the newest segment that has one. */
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
        throw new AssertionError(payload + " is nowhere");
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

    /** Refused at first, then repaired, then started. */
    private void comesBack(Machine machine) {
        assertThat(repaired(machine)).isNull();
        cluster.up(machine, MemberBootstrap.Intent.RESUME);
        append(machine, "afterwards", 1);
    }

    /** Why its log was not repaired; null if it was. */
    private @Nullable Throwable repaired(Machine machine) {
        List<String> others =
                cluster.othersThan(machine).stream().map(Machine::address).toList();
        RaftException refusal = machine.start(MemberBootstrap.Intent.RESUME, others);
        assertThat(refusal).isNotNull().matches(MemberBootstrap::isRepairable);
        List<@Nullable Throwable> ends = new ArrayList<>();
        machine.repair(others, ends::add);
        cluster.runUntil(() -> !ends.isEmpty(), 60_000, "the repair is over");
        return ends.get(0);
    }

    private void othersDropWhatIsDamaged() {
        append(leader, "later", 100);
        for (Machine machine : cluster.othersThan(away)) {
            long last = SimulatedCluster.member(machine).status().appliedIndex();
            cluster.await(SimulatedCluster.member(machine).log().compactAsync(last, List.of(new byte[] {1})));
        }
    }

    private void isAwayAndDamaged() {
        append(leader, "first", 20);
        away.kill();
        lose(away.disk(), "first 7 ");
        cluster.runFor(2_000); // the leader keeps nothing for whom it has not heard of so long
    }

    @Test
    void whatTheOthersHaveDroppedTheirSnapshotStandsFor() {
        isAwayAndDamaged();
        othersDropWhatIsDamaged();
        comesBack(away);
        assertThat(SimulatedCluster.member(away).log().snapshot()).isPresent();
    }

    @Test
    void whoWasRemovedMeanwhileHearsOfIt() {
        isAwayAndDamaged();
        cluster.await(SimulatedCluster.member(leader).removeAsync(awayId));
        othersDropWhatIsDamaged(); // but for what may have to be sent to it
        othersDropWhatIsDamaged();
        assertThat(repaired(away)).isInstanceOf(RemovedException.class);
        assertThat(away.start(MemberBootstrap.Intent.RESUME, List.of()))
                .hasMessageContaining("was removed from its cluster");
    }

    /** A leader that was cut off has appended what was never committed, over several segments; it is damaged near its end. */
    @Test
    void aLogThatPartsFromTheOthersLongBeforeItsDamageBecomesTheirs() throws IOException {
        append(leader, "first", 20);
        Machine former = leader;
        cluster.cutOff(former, cluster.othersThan(former));
        for (int i = 0; i < 200; i++) {
            CompletableFuture<?> unused = SimulatedCluster.append(former, "never " + i + " " + "x".repeat(2_000));
        }
        cluster.runFor(300);
        former.kill();
        loseEnd(former.disk());
        cluster.network().healAll();
        append(away, "later", 5);
        former.setHeapBytes(40_000); // less than its log: what takes its place comes in parts
        comesBack(former);
        assertThat(texts(former)).isEqualTo(texts(away)).hasSize(26).noneMatch(text -> text.startsWith("never"));
    }

    /** What has to be put back at once may be more than the process has room for. A snapshot that stands for it is not. */
    @Test
    void whatIsTooMuchASnapshotStandsForOnceOneIsThere() {
        isAwayAndDamaged();
        away.setHeapBytes(6_000);
        assertThat(repaired(away)).hasMessageContaining("exceed the 1 KiB that this process can repair at once");
        othersDropWhatIsDamaged();
        comesBack(away);
        assertThat(SimulatedCluster.member(away).log().snapshot()).isPresent();
    }

    private List<String> texts(Machine machine) {
        return cluster.readAll(machine).stream()
                .filter(entry -> entry.kind() == Entry.Kind.DATA)
                .map(entry -> new String(entry.payload(), UTF_8))
                .toList();
    }
}
