package dev.pando.json;

import dev.pando.internal.evolution.EncodedResult;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.ObjectWriter;

/** Like {@link Jackson2Marker}, for Jackson 3. */
final class Jackson3Marker extends JsonGeneratorDelegate {
    private final JsonMarks marks;

    private Jackson3Marker(JsonGenerator generator, JsonMarks marks) {
        super(generator, /* delegateCopyMethods= */ false);
        this.marks = marks;
    }

    static Function<Object, EncodedResult> encoder(ObjectWriter writer, String typeName) {
        return result -> encode(writer, typeName, result);
    }

    private static EncodedResult encode(ObjectWriter writer, String typeName, Object result) {
        JsonMarks marks = new JsonMarks();
        try (JsonGenerator generator = new Jackson3Marker(writer.createGenerator(marks.out), marks)) {
            writer.writeValue(generator, result);
        } catch (JacksonException | IllegalArgumentException e) {
            throw JsonFailures.encoding(typeName, e);
        }
        return marks.toResult();
    }

    @Override
    public JsonGenerator writeStartObject(Object value) {
        super.writeStartObject(value);
        marks.startedObject(value, streamWriteOutputBuffered());
        return this;
    }

    @Override
    public JsonGenerator writeStartObject(Object value, int size) {
        super.writeStartObject(value, size);
        marks.startedObject(value, streamWriteOutputBuffered());
        return this;
    }

    @Override
    public JsonGenerator writeNumber(float number) {
        super.writeNumber(number);
        marks.wroteFloat(streamWriteOutputBuffered());
        return this;
    }
}
