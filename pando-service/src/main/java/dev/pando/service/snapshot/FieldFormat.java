package dev.pando.service.snapshot;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import dev.pando.service.values.JsonType;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.function.Supplier;

/** The state as one JSON document, whose structure follows the declared types of its fields. */
final class FieldFormat<S> implements StateFormat<S> {
    private final JsonFactory json = JsonType.newFactory();
    private final Shape root;

    FieldFormat(Supplier<S> factory) {
        S empty = factory.get();
        try {
            this.root = new Shapes().ofState(empty.getClass(), factory);
            write(empty, OutputStream.nullOutputStream());
        } catch (IllegalArgumentException | IOException e) {
            throw new IllegalArgumentException(
                    "A snapshot cannot hold " + empty.getClass().getName() + ". " + e.getMessage()
                            + " If a field is not"
                            + " state, make it transient. To write snapshots yourself, pass a codec to onHeap().",
                    e);
        }
    }

    @Override
    public void write(S state, OutputStream out) throws IOException {
        try (JsonGenerator generator = json.createGenerator(out)) {
            new GraphWriter(generator).write(root, state, null);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the root's shape is that of the factory's class
    public S read(InputStream in) throws IOException {
        try (JsonParser parser = json.createParser(in)) {
            parser.nextToken();
            Object state = new GraphReader(parser).read(root, null);
            return (S) Objects.requireNonNull(state);
        }
    }
}
