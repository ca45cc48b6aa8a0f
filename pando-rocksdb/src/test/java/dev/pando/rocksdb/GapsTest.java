package dev.pando.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Checks that {@link Gaps}, the cache of key ranges that hold only deleted keys, stays useful at its memory limit. */
final class GapsTest {
    private static byte[] keyOf(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    @Test
    void scanOverMoreEmptyRangesThanFitInMemorySparesTheNextScan() {
        Gaps gaps = new Gaps();
        int ranges = 20_000; // as separate gaps of over 200 bytes each, they would exceed the limit of 2 MiB

        for (int i = 0; i < ranges; i++) {
            gaps.onEmpty(new KeyRange(keyOf(i), keyOf(i + 1)), /* version= */ 1);
        }

        KeyRange rest = gaps.skip(new KeyRange(keyOf(0), null), /* isAscending= */ true, /* version= */ 1);
        assertThat(rest.from).isEqualTo(keyOf(ranges));
    }
}
