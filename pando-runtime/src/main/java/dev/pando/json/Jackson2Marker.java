package dev.pando.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.pando.internal.evolution.EncodedResult;
import java.io.IOException;
import java.util.function.Function;

/** A Jackson 2 generator that notes {@link JsonMarks} as it passes a result on. It does not change the JSON. */
final class Jackson2Marker extends JsonGeneratorDelegate {
    private final JsonMarks marks;

    private Jackson2Marker(JsonGenerator generator, JsonMarks marks) {
        super(generator, /* delegateCopyMethods= */ false);
        this.marks = marks;
    }

    static Function<Object, EncodedResult> encoder(ObjectWriter writer, String typeName) {
        return result -> encode(writer, typeName, result);
    }

    private static EncodedResult encode(ObjectWriter writer, String typeName, Object result) {
        JsonMarks marks = new JsonMarks();
        try (JsonGenerator generator = new Jackson2Marker(writer.getFactory().createGenerator(marks.out), marks)) {
            writer.writeValue(generator, result);
        } catch (IOException e) {
            throw JsonFailures.encoding(typeName, e);
        }
        return marks.toResult();
    }

    @Override
    public void writeStartObject(Object value) throws IOException {
        super.writeStartObject(value);
        marks.startedObject(value, getOutputBuffered());
    }

    @Override
    public void writeStartObject(Object value, int size) throws IOException {
        super.writeStartObject(value, size);
        marks.startedObject(value, getOutputBuffered());
    }

    @Override
    public void writeNumber(float number) throws IOException {
        super.writeNumber(number);
        marks.wroteFloat(getOutputBuffered());
    }
}
