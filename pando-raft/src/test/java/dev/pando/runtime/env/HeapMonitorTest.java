package dev.pando.runtime.env;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HeapMonitorTest {
    private final HeapMonitor monitor = new HeapMonitor(16 << 20);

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

        assertThat(update("a", 10, 2, 8)).contains("-Xmx232m");
    }
}
