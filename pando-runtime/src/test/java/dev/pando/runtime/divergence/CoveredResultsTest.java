package dev.pando.runtime.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Joins the checksums of two runs whose results have different fields: a and b in the first, c and b in the second.
 * Each checkpoint's array has one running sum for each key of its report, in the order of the keys.
 */
final class CoveredResultsTest {
    private static final long SHAPE = 0;

    @Test
    void sumsContinueByKeyAlthoughTheNextRunHasOtherFields() {
        Checkpoint first = new Checkpoint(3, 10, 10, new long[] {1, 20}, 1);
        Checkpoint second = new Checkpoint(4, 5, 15, new long[] {2, 40, 300}, 2);
        ChecksumReport earlier = new ChecksumReport(new long[] {SHAPE, 'a', 'b'}, List.of(first, second));
        Checkpoint later = new Checkpoint(9, 7, 7, new long[] {1, 4_000, 100}, 3);
        ChecksumReport own = new ChecksumReport(new long[] {SHAPE, 'c', 'b'}, List.of(later));

        ChecksumReport whole = new CoveredResults(earlier, second.asOriginAt(6)).followedBy(own);

        assertThat(whole.keys()).containsExactly(SHAPE, 'c', 'b', 'a');
        assertThat(whole.checkpoints())
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(
                        new Checkpoint(3, 10, 10, new long[] {1, 0, 0, 20}, 1),
                        new Checkpoint(4, 5, 15, new long[] {2, 0, 300, 40}, 2),
                        new Checkpoint(9, 7, 22, new long[] {3, 4_000, 400, 40}, 3));
    }
}
