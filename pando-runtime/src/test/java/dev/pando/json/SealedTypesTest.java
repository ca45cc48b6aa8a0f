package dev.pando.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import dev.pando.Codec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixes the JSON of sealed types, which is stored in logs, for both Jackson lines. Never change the expected text. */
@ParameterizedClass(name = "Jackson {0}")
@ValueSource(ints = {2, 3})
@Tag("extended")
final class SealedTypesTest {
    private final int line;

    SealedTypesTest(int line) {
        this.line = line;
    }

    sealed interface Outcome {}

    record Accepted(long id) implements Outcome {}

    sealed interface Refusal extends Outcome {}

    @JsonTypeName("late")
    record TooLate(Instant since) implements Refusal {}

    record Full() implements Refusal {}

    static final class Closed implements Refusal {}

    enum Pending implements Outcome {
        QUEUED {}
    }

    record Both(Outcome first, Optional<Outcome> second) implements Outcome {}

    record Batch(List<Outcome> list, Map<String, Refusal> map, Accepted exact) {}

    sealed interface Result<T> {}

    record Ok<T>(T value) implements Result<T> {}

    record Reply(Result<Instant> result) {}

    abstract static sealed class Shape {
        public final int side;

        @JsonCreator
        Shape(@JsonProperty("side") int side) {
            this.side = side;
        }
    }

    static final class Square extends Shape {
        @JsonCreator
        Square(@JsonProperty("side") int side) {
            super(side);
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    sealed interface Unlisted {}

    record Only(int n) implements Unlisted {}

    sealed interface Listed {}

    record First(int n) implements Listed {
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        Outcome summary() {
            return new Accepted(n);
        }
    }

    record Annotated(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "op")
            @JsonSubTypes(@JsonSubTypes.Type(value = First.class, name = "1"))
            Listed tagged,

            @JsonDeserialize(as = Accepted.class)
            @tools.jackson.databind.annotation.JsonDeserialize(as = Accepted.class)
            Outcome fixed) {}

    sealed interface Id {
        @JsonValue
        String text();

        @JsonCreator
        static Id parse(String text) {
            return new UserId(text);
        }
    }

    record UserId(String text) implements Id {}

    sealed interface Ambiguous {
        record Full() implements Ambiguous {}

        record Other() implements Ambiguous {
            record Full() implements Ambiguous {}
        }
    }

    private <T> Codec<T> codec(Class<T> type) {
        return line == 2 ? Jackson2Codec.withDefaults(type) : Jackson3Codec.of(type);
    }

    /** The JSON in this class has single quotes, for readability. */
    private <T> void assertFormat(Class<T> type, T value, String text) {
        String json = text.replace('\'', '"');
        assertThat(codec(type).encode(value)).asString(UTF_8).isEqualTo(json);
        assertThat(codec(type).decode(json.getBytes(UTF_8)))
                .usingRecursiveComparison()
                .withStrictTypeChecking()
                .isEqualTo(value);
    }

    @Test
    void eachKindOfCaseIsTaggedWithItsName() {
        assertFormat(Outcome.class, new Accepted(1), "{'@type':'Accepted','id':1}");
        assertFormat(Outcome.class, new TooLate(Instant.EPOCH), "{'@type':'late','since':'1970-01-01T00:00:00Z'}");
        assertFormat(Outcome.class, new Full(), "{'@type':'Full'}");
        assertFormat(Outcome.class, new Closed(), "{'@type':'Closed'}");
        assertFormat(Outcome.class, Pending.QUEUED, "['Pending','QUEUED']");
        assertFormat(Shape.class, new Square(0), "{'@type':'Square','side':0}");
    }

    @Test
    void nestedCasesAreTaggedWhereTheDeclaredTypeIsSealed() {
        assertFormat(
                Outcome.class,
                new Both(new Full(), Optional.of(new Accepted(2))),
                "{'@type':'Both','first':{'@type':'Full'},'second':{'@type':'Accepted','id':2}}");
        assertFormat(
                Batch.class,
                new Batch(List.of(new Accepted(1)), Map.of("a", new Full()), new Accepted(3)),
                "{'list':[{'@type':'Accepted','id':1}],'map':{'a':{'@type':'Full'}},'exact':{'id':3}}");
        assertFormat(Outcome[].class, new Outcome[] {new Full(), null}, "[{'@type':'Full'},null]");
    }

    @Test
    void aCaseKeepsTheTypeArgumentsOfItsSealedType() {
        assertFormat(
                Reply.class,
                new Reply(new Ok<>(Instant.EPOCH)),
                "{'result':{'@type':'Ok','value':'1970-01-01T00:00:00Z'}}");
    }

    @Test
    void typesThatJacksonReadsWithoutATagGetNone() {
        assertFormat(Accepted.class, new Accepted(1), "{'id':1}");
        assertFormat(Id.class, new UserId("u"), "'u'");
        assertFormat(
                Annotated.class,
                new Annotated(new First(1), new Accepted(2)),
                "{'tagged':{'op':'1','n':1,'summary':{'id':1}},'fixed':{'id':2}}");
    }

    @Test
    void anAnnotatedSealedTypeNeedsNoListOfItsCases() {
        assertFormat(Unlisted.class, new Only(1), "{'kind':'SealedTypesTest$Only','n':1}");
    }

    @Test
    void anUnknownCaseIsRejectedWithTheKnownOnes() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec(Refusal.class).decode("{\"@type\":\"Accepted\"}".getBytes(UTF_8)))
                .withMessageStartingWith("Cannot decode ")
                .withMessageContainingAll("'Accepted' is not one of the cases", "[Closed, Full, late]");
    }

    @Test
    void casesWithOneNameAreRejectedAtCreation() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec(Ambiguous.class))
                .withMessageContaining("have the same name. Give one of them another with @JsonTypeName.");
    }
}
