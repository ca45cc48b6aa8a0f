package dev.pando.testkit.machine;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.QueryType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a state machine's fields at one moment. A difference in fields is never a failure on its own, because
 * a field may hold a cache or a metric. It confirms and explains a difference in results or snapshots.
 *
 * @param texts the {@link ValueText} of each field that has one, by name
 */
record Fields(Map<String, String> texts) {

    static final Fields NONE = new Fields(Map.of());

    /** Reads the instance fields. */
    static Fields of(Object machine) {
        return read(machine, false, false);
    }

    /** Returns the names of the fields that have the same contents in two instances, but in another order. */
    static List<String> reordered(Object machine, Object other) {
        List<String> differing = of(machine).differingFrom(of(other));
        return read(machine, false, true).differingFrom(read(other, false, true)).stream()
                .filter(name -> !differing.contains(name))
                .toList();
    }

    /** Reads the instance fields and the static fields. */
    static Fields withStatic(Object machine) {
        return read(machine, true, false);
    }

    private static Fields read(Object machine, boolean withStatic, boolean keepsOrder) {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Field field : ValueText.fields(machine.getClass())) {
            if (withStatic || !Modifier.isStatic(field.getModifiers())) {
                Object value = ValueText.read(field, machine);
                String text = isCodec(value) ? null : ValueText.of(value, keepsOrder);
                if (text != null) {
                    texts.put(field.getName(), text);
                }
            }
        }
        return new Fields(texts);
    }

    /** Codecs are not state, and may fill caches as they are used. */
    private static boolean isCodec(@Nullable Object value) {
        return value instanceof Codec || value instanceof MachineType || value instanceof QueryType;
    }

    /** Returns the names of the fields whose contents differ. */
    List<String> differingFrom(Fields other) {
        return texts.keySet().stream()
                .filter(name -> other.texts.containsKey(name) && !text(name).equals(other.text(name)))
                .toList();
    }

    /** Leaves out the fields that differ in an instance with the same history, such as an instance id. */
    Fields sharedWith(Fields twin) {
        Map<String, String> shared = new LinkedHashMap<>(texts);
        shared.entrySet().retainAll(twin.texts.entrySet());
        return new Fields(shared);
    }

    /** Returns one sentence for each field that differs, or an empty string if none does. */
    String contrast(String side, Fields other, String otherSide) {
        return String.join(
                " ",
                differingFrom(other).stream()
                        .map(name -> "Field '" + name + "' is "
                                + ValueText.contrast(text(name), side, other.text(name), otherSide) + ".")
                        .toList());
    }

    private String text(String name) {
        return texts.getOrDefault(name, "");
    }
}
