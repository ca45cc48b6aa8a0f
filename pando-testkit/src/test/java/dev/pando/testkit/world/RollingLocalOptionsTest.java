package dev.pando.testkit.world;

import static dev.pando.testkit.world.SimulatedCluster.member;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CompactionPolicy;
import dev.pando.Consistency;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.runtime.bootstrap.MemberBootstrap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rolls out, and back, the options that members do not state to each other, but that affect what they exchange. */
@Tag("slow")
final class RollingLocalOptionsTest {
    private static final int WRITES_PER_STEP = 600;

    private static RaftOptions changed(RaftOptions options) {
        return options.segmentBytes(8 << 10)
                .catchUpLogBytes(64 << 10)
                .snapshotBytesPerSecond(256 << 10)
                .scrubBytesPerSecond(0)
                .maxPendingBytes(1 << 20)
                .maxConnections(1)
                .priority(7)
                .appendTimeout(Duration.ofMinutes(1))
                .joinTimeout(Duration.ofSeconds(20))
                .removeSilentAfter(Duration.ofMinutes(5));
    }

    /** Writes while each member is down, so that it catches up from members with other options. */
    private static void roll(SimulatedCluster cluster, UnaryOperator<RaftOptions> options, Write write) {
        for (SimulatedMachine machine : List.copyOf(cluster.machines())) {
            machine.kill();
            SimulatedMachine writer = cluster.othersThan(machine).get(0);
            Stream.generate(() -> write.through(writer))
                    .limit(WRITES_PER_STEP)
                    .toList()
                    .forEach(cluster::await);
            machine.tune(options);
            cluster.up(machine, MemberBootstrap.Intent.RESUME);
            cluster.await(write.through(machine));
            cluster.runFor(10_000);
            assertThat(cluster.machines())
                    .allMatch(each -> member(each).readiness().isReady());
        }
    }

    private interface Write {
        CompletableFuture<?> through(SimulatedMachine machine);
    }

    @Test
    void stateMachinesKeepEveryCommand() {
        SimulatedCluster cluster = SimulatedCluster.of(
                3, 1, Raft.options().segmentBytes(64 << 10).machine(SumMachine.TYPE, SumMachine::new));
        Write increment = machine -> SumMachine.on(machine).submitAsync(1L);

        roll(cluster, options -> changed(options).compaction(CompactionPolicy.bySize(4 << 10)), increment);
        roll(cluster, options -> options, increment);

        for (SimulatedMachine machine : cluster.machines()) {
            assertThat(cluster.await(SumMachine.on(machine).readAsync(0L, Consistency.LINEARIZABLE)))
                    .isEqualTo(6L * (WRITES_PER_STEP + 1));
        }
    }

    @Test
    void membersOfARawLogCatchUpWhateverTheOthersRetain() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 1);
        Write append = machine -> member(machine).log().appendAsync(new byte[300]);

        roll(cluster, options -> changed(options).retainBytes(64 << 10).retainAge(Duration.ofSeconds(5)), append);
        roll(cluster, options -> options, append);

        long committed = member(cluster.leader()).log().committed();
        assertThat(committed).isGreaterThan(6L * WRITES_PER_STEP);
        assertThat(cluster.machines()).allMatch(each -> member(each).log().committed() == committed);
    }
}
