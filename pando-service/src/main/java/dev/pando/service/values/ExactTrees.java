package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** Reads a {@link JsonNode} without rounding: a fraction becomes a double only if that prints as the same text. */
@SuppressWarnings("serial") // Jackson's classes are serializable, but these are never serialized
final class ExactTrees<T extends JsonNode> extends StdDeserializer<T> {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** The attribute of a reader that rejects a number which a double cannot hold. */
    static final String ONLY_DOUBLES = "pando-only-doubles";

    private final Class<T> type;

    private ExactTrees(Class<T> type) {
        super(type);
        this.type = type;
    }

    /** Returns a mapper that reads the trees in a type exactly. It is the given one if the type cannot have any. */
    static ObjectMapper mapperFor(JavaType type, ObjectMapper mapper) {
        if (Types.partsWithFieldsOf(type).stream()
                .noneMatch(part -> JsonNode.class.isAssignableFrom(part) || Types.isOpen(part))) {
            return mapper;
        }
        SimpleModule module = new SimpleModule("pando-exact-trees");
        addTo(module);
        return mapper.copy().registerModule(module);
    }

    static void addTo(SimpleModule module) {
        module.addDeserializer(JsonNode.class, new ExactTrees<>(JsonNode.class));
        module.addDeserializer(ObjectNode.class, new ExactTrees<>(ObjectNode.class));
        module.addDeserializer(ArrayNode.class, new ExactTrees<>(ArrayNode.class));
    }

    /** As in Jackson, a null is a node, but a missing property is not. */
    @Override
    public @Nullable T getNullValue(DeserializationContext context) {
        return type == JsonNode.class ? type.cast(NODES.nullNode()) : null;
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) {
        return null;
    }

    @Override
    public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
        JsonNode tree = read(in, context);
        return type.cast(type.isInstance(tree) ? tree : context.handleUnexpectedToken(type, in));
    }

    private static JsonNode read(JsonParser in, DeserializationContext context) throws IOException {
        if (in.isExpectedStartArrayToken()) {
            ArrayNode array = NODES.arrayNode();
            for (in.nextToken(); !in.hasToken(JsonToken.END_ARRAY); in.nextToken()) {
                array.add(read(in, context));
            }
            return array;
        }
        if (in.isExpectedStartObjectToken()) {
            in.nextToken();
        }
        if (in.hasToken(JsonToken.FIELD_NAME)
                || in.hasToken(JsonToken.END_OBJECT)) { // the caller may have consumed the opening brace
            ObjectNode object = NODES.objectNode();
            for (; in.hasToken(JsonToken.FIELD_NAME); in.nextToken()) {
                String name = in.currentName();
                in.nextToken();
                object.set(name, read(in, context));
            }
            return object;
        }
        return switch (in.currentToken()) {
            case VALUE_NUMBER_FLOAT -> decimalOf(in, context);
            case VALUE_NUMBER_INT -> integerOf(in);
            case VALUE_NULL -> NODES.nullNode();
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(in.getBooleanValue());
            case VALUE_STRING -> NODES.textNode(in.getText());
            default -> (JsonNode) context.handleUnexpectedToken(JsonNode.class, in);
        };
    }

    private static JsonNode decimalOf(JsonParser in, DeserializationContext context) throws IOException {
        String text = in.getText();
        if (context.isEnabled(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS) && !in.isNaN()) {
            return new DecimalNode(new BigDecimal(text));
        }
        double value = Double.parseDouble(text);
        if (context.getAttribute(ONLY_DOUBLES) != null) {
            FittingNumbers.requireDouble(text, value, in);
        }
        return text.equals(Double.toString(value)) ? NODES.numberNode(value) : new DecimalNode(new BigDecimal(text));
    }

    private static JsonNode integerOf(JsonParser in) throws IOException {
        return switch (in.getNumberType()) {
            case INT -> NODES.numberNode(in.getIntValue());
            case LONG -> NODES.numberNode(in.getLongValue());
            default -> NODES.numberNode(in.getBigIntegerValue());
        };
    }
}
