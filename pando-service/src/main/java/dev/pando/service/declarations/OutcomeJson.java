package dev.pando.service.declarations;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import dev.pando.Codec;
import dev.pando.internal.limit.CallMemory;
import dev.pando.json.JsonCodec;
import dev.pando.service.tools.Inexact;
import dev.pando.service.tools.Reply;
import dev.pando.service.values.JsonType;
import dev.pando.service.values.MeteredOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes an {@link ServiceOutcome} as a JSON object, which members compare like any result of a {@link JsonCodec}.
 *
 * <pre>{@code
 * {"type":"place","value":{"id":7}}
 * {"type":"out-of-stock","value":{"left":1},"@uncompared":"Only 1 is left."}
 * {"type":"@duplicate","value":null,"@uncompared":"{\"type\":\"place\",\"value\":{\"id\":7}}"}
 * }</pre>
 *
 * <p>Some parts may differ between correct members, and are not compared. The message of an error may depend on the
 * locale or the release. The first outcome of a duplicate has the fields of the release that stored it. Release 0.7
 * writes no warning of {@link Inexact}.
 *
 * <p>The property {@code schema} has the checksum of a store's migrations, unless that is 0.
 */
public final class OutcomeJson {
    private static final SerializedString TYPE = new SerializedString(Reply.TYPE);
    private static final SerializedString VALUE = new SerializedString(Reply.VALUE);
    private static final ObjectMapper GENERATORS = JsonType.newMapper();

    private final Declarations declarations;

    private OutcomeJson(Declarations declarations) {
        this.declarations = declarations;
    }

    public static Codec<ServiceOutcome> codec(Declarations declarations) {
        OutcomeJson format = new OutcomeJson(declarations);
        SimpleModule module = new SimpleModule();
        module.addSerializer(ServiceOutcome.class, new JsonSerializer<ServiceOutcome>() {
            @Override
            public void serialize(ServiceOutcome outcome, JsonGenerator out, SerializerProvider unused)
                    throws IOException {
                format.write(outcome, out);
            }
        });
        module.addDeserializer(ServiceOutcome.class, new JsonDeserializer<ServiceOutcome>() {
            @Override
            public ServiceOutcome deserialize(JsonParser in, DeserializationContext unused) throws IOException {
                return format.read(in);
            }
        });
        return JsonCodec.of(ServiceOutcome.class, JsonType.newMapper().registerModule(module));
    }

    /** Returns the outcome of a request whose result is already encoded. */
    public static byte[] ofEncodedResult(String request, byte[] result) {
        byte[] start = ("{\"" + TYPE + "\":\"" + request + "\",\"" + VALUE + "\":").getBytes(US_ASCII);
        return ByteBuffer.allocate(start.length + result.length + 1)
                .put(start)
                .put(result)
                .put((byte) '}')
                .array();
    }

    /** Encodes as the {@link #codec} does, but fails as soon as a limit throws. See {@link MeteredOutput#collect}. */
    public static byte[] encode(Declarations declarations, ServiceOutcome outcome, LongConsumer limit) {
        try {
            return MeteredOutput.collect(encoderOf(declarations, outcome), limit);
        } catch (IOException e) {
            throw encodingFailed(e);
        }
    }

    /** Encodes as the {@link #codec} does, within a budget. */
    public static byte[] encode(Declarations declarations, ServiceOutcome outcome, CallMemory memory) {
        try {
            return MeteredOutput.collect(encoderOf(declarations, outcome), memory);
        } catch (IOException e) {
            throw encodingFailed(e);
        }
    }

    private static MeteredOutput.Encoder encoderOf(Declarations declarations, ServiceOutcome outcome) {
        return bytes -> {
            try (JsonGenerator out = GENERATORS.createGenerator(bytes)) {
                new OutcomeJson(declarations).write(outcome, out);
            }
        };
    }

    private static IllegalArgumentException encodingFailed(IOException cause) {
        return new IllegalArgumentException("Cannot encode the result as JSON: " + cause.getMessage(), cause);
    }

    private void write(ServiceOutcome outcome, JsonGenerator out) throws IOException {
        if (outcome instanceof ServiceOutcome.Evaluated evaluated) {
            out.writeRawValue(evaluated.toString());
            return;
        }
        out.writeStartObject();
        if (outcome instanceof ServiceOutcome.Result result) {
            writeType(result.name, out);
            RequestType request = (RequestType) Objects.requireNonNull(declarations.named(result.name));
            request.result().write(result.value, out);
            writeUncompared(result.warning, out);
            if (result.schema != 0) {
                out.writeNumberField("schema", result.schema);
            }
        } else if (outcome instanceof ServiceOutcome.Failure failure) {
            writeType(failure.name(), out);
            writeFields(failure, out);
            writeUncompared(failure.message(), out);
        } else if (outcome instanceof ServiceOutcome.Stored stored) {
            writeType(Reply.DUPLICATE, out);
            out.writeNull();
            writeUncompared(stored.json(), out);
        }
        out.writeEndObject();
    }

    private static void writeType(String name, JsonGenerator out) throws IOException {
        out.writeFieldName(TYPE);
        out.writeString(name);
        out.writeFieldName(VALUE);
    }

    private void writeFields(ServiceOutcome.Failure failure, JsonGenerator out) throws IOException {
        ErrorType error = (ErrorType) Objects.requireNonNull(declarations.named(failure.name()));
        out.writeStartObject();
        for (String field : failure.fields().keySet()) {
            out.writeFieldName(field);
            Object value = failure.fields().get(field);
            Objects.requireNonNull(error.typeOf(field))
                    .write(value instanceof ErrorType.Uncopied uncopied ? uncopied.value() : value, out);
        }
        out.writeEndObject();
    }

    private static void writeUncompared(@Nullable String text, JsonGenerator out) throws IOException {
        if (text != null) {
            out.writeStringField(Reply.UNCOMPARED, text);
        }
    }

    private ServiceOutcome read(JsonParser in) throws IOException {
        moveToValueOf(TYPE, in);
        String name = in.getText();
        moveToValueOf(VALUE, in);
        if (name.equals(Reply.DUPLICATE)) {
            return new ServiceOutcome.Stored(readUncompared(in));
        }
        Declarations.Declared declared = declarations.named(name);
        if (declared instanceof RequestType request) {
            Object value = request.result().read(in);
            return new ServiceOutcome.Result(name, value, null, 0, readUncompared(in));
        }
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        if (declared instanceof ErrorType error) {
            readFields(error, in, fields);
        } else {
            in.skipChildren(); // an error that only the member's release declares
        }
        return new ServiceOutcome.Failure(name, fields, readUncompared(in));
    }

    private static void moveToValueOf(SerializedString expected, JsonParser in) throws IOException {
        boolean isNext = in.nextFieldName(expected);
        if (!isNext) {
            throw new IOException("The outcome lacks its property '" + expected + "'.");
        }
        in.nextToken();
    }

    private static void readFields(ErrorType error, JsonParser in, Map<String, @Nullable Object> fields)
            throws IOException {
        for (String field = in.nextFieldName(); field != null; field = in.nextFieldName()) {
            in.nextToken();
            JsonType type = error.typeOf(field);
            if (type == null) {
                in.skipChildren();
            } else {
                fields.put(field, type.read(in));
            }
        }
    }

    private static @Nullable String readUncompared(JsonParser in) throws IOException {
        String name = in.nextFieldName();
        return Reply.UNCOMPARED.equals(name) ? in.nextTextValue() : null;
    }
}
