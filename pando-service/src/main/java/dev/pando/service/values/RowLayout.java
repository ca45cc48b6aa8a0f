package dev.pando.service.values;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The {@link RowShape} of a table's values in this release, and the Java field behind each of its fields. Immutable.
 *
 * @param fields keyed by path: the names of the shape's parts, from the root to the field
 */
public record RowLayout(RowShape shape, Map<List<String>, Slot> fields) {
    public record Slot(RowJson.Field field, boolean isPrimitive) {}

    /** Returns the present name for each other name under which rows may have a field. */
    public Map<RowJson.Field, String> renamedIn(FieldHistory history) {
        Map<RowJson.Field, String> renamed = new HashMap<>();
        fields.forEach((path, slot) -> {
            for (String other : history.at(path).names()) {
                renamed.put(new RowJson.Field(slot.field.owner(), other), slot.field.name());
            }
        });
        return renamed;
    }

    /** Returns the primitive fields that another release could store without a value. */
    public Set<RowJson.Field> nullablePrimitivesIn(FieldHistory history) {
        Set<RowJson.Field> found = new HashSet<>();
        fields.forEach((path, slot) -> {
            if (slot.isPrimitive && history.at(path).isNullable()) {
                found.add(slot.field);
            }
        });
        return found;
    }

    /** Returns the names of the fields that could be null, and that no release before this one has made primitive. */
    public Set<String> newPrimitivesAfter(FieldHistory past) {
        FieldHistory history = past.namedAsIn(shape);
        Set<String> found = new HashSet<>();
        fields.forEach((path, slot) -> {
            FieldHistory field = history.at(path);
            if (slot.isPrimitive && field.isNullable() && !field.wasPrimitive()) {
                found.add(slot.field.name());
            }
        });
        return found;
    }
}
