package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.append;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pando.ClosedException;
import dev.pando.CompactedException;
import dev.pando.CompactionPolicy;
import dev.pando.Consistency;
import dev.pando.Entry;
import dev.pando.NoLeaderException;
import dev.pando.Projection;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Snapshot;
import dev.pando.Sync;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Projections in a cluster, in virtual time. */
@Tag("slow")
final class ProjectedClusterTest {
    private static final RaftOptions SMALL = Raft.options().segmentBytes(8 << 10);

    private final RuntimeException bug = new IllegalStateException("a bug");
    private final List<String> written = new ArrayList<>();
    private SimulatedCluster cluster;
    private String failingMethod = "";

    /** The lines since the last "clear". */
    private final class Lines implements Projection.State {
        private final List<String> lines = new ArrayList<>();

        List<String> copy() {
            return List.copyOf(lines);
        }

        @Override
        public void apply(Entry entry) {
            enter("apply");
            String line = new String(entry.payload(), UTF_8).strip();
            if (line.equals("clear")) {
                lines.clear();
            } else {
                lines.add(line);
            }
        }

        @Override
        public List<byte[]> snapshot() {
            enter("snapshot");
            return lines.stream().map(line -> line.getBytes(UTF_8)).toList();
        }

        @Override
        public void restore(byte[] event) {
            enter("restore");
            lines.add(new String(event, UTF_8));
        }

        private void enter(String method) {
            if (method.equals(failingMethod)) {
                throw bug;
            }
        }
    }

    private Projection<Lines> project(SimulatedMachine machine) {
        return member(machine).log().project(Lines::new);
    }

    private static CompletableFuture<List<String>> read(Projection<Lines> projection) {
        return projection.readAsync(Lines::copy, Consistency.LINEARIZABLE);
    }

    private void write(SimulatedMachine via, int count) {
        for (int i = 0; i < count; i++) {
            String line = "line" + written.size();
            cluster.await(append(via, line + " ".repeat(2_000)));
            written.add(line);
        }
    }

    private static long snapshotIndex(SimulatedMachine machine) {
        try (Snapshot snapshot = member(machine).log().snapshot().orElse(null)) {
            return snapshot == null ? 0 : snapshot.index();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void everyReadSeesEveryAppendOnceThroughCrashesAndCompactions(long seed) {
        cluster = SimulatedCluster.of(3, seed, SMALL.compaction(CompactionPolicy.bySize(10_000)));
        List<Projection<Lines>> projections = new ArrayList<>();
        cluster.machines().forEach(machine -> projections.add(project(machine)));
        for (int round = 0; round < 6; round++) {
            int position = cluster.random().nextInt(3);
            SimulatedMachine victim = cluster.machines().get(position);
            write(victim, cluster.random().nextInt(8));
            victim.crash();
            write(cluster.othersThan(victim).get(0), cluster.random().nextInt(25));
            cluster.up(victim, MemberBootstrap.Intent.RESUME);
            projections.set(position, project(victim));
            for (Projection<Lines> projection : projections) {
                assertThat(cluster.await(read(projection))).isEqualTo(written);
            }
        }
        assertThat(cluster.machines()).allMatch(machine -> member(machine).log().firstIndex() > 1);
    }

    /** Makes a member that has applied some lines fetch the snapshot of an empty state. */
    private void overtake(SimulatedMachine lagging, Projection<Lines> projection) {
        write(lagging, 3);
        assertThat(cluster.await(read(projection))).hasSize(3);
        cluster.cutOff(lagging, cluster.othersThan(lagging));
        write(cluster.leader(), 20);
        cluster.await(append(cluster.leader(), "clear"));
        cluster.runFor(5_000);
        for (SimulatedMachine other : cluster.othersThan(lagging)) {
            cluster.await(project(other).compactAsync());
            cluster.network().breakConnections(lagging.host(), other.host()); // drops the entries in flight
        }
        cluster.network().healAll();
    }

    @Test
    void theSnapshotOfAnEmptyStateReplacesTheOldState() {
        cluster = SimulatedCluster.of(3, 1, SMALL);
        SimulatedMachine lagging = cluster.othersThan(cluster.leader()).get(0);
        Projection<Lines> projection = project(lagging);
        overtake(lagging, projection);

        assertThat(cluster.await(read(projection))).isEmpty();
        assertThat(cluster.sources(lagging)).isNotEmpty();
        cluster.await(member(lagging).sync().awaitAsync(snapshotIndex(lagging)));
    }

    @Test
    void aFactoryThatReturnsTheOldStateStopsTheProjection() {
        cluster = SimulatedCluster.of(3, 1, SMALL);
        SimulatedMachine lagging = cluster.othersThan(cluster.leader()).get(0);
        Lines shared = new Lines();
        Projection<Lines> projection = member(lagging).log().project(() -> shared);
        overtake(lagging, projection);

        assertThat(cluster.failureOf(read(projection))).hasMessageContaining("new, empty state");
    }

    @Test
    void entriesOfOtherKindsAdvanceSyncAndAreNotApplied() {
        cluster = SimulatedCluster.of(2, 1, SMALL);
        Projection<Lines> projection = project(cluster.leader());
        Sync sync = member(cluster.leader()).sync();

        cluster.await(sync.barrierAsync().thenCompose(sync::awaitAsync));
        assertThat(cluster.await(read(projection))).isEmpty();
    }

    @Test
    void entriesThatRetentionHasDeletedAreNotSkipped() {
        cluster = SimulatedCluster.of(1, 1, SMALL.retainBytes(64 << 10));
        SimulatedMachine only = cluster.leader();
        write(only, 50);
        cluster.runFor(2_000);
        cluster.restart(only, options -> SMALL.dataDir(options.dataDir()));

        assertThat(cluster.failureOf(read(project(only)))).hasCauseInstanceOf(CompactedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "restore"})
    void aFailureReachesAllWaitersAndANewProjectionRecovers(String method) {
        cluster = SimulatedCluster.of(1, 1, SMALL);
        SimulatedMachine only = cluster.leader();
        write(only, 2);
        try (Projection<Lines> first = project(only)) {
            cluster.await(first.compactAsync());
        }
        write(only, 2);
        long last = member(only).log().committed();
        Sync sync = member(only).sync();
        failingMethod = method;
        Projection<Lines> failing = project(only);
        List<CompletableFuture<?>> waiters = new ArrayList<>(List.of(read(failing), sync.awaitAsync(last)));

        assertThat(cluster.failureOf(failing.closed())).isSameAs(bug);
        waiters.addAll(List.of(read(failing), sync.awaitAsync(last), failing.compactAsync()));
        for (CompletableFuture<?> waiter : waiters) {
            assertThat(cluster.failureOf(waiter))
                    .isInstanceOf(ClosedException.class)
                    .hasCause(bug);
        }

        failingMethod = "";
        Projection<Lines> fixed = project(only);
        cluster.await(sync.awaitAsync(last));
        assertThat(cluster.await(read(fixed))).isEqualTo(written);
    }

    @Test
    void aSecondProjectionNeedsTheFirstClosedAndDoesNotTrustItsProgress() {
        cluster = SimulatedCluster.of(1, 1, SMALL);
        SimulatedMachine only = cluster.leader();
        Projection<Lines> first = project(only);
        write(only, 5);
        cluster.await(read(first));
        assertThatIllegalStateException().isThrownBy(() -> project(only));

        first.close();
        CompletableFuture<List<String>> local = project(only).readAsync(Lines::copy, Consistency.LOCAL);
        assertThat(cluster.await(local)).isEqualTo(written);
    }

    @Test
    void anIdleLogIsCompactedByAgeAndAFailedCompactionIsRetried() {
        cluster = SimulatedCluster.of(
                1, 1, SMALL.compaction(CompactionPolicy.never().orAfter(Duration.ofSeconds(10))));
        SimulatedMachine only = cluster.leader();
        Projection<Lines> projection = project(only);
        write(only, 2);
        cluster.runFor(8_000);
        failingMethod = "snapshot";
        cluster.runFor(8_000);
        assertThat(cluster.failureOf(projection.compactAsync())).isSameAs(bug);
        assertThat(snapshotIndex(only)).isZero();

        failingMethod = "";
        cluster.runFor(30_000);
        assertThat(snapshotIndex(only)).isEqualTo(member(only).log().committed());
    }

    @Test
    void withoutALeaderOnlyLocalReadsSucceed() {
        cluster = SimulatedCluster.of(3, 1, SMALL.appendTimeout(Duration.ofSeconds(3)));
        SimulatedMachine isolated = cluster.leader();
        Projection<Lines> projection = project(isolated);
        write(isolated, 2);
        cluster.cutOff(isolated, cluster.othersThan(isolated));

        assertThat(cluster.failureOf(read(projection))).isInstanceOf(NoLeaderException.class);
        CompletableFuture<List<String>> local = projection.readAsync(Lines::copy, Consistency.LOCAL);
        assertThat(cluster.await(local)).isEqualTo(written);
    }

    @Test
    void aCorruptSnapshotIsRestoredAfterItsRepair() throws IOException {
        cluster = SimulatedCluster.of(3, 1, SMALL);
        write(cluster.leader(), 20);
        cluster.runFor(1_000);
        for (SimulatedMachine machine : cluster.machines()) {
            try (Projection<Lines> projection = project(machine)) {
                cluster.await(projection.compactAsync());
            }
        }
        SimulatedMachine corrupt = cluster.othersThan(cluster.leader()).get(0);
        for (Map.Entry<Path, byte[]> file : corrupt.disk().files().entrySet()) {
            if (file.getKey().toString().endsWith(".snapshot")) {
                corrupt.disk().flip(file.getKey(), file.getValue().length - 33, 1);
            }
        }

        assertThat(cluster.await(read(project(corrupt)))).isEqualTo(written);
        assertThat(member(corrupt).status().vitals().storage().repairs()).isEqualTo(1);
    }
}
