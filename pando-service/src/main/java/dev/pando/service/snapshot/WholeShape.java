package dev.pando.service.snapshot;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.pando.service.values.JsonType;
import dev.pando.service.values.Types;
import java.io.IOException;
import java.lang.reflect.Array;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A value that Jackson writes: a scalar, an array of primitives, or a holder such as an {@code AtomicLong}. */
final class WholeShape implements Shape {
    private final Class<?> declared;
    private final JsonType type;
    private final boolean isScalar;

    /** The enum constants that Jackson reads as it has written them. Its annotations can prevent that. */
    private final Set<Object> exactConstants = ConcurrentHashMap.newKeySet();

    WholeShape(Class<?> declared, JsonType type) {
        this.declared = declared;
        this.type = type;
        this.isScalar = Types.isScalar(declared);
    }

    @Override
    public boolean hasIdentity() {
        return !isScalar;
    }

    @Override
    public Object copy(Object value, @Nullable Object initial, TrialRestore trial) throws IOException {
        if (value instanceof Enum<?> constant && !exactConstants.contains(constant)) {
            if (type.decode(type.encode(constant)) != constant) {
                throw trial.cannotHold("holds " + constant.name() + ", whose JSON does not identify it. Correct the"
                        + " Jackson annotations of " + declared.getSimpleName() + ".");
            }
            exactConstants.add(constant);
        }
        if (isScalar || value instanceof byte[]) {
            return value;
        }
        if (value.getClass() != declared) {
            throw trial.cannotHold("holds a " + value.getClass().getName() + ", which would be restored as a "
                    + declared.getName() + ". Convert it before you store it.");
        }
        return declared.isArray() ? copyOfArray(value) : Objects.requireNonNull(type.copy(value));
    }

    private Object copyOfArray(Object array) {
        int length = Array.getLength(array);
        Object copy = Array.newInstance(declared.getComponentType(), length);
        System.arraycopy(array, 0, copy, 0, length);
        return copy;
    }

    @Override
    public void write(Object value, GraphWriter out) throws IOException {
        if (value instanceof String text) { // the commonest values need no serializer
            out.json.writeString(text);
        } else if (value instanceof Long || value instanceof Integer) {
            out.json.writeNumber(((Number) value).longValue());
        } else {
            type.write(value, out.json);
        }
    }

    @Override
    public @Nullable Object read(@Nullable Object initial, GraphReader in) throws IOException {
        try {
            Object value = type.read(in.json);
            return value != null && isScalar && !declared.isPrimitive() ? in.scalars.intern(value) : value;
        } catch (JsonProcessingException e) {
            throw in.mismatch(e.getOriginalMessage());
        }
    }
}
