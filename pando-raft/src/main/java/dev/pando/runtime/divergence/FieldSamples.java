package dev.pando.runtime.divergence;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Members that encode JSON results differently cannot compare whole results, but they can compare the fields that both
 * have. This class keeps the fields of a few recent results for {@link ResultChecksums}, as checksums of each field's
 * path and value.
 *
 * <p>All members must sample the same commands, although they apply them at different times. Each member therefore
 * samples the first result in each second of the entries' timestamps. In case that time stands still, it also samples
 * the first result in each window of 65,536 indexes. Runs on the state machine loop.
 */
final class FieldSamples {
    /** The most samples in a packet. */
    static final int SENT = 2;

    /** The most samples in memory. */
    static final int KEPT = 8;

    private static final int WINDOW_BITS = 16;
    private static final long MS_PER_SECOND = 1_000;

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
        boolean isNewSecond = timeMs / MS_PER_SECOND != lastSecond;
        boolean isNewWindow = index >>> WINDOW_BITS != lastWindow;
        return isNewSecond || isNewWindow;
    }

    void add(Checkpoint checkpoint, long timeMs, Map<Long, Long> fields) {
        lastSecond = timeMs / MS_PER_SECOND;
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
