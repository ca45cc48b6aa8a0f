package dev.pando.service.snapshot;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link GraphWriter} has written. Not thread-safe. */
final class GraphReader extends Restore {
    final JsonParser json;

    final ValuePool scalars = new ValuePool();

    private final Constants constants;
    private final Map<Integer, Object> byId = new HashMap<>();

    /** The ids of the shared immutable containers. */
    private final IdentityHashMap<Object, Integer> sharedContainers = new IdentityHashMap<>();

    GraphReader(JsonParser json, Constants constants) {
        this.json = json;
        this.constants = constants;
    }

    /** Reads the value that starts at the current token. */
    @Nullable Object read(Shape shape, @Nullable Object initial) throws IOException {
        if (json.hasToken(JsonToken.VALUE_NULL)) {
            return null;
        }
        return shape.hasIdentity() ? readOnce(shape, initial) : shape.read(initial, this);
    }

    private @Nullable Object readOnce(Shape shape, @Nullable Object initial) throws IOException {
        require(JsonToken.START_ARRAY);
        moveTo(JsonToken.VALUE_NUMBER_INT);
        int id = json.getIntValue();
        JsonToken next = json.nextToken();
        if (next != JsonToken.END_ARRAY) {
            byId.put(id, readWhole(id, shape, initial));
            moveTo(JsonToken.END_ARRAY);
        } else if (!byId.containsKey(id)) {
            throw mismatch("it shares an object with a field that this release lacks");
        }
        return byId.get(id);
    }

    private Object readWhole(int id, Shape shape, @Nullable Object initial) throws IOException {
        Object value = Objects.requireNonNull(shape.read(id < 0 ? null : initial, this));
        Object known = id < 0 ? byId.get(id) : null;
        if (known != null
                && known.equals(value)
                && shape.accepts(known)) { // a release may have changed one field's type
            return known;
        }
        if (id < 0 && shape instanceof ContainerShape) {
            Object immutable = Containers.unmodifiable(value);
            if (!shape.accepts(immutable)) {
                return value;
            }
            sharedContainers.put(immutable, id);
            return constants.resolve(id, immutable);
        }
        return constants.resolve(id, value);
    }

    /** {@code List.copyOf} does not copy its own result, so all records that get that result keep sharing it. */
    @Override
    void replaced(Object argument, Object stored) {
        Integer id = sharedContainers.get(argument);
        if (id != null && Containers.isOfFactory(stored) && stored.equals(argument)) {
            byId.put(id, stored);
        }
    }

    @Override
    IOException cannotFill(Filling filling, String problem) {
        return mismatch("a " + filling.container().getClass().getName() + " " + problem);
    }

    /** Reads the rest of an array, whose elements have the given shapes in turn. */
    List<@Nullable Object> readRest(List<Shape> shapes) throws IOException {
        List<@Nullable Object> values = new ArrayList<>();
        for (JsonToken token = json.nextToken(); token != JsonToken.END_ARRAY; token = json.nextToken()) {
            values.add(read(shapes.get(values.size() % shapes.size()), null));
        }
        return values;
    }

    /** Reads the start of an array, and the string that is its first element. */
    String readTag() throws IOException {
        require(JsonToken.START_ARRAY);
        moveTo(JsonToken.VALUE_STRING);
        return json.getText();
    }

    void moveTo(JsonToken expected) throws IOException {
        json.nextToken();
        require(expected);
    }

    void require(JsonToken expected) throws IOException {
        if (!json.hasToken(expected)) {
            throw mismatch("the field had another type");
        }
    }

    IOException mismatch(String reason) {
        String path = json.getParsingContext().pathAsPointer().toString().replaceAll("/\\d+", "");
        return new IOException("Cannot restore 'state" + path.replace('/', '.') + "' from the snapshot: " + reason
                + ". Correct the class, or run the release that wrote the snapshot.");
    }
}
