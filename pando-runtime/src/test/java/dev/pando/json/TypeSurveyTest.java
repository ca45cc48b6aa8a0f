package dev.pando.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pando.Codec;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Calendar;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A codec says at its creation what its type lacks. */
@ParameterizedClass(name = "Jackson {0}")
@ValueSource(ints = {2, 3})
@Tag("extended")
final class TypeSurveyTest {
    private final int line;

    TypeSurveyTest(int line) {
        this.line = line;
    }

    interface Open {}

    static final class Hidden {
        int count;
    }

    static final class Immutable {
        public final int sum;

        Immutable(int a, int b) {
            sum = a + b;
        }
    }

    record Key(int a, int b) {}

    record Keyed(Map<Key, String> values) {}

    record Partly(int id, List<Open> extras) {}

    record Chain<T>(T value, Chain<T> next) {}

    private <T> Codec<T> codec(Class<T> type) {
        return line == 2 ? Jackson2Codec.withDefaults(type) : Jackson3Codec.of(type);
    }

    private void assertRejected(Class<?> type, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec(type))
                .withMessageStartingWith("Cannot create a JSON codec for " + type.getName() + ". ")
                .withMessageContaining(reason);
    }

    @Test
    void aTypeThatCannotBeWrittenIsRejected() {
        assertRejected(Open.class, "is abstract, and Jackson does not know its subtypes. Seal it");
        assertRejected(Hidden.class, "has no property that Jackson can write");
    }

    /** A member never decodes the result for a local caller, so an application may use such a type. */
    @Test
    void aTypeThatCanOnlyBeWrittenIsAcceptedAndDecodingNamesTheRemedy() {
        assertWriteOnly(
                Immutable.class, new Immutable(1, 2), "{\"sum\":3}", "has no constructor that Jackson can call");
        assertWriteOnly(Keyed.class, new Keyed(Map.of()), "{\"values\":{}}", "Key deserializer");
    }

    private <T> void assertWriteOnly(Class<T> type, T value, String json, String reason) {
        Codec<T> codec = codec(type);
        byte[] encoded = codec.encode(value);

        assertThat(encoded).asString(UTF_8).isEqualTo(json);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.decode(encoded))
                .withMessageContaining(reason);
    }

    private List<String> warningsFor(Class<?> type) {
        ObjectMapper two = new ObjectMapper();
        tools.jackson.databind.ObjectMapper three = Jackson3Defaults.MAPPER;
        return line == 2
                ? new TypeSurvey<>(new Jackson2Inspector(two), two.constructType(type)).nestedProblems
                : new TypeSurvey<>(new Jackson3Inspector(three), three.constructType(type)).nestedProblems;
    }

    @Test
    void aPartThatMayStayEmptyOnlyCausesAWarning() {
        assertThat(warningsFor(Partly.class))
                .singleElement()
                .asString()
                .startsWith(Open.class.getName() + " is abstract");
        assertThat(codec(Partly.class).encode(new Partly(1, List.of())))
                .asString(UTF_8)
                .isEqualTo("{\"id\":1,\"extras\":[]}");
    }

    @Test
    void ordinaryTypesAreAcceptedWithoutAWarning() {
        for (Class<?> type : List.of(
                Object.class,
                Void.class,
                Map.class,
                int[].class,
                Number.class,
                Exception.class,
                Chain.class,
                Path.class,
                Currency.class,
                URI.class,
                Iterable.class,
                CharSequence.class,
                ByteBuffer.class,
                Calendar.class)) {
            assertThat(codec(type)).isNotNull();
            assertThat(warningsFor(type)).as("%s", type).isEmpty();
        }
    }
}
