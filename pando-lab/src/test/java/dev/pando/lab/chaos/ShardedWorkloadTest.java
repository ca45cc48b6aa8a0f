package dev.pando.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.cli.support.PandoFacade;
import dev.pando.lab.chaos.Call.Outcome;
import dev.pando.lab.chaos.MapCall.Kind;
import dev.pando.lab.process.HostCluster;
import dev.pando.lab.process.PlacementStrategy;
import dev.pando.lab.process.ProgramCommand;
import dev.pando.lab.process.ShardReplicas;
import dev.pando.lab.process.ShardReplicas.Stored;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ShardedWorkloadTest {
    private final HostCluster cluster = new HostCluster(
            Path.of("none"),
            PlacementStrategy.onLoopback(new ProgramCommand(List.of())),
            List.of(),
            PandoFacade.PANDO,
            null,
            3);

    @Test
    void theKeysAreSpreadEvenly() {
        assertThat(ShardedWorkload.keys(5, cluster.groups(), cluster::groupOf))
                .doesNotHaveDuplicates()
                .map(cluster::groupOf)
                .containsExactly("data-0-of-3", "data-1-of-3", "data-2-of-3", "data-0-of-3", "data-1-of-3");
    }

    @Test
    void aVersionMayRecurInAnotherShardButNotInTheSame() {
        assertThat(violations(call(Kind.PUT, "a1", 1, 7, 0), call(Kind.PUT, "b1", 2, 7, 10)))
                .isEmpty();
        assertThat(violations(call(Kind.PUT, "a1", 1, 7, 0), call(Kind.PUT, "a2", 2, 7, 10)))
                .containsExactly("a: version 7 of key a2 was reported for two values, 1 and 2");
    }

    @Test
    void aStaleReadIsAViolationOfItsShard() {
        assertThat(violations(
                        call(Kind.PUT, "a1", 9, 7, 0),
                        call(Kind.PUT, "b1", 1, 7, 0),
                        call(Kind.PUT, "b1", 2, 8, 10),
                        call(Kind.READ, "b1", 1, 7, 20)))
                .singleElement()
                .asString()
                .startsWith("b: ");
    }

    @Test
    void replicasThatDifferAreAViolation() {
        Map<String, Stored> current = Map.of("k1", stored(2, 8), "k2", stored(3, 9));
        Map<String, Stored> stale = Map.of("k1", stored(1, 7), "k2", stored(3, 9));

        assertThat(ShardedWorkload.disagreement(new ShardReplicas("g", Map.of("h1", current, "h2", current))))
                .isEmpty();
        assertThat(ShardedWorkload.disagreement(
                        new ShardReplicas("g", new TreeMap<>(Map.of("h1", current, "h2", stale, "h3", Map.of())))))
                .hasValue("the replicas of g differ in 2 key(s); k1 is 2 (version 8) on h1, 1 (version 7) on h2,"
                        + " absent on h3");
    }

    @Test
    void shardsThatAcknowledgeNothingAfterAFaultAreNamed() {
        ChaosRun.Settings settings = new ChaosRun.Settings(
                1,
                Duration.ZERO,
                3,
                3,
                1,
                Workload.Kind.MAP,
                3,
                20,
                Set.of(),
                Consistency.LINEARIZABLE,
                Raft.options());
        Workload workload = new ShardedWorkload(settings, new Calls(Writer.nullWriter(), () -> 0), cluster);

        assertThatThrownBy(() -> workload.awaitRecovery(1, Duration.ZERO))
                .hasMessageEndingWith("these did not: data-0-of-3, data-1-of-3, data-2-of-3");
    }

    /** A key's first letter is its group. */
    private static List<String> violations(MapCall... calls) {
        return ShardedWorkload.check(List.of(calls), key -> key.substring(0, 1));
    }

    private static MapCall call(Kind kind, String key, long value, long version, long startNs) {
        return new MapCall(1, kind, key, value, MapCall.ABSENT, version, startNs, startNs + 1, Outcome.OK);
    }

    private static Stored stored(long value, long version) {
        return new Stored(ByteBuffer.allocate(Long.BYTES).putLong(value).array(), version);
    }
}
