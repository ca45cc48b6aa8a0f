package dev.pando.service.values;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The JSON in this class has single quotes in place of double ones, and {@code #} in place of a reference's path. */
final class JsonSchemasTest {
    private static final ObjectMapper MAPPER = JsonType.newMapper();
    private static final String TEXT_OR_NULL = "{'anyOf':[{'type':'string'},{'type':'null'}]}";

    private final ObjectNode components = MAPPER.createObjectNode();
    private final JsonSchemas schemas = new JsonSchemas("", components);

    enum Size {
        SMALL,
        LARGE
    }

    record Cup(Size size, Optional<Size> refill) {}

    record Tray(Cup cup) {}

    record Trolley(Tray tray) {}

    record Gaps(
            List<@Nullable String> list,
            Map<String, List<@Nullable String>> map,
            @Nullable List<String> whole) {}

    static final class Plain {
        @Nullable String name;

        int count;
    }

    record Formatted(
            @JsonSerialize(using = ToStringSerializer.class) long id,
            @JsonFormat(shape = JsonFormat.Shape.STRING) long amount) {}

    sealed interface Shape {}

    record Circle(int radius) implements Shape {}

    record Drawing(Shape any, Circle circle) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Dog.class, name = "dog"))
    sealed interface Pet {}

    record Dog(int age) implements Pet {}

    private static JsonType typeOf(Class<?> type) {
        return JsonType.of(MAPPER.constructType(type), MAPPER);
    }

    private static String text(JsonNode json) {
        return json.toString().replace('"', '\'').replace(JsonSchemas.REFERENCE, "#");
    }

    private JsonNode resolve(JsonNode reference) {
        return components.path(reference.path("$ref").asText().substring(JsonSchemas.REFERENCE.length()));
    }

    private JsonNode propertiesOf(Class<?> type) {
        return resolve(schemas.of(typeOf(type))).path("properties");
    }

    @Test
    void enumIsOneComponentForAllItsUses() {
        assertThat(text(propertiesOf(Cup.class)))
                .isEqualTo("{'size':{'$ref':'#Size'},'refill':{'anyOf':[{'$ref':'#Size'},{'type':'null'}]}}");
        assertThat(text(components.path("Size"))).isEqualTo("{'type':'string','enum':['SMALL','LARGE']}");
    }

    @Test
    void exampleShowsAConstantOfADeeplyNestedEnum() {
        assertThat(JsonExample.of(typeOf(Trolley.class)).replace('"', '\''))
                .isEqualTo("{'tray':{'cup':{'size':'SMALL','refill':'SMALL'}}}");
    }

    @Test
    void onlyElementsThatAreMarkedMayBeNull() {
        JsonNode gaps = propertiesOf(Gaps.class);

        assertThat(text(gaps.at("/list/anyOf/0/items"))).isEqualTo(TEXT_OR_NULL);
        assertThat(text(gaps.at("/map/anyOf/0/additionalProperties")))
                .isEqualTo("{'type':'array','items':" + TEXT_OR_NULL + "}");
        assertThat(text(gaps.at("/whole/anyOf/0/items"))).isEqualTo("{'type':'string'}");
    }

    @Test
    void fieldOfAClassThatIsNoRecordMayBeNull() {
        assertThat(text(propertiesOf(Plain.class)))
                .isEqualTo("{'name':" + TEXT_OR_NULL + ",'count':{'type':'integer','format':'int32'}}");
        assertThat(text(schemas.ofField(typeOf(String.class)))).isEqualTo(TEXT_OR_NULL);
        assertThat(text(schemas.ofField(typeOf(boolean.class)))).isEqualTo("{'type':'boolean'}");
    }

    @Test
    void idThatIsWrittenAsTextIsAString() {
        assertThat(text(propertiesOf(Formatted.class)))
                .isEqualTo("{'id':{'type':'string','examples':['0']},'amount':{'type':'string','examples':['0']}}");
    }

    @Test
    void caseOnItsOwnHasATagExactlyIfItsJsonHasOne() throws IOException {
        JsonNode drawing = MAPPER.readTree(typeOf(Drawing.class).encode(new Drawing(new Circle(1), new Circle(2))));
        assertSameFields(
                resolve(propertiesOf(Drawing.class).path("circle")).path("properties"), drawing.path("circle"));

        for (Object value : List.of(new Circle(1), new Dog(1))) {
            JsonNode json = MAPPER.readTree(typeOf(value.getClass()).encode(value));
            assertSameFields(propertiesOf(value.getClass()), json);
        }
        assertThat(text(propertiesOf(Dog.class).path("kind"))).isEqualTo("{'type':'string','enum':['dog']}");
    }

    private static void assertSameFields(JsonNode properties, JsonNode value) {
        assertThat(properties.fieldNames()).toIterable().containsExactlyElementsOf(namesOf(value));
    }

    private static List<String> namesOf(JsonNode object) {
        return object.properties().stream().map(Map.Entry::getKey).toList();
    }
}
