package dev.pando.core;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Base class for parts of the core's state. They are compared and hashed by value, so that a model checker can tell
 * states apart and a run can be compared with its replay. Nothing depends on object identity or identity hashes.
 */
abstract class ByValue {

    /** Returns all fields in a fixed order. Enums are given by ordinal, because their hash is identity-based. */
    abstract @Nullable Object[] values();

    @Override
    public final boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof ByValue that
                        && getClass() == that.getClass()
                        && Arrays.equals(values(), that.values()));
    }

    @Override
    public final int hashCode() {
        return Arrays.hashCode(values());
    }

    @Override
    public final String toString() {
        return getClass().getSimpleName() + Arrays.toString(values());
    }
}
