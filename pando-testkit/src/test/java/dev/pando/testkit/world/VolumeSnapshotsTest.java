package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.append;
import static dev.pando.testkit.world.SimulatedCluster.member;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Recovery;
import dev.pando.core.configuration.ProtocolLevel;
import dev.pando.internal.FailureCause;
import dev.pando.runtime.bootstrap.MemberBootstrap.Intent;
import dev.pando.runtime.offline.DuplicateOverride;
import dev.pando.runtime.offline.LocalRecovery;
import dev.pando.storage.directory.Admission;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All members are restored from volume snapshots, of which one is newer than the others. */
@Tag("slow")
final class VolumeSnapshotsTest implements SimulatedMachine.Owner {
    private final SimulatedCluster cluster = SimulatedCluster.of(2, 1);
    private final List<SimulatedMachine> older = cluster.othersThan();
    private final SimulatedMachine newest = cluster.machine(this);
    private @Nullable Throwable stopCause;

    enum Kind {
        VOTER,
        READ_REPLICA,
        WITNESS
    }

    @Override
    public void stopped(SimulatedMachine machine, @Nullable Throwable cause) {
        stopCause = cause;
    }

    private void join(Kind kind) {
        newest.setWitness(kind == Kind.WITNESS);
        Admission admission = new Admission(List.of(cluster.leader().address()), kind == Kind.READ_REPLICA, null);
        assertThat(newest.start(Intent.JOIN, admission)).isNull();
        cluster.runUntil(newest::isReady, 20_000, "the third member has joined");
        cluster.runFor(2_000);
    }

    /** Takes the older snapshots, lets the cluster go on, and then restores all volumes. */
    private void restoreAfter(Runnable betweenSnapshots) throws IOException {
        List<SavedDirectory> snapshots = older.stream().map(SavedDirectory::of).toList();
        write("between the snapshots", 20);
        betweenSnapshots.run();
        cluster.runFor(1_000);
        newest.crash();
        for (int i = 0; i < older.size(); i++) {
            older.get(i).crash();
            snapshots.get(i).putOn(older.get(i));
        }
    }

    private void write(String payload, int times) {
        for (int i = 0; i < times; i++) {
            cluster.await(append(older.get(0), payload));
        }
    }

    private void start(SimulatedMachine machine) {
        assertThat(machine.start(Intent.RESUME, List.of())).isNull();
    }

    private List<String> payloads(SimulatedMachine machine) {
        return cluster.readAll(machine).stream()
                .map(entry -> new String(entry.payload(), UTF_8))
                .toList();
    }

    private void assertNewestStopsAndOthersGoOn() {
        start(newest);
        cluster.runUntil(() -> stopCause != null, 20_000, "the member with the other history stops");
        assertThat(stopCause).hasMessageContainingAll("second history", "The data is kept", "pando recover");
        assertThat(FailureCause.is(stopCause, FailureCause.Kind.SECOND_HISTORY)).isTrue();
        write("later", 1);
        assertThat(payloads(older.get(0))).contains("after the restore").doesNotContain("between the snapshots");
    }

    @ParameterizedTest
    @CsvSource({
        "VOTER, false, 1",
        "VOTER, false, 50",
        "VOTER, true, 1",
        "VOTER, true, 50",
        "READ_REPLICA, false, 1",
        "READ_REPLICA, true, 1",
        "WITNESS, false, 1"
    })
    void newestMemberThatStartsLastStops(Kind kind, boolean compacts, int laterWrites) throws IOException {
        join(kind);
        restoreAfter(() -> {
            if (compacts) {
                cluster.runFor(1_000);
                cluster.await(
                        member(newest).compactAsync(member(newest).status().appliedIndex()));
            }
        });
        older.forEach(this::start);
        write("after the restore", laterWrites);

        assertNewestStopsAndOthersGoOn();
    }

    @Test
    void newestMemberWithTheLatestTermDoesNotDeposeTheOthers() throws IOException {
        join(Kind.VOTER);
        restoreAfter(() -> {
            for (int i = 0; i < 8; i++) { // each of these elections skips many terms
                List<SimulatedMachine> all = List.of(older.get(0), older.get(1), newest);
                all.forEach(SimulatedMachine::kill);
                all.forEach(this::start);
                write("between the snapshots", 2);
            }
        });
        older.forEach(this::start);
        write("after the restore", 1);
        try (Recovery data = openNewest()) {
            assertThat(data.lastTerm())
                    .isGreaterThan(member(older.get(0)).status().term());
        }

        assertNewestStopsAndOthersGoOn();
    }

    @Test
    void stoppedMemberStaysStoppedAndItsHistoryCanBeRecovered() throws IOException {
        join(Kind.VOTER);
        restoreAfter(() -> {});
        older.forEach(this::start);
        write("after the restore", 1);
        assertNewestStopsAndOthersGoOn();
        older.forEach(SimulatedMachine::kill);
        newest.crash();

        assertThat(DuplicateOverride.run(newest.disk(), directory())).isFalse();
        assertThat(newest.start(Intent.RESUME, List.of())).hasMessageContaining("second history");
        try (Recovery recovery = openNewest()) {
            recovery.run();
        }

        cluster.up(newest, Intent.RESUME);
        cluster.await(append(newest, "recovered"));
        assertThat(payloads(newest)).contains("between the snapshots").doesNotContain("after the restore");
    }

    @Test
    void startingTheNewestMemberFirstKeepsItsWrites() throws IOException {
        join(Kind.VOTER);
        restoreAfter(() -> {});

        start(newest);
        start(older.get(0));
        write("after the restore", 1);
        start(older.get(1));
        cluster.await(append(older.get(1), "later"));

        assertThat(payloads(older.get(1)))
                .filteredOn("between the snapshots"::equals)
                .hasSize(20);
        assertThat(stopCause).isNull();
    }

    private Path directory() {
        return Path.of("/" + newest.host());
    }

    private Recovery openNewest() {
        return LocalRecovery.open(newest.disk(), new SplittableRandom(1), directory(), ProtocolLevel.HIGHEST);
    }
}
