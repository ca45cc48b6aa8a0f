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
    /** Returns what {@link #read} would return for the written value, or fails if a snapshot cannot hold the value. */
    default Object copy(Object value, @Nullable Object initial, TrialRestore trial) throws IOException {
        return value;
    }

    void write(Object value, GraphWriter out) throws IOException;

    /** Reads the value that starts at the current token. It may fill and return the initial value. */
    @Nullable Object read(@Nullable Object initial, GraphReader in) throws IOException;

    /** Returns whether values can change, so that it matters whether two fields refer to the same one. */
    default boolean hasIdentity() {
        return false;
    }

    /** Returns whether one value of a type with identity can never change, like the result of {@code List.of}. */
    default boolean isImmutable(Object value) {
        return false;
    }

    /** Returns whether references to a value share it only by chance, like those to an empty {@code List.of()}. */
    default boolean isCopiedForEachReference(Object value) {
        return false;
    }

    /** Returns whether a field of this shape's type can hold a value that was restored for another field. */
    default boolean accepts(Object value) {
        return true;
    }
}
