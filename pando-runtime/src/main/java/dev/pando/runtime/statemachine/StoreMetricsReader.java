package dev.pando.runtime.statemachine;

import dev.pando.FileStateMachine;
import dev.pando.StoreMetrics;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Collects the metrics that each {@link FileStateMachine} reports about its store, by the state machine's name. It runs
 * on the caller's thread and not on the state machine loop, so that the metrics stay current while a write blocks that
 * loop.
 */
final class StoreMetricsReader {
    private StoreMetricsReader() {}

    static Map<String, StoreMetrics> read(List<HostedMachine<?, ?>> machines) {
        Map<String, StoreMetrics> byName = new TreeMap<>();
        for (HostedMachine<?, ?> hosted : machines) {
            if (hosted.machine() instanceof FileStateMachine<?, ?> store) {
                metricsOf(store).ifPresent(metrics -> byName.put(hosted.type().name(), metrics));
            }
        }
        return Collections.unmodifiableMap(byName);
    }

    private static Optional<StoreMetrics> metricsOf(FileStateMachine<?, ?> store) {
        try {
            return Objects.requireNonNull(store.storeMetrics());
        } catch (Throwable thrown) {
            return Optional.empty(); // the store may have been closed meanwhile
        }
    }
}
