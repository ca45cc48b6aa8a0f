package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.MachineContext;
import dev.pando.RaftOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A short log can take long to replay. If a service declares its replay costly, a member therefore takes a snapshot
 * after it has spent five seconds applying commands, or as long as a snapshot costs. The service here is {@code list},
 * an {@link EvaluatedList}.
 */
@Tag("extended")
final class ReplayCostTest extends EvaluationScenario {
    private static long snapshotIndexOf(SimulatedMachine host) {
        return member(host).status().vitals().storage().snapshotIndex();
    }

    /** Submits commands one at a time, and gives the slow member time to apply each. */
    private void applyCommands(int count) {
        for (int i = 0; i < count; i++) {
            cluster.await(submit(leader, "a"));
            cluster.runFor(2_000);
        }
        cluster.runFor(5_000);
    }

    /** Restarts a member with a service that takes a second for each effect, and whose files then grow to 500 MB. */
    private void deployLarge(SimulatedMachine host, int version) throws IOException {
        List<MachineContext> opened = new ArrayList<>();
        deploy(host, list.registerInDirectory(withSum(), version, opened::add, () -> cluster.runFor(1_000)));
        cluster.runUntil(() -> !opened.isEmpty(), 10_000, "the factory's call");
        Path database = opened.getLast().directory().resolve("database");
        try (RandomAccessFile sparse = new RandomAccessFile(database.toFile(), "rw")) {
            sparse.setLength(500_000_000);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, true",
        "false, true, false", // the service does not declare its replay costly
        "true, false, false" // the policy forbids snapshots
    })
    void fiveSecondsOfApplyingMakeASnapshotDueByDefault(boolean isCostly, boolean hasDefaultPolicy, boolean isDue) {
        if (isCostly) {
            list.declareCostlyReplay();
        }
        RaftOptions base = hasDefaultPolicy ? withSum() : withSum().compaction(CompactionPolicy.never());
        Runnable takeOneSecondPerCommand = () -> cluster.runFor(1_000);
        deploy(third, list.register(base, /* version= */ 0, takeOneSecondPerCommand));

        applyCommands(4); // 4 s: below the threshold
        assertThat(snapshotIndexOf(third)).isZero();
        applyCommands(2); // 6 s: above it
        long snapshotIndex = snapshotIndexOf(third);
        applyCommands(2); // too little for a second snapshot

        assertThat(snapshotIndex > 0).isEqualTo(isDue);
        assertThat(snapshotIndexOf(third)).isEqualTo(snapshotIndex);
        assertThat(snapshotIndexOf(second)).isZero(); // this member applies quickly
    }

    @Test
    void firstSnapshotOfLargeFilesWaitsForTheCostThatTheirSizeSuggests() throws IOException {
        list.declareCostlyReplay();
        deployLarge(third, /* version= */ 0);

        applyCommands(9);
        assertThat(snapshotIndexOf(third)).isZero();
        applyCommands(2);
        assertThat(snapshotIndexOf(third)).isPositive();
    }

    @Test
    void snapshotWaitsUntilTheReplayIsAsLongAsTheLastSnapshotTook() {
        list.declareCostlyReplay();
        list.duringEachSnapshot(() -> cluster.runFor(20_000));
        deploy(third, list.register(withSum(), /* version= */ 0, () -> cluster.runFor(1_000)));
        applyCommands(5);
        long firstIndex = snapshotIndexOf(third);
        assertThat(firstIndex).isPositive();

        applyCommands(19);
        assertThat(snapshotIndexOf(third)).isEqualTo(firstIndex);
        applyCommands(2);
        assertThat(snapshotIndexOf(third)).isGreaterThan(firstIndex);
    }

    @Test
    void requestedSnapshotIsTakenAlthoughItCostsMoreThanTheReplay() throws IOException {
        list.declareCostlyReplay();
        int versionWithMigration = 1;
        deployLarge(third, versionWithMigration);
        for (SimulatedMachine host : List.of(second, leader)) {
            deploy(host, list.register(withSum(), versionWithMigration, () -> {}));
        }
        cluster.runFor(30_000);

        assertThat(snapshotIndexOf(third)).isPositive();
    }

    @Test
    void migrationIsFollowedByASnapshotOnEveryMember() {
        list.declareCostlyReplay();
        cluster.await(submit(leader, "a"));

        int versionWithMigration = 1;
        for (SimulatedMachine host : List.of(second, third, leader)) {
            deploy(host, list.register(withSum(), versionWithMigration, () -> {}));
        }
        cluster.runFor(30_000);

        assertThat(List.of(leader, second, third)).allMatch(host -> snapshotIndexOf(host) > 0);
    }
}
