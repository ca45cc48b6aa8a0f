package dev.pando.micrometer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Registers the meters that read one source, such as a member, and remembers them so that they can be removed together.
 * The registry holds the source weakly. A null unit means a plain number. Not thread-safe.
 */
record MeterSet<T>(MeterRegistry registry, T source, Tags tags, List<Meter> meters) {
    MeterSet(MeterRegistry registry, T source, Tags tags) {
        this(registry, source, tags, new ArrayList<>());
    }

    /** Returns a view that adds meters to this set with one more tag. */
    MeterSet<T> tagged(String key, String value) {
        return new MeterSet<>(registry, source, tags.and(key, value), meters);
    }

    void gauge(String name, @Nullable String unit, String description, ToDoubleFunction<T> value) {
        Gauge meter = Gauge.builder(name, source, value)
                .description(description)
                .baseUnit(unit)
                .tags(tags)
                .register(registry);
        meters.add(meter);
    }

    void counter(String name, @Nullable String unit, String description, ToDoubleFunction<T> value) {
        FunctionCounter meter = FunctionCounter.builder(name, source, value)
                .description(description)
                .baseUnit(unit)
                .tags(tags)
                .register(registry);
        meters.add(meter);
    }

    void timeGauge(String name, TimeUnit unit, String description, ToDoubleFunction<T> value) {
        TimeGauge meter = TimeGauge.builder(name, source, unit, value)
                .description(description)
                .tags(tags)
                .register(registry);
        meters.add(meter);
    }

    void timer(String name, String description, ToLongFunction<T> count, ToDoubleFunction<T> totalMicros) {
        FunctionTimer meter = FunctionTimer.builder(name, source, count, totalMicros, TimeUnit.MICROSECONDS)
                .description(description)
                .tags(tags)
                .register(registry);
        meters.add(meter);
    }

    void remove() {
        meters.forEach(registry::remove);
    }
}
