package dev.pando.micrometer;

import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * Registers the meters that read one part of a source, such as the network's counters in a member's status.
 *
 * @param prefix starts the name of each meter
 * @param part reads the part's current value from the source
 */
record PartMeters<T, P>(MeterSet<T> meters, String prefix, Function<T, P> part) {
    private static final String BYTES = "bytes";

    /** Returns the meters of a part of this part. */
    <Q> PartMeters<T, Q> of(Function<P, Q> inner) {
        return new PartMeters<>(meters, prefix, part.andThen(inner));
    }

    void gauge(String name, String description, ToLongFunction<P> value) {
        meters.gauge(prefix + name, /* unit= */ null, description, reader(part, value));
    }

    void bytes(String name, String description, ToLongFunction<P> value) {
        meters.gauge(prefix + name, BYTES, description, reader(part, value));
    }

    void seconds(String name, String description, ToLongFunction<P> value) {
        meters.gauge(prefix + name, "seconds", description, reader(part, value));
    }

    void counter(String name, String description, ToLongFunction<P> value) {
        meters.counter(prefix + name, /* unit= */ null, description, reader(part, value));
    }

    void counterOfBytes(String name, String description, ToLongFunction<P> value) {
        meters.counter(prefix + name, BYTES, description, reader(part, value));
    }

    /** Is static, because a meter that captured this record would hold the source strongly. */
    private static <T, P> ToDoubleFunction<T> reader(Function<T, P> part, ToLongFunction<P> value) {
        return source -> (double) value.applyAsLong(part.apply(source));
    }
}
