package dev.pando.runtime.repair;

import static dev.pando.runtime.FakeReplica.fake;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.runtime.FakeReplica;
import dev.pando.runtime.ManualLoop;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.env.HostBudgets;
import dev.pando.runtime.env.MemoryBudgets;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Scrub;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The replicas of a host scrub at 1 MiB/s, and start after 64 s, one second apart. */
final class ScrubberTest {
    private static final long FAILURE = -1;

    private final ManualLoop loop = new ManualLoop();
    private final HostBudgets host = new HostBudgets(new MemoryBudgets(1 << 30));
    private final List<String> reads = new ArrayList<>();

    /** @param mebibytes the size of each read of a pass */
    private Scrubber begin(String name, long... mebibytes) {
        int[] next = {0};
        Scrub scrub = new Scrub() {
            @Override
            public long next() throws IOException {
                int step = next[0]++ % (mebibytes.length + 1);
                if (step == mebibytes.length) {
                    return 0;
                }
                reads.add(name + " at " + TimeUnit.NANOSECONDS.toSeconds(loop.nanoTime()));
                if (mebibytes[step] == FAILURE) {
                    throw new IOException("as wanted");
                }
                return mebibytes[step] << 20;
            }

            @Override
            public void close() {}
        };
        FakeReplica replica =
                new FakeReplica(loop, host, Raft.options(), fake(LogStore.class, (proxy, method, args) -> scrub));
        Scrubber scrubber = new Scrubber(
                replica.node,
                replica.resources,
                new NodeMonitor(replica.node, replica.resources),
                fake(CorruptionListener.class, (proxy, method, args) -> null));
        scrubber.begin();
        loop.runUntil(loop.nanoTime() + TimeUnit.SECONDS.toNanos(1));
        return scrubber;
    }

    @Test
    void theScrubRateAppliesToTheWholeHost() {
        begin("a", 5, 5);
        begin("b", 5);
        begin("c", 5);
        loop.runUntil(TimeUnit.SECONDS.toNanos(130));
        assertThat(reads).containsExactly("a at 64", "a at 69", "b at 74", "c at 79", "a at 128");
    }

    @Test
    void aLargeReplicaLetsTheOthersScrubDuringItsPass() {
        begin("large", 64, 64);
        begin("small", 1);
        loop.runUntil(TimeUnit.SECONDS.toNanos(130));
        assertThat(reads).containsExactly("large at 64", "small at 128", "large at 129");
    }

    @Test
    void aFailedReadAndAStoppedReplicaEndTheTurn() {
        begin("failing", FAILURE);
        Scrubber stopping = begin("stopping", 60);
        begin("healthy", 1);
        loop.runUntil(TimeUnit.SECONDS.toNanos(70));
        stopping.close();
        loop.runUntil(TimeUnit.SECONDS.toNanos(71));
        assertThat(reads).containsExactly("failing at 64", "stopping at 65", "healthy at 70");
    }
}
