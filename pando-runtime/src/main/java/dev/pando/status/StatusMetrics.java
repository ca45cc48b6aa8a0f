package dev.pando.status;

import dev.pando.Vitals;
import dev.pando.transport.Packet;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Converts a status's metrics between nested records of numbers and the flat map sent on the wire, which is keyed by
 * path, such as {@code writes.sync.p99Micros}. This keeps versions with different metrics compatible: the receiver
 * ignores unknown names and uses -1 for missing ones.
 */
final class StatusMetrics {
    private static final long UNKNOWN = -1;

    private StatusMetrics() {}

    /** @param numbers a record whose components are all longs or records of the same kind */
    static Map<String, Long> of(Record numbers) {
        Map<String, Long> metrics = new LinkedHashMap<>();
        collect("", numbers, metrics);
        return metrics;
    }

    private static void collect(String prefix, Record numbers, Map<String, Long> metrics) {
        for (RecordComponent component : numbers.getClass().getRecordComponents()) {
            String name = prefix + component.getName();
            Object value = read(component, numbers);
            if (value instanceof Record nested) {
                collect(name + ".", nested, metrics);
            } else {
                metrics.put(name, (Long) value);
            }
        }
    }

    private static Object read(RecordComponent component, Record numbers) {
        try {
            return component.getAccessor().invoke(numbers);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("Not a public record of numbers: " + numbers.getClass(), e);
        }
    }

    static Vitals vitalsIn(Packet.Vitals packet) {
        return (Vitals) build("", Vitals.class, packet.figures());
    }

    private static Object build(String prefix, Class<?> type, Map<String, Long> metrics) {
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            String name = prefix + components[i].getName();
            types[i] = components[i].getType();
            values[i] = types[i].isRecord()
                    ? build(name + ".", types[i], metrics)
                    : (Object) metrics.getOrDefault(name, UNKNOWN);
        }
        try {
            return type.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("Not a public record of numbers: " + type, e);
        }
    }
}
