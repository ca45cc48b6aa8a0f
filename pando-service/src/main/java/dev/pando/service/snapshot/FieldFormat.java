package dev.pando.service.snapshot;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import dev.pando.service.values.JsonType;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state as one JSON document, whose structure follows the declared types of its fields. Before the format writes a
 * state, it proves with a {@link TrialRestore} that a restore gives the same state.
 */
final class FieldFormat<S> implements StateFormat<S> {
    private final JsonFactory json = JsonType.newFactory();
    private final Shape root;
    private final Set<Class<?>> classes;

    /** Null until the first state machine starts, because {@code onHeap} often runs in a static initializer. */
    private @Nullable Constants constants;

    FieldFormat(Supplier<S> factory) {
        S empty = factory.get();
        try {
            Shapes shapes = new Shapes();
            this.root = shapes.ofState(empty.getClass(), factory);
            this.classes = shapes.applicationClasses();
            new TrialRestore(Constants.NONE).copy(root, empty, null);
        } catch (IllegalArgumentException | IOException e) {
            throw new IllegalArgumentException(
                    "A snapshot cannot hold " + empty.getClass().getName() + ". " + e.getMessage()
                            + " If a field is not state, make it transient."
                            + " To write snapshots yourself, pass a codec to onHeap().",
                    e);
        }
    }

    @Override
    public void prepare() {
        constants();
    }

    private synchronized Constants constants() {
        if (constants == null) {
            constants = new Constants(classes);
        }
        return constants;
    }

    @Override
    public void write(S state, OutputStream out) throws IOException {
        Set<Object> shared = verify(state);
        try (JsonGenerator generator = json.createGenerator(out)) {
            new GraphWriter(generator, constants(), shared).write(root, state);
        }
    }

    /** Returns the values to which the state has more than one reference. */
    private Set<Object> verify(S state) throws IOException {
        TrialRestore trial = new TrialRestore(constants());
        Object restored = trial.copy(root, state, null);
        StateComparison.requireSame(state, restored, trial);
        return trial.shared;
    }

    @Override
    @SuppressWarnings("unchecked") // the root's shape is that of the factory's class
    public S read(InputStream in) throws IOException {
        try (JsonParser parser = json.createParser(in)) {
            parser.nextToken();
            Object state = new GraphReader(parser, constants()).read(root, null);
            return (S) Objects.requireNonNull(state);
        }
    }
}
