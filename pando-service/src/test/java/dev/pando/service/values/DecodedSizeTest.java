package dev.pando.service.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks how {@link DecodedSize} estimates the heap that JSON takes once it is decoded. Each lower bound is the size in
 * bytes of the JDK's objects, and each upper bound limits the overestimate. The JSON in these tests has single quotes
 * in place of double ones.
 */
final class DecodedSizeTest {
    private static final int COUNT = 1_000;

    record Texts(List<String> values) {}

    record Tags(Set<String> values) {}

    record Lists(List<List<Long>> values) {}

    record Maps(List<Map<String, Object>> values) {}

    record Trees(JsonNode values) {}

    record Point(long firstCoordinate, long secondCoordinate) {}

    record Points(List<Point> values) {}

    private static long bytesOf(Class<?> type, String json) {
        DecodedSize size = DecodedSize.of(TypeFactory.defaultInstance().constructType(type));
        return size.bytesOf(json.replace('\'', '"').getBytes(UTF_8));
    }

    private static long bytesPerElement(Class<?> type, String element) {
        return bytesOf(type, "{'values':[" + (element + ",").repeat(COUNT - 1) + element + "]}") / COUNT;
    }

    @Test
    void shortTokensCountAsTheirObjects() {
        assertThat(bytesPerElement(Texts.class, "'a'")).isBetween(52L, 70L);
        assertThat(bytesPerElement(Tags.class, "'a'")).isBetween(92L, 130L);
        assertThat(bytesPerElement(Lists.class, "[]")).isBetween(28L, 40L);
        assertThat(bytesPerElement(Lists.class, "[1000]")).isBetween(100L, 140L);
        assertThat(bytesPerElement(Maps.class, "{}")).isBetween(60L, 120L);
        assertThat(bytesPerElement(Maps.class, "{'a':{'b':{}}}")).isBetween(410L, 700L);
        assertThat(bytesPerElement(Trees.class, "{}")).isBetween(84L, 120L);
    }

    record Counts(List<Integer> values) {}

    @SuppressWarnings("ArrayRecordComponent") // applications declare such records
    record Samples(double[] values) {}

    record Prices(List<Double> values) {}

    @Test
    void numbersCountAsObjectsOnlyIfTheyGetOne() {
        assertThat(bytesPerElement(Counts.class, "42")).isBetween(4L, 10L);
        assertThat(bytesPerElement(Counts.class, "420")).isBetween(20L, 30L);
        assertThat(bytesPerElement(Samples.class, "4.25")).isBetween(8L, 10L);
        assertThat(bytesPerElement(Prices.class, "4")).isBetween(20L, 30L);
    }

    @Test
    void namesOfARecordsComponentsCostNothing() {
        assertThat(bytesPerElement(Points.class, "{'firstCoordinate':1,'secondCoordinate':2}"))
                .isBetween(36L, 70L);
    }

    @Test
    void textCountsByItsWidestCharacterAndHidesNoTokens() {
        assertThat(bytesPerElement(Texts.class, "'" + "[{\\',".repeat(200) + "'"))
                .isBetween(800L, 1_100L);
        assertThat(bytesPerElement(Texts.class, "'€" + "a".repeat(1_000) + "'")).isBetween(2_000L, 2_100L);
    }

    @Test
    void malformedEndDoesNotCancelTheValuesBeforeIt() {
        String start = "{'values':[" + "'a',".repeat(COUNT);

        assertThat(bytesOf(Tags.class, start + "'':".repeat(10 * COUNT) + "'\\"))
                .isGreaterThan(92L * COUNT);
    }
}
