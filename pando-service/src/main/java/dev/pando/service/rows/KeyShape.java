package dev.pando.service.rows;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a table's keys. A service records it as JSON. Immutable.
 *
 * <p>In a key, a constant of an enum is the text that it had when the table first recorded it, which is its name in Java.
 * Later releases find that text by the name that the constant has in values, so both follow {@code @JsonProperty}.
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record KeyShape(List<Part> parts) {
    /** The keys of the table that has the shapes, which are the names of the other tables. */
    public static final KeyCodec<String> TABLE = new KeyCodec<>("@shapes", String.class);

    /**
     * @param name empty if the key has no components
     * @param encoding the name of a {@link KeyPart}
     * @param type the name of the class; {@code enum} for any enum
     * @param texts the text in keys for each constant's name in values. It keeps the constants of earlier releases
     * @param constants the texts of this release's constants
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Part(
            String name, String encoding, String type, SortedMap<String, String> texts, SortedSet<String> constants) {}

    /** A release's shape, and the codec that follows it. */
    public record Bound<K>(KeyShape shape, KeyCodec<K> codec) {}

    /**
     * Chooses the texts of a release's constants.
     *
     * @param recorded what an earlier release has recorded or stored; null if there is nothing
     */
    public static <K> Bound<K> bind(KeyCodec<K> declared, ObjectMapper mapper, @Nullable KeyShape recorded) {
        List<KeyType.Scalar> scalars = declared.scalars();
        List<Part> parts = new ArrayList<>();
        List<Part> earlier = recorded == null ? List.of() : recorded.parts;
        List<Map<Enum<?>, String>> allTexts = new ArrayList<>();
        for (int i = 0; i < scalars.size(); i++) {
            KeyType.Scalar scalar = scalars.get(i);
            SortedMap<String, String> known = new TreeMap<>(i < earlier.size() ? earlier.get(i).texts : Map.of());
            Map<Enum<?>, String> texts = chooseTexts(constantsOf(scalar), mapper, known);
            String type = scalar.type().isEnum() ? "enum" : scalar.type().getSimpleName();
            parts.add(new Part(scalar.name(), scalar.part().name(), type, known, new TreeSet<>(texts.values())));
            allTexts.add(texts);
        }
        return new Bound<>(new KeyShape(parts), declared.withTexts(allTexts));
    }

    private static List<Enum<?>> constantsOf(KeyType.Scalar scalar) {
        Object[] constants = scalar.type().getEnumConstants();
        return constants == null
                ? List.of()
                : Stream.of(constants)
                        .<Enum<?>>map(constant -> (Enum<?>) constant)
                        .toList();
    }

    /** A mapper may also write a constant as its position, which is no name. */
    private static String nameInValues(Enum<?> constant, ObjectMapper mapper) {
        JsonNode written = mapper.valueToTree(constant);
        return written.isTextual() ? written.asText() : constant.name();
    }

    /** @param known receives the new constants */
    private static Map<Enum<?>, String> chooseTexts(
            List<Enum<?>> constants, ObjectMapper mapper, Map<String, String> known) {
        Map<Enum<?>, String> texts = new HashMap<>();
        Set<String> taken = new HashSet<>();
        Map<String, Long> uses = constants.stream()
                .collect(Collectors.groupingBy(constant -> nameInValues(constant, mapper), Collectors.counting()));
        // Constants that share a name in values are still distinct in keys.
        Function<Enum<?>, String> names = constant -> Objects.equals(uses.get(nameInValues(constant, mapper)), 1L)
                ? nameInValues(constant, mapper)
                : constant.name();
        for (Enum<?> constant : constants) {
            String text = known.get(names.apply(constant));
            if (text != null && !taken.contains(text)) {
                texts.put(constant, text);
                taken.add(text);
            }
        }
        for (Enum<?> constant : constants) {
            if (!texts.containsKey(constant)) {
                String text = constant.name();
                while (taken.contains(text)) {
                    text += "'";
                }
                texts.put(constant, text);
                taken.add(text);
                known.put(names.apply(constant), text);
            }
        }
        return texts;
    }

    /** Returns whether a constant has another name in values than in Java, so that only the rows show its text. */
    public static boolean hasRenamedConstants(KeyCodec<?> declared, ObjectMapper mapper) {
        return declared.scalars().stream()
                .flatMap(scalar -> constantsOf(scalar).stream())
                .anyMatch(constant -> !constant.name().equals(nameInValues(constant, mapper)));
    }

    /**
     * Returns the texts that some rows of release 0.6 prove. That release stored the names in Java, which a constant may
     * have had before it was renamed.
     */
    public static KeyShape ofRows(KeyCodec<?> declared, ObjectMapper mapper, Iterator<Row> rows) {
        List<KeyType.Scalar> scalars = declared.scalars();
        List<Set<Object>> seen =
                Stream.<Set<Object>>generate(HashSet::new).limit(scalars.size()).toList();
        rows.forEachRemaining(row -> {
            List<Object> values = declared.partsOf(row.key());
            IntStream.range(0, scalars.size())
                    .filter(i -> scalars.get(i).type().isEnum())
                    .forEach(i -> seen.get(i).add(values.get(i)));
        });
        List<Part> parts = new ArrayList<>();
        for (int i = 0; i < scalars.size(); i++) {
            List<Enum<?>> constants = constantsOf(scalars.get(i));
            Set<String> inJava = constants.stream().map(Enum::name).collect(Collectors.toSet());
            SortedMap<String, String> texts = new TreeMap<>();
            for (Enum<?> constant : constants) {
                String name = nameInValues(constant, mapper);
                if (seen.get(i).contains(name)
                        && !inJava.contains(name)
                        && !seen.get(i).contains(constant.name())) {
                    texts.put(name, name);
                }
            }
            parts.add(new Part("", "", "", texts, new TreeSet<>()));
        }
        return new KeyShape(parts);
    }

    /** Returns why this shape would misread the keys of a recorded one; null if it would not. */
    public @Nullable String conflictWith(KeyShape recorded) {
        List<String> names = parts.stream().map(Part::name).toList();
        List<String> oldNames = recorded.parts.stream().map(Part::name).toList();
        if (!parts.stream()
                .map(Part::encoding)
                .toList()
                .equals(recorded.parts.stream().map(Part::encoding).toList())) {
            return "The type of its keys has changed from " + recorded + " to " + this + ".";
        }
        for (int i = 0; i < names.size(); i++) {
            int oldPosition = oldNames.indexOf(names.get(i));
            if (oldPosition >= 0 && oldPosition != i) {
                return "The component " + names.get(i) + " of its keys has moved from " + recorded + " to " + this
                        + ".";
            }
        }
        return null;
    }

    /** Returns whether a constant has gone while another has appeared, as after a rename without an annotation. */
    public boolean renamesConstantOf(KeyShape recorded) {
        return IntStream.range(0, parts.size()).anyMatch(i -> {
            Set<String> old = recorded.parts.get(i).constants;
            return !parts.get(i).constants.containsAll(old) && !old.containsAll(parts.get(i).constants);
        });
    }

    /** Returns whether another binding of the same class stores each of its constants as the same text. */
    public boolean hasSameTexts(KeyShape other) {
        return IntStream.range(0, parts.size())
                .allMatch(i -> textsInUse(parts.get(i)).equals(textsInUse(other.parts.get(i))));
    }

    private static Map<String, String> textsInUse(Part part) {
        Map<String, String> texts = new HashMap<>(part.texts);
        texts.values().retainAll(part.constants);
        return texts;
    }

    /** Returns whether some key of a recorded shape with the same encodings might not decode with this one. */
    public boolean isNarrowerThan(KeyShape recorded) {
        return IntStream.range(0, parts.size()).anyMatch(i -> {
            Part old = recorded.parts.get(i);
            return !old.type.equals(parts.get(i).type)
                    || !parts.get(i).constants.containsAll(old.constants);
        });
    }

    @Override
    public String toString() {
        return parts.stream()
                .map(part -> (part.type + " " + part.name).strip())
                .collect(Collectors.joining(", ", "(", ")"));
    }
}
