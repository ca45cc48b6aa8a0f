package dev.pando.service.values;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The stored form of a table's value, or of one of its parts. A service records it as JSON. Immutable.
 *
 * @param kind {@link #OBJECT}, {@link #CASES}, {@link #LIST}, {@link #SET}, {@link #MAP}, {@link #ENUM}, {@link #ANY},
 *     or the name of a scalar's class
 * @param parts an object's fields, a sealed type's cases, an enum's constants, or a container's content
 * @param aliases further names under which this field is read
 * @param removed the fields of this object that {@code @JsonIgnoreProperties} names
 * @param isRequired whether this field is neither optional nor marked as nullable
 */
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
@JsonIgnoreProperties(ignoreUnknown = true)
public record RowShape(
        String kind,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<String, RowShape> parts,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedSet<String> aliases,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedSet<String> removed,
        @JsonProperty("required") boolean isRequired) {
    static final String OBJECT = "object";
    static final String CASES = "cases";
    static final String LIST = "list";
    static final String SET = "set";
    static final String MAP = "map";
    static final String ENUM = "enum";

    /** A form that the application's code chooses, or a type that contains itself. */
    static final String ANY = "any";

    /** Further parts of a type count as {@link #ANY}. */
    static final int MAX_PARTS = 1_000;

    public RowShape {
        parts = Objects.requireNonNullElseGet(parts, TreeMap::new);
        aliases = Objects.requireNonNullElseGet(aliases, TreeSet::new);
        removed = Objects.requireNonNullElseGet(removed, TreeSet::new);
    }

    static RowShape of(String kind, Map<String, RowShape> parts) {
        return new RowShape(kind, new TreeMap<>(parts), new TreeSet<>(), new TreeSet<>(), /* isRequired= */ false);
    }

    @JsonIgnore
    boolean isCollection() {
        return kind.equals(LIST) || kind.equals(SET);
    }

    RowShape asField(Collection<String> otherNames, boolean hasNoAbsence) {
        return new RowShape(kind, parts, new TreeSet<>(otherNames), removed, hasNoAbsence);
    }

    RowShape withRemoved(Collection<String> names) {
        return new RowShape(kind, parts, aliases, new TreeSet<>(names), isRequired);
    }
}
