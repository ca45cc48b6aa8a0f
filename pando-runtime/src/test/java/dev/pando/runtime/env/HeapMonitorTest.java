package dev.pando.runtime.env;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When a process with a heap of 16 MiB warns that its state is too large, and which heap size it recommends. */
final class HeapMonitorTest {
    private final HeapMonitor monitor = new HeapMonitor(16 << 20);

    /**
     * Reports the size of a member's state, and how much stored data it has loaded and has yet to load, all in MiB.
     * Returns the warning, or null if there is none.
     */
    private String update(String member, long state, long loaded, long remaining) {
        return monitor.update(member, new HeapMonitor.Load(state << 20, loaded << 20, remaining << 20));
    }

    @Test
    void warnsOnceWhenAllStatesTogetherExceedHalfOfTheHeap() {
        assertThat(update("stopped", 8, 8, 0)).isNull();
        monitor.remove("stopped");
        assertThat(update("a", 8, 8, 0)).isNull();
        assertThat(update("b", 1, 1, 0)).contains("heap of 16 MiB", "-Xmx50m");
        assertThat(update("b", 2, 2, 0)).isNull();
    }

    @Test
    void theEstimateIncludesUnreadDataAndReplicasThatHaveNotStarted() {
        monitor.expect(2);

        // 2 MiB of data became 10 MiB of state, so all 10 MiB will become 50, for each of the two replicas. The
        // recommendation adds headroom to those 100 MiB.
        assertThat(update("a", 10, 2, 8)).contains("-Xmx232m");
    }
}
