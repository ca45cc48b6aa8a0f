package dev.pando.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.lab.process.ShardReplicas;
import dev.pando.lab.process.ShardReplicas.Stored;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A key's first letter is its group. */
final class KeyCheckTest {
    private static final Map<String, Stored> A = Map.of("a1", stored(1, 5), "a2", stored(2, 6));
    private static final Map<String, Stored> B = Map.of("b1", stored(3, 5));
    private static final Map<String, Stored> PUTS = Map.of("a1", stored(1, 5), "a2", stored(2, 6), "b1", stored(3, 5));

    private static Stored stored(int value, long version) {
        return new Stored(new byte[] {(byte) value}, version);
    }

    private static KeyCheck check(ShardReplicas... shards) {
        return KeyCheck.of(PUTS, key -> key.substring(0, 1), List.of(shards));
    }

    private static KeyCheck withReplicasOfB(Map<String, Stored> one, Map<String, Stored> other) {
        return check(
                new ShardReplicas("a", Map.of("h1", A, "h2", A)),
                new ShardReplicas("b", Map.of("h1", one, "h2", other)));
    }

    @Test
    void completeReplicasPass() {
        assertThat(withReplicasOfB(B, B))
                .isEqualTo(new KeyCheck(3, 0, 0, 0, true))
                .matches(KeyCheck::ok);
    }

    @Test
    void aKeyIsMissingIfAnyReplicaOrItsWholeShardLacksIt() {
        assertThat(withReplicasOfB(B, Map.of())).isEqualTo(new KeyCheck(3, 1, 0, 0, false));
        assertThat(withReplicasOfB(Map.of(), Map.of())).isEqualTo(new KeyCheck(3, 1, 0, 0, true));
        assertThat(check(new ShardReplicas("b", Map.of("h1", B)))).isEqualTo(new KeyCheck(3, 2, 0, 0, true));
    }

    @Test
    void anotherValueOrVersionIsWrong() {
        Map<String, Stored> appliedTwice = Map.of("b1", stored(3, 6));

        assertThat(withReplicasOfB(B, Map.of("b1", stored(4, 5)))).isEqualTo(new KeyCheck(3, 0, 1, 0, false));
        assertThat(withReplicasOfB(appliedTwice, appliedTwice)).isEqualTo(new KeyCheck(3, 0, 1, 0, true));
    }

    @Test
    void aKeyThatWasNeverPutOrIsInAnotherShardIsInvented() {
        Map<String, Stored> more = Map.of("b1", stored(3, 5), "b2", stored(9, 9), "a1", stored(1, 5));

        assertThat(withReplicasOfB(more, more)).isEqualTo(new KeyCheck(3, 0, 0, 2, true));
    }

    @Test
    void eachFindingFailsTheDemo() {
        assertThat(List.of(
                        new KeyCheck(3, 1, 0, 0, true),
                        new KeyCheck(3, 0, 1, 0, true),
                        new KeyCheck(3, 0, 0, 1, true),
                        new KeyCheck(3, 0, 0, 0, false)))
                .map(KeyCheckTest::report)
                .noneMatch(ShardsReport::ok)
                .allMatch(report -> report.text().strip().endsWith("FAILED"));
        assertThat(report(new KeyCheck(9, 1, 2, 3, false)).failureSummary())
                .isEqualTo("1 keys are missing, 2 have a wrong value or version, 3 were never put; the replicas of a"
                        + " shard differ from each other");
    }

    private static ShardsReport report(KeyCheck check) {
        Duration second = Duration.ofSeconds(1);
        return new ShardsReport(
                1, 2, 4, check, new ShardsReport.Growth(second, second, List.of()), second, 500, second);
    }
}
