package dev.pando.service.snapshot;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.pando.service.values.Property;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes one snapshot. A value that has an identity is written as {@code [ID, VALUE]} at first, and as {@code [ID]}
 * afterwards. Not thread-safe.
 */
final class GraphWriter {
    /** Keeps the recursion of a restore within any stack, and the JSON within Jackson's limit of 1,000 levels. */
    private static final int MAX_DEPTH = 400;

    final JsonGenerator json;

    private final IdentityHashMap<Object, Integer> ids = new IdentityHashMap<>();

    /** The ids of the values that enclose the one being written. */
    private final Deque<Integer> enclosing = new ArrayDeque<>();

    private int nextId;
    private int depth;

    /** The innermost field that is being written, for messages. */
    private @Nullable Property field;

    GraphWriter(JsonGenerator json) {
        this.json = json;
    }

    void writeField(Property property, Shape shape, Object owner, @Nullable Object initial) throws IOException {
        Property outer = field;
        field = property;
        json.writeFieldName(property.name());
        write(shape, property.read(owner), initial);
        field = outer;
    }

    void write(Shape shape, @Nullable Object value, @Nullable Object initial) throws IOException {
        if (depth > MAX_DEPTH) {
            throw cannotHold("is nested more than " + MAX_DEPTH + " levels deep. Keep its objects in a collection.");
        }
        depth++;
        if (value == null) {
            json.writeNull();
        } else if (shape.hasIdentity()) {
            writeOnce(shape, value, initial);
        } else {
            shape.write(value, initial, this);
        }
        depth--;
    }

    private void writeOnce(Shape shape, Object value, @Nullable Object initial) throws IOException {
        int newId = nextId;
        nextId++;
        Integer knownId = shape.isConstant(value) ? null : ids.putIfAbsent(value, newId);
        json.writeStartArray();
        if (knownId == null) {
            json.writeNumber(newId);
            enclosing.push(newId);
            shape.write(value, initial, this);
            enclosing.pop();
        } else if (enclosing.contains(knownId)) {
            throw cannotHold("refers back to an object that contains it. Keep that object's id instead.");
        } else {
            json.writeNumber(knownId);
        }
        json.writeEndArray();
    }

    /** @param problem completes a sentence about the current field, and gives the remedy */
    IOException cannotHold(String problem) {
        return new IOException((field == null ? "The state " : "The field " + field + " ") + problem);
    }
}
