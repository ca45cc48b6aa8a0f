package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records how the releases that have run as leader declared a table's value, or one of its parts. A stored row may lack
 * a field because the field was added later, was empty, or had another name. The row does not show which, but this
 * history does. A service records it as JSON. Immutable.
 *
 * @param parts by their names in the latest {@link RowShape}, without those that have nothing to record
 * @param names the other names under which rows may have this field
 * @param isNullable whether a release could store this field without a value
 * @param wasPrimitive whether a release has declared this field as a primitive, so that another may be a rollback
 */
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
@JsonIgnoreProperties(ignoreUnknown = true)
public record FieldHistory(
        @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<String, FieldHistory> parts,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedSet<String> names,
        @JsonProperty("nullable") boolean isNullable,
        @JsonProperty("primitive") boolean wasPrimitive) {
    public static final FieldHistory NONE = ofField(Set.of(), /* isNullable= */ false);

    /** The kinds that a primitive field can have. A shape does not tell {@code int} from {@code Integer}. */
    private static final Set<String> PRIMITIVE_KINDS =
            Set.of("Boolean", "Character", "Byte", "Short", "Integer", "Long", "Float", "Double", RowShape.ANY);

    public FieldHistory {
        parts = Objects.requireNonNullElseGet(parts, TreeMap::new);
        names = Objects.requireNonNullElseGet(names, TreeSet::new);
    }

    private static FieldHistory ofField(Set<String> names, boolean isNullable) {
        return new FieldHistory(new TreeMap<>(), new TreeSet<>(names), isNullable, /* wasPrimitive= */ false);
    }

    /**
     * Derives the history from what release 0.7 records.
     *
     * @param newNames the earlier name of each renamed field, at any depth
     */
    public static FieldHistory of(RowShape shape, Map<String, String> newNames) {
        return NONE.including(shape, List.of(), (path, field) -> {
            boolean isNullable = !field.isRequired() || !PRIMITIVE_KINDS.contains(field.kind());
            return ofField(namesLinkedTo(path.getLast(), newNames), isNullable);
        });
    }

    private static Set<String> namesLinkedTo(String name, Map<String, String> newNames) {
        Set<String> linked = new TreeSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(name));
        while (!open.isEmpty()) {
            String next = open.remove();
            boolean isNew = linked.add(next);
            if (isNew) {
                newNames.entrySet().stream()
                        .filter(rename -> rename.getKey().equals(next)
                                || rename.getValue().equals(next))
                        .flatMap(rename -> Stream.of(rename.getKey(), rename.getValue()))
                        .forEach(open::add);
            }
        }
        return linked;
    }

    /** Returns the history after a release with this layout has become leader. */
    public FieldHistory followedBy(RowLayout layout) {
        return including(layout.shape(), List.of(), (path, field) -> {
            boolean isPrimitive =
                    Objects.requireNonNull(layout.fields().get(path)).isPrimitive();
            return new FieldHistory(new TreeMap<>(), new TreeSet<>(), /* isNullable= */ !isPrimitive, isPrimitive);
        });
    }

    /** Returns this history under the names that a shape gives the fields. */
    FieldHistory namedAsIn(RowShape shape) {
        return including(shape, List.of(), (path, field) -> NONE);
    }

    /** @param news returns what the release adds for the field at a path, apart from its aliases */
    private FieldHistory including(
            RowShape shape, List<String> path, BiFunction<List<String>, RowShape, FieldHistory> news) {
        SortedMap<String, FieldHistory> next = new TreeMap<>(parts);
        next.keySet().removeAll(shape.removed());
        shape.parts().forEach((name, part) -> {
            List<String> inner = new ArrayList<>(path);
            inner.add(name);
            FieldHistory past = parts.getOrDefault(name, NONE);
            if (shape.kind().equals(RowShape.OBJECT)) {
                String oldName = oldNameOf(name, part, shape);
                Set<String> otherNames = new TreeSet<>(part.aliases());
                if (oldName != null) {
                    past = Objects.requireNonNull(parts.get(oldName));
                    next.remove(oldName);
                    otherNames.add(oldName);
                }
                past = past.adding(otherNames, news.apply(inner, part), shape);
            }
            next.put(name, past.including(part, inner, news));
        });
        next.values().removeIf(NONE::equals);
        return new FieldHistory(next, names, isNullable, wasPrimitive);
    }

    /** Returns the name under which this history knows a renamed field, or null if the field was not renamed. */
    private @Nullable String oldNameOf(String name, RowShape field, RowShape object) {
        if (parts.containsKey(name)) {
            return null;
        }
        return parts.entrySet().stream()
                .filter(known -> !object.parts().containsKey(known.getKey()))
                .filter(known -> field.aliases().contains(known.getKey())
                        || (known.getValue().names.contains(name)
                                && !object.removed().contains(known.getKey())))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    /** Adds names and flags to this field's history, except for names that belong to a current field of the object. */
    private FieldHistory adding(Set<String> otherNames, FieldHistory news, RowShape object) {
        SortedSet<String> all = new TreeSet<>(names);
        all.addAll(otherNames);
        all.addAll(news.names);
        all.removeAll(object.parts().keySet());
        return new FieldHistory(parts, all, isNullable || news.isNullable, wasPrimitive || news.wasPrimitive);
    }

    FieldHistory at(List<String> path) {
        FieldHistory part = this;
        for (String step : path) {
            part = part.parts.getOrDefault(step, NONE);
        }
        return part;
    }
}
