package dev.pando.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PartSizesTest {
    @Test
    void partsAreWithinTheLimitsOfS3AndHold703GiB() {
        List<Long> sizes = IntStream.rangeClosed(1, Upload.MAX_PARTS)
                .mapToObj(number -> (long) Upload.partBytes(number))
                .toList();

        assertThat(sizes).hasSize(10_000).allMatch(size -> size >= 5 << 20);
        assertThat(sizes.stream().mapToLong(Long::longValue).sum() >> 30).isEqualTo(703);
    }
}
