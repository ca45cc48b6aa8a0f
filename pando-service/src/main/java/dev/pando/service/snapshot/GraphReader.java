package dev.pando.service.snapshot;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link GraphWriter} has written. Not thread-safe. */
final class GraphReader {
    final JsonParser json;

    private final Map<Integer, @Nullable Object> byId = new HashMap<>();

    /** The initial values that were filled. A constructor may put one object in fields that differ later. */
    private final Set<Object> claimed = Collections.newSetFromMap(new IdentityHashMap<>());

    /** For each initial object, the one that another call of the same constructor has put in its place. */
    final IdentityHashMap<Object, Object> twins = new IdentityHashMap<>();

    private final List<Filling> deferred = new ArrayList<>();

    GraphReader(JsonParser json) {
        this.json = json;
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
            byId.put(id, shape.read(initial, this));
            moveTo(JsonToken.END_ARRAY);
        } else if (!byId.containsKey(id)) {
            throw mismatch("it shares an object with a field that this release lacks");
        }
        return byId.get(id);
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

    /** Returns an initial value that the caller may fill, or null if it already holds another value. */
    @Nullable Object claim(Object initial) {
        boolean isFirst = claimed.add(initial);
        return isFirst ? initial : null;
    }

    /** Fills a container later, when the object whose constructor has created it has all its fields. */
    void defer(Filling filling) {
        deferred.add(filling);
    }

    int deferredCount() {
        return deferred.size();
    }

    void fillDeferredFrom(int position) throws IOException {
        List<Filling> due = deferred.subList(position, deferred.size());
        fill(due);
        due.clear();
    }

    void fill(List<Filling> fillings) throws IOException {
        Filling.runAll(fillings);
        for (Filling filling : fillings) {
            if (filling.size() != filling.expectedSize()) {
                throw mismatch("a " + filling.container().getClass().getName() + " accepts only " + filling.size()
                        + " of its " + filling.expectedSize() + " elements");
            }
        }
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
