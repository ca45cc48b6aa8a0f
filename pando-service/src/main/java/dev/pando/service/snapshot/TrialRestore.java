package dev.pando.service.snapshot;

import dev.pando.service.values.Property;
import java.io.IOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds what a restore of the state's snapshot would build, without writing one. The trial calls the same constructors
 * and fills the same collections. To save memory, its copy shares immutable values and byte arrays with the state. The
 * trial never changes the state. Not thread-safe.
 *
 * <p>A restore depends on the application's constructors and comparators, so no list of rules could replace the trial.
 */
final class TrialRestore extends Restore {
    /** Keeps the recursion of a restore within any stack, and the JSON within Jackson's limit of 1,000 levels. */
    static final int MAX_DEPTH = 400;

    /** The entry in {@link #copies} for a value that encloses the one being copied. */
    private static final Object UNFINISHED = new Object();

    /** The copy of each value that has an identity. */
    final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();

    /** The values to which the state has more than one reference. */
    final Set<Object> shared = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The innermost field that is being copied, for messages. */
    @Nullable Property field;

    private final Constants constants;
    private int depth;

    TrialRestore(Constants constants) {
        this.constants = constants;
    }

    @Nullable Object copyField(Property property, Shape shape, Object owner, @Nullable Object initial) throws IOException {
        Property outer = field;
        field = property;
        Object copy = copy(shape, property.read(owner), initial);
        field = outer;
        return copy;
    }

    @Nullable Object copy(Shape shape, @Nullable Object value, @Nullable Object initial) throws IOException {
        if (depth > MAX_DEPTH) {
            throw tooDeep(field);
        }
        if (value == null) {
            return null;
        }
        depth++;
        try {
            return shape.hasIdentity() ? copyOnce(shape, value, initial) : shape.copy(value, initial, this);
        } catch (RuntimeException e) {
            IOException failure = cannotHold("cannot be restored. " + e.getMessage()
                    + " A restore calls the constructors again, so check values before you call them.");
            failure.initCause(e);
            throw failure;
        } finally {
            depth--;
        }
    }

    private Object copyOnce(Shape shape, Object value, @Nullable Object initial) throws IOException {
        Object known = copies.putIfAbsent(value, UNFINISHED);
        if (known == UNFINISHED) {
            throw cannotHold("refers back to an object that contains it. Keep that object's id instead.");
        }
        if (known != null) {
            shared.add(value);
            return shape.isCopiedForEachReference(value) ? shape.copy(value, initial, this) : known;
        }
        Constants.Constant constant = constants.find(value);
        if (constant != null && constants.hasChanged(constant)) {
            throw cannotHold("holds the static object " + constant.name() + ", which has changed. A restore does not"
                    + " change static objects, so keep that data in an object that the state creates."
                    + " If the data is a cache, make it transient.");
        }
        Object copy = shape.copy(value, constant == null ? initial : null, this);
        Object restored = constant == null ? copy : value;
        copies.put(value, restored);
        return restored;
    }

    /** Returns the copy of a value that the trial has passed. */
    @Nullable Object copyOf(@Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.map(this::copyOf);
        }
        return value == null || value instanceof String ? value : copies.getOrDefault(value, value);
    }

    /** The constructor might change an array that the state still uses. */
    @Override
    @Nullable Object argumentFor(@Nullable Object component) {
        return component instanceof byte[] bytes ? bytes.clone() : component;
    }

    @Override
    IOException cannotFill(Filling filling, String problem) {
        return cannotHold(
                filling.field(),
                "cannot be restored, because a new "
                        + filling.container().getClass().getName() + " " + problem + ". "
                        + StateComparison.KEEP_THE_ORDER);
    }

    /** @param problem completes a sentence about the current field, and gives the remedy */
    IOException cannotHold(String problem) {
        return cannotHold(field, problem);
    }

    static IOException cannotHold(@Nullable Property field, String problem) {
        return new IOException((field == null ? "The state " : "The field " + field + " ") + problem);
    }

    static IOException tooDeep(@Nullable Property field) {
        return cannotHold(
                field, "is nested more than " + MAX_DEPTH + " levels deep. Keep its objects in a collection.");
    }
}
