package dev.pando.runtime.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.internal.evolution.FieldSums;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The memory and the reports stay bounded, and the checkpoints still cover every age. */
final class ResultChecksumsTest {
    private static List<Checkpoint> kept(Instance<?> instance) {
        return instance.checksums.history().after(0, Integer.MAX_VALUE, 0);
    }

    private static int heapBytes(Instance<?> instance) {
        return kept(instance).stream().mapToInt(Checkpoint::heapBytes).sum();
    }

    @Test
    void trimmedCheckpointsLieAtMostAQuarterOfTheirAgeApart() {
        long last = 100_003;
        Instance<Long> instance = Instance.of(Codec.longs()).apply(1, last, index -> index);
        assertThat(heapBytes(instance)).isLessThanOrEqualTo(ResultChecksums.RECENT_BYTES);

        instance.checksums.trim();

        List<Checkpoint> kept = kept(instance);
        assertThat(kept).hasSizeLessThan(70);
        assertThat(kept.get(0).index()).isEqualTo(1);
        for (int i = 1; i < kept.size(); i++) {
            long earlier = kept.get(i - 1).index();
            assertThat(kept.get(i).index() - earlier).isLessThanOrEqualTo(1 + (last - earlier) / 4);
        }
    }

    @Test
    void endlessFieldNamesTakeBoundedMemory() {
        Instance<String> instance = Instance.of(Codec.strings()).apply(1, 20_000, index -> "{\"k" + index + "\":1}");

        assertThat(instance.checksums.fields().keys()).hasSize(FieldSums.MAX_SUMS);
        assertThat(heapBytes(instance)).isLessThan(2 * ResultChecksums.RECENT_BYTES);
        assertThat(instance.packetsAfter(0)).hasSizeLessThanOrEqualTo(10);
        assertThat(instance.packetsAfter(19_000)).hasSizeLessThanOrEqualTo(3);
    }
}
