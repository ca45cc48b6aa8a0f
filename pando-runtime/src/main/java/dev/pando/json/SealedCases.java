package dev.pando.json;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The cases of a sealed type, and the names that identify them in JSON. A case's name is that of its
 * {@link JsonTypeName}, or else its simple name, so that a case can move to another package or outer class. The names
 * are stored in logs. Immutable.
 */
final class SealedCases {
    /** The JSON property that holds a case's name. */
    static final String PROPERTY = "@type";

    private final Class<?> sealed;
    private final Map<String, Class<?>> byName = new TreeMap<>();

    /** @throws IllegalArgumentException if two cases have the same name */
    SealedCases(Class<?> sealed) {
        this.sealed = sealed;
        for (Class<?> found : of(sealed)) {
            Class<?> other = byName.put(nameOf(found), found);
            if (other != null && other != found) {
                throw new IllegalArgumentException("Its cases " + other.getName() + " and " + found.getName()
                        + " have the same name. Give one of them another with @JsonTypeName.");
            }
        }
    }

    /** Returns the permitted subclasses, also those of a sealed type among them. */
    static List<Class<?>> of(Class<?> sealed) {
        List<Class<?>> cases = new ArrayList<>();
        for (Class<?> permitted : sealed.getPermittedSubclasses()) {
            boolean hasCases = permitted.isSealed() && !permitted.isEnum();
            if (hasCases) {
                cases.addAll(of(permitted));
            }
            if (!hasCases || !Modifier.isAbstract(permitted.getModifiers())) {
                cases.add(permitted);
            }
        }
        return cases;
    }

    private static String nameOf(Class<?> type) {
        JsonTypeName given = type.getAnnotation(JsonTypeName.class);
        return given == null || given.value().isEmpty() ? type.getSimpleName() : given.value();
    }

    Collection<Class<?>> all() {
        return byName.values();
    }

    /** @throws IllegalArgumentException if the class only extends a case that is not sealed */
    String name(Class<?> type) {
        Class<?> parent = type.getSuperclass();
        Class<?> declared = parent != null && parent.isEnum() ? parent : type; // a constant with a body
        String name = nameOf(declared);
        if (byName.get(name) != declared) {
            throw new IllegalArgumentException(
                    type.getName() + " is not one of the cases of " + sealed.getName() + ": " + byName.keySet());
        }
        return name;
    }

    /** @throws IllegalArgumentException if no case has the name */
    Class<?> named(String name) {
        Class<?> found = byName.get(name);
        if (found == null) {
            throw new IllegalArgumentException(
                    "'" + name + "' is not one of the cases of " + sealed.getName() + ": " + byName.keySet());
        }
        return found;
    }
}
