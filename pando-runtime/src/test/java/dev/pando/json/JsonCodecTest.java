package dev.pando.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.pando.Codec;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class JsonCodecTest {
    record Order(String item, int count) {}

    sealed interface Event {}

    record Shipped(Instant at, Optional<LocalDate> due) implements Event {}

    record History(List<Event> events) {}

    private static final List<Event> EVENTS = List.of(new Shipped(Instant.EPOCH, Optional.of(LocalDate.EPOCH)));

    private static void assertEvents(Codec<List<Event>> codec, String json) {
        assertThat(codec.encode(EVENTS)).asString(UTF_8).isEqualTo(json.replace('\'', '"'));
        assertThat(codec.decode(codec.encode(EVENTS))).isEqualTo(EVENTS);
    }

    @Test
    void missingSupportIsAddedToACopyOfTheMapper() {
        ObjectMapper mapper = new ObjectMapper();
        String json = "[{'@type':'Shipped','at':'1970-01-01T00:00:00Z','due':'1970-01-01'}]";

        assertEvents(JsonCodec.of(new TypeReference<List<Event>>() {}, mapper), json);
        assertEvents(
                Jackson3Codec.of(
                        new tools.jackson.core.type.TypeReference<List<Event>>() {},
                        new tools.jackson.databind.json.JsonMapper()),
                json);
        assertThat(mapper.getRegisteredModuleIds()).isEmpty();
    }

    @Test
    void typesThatTheMapperHandlesKeepTheirJson() {
        SimpleModule own = new SimpleModule()
                .addAbstractTypeMapping(Event.class, Shipped.class)
                .addSerializer(Instant.class, new JsonSerializer<>() {
                    @Override
                    public void serialize(Instant at, JsonGenerator generator, SerializerProvider provider)
                            throws IOException {
                        generator.writeNumber(at.toEpochMilli());
                    }
                })
                .addDeserializer(Instant.class, new JsonDeserializer<>() {
                    @Override
                    public Instant deserialize(JsonParser parser, DeserializationContext context) throws IOException {
                        return Instant.ofEpochMilli(parser.getLongValue());
                    }
                });

        Codec<History> codec = JsonCodec.of(History.class, new ObjectMapper().registerModule(own));

        byte[] json = codec.encode(new History(EVENTS));
        assertThat(json).asString(UTF_8).isEqualTo("{\"events\":[{\"at\":0,\"due\":\"1970-01-01\"}]}");
        assertThat(codec.decode(json)).isEqualTo(new History(EVENTS));
    }

    @Test
    @SuppressWarnings("serial") // never serialized
    void aMapperThatCannotBeCopiedIsUsedAsItIs() {
        Codec<History> codec = JsonCodec.of(History.class, new ObjectMapper() {});

        assertThat(codec.decode(codec.encode(new History(List.of())))).isEqualTo(new History(List.of()));
    }

    @Test
    void recordsAndListsRoundTrip() {
        JsonCodec<Order> codec = JsonCodec.of(Order.class);
        byte[] written = codec.encode(new Order("tree", 3));
        assertThat(new String(written, UTF_8)).isEqualTo("{\"item\":\"tree\",\"count\":3}");
        assertThat(codec.decode(written)).isEqualTo(new Order("tree", 3));
        JsonCodec<List<Order>> all = JsonCodec.of(new TypeReference<>() {}, new ObjectMapper());
        assertThat(all.decode(all.encode(List.of(new Order("root", 1))))).containsExactly(new Order("root", 1));
    }

    @Test
    void invalidJsonIsRejectedWithTheTargetType() {
        JsonCodec<Order> codec = JsonCodec.of(Order.class);
        for (String bad : List.of("", "{", "null", "[1]", "{\"count\":\"many\"}")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.decode(bad.getBytes(UTF_8)))
                    .withMessageContaining("Cannot decode dev.pando.json.JsonCodecTest$Order from JSON")
                    .satisfies(e -> assertThat(e.getMessage()).doesNotEndWith("null"));
        }
    }

    @Test
    void theDefaultMapperIgnoresUnknownProperties() {
        byte[] newer = "{\"item\":\"tree\",\"colour\":{\"red\":1},\"count\":3}".getBytes(UTF_8);
        assertThat(JsonCodec.of(Order.class).decode(newer)).isEqualTo(new Order("tree", 3));
    }

    @Test
    void mapperForAddsWhatIsMissingToACopy() throws IOException {
        record Due(Optional<LocalDate> day) {}
        ObjectMapper plain = new ObjectMapper();
        ObjectMapper complete = JsonCodec.mapperFor(Due.class, plain);
        Due due = new Due(Optional.of(LocalDate.of(2024, 2, 29)));
        String json = "{\"day\":\"2024-02-29\"}";
        assertThat(complete.writeValueAsString(due)).isEqualTo(json);
        assertThat(complete.readValue(json, Due.class)).isEqualTo(due);
        assertThat(plain.getRegisteredModuleIds()).isEmpty();
    }

    @Test
    void mapperForRejectsAnUnreadablePart() {
        record Jobs(List<Runnable> all) {}
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonCodec.mapperFor(Jobs.class, new ObjectMapper()))
                .withMessageContaining("Runnable");
    }
}
