package dev.pando.runtime.divergence;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a few recent JSON results, for members whose encodings differ. Under load, two members are rarely at the
 * same command. Each therefore samples the first result in each second of log time, and in each window of indexes in
 * case that time stands still. Runs on the state machine loop.
 */
final class FieldSamples {
    /** The most samples in a packet. */
    static final int SENT = 2;

    static final int KEPT = 8;

    private static final int WINDOW_BITS = 16;

    private final List<Sample> samples = new ArrayList<>();
    private long lastSecond = -1;
    private long lastWindow;

    /** Keeps its fields in arrays, because a host may have thousands of busy groups. */
    static final class Sample {
        final Checkpoint checkpoint;
        private final long[] paths;
        private final long[] values;

        private Sample(Checkpoint checkpoint, Map<Long, Long> fields) {
            this.checkpoint = checkpoint;
            this.paths = fields.keySet().stream().mapToLong(Long::longValue).toArray();
            this.values = fields.values().stream().mapToLong(Long::longValue).toArray();
        }

        Map<Long, Long> fields() {
            Map<Long, Long> fields = new TreeMap<>();
            for (int i = 0; i < paths.length; i++) {
                fields.put(paths[i], values[i]);
            }
            return fields;
        }
    }

    boolean isDue(long index, long timeMs) {
        return timeMs / 1_000 != lastSecond || index >>> WINDOW_BITS != lastWindow;
    }

    void add(Checkpoint checkpoint, long timeMs, Map<Long, Long> fields) {
        lastSecond = timeMs / 1_000;
        lastWindow = checkpoint.index() >>> WINDOW_BITS;
        samples.add(new Sample(checkpoint, fields));
        keepNewest(KEPT);
    }

    void keepNewest(int count) {
        samples.subList(0, Math.max(0, samples.size() - count)).clear();
    }

    @Nullable Sample find(long index) {
        for (Sample sample : samples) {
            if (sample.checkpoint.index() == index) {
                return sample;
            }
        }
        return null;
    }

    /** Returns the samples to send to a member that has been sent those up to an index. */
    List<Sample> after(long index) {
        return samples.stream()
                .skip(Math.max(0, samples.size() - SENT))
                .filter(sample -> sample.checkpoint.index() > index)
                .toList();
    }
}
