package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.RaftOptions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short log can take long to replay, which makes a snapshot due. */
@Tag("extended")
final class ReplayCostTest extends EvaluationScenario {
    private static long snapshotIndexOf(SimulatedMachine host) {
        return member(host).status().vitals().storage().snapshotIndex();
    }

    /** Submits one command for each given second, which is how long the third member takes to apply it. */
    private void applySlowly(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.await(submit(leader, "a"));
            cluster.runFor(2_000);
        }
        cluster.runFor(5_000);
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
    void fiveSecondsOfApplyingMakeASnapshotDueByDefault(boolean isCostly, boolean hasDefaultPolicy, boolean isDue) {
        if (isCostly) {
            list.declareCostlyReplay();
        }
        RaftOptions base = hasDefaultPolicy ? withSum() : withSum().compaction(CompactionPolicy.never());
        deploy(third, list.register(base, 0, () -> cluster.runFor(1_000)));

        applySlowly(4);
        assertThat(snapshotIndexOf(third)).isZero();
        applySlowly(2);
        long first = snapshotIndexOf(third);
        applySlowly(2);

        assertThat(first > 0).isEqualTo(isDue);
        assertThat(snapshotIndexOf(third)).isEqualTo(first);
        assertThat(snapshotIndexOf(second)).isZero();
    }

    @Test
    void migrationIsFollowedByASnapshotOnEveryMember() {
        list.declareCostlyReplay();
        cluster.await(submit(leader, "a"));

        List.of(second, third, leader).forEach(host -> deploy(host, list.register(withSum(), 1, () -> {})));
        cluster.runFor(30_000);

        assertThat(List.of(leader, second, third)).allMatch(host -> snapshotIndexOf(host) > 0);
    }
}
