package dev.pando.service.values;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds changes from a table's recorded {@link RowShape} to this release's that may break stored rows. Immutable. */
public final class ShapeChanges {
    /** Each type can hold every value of those before it in its list. */
    private static final List<List<String>> WIDENINGS = List.of(
            List.of("Byte", "Short", "Integer", "OptionalInt", "Long", "OptionalLong", "BigInteger", "BigDecimal"),
            List.of("Float", "Double", "OptionalDouble"),
            List.of(RowShape.SET, RowShape.LIST));

    private final List<String> unclearRenames = new ArrayList<>();
    private final Set<String> suspectPaths = new TreeSet<>();
    private final Set<String> retypedPaths = new TreeSet<>();

    /** The fields that were optional, and are not any more. */
    private final Set<String> requiredPaths = new TreeSet<>();

    private final Set<String> droppedAliases = new TreeSet<>();
    private final Map<String, String> newNames = new TreeMap<>();

    /** The path of each field that is gone without a declaration, and of each that is new, by their names. */
    private final Map<String, String> droppedPaths = new TreeMap<>();

    private final Map<String, String> addedPaths = new TreeMap<>();

    public ShapeChanges(RowShape recorded, RowShape own) {
        this(recorded, own, Set.of());
    }

    /** @param newPrimitives see {@link RowLayout#newPrimitivesAfter}. A shape does not show that change */
    public ShapeChanges(RowShape recorded, RowShape own, Set<String> newPrimitives) {
        newPrimitives.forEach(name -> requiredPaths.add("." + name));
        suspectPaths.addAll(requiredPaths);
        compare("", recorded, own);
        droppedPaths.forEach(this::findMove);
    }

    /** Describes each object that has lost a field and gained one, and each field that has moved, with the remedy. */
    public List<String> unclearRenames() {
        return unclearRenames;
    }

    /** Returns the parts at which a stored row may fail to decode, in the form of {@link UndecodableException#path}. */
    public Set<String> suspectPaths() {
        return suspectPaths;
    }

    /** Returns the suspect parts that may also lose data without failing. */
    public Set<String> retypedPaths() {
        return retypedPaths;
    }

    /** Returns the names under which rows may still have a field that this release reads only under another. */
    public Set<String> droppedAliases() {
        return droppedAliases;
    }

    /** Returns whether a row may have data that this release would lose, or lack a value that it needs. */
    public boolean mayLoseData() {
        return !retypedPaths.isEmpty() || !droppedAliases.isEmpty() || !requiredPaths.isEmpty();
    }

    /** Returns the recorded name for each new name that the recorded release cannot read. */
    public Map<String, String> newNames() {
        return newNames;
    }

    private void compare(String path, RowShape old, RowShape own) {
        boolean isSameKind = old.kind().equals(own.kind());
        if (!isSameKind && !isWidening(old.kind(), own.kind())) {
            suspectPaths.add(path);
            if (!old.kind().equals(RowShape.ANY) && !own.kind().equals(RowShape.ANY)) {
                retypedPaths.add(path);
            }
        }
        if (isSameKind && own.kind().equals(RowShape.OBJECT)) {
            compareFields(path, old, own);
        } else if (isSameKind || (old.isCollection() && own.isCollection())) {
            old.parts()
                    .forEach((name, part) -> comparePart(path, part, own.parts().get(name)));
        }
    }

    private void comparePart(String path, RowShape old, @Nullable RowShape own) {
        if (own == null) { // a constant or a case is gone
            suspectPaths.add(path);
        } else {
            compare(path, old, own);
        }
    }

    private static boolean isWidening(String old, String own) {
        return WIDENINGS.stream().anyMatch(types -> types.contains(old) && types.indexOf(old) < types.indexOf(own));
    }

    private void compareFields(String path, RowShape old, RowShape own) {
        Set<String> dropped = new TreeSet<>(old.parts().keySet());
        dropped.removeAll(own.removed());
        List<String> added = new ArrayList<>();
        own.parts().forEach((name, field) -> {
            String oldName = oldNameOf(name, field, old);
            if (oldName != null) {
                dropped.remove(oldName);
                compareField(path, oldName, Objects.requireNonNull(old.parts().get(oldName)), name, field);
                return;
            }
            added.add(name);
            addedPaths.put(name, path + "." + name);
            if (field.isRequired()) {
                suspectPaths.add(path); // the constructor may reject the missing value
            }
        });
        dropped.forEach(name -> droppedPaths.put(name, path + "." + name));
        if (!dropped.isEmpty() && !added.isEmpty()) {
            String from = dropped.iterator().next();
            String prefix = path.isEmpty() ? "" : path.substring(1) + ".";
            unclearRenames.add("This release drops the field " + prefix + from + " and adds " + prefix + added.get(0)
                    + ". If that is a rename, annotate the new field with @JsonProperty(\"" + from
                    + "\"). Otherwise annotate its class with @JsonIgnoreProperties(\"" + from + "\").");
        }
    }

    private void findMove(String name, String from) {
        String to = addedPaths.get(name);
        if (to != null) {
            unclearRenames.add("This release drops the field " + from.substring(1) + " and adds " + to.substring(1)
                    + ". To move a field, keep both until the rows are rewritten. Otherwise annotate the class that had"
                    + " it with @JsonIgnoreProperties(\"" + name + "\").");
        }
    }

    private static @Nullable String oldNameOf(String name, RowShape field, RowShape old) {
        if (old.parts().containsKey(name)) {
            return name;
        }
        return old.parts().entrySet().stream()
                .filter(known -> field.aliases().contains(known.getKey())
                        || known.getValue().aliases().contains(name))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    private void compareField(String path, String oldName, RowShape old, String name, RowShape own) {
        Stream.concat(Stream.of(oldName), old.aliases().stream())
                .filter(known -> !known.equals(name) && !own.aliases().contains(known))
                .forEach(droppedAliases::add);
        if (!name.equals(oldName)) {
            newNames.put(name, oldName);
        }
        if (own.isRequired() && !old.isRequired()) { // a row may have no value
            suspectPaths.add(path + "." + name);
            requiredPaths.add(path + "." + name);
        }
        compare(path + "." + name, old, own);
    }
}
