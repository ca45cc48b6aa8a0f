package dev.pando.runtime.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.internal.evolution.ResultFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ResultChecksumsTest {
    private final ResultChecksums trimmed = new ResultChecksums("m", ResultFormat.STABLE, null);
    private final ResultChecksums whole = new ResultChecksums("m", ResultFormat.STABLE, null);

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            long index = whole.lastIndex() + 1;
            whole.add(index, index);
            trimmed.add(index, index);
        }
    }

    private static List<Long> known(ResultChecksums checksums) {
        return LongStream.rangeClosed(1, checksums.lastIndex())
                .filter(index -> checksums.find(index) != null)
                .boxed()
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4, 5, 1_024, 3_001})
    void trimmingKeepsWhatMembersSendAndTheRingGrowsAgain(int commands) {
        add(commands);
        trimmed.trim();

        assertThat(trimmed.after(0)).isEqualTo(whole.after(0));
        assertThat(known(trimmed))
                .isEqualTo(whole.after(0).stream().map(sent -> sent.index()).toList());

        add(1_030);
        assertThat(known(trimmed)).isEqualTo(known(whole));
    }
}
