package dev.pando.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.runtime.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CommitLatencyTrackerTest {
    @Test
    void batchesKeepTheirTimesWhileTheRingGrowsAndShrinks() {
        ManualLoop loop = new ManualLoop();
        List<Long> appendTimes = new ArrayList<>();
        CommitLatencyTracker tracker = new CommitLatencyTracker(loop, new LatencyHistogram(0), new EventRecorder() {
            @Override
            public void committed(long lastIndex, long entries, long nanos) {
                appendTimes.add(loop.nanoTime() - nanos);
            }
        });

        for (long index = 1; index <= 100; index++) {
            loop.runUntil(index);
            tracker.appended(index, index);
            tracker.committed(index % 50 == 0 ? index : index / 3);
            tracker.trim();
        }

        assertThat(appendTimes).isEqualTo(LongStream.rangeClosed(1, 100).boxed().toList());
    }
}
