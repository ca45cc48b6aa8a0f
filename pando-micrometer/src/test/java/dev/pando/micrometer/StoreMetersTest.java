package dev.pando.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.CommandContext;
import dev.pando.FileStateMachine;
import dev.pando.MachineType;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.StoreMetrics;
import dev.pando.testsupport.RealClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The gauges of a state machine that reports the metrics of its embedded store. */
@Tag("real-clock")
final class StoreMetersTest {
    private static final MachineType<Long, Long> TYPE = new MachineType<>("store", Codec.longs(), Codec.longs());
    static final RaftOptions OPTIONS =
            Raft.options().electionTimeout(RealClock.ELECTION_TIMEOUT).machineInDirectory(TYPE, context -> new Store());

    /** A command sets its size. A negative size breaks its metrics. */
    private static final class Store implements FileStateMachine<Long, Long> {
        private volatile long bytes;

        @Override
        public Long apply(CommandContext context, Long command) {
            bytes = command;
            return command;
        }

        @Override
        public Callable<Set<Path>> checkpoint(Path empty) {
            return Set::of;
        }

        @Override
        public Optional<StoreMetrics> storeMetrics() {
            if (bytes < 0) {
                throw new AssertionError("broken");
            }
            // The values are all different, so that a gauge that reads the wrong one is noticed.
            return Optional.of(new StoreMetrics(bytes, 2, 3, 4, 5, 6, 7, 8, true));
        }
    }

    @Test
    void scrapeHasTheMetricsOfAStoreUnlessTheyThrow() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (Member member = OPTIONS.ephemeral().start(":0")) {
            new PandoMetrics(member).bindTo(registry);
            member.machine(TYPE).submit(-1L);
            assertThat(member.storeMetrics()).isEmpty();

            member.machine(TYPE).submit(100L);
            assertThat(registry.scrape().lines().filter(line -> line.startsWith("pando_store_")))
                    .map(line -> line.replaceAll("pando_store_|\\{.*machine=\"store\".*}", ""))
                    .containsExactlyInAnyOrder(
                            "size_bytes 100.0",
                            "keys 2.0",
                            "memtables_bytes 3.0",
                            "cache_bytes 4.0",
                            "compaction_pending_bytes 5.0",
                            "level0_files 6.0",
                            "compaction_running 7.0",
                            "errors 8.0",
                            "stalled 1.0");
        }
    }
}
