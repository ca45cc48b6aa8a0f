package dev.pando.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.internal.evolution.ResultComparison;
import dev.pando.internal.evolution.ResultFormat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The JSON codecs know which objects of a result are maps, and which numbers are floats. */
@Tag("extended")
final class JsonMarksTest {
    /** JDK 17 prints this as 1.23456792E8. Later JDKs and Jackson's fast writer print 1.2345679E8. */
    @SuppressWarnings("FloatingPointLiteralPrecision") // this is the exact value of the float
    private static final float LARGE = 123_456_792f;

    private static final List<Codec<Holder>> CODECS = List.of(
            JsonCodec.of(Holder.class),
            Jackson3Codec.of(Holder.class),
            JsonCodec.of(
                    Holder.class,
                    JsonMapper.builder()
                            .enable(SerializationFeature.INDENT_OUTPUT)
                            .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
                            .build()),
            Jackson3Codec.of(
                    Holder.class,
                    tools.jackson.databind.json.JsonMapper.builder()
                            .enable(tools.jackson.databind.SerializationFeature.INDENT_OUTPUT)
                            .enable(tools.jackson.core.StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
                            .build()));

    /** Ways to nest a value in a result. The long text makes the generator flush its buffer first. */
    private static final List<Function<Object, Holder>> PLACES = List.of(
            value -> new Holder("", "{}", value, null),
            value -> new Holder("é".repeat(9_000), "[1.5,{}]", List.of(Map.of("k", value)), null),
            value -> new Holder("", "0", null, new Box(Optional.of(value))));

    public record Holder(String before, @JsonRawValue String raw, Object value, Sealed sealed) {}

    public sealed interface Sealed {}

    public record Box(Optional<Object> content) implements Sealed {}

    public record Narrow(int a) {}

    public record Wide(int a, int b) {}

    public record Counts(Map<String, Integer> byName) {}

    private static <R> MachineType<Long, R> type(Codec<R> codec) {
        return new MachineType<>("m", Codec.longs(), codec);
    }

    private static <R> boolean differ(MachineType<Long, R> a, R resultA, MachineType<Long, R> b, R resultB) {
        ResultFormat<R> formatA = new ResultFormat<>(a);
        ResultFormat<R> formatB = new ResultFormat<>(b);
        return ResultComparison.encodingsDiffer(formatA, formatA.encode(resultA), formatB, formatB.encode(resultB));
    }

    private static void assertVerdict(Object one, Object other, boolean expected) {
        for (Function<Object, Holder> place : PLACES) {
            for (Codec<Holder> codec : CODECS) {
                MachineType<Long, Holder> later = type(codec).withVersion(1);
                assertThat(differ(type(CODECS.get(0)), place.apply(one), later, place.apply(other)))
                        .as("%s and %s, with codec %d", one, other, CODECS.indexOf(codec))
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void markingDoesNotChangeTheJson() {
        Object value = List.of(Map.of(1.5f, new float[] {LARGE}), new double[] {0.5}, new Narrow(1), new byte[3]);
        for (Function<Object, Holder> place : PLACES) {
            for (Codec<Holder> codec : CODECS) {
                Holder result = place.apply(value);
                assertThat(new ResultFormat<>(type(codec)).encode(result).bytes())
                        .isEqualTo(codec.encode(result));
            }
        }
    }

    @Test
    void theKeysOfAMapCount() {
        assertVerdict(Map.of("a", 1), Map.of("a", 1, "b", 2), true);
        assertVerdict(Map.of(), new HashMap<>(Map.of("a", 1)), true);
        assertVerdict(Map.of("a", 1), Map.of("b", 1), true);
    }

    @Test
    void theValuesOfAMapAreComparedByKeyAndMayGainFields() {
        Map<String, Narrow> before = Map.of("x", new Narrow(1), "y", new Narrow(2));

        assertVerdict(before, Map.of("x", new Wide(1, 7), "y", new Wide(2, 7)), false);
        assertVerdict(before, Map.of("x", new Wide(2, 7), "y", new Wide(1, 7)), true);
    }

    @Test
    void aRecordThatWasRestoredAsAMapIsStillCompared() {
        assertVerdict(new Narrow(1), Map.of("a", 1), false);
        assertVerdict(new Narrow(1), Map.of("a", 2), true);
        assertVerdict(new Narrow(1), Map.of("a", 1, "b", 2), false);
    }

    @Test
    void theKeysOfATreeAreFields() {
        Codec<Object> codec = JsonCodec.of(Object.class);
        Object narrow = JsonNodeFactory.instance.objectNode().put("a", LARGE);
        Object wide =
                JsonNodeFactory.instance.objectNode().put("a", 1.2345679E8).put("b", 2);

        assertThat(differ(type(codec), narrow, type(codec), wide)).isFalse();
    }

    @Test
    void floatsAreComparedByValue() {
        assertVerdict(LARGE, LARGE, false);
        assertVerdict(new float[] {LARGE}, List.of(LARGE), false);
        assertVerdict(LARGE, Math.nextUp(LARGE), true);
        assertVerdict(LARGE, 1.23456792E8, false);
        assertVerdict(LARGE, 1.2345679E8, false);
        assertVerdict(1.23456792E8, 1.2345679E8, true);
    }

    @Test
    void floatKeysAreComparedByValue() {
        assertVerdict(Map.of(1.23456792E8, 1), Map.of(1.2345679E8, 1), false);
        assertVerdict(Map.of(LARGE, 1), Map.of(Math.nextUp(LARGE), 1), true);
    }

    @Test
    void theMapsOfEncodedResultsAreFoundByDecoding() {
        MachineType<Long, Counts> type = type(JsonCodec.of(Counts.class));
        byte[] one = "{\"byName\":{\"a\":1}}".getBytes(UTF_8);
        byte[] other = "{\"byName\":{\"b\":1}}".getBytes(UTF_8);

        assertThat(ResultComparison.differ(type, one, type, other)).isTrue();
    }
}
