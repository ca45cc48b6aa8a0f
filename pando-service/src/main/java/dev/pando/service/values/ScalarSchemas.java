package dev.pando.service.values;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Derives the JSON Schema of a number, a text or a time by serializing sample values. Annotations, modules and settings
 * can all change the JSON of such a type, and a serializer does not describe its output. Stateless.
 */
final class ScalarSchemas {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final ZonedDateTime TIME = ZonedDateTime.parse("2030-12-31T23:59:01.5+01:00[Europe/Paris]");

    private static final Map<Class<?>, Scalar> SCALARS = Map.ofEntries(
            scalar("boolean", "", false, true),
            scalar("integer", "int32", (byte) 0, Byte.MAX_VALUE),
            scalar("integer", "int32", (short) 0, Short.MAX_VALUE),
            scalar("integer", "int32", 0, Integer.MAX_VALUE),
            scalar("integer", "int64", 0L, Long.MAX_VALUE),
            scalar("integer", "", BigInteger.ZERO, BigInteger.TEN.pow(20)),
            scalar("number", "float", 0f, 0.5f),
            scalar("number", "double", 0d, 0.5),
            scalar("number", "", BigDecimal.ZERO, new BigDecimal("0.5")),
            scalar("string", "", ""),
            scalar("string", "", 'a'),
            scalar("string", "", new char[] {'a'}),
            scalar("string", "byte", new byte[] {0}),
            scalar("string", "uuid", new UUID(0, 0)),
            scalar("string", "", URI.create("https://example.com")),
            scalar("string", "", Currency.getInstance("EUR")),
            scalar("string", "", Locale.FRANCE),
            scalar("string", "date-time", TIME.toInstant()),
            scalar("string", "date-time", TIME.toOffsetDateTime()),
            scalar("string", "date-time", Date.from(TIME.toInstant())),
            scalar("string", "date", TIME.toLocalDate()),
            scalar("string", "", TIME),
            scalar("string", "", TIME.toLocalDateTime()),
            scalar("string", "", TIME.toLocalTime()),
            scalar("string", "", TIME.toOffsetDateTime().toOffsetTime()),
            scalar("string", "", TIME.getOffset()),
            scalar("string", "", Year.from(TIME)),
            scalar("string", "", YearMonth.from(TIME)),
            scalar("string", "", MonthDay.from(TIME)),
            scalar("string", "", Duration.ofMinutes(90), Duration.ofMillis(1_500)),
            scalar("string", "", Period.ofDays(1)),
            Map.entry(ZoneId.class, new Scalar("string", "", List.of(TIME.getZone()))));

    /** The form of the text of each format, which a pattern in {@code @JsonFormat} may change. */
    private static final Map<String, String> FORMS = Map.of(
            "date", "\\d{4}-12-31",
            "date-time", "\\d{4}-12-31T\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?(Z|[+-]\\d\\d:\\d\\d)",
            "uuid", "[0-]{36}",
            "byte", "AA==");

    /** Writes a sample as the property would. */
    interface Writer {
        void write(Object sample, JsonGenerator out) throws IOException;
    }

    /** The schema type and format that a class has by default, and sample values of that class. */
    private record Scalar(String type, String format, List<?> samples) {}

    private ScalarSchemas() {}

    private static Map.Entry<Class<?>, Scalar> scalar(String type, String format, Object... samples) {
        return Map.entry(samples[0].getClass(), new Scalar(type, format, List.of(samples)));
    }

    static boolean covers(Class<?> type) {
        return type.isEnum() || SCALARS.containsKey(Types.boxed(type));
    }

    /** Describes the usual values of a class for an error message, as in "an integer". */
    static String nounOf(Class<?> type) {
        if (type == Number.class) {
            return "a number";
        }
        Scalar scalar = SCALARS.get(Types.boxed(type));
        if (scalar == null) {
            return type.isArray() || Collection.class.isAssignableFrom(type) ? "an array" : "an object";
        }
        return switch (scalar.type) {
            case "boolean" -> "true or false";
            case "integer" -> "an integer";
            case "number" -> "a number";
            default -> type == String.class ? "a string" : "a string that holds " + contentOf(type);
        };
    }

    private static String contentOf(Class<?> type) {
        if (type == byte[].class) {
            return "Base64";
        }
        String form = type.getPackageName().equals("java.time") ? ", in the form of ISO 8601" : "";
        return "a value of type " + type.getSimpleName() + form;
    }

    /** Returns a schema that allows any JSON if the writer rejects a sample. */
    static ObjectNode of(Class<?> type, Writer writer) {
        try {
            if (type.isEnum()) {
                return ofConstants(write(List.of(type.getEnumConstants()), writer));
            }
            Scalar scalar = Objects.requireNonNull(SCALARS.get(Types.boxed(type)));
            return ofSamples(scalar, write(scalar.samples, writer));
        } catch (IOException | RuntimeException e) {
            return NODES.objectNode();
        }
    }

    static ObjectNode ofPlain(Class<?> type) {
        return of(type, (sample, out) -> out.writeObject(sample));
    }

    private static List<JsonNode> write(List<?> samples, Writer writer) throws IOException {
        List<JsonNode> written = new ArrayList<>();
        for (Object sample : samples) {
            StringWriter text = new StringWriter();
            try (JsonGenerator out = SampleJson.MAPPER.createGenerator(text)) {
                writer.write(sample, out);
            }
            written.add(SampleJson.MAPPER.readTree(text.toString()));
        }
        return written;
    }

    private static final class SampleJson {
        static final ObjectMapper MAPPER = new ObjectMapper();
    }

    private static ObjectNode ofConstants(List<JsonNode> constants) {
        ObjectNode schema = NODES.objectNode();
        if (constants.stream().allMatch(JsonNode::isTextual)) {
            schema.put("type", "string");
        }
        schema.putArray("enum").addAll(constants);
        return schema;
    }

    private static ObjectNode ofSamples(Scalar usual, List<JsonNode> written) {
        Set<String> types = written.stream().map(ScalarSchemas::typeOf).collect(Collectors.toCollection(TreeSet::new));
        if (types.contains("number")) {
            types.remove("integer");
        }
        ObjectNode schema = NODES.objectNode();
        if (written.stream().anyMatch(JsonNode::isMissingNode)) { // an empty text was written as a raw value
            return schema;
        }
        if (types.size() > 1) {
            types.forEach(schema.putArray("type")::add);
            return schema;
        }

        String type = types.iterator().next();
        JsonNode first = written.get(0);
        schema.put("type", type);
        boolean hasUsualForm =
                type.equals(usual.type) && first.asText().matches(FORMS.getOrDefault(usual.format, "(?s).*"));
        if (hasUsualForm && !usual.format.isEmpty()) {
            schema.put("format", usual.format);
        } else if (type.equals("integer") && !hasUsualForm) {
            schema.put("format", "int64");
        } else if (first.isContainerNode()
                || (first.isTextual() && !first.asText().isEmpty())) {
            schema.putArray("examples").add(first);
        }
        return schema;
    }

    private static String typeOf(JsonNode value) {
        return value.isIntegralNumber() ? "integer" : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }
}
