package dev.pando.service.snapshot;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the non-null values of one declared type. Thread-safe once {@link Shapes} has built it.
 *
 * <p>A value's <i>initial</i> value is what the application's constructor puts in the same field, or null. It supplies
 * what a snapshot cannot hold, such as a comparator.
 */
interface Shape {
    void write(Object value, @Nullable Object initial, GraphWriter out) throws IOException;

    /** Reads the value that starts at the current token. It may fill and return the initial value. */
    @Nullable Object read(@Nullable Object initial, GraphReader in) throws IOException;

    /** Returns whether values can change, so that it matters whether two fields refer to the same one. */
    default boolean hasIdentity() {
        return false;
    }

    /** Returns whether one value of a type with identity can never change, like the result of {@code List.of}. */
    default boolean isConstant(Object value) {
        return false;
    }
}
