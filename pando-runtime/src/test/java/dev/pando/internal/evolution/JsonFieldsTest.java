package dev.pando.internal.evolution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.json.JsonCodec;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Members skip only a string named {@code @uncompared} in the outermost object of a result. */
final class JsonFieldsTest {
    private static final ResultFormat<Object> FORMAT =
            new ResultFormat<>(new MachineType<>("m", Codec.strings(), JsonCodec.of(Object.class)));

    private static String digest(EncodedResult result) {
        ResultDigester digester = new ResultDigester(FORMAT);
        long checksum = digester.add(1, result);
        return checksum + Arrays.toString(digester.fields().sums());
    }

    private static String digest(String json) {
        return digest(new EncodedResult(json.replace('\'', '"').getBytes(UTF_8)));
    }

    @Test
    void uncomparedStringCountsAsAbsent() {
        assertThat(digest("{'@uncompared':'x','a':1}"))
                .isEqualTo(digest("{'a':1,'@uncompared':'y'}"))
                .isEqualTo(digest("{'a':1}"))
                .isNotEqualTo(digest("{'@uncompared':'x','a':2}"));
    }

    @Test
    void nestedPropertyNumberAndMapEntryOfThatNameAreCompared() {
        assertThat(digest("{'a':{'@uncompared':'x'}}")).isNotEqualTo(digest("{'a':{'@uncompared':'y'}}"));
        assertThat(digest("{'@uncompared':1}")).isNotEqualTo(digest("{'@uncompared':2}"));
        assertThat(digest(FORMAT.encode(Map.of("@uncompared", "x"))))
                .isNotEqualTo(digest(FORMAT.encode(Map.of("@uncompared", "y"))));
    }
}
