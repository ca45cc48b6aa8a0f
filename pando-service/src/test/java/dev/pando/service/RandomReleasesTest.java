package dev.pando.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Generates a class, changes it at random, and compiles both. Each field that both releases have must then read back
 * equal on both, whichever has written the row, unless a call fails or the release objects.
 */
@Tag("extended")
final class RandomReleasesTest {
    private static final int PAIRS_PER_SEED = 40;

    /** Values of each type, as Java expressions. Types whose values print alike may replace each other. */
    private static final Map<String, List<String>> VALUES = new TreeMap<>(Map.ofEntries(
            Map.entry("byte", List.of("(byte) 1", "(byte) -128")),
            Map.entry("int", List.of("1", "200", "Integer.MIN_VALUE")),
            Map.entry("long", List.of("1L", "(1L << 53) + 1")),
            Map.entry("float", List.of("0.1f", "3f")),
            Map.entry("double", List.of("2.75", "0.1 + 0.2", "1e300")),
            Map.entry("BigDecimal", List.of("new BigDecimal(\"2.75\")", "new BigDecimal(\"0.12345678901234567891\")")),
            Map.entry("boolean", List.of("true", "false")),
            Map.entry("String", List.of("\"007\"", "\"\"", "\"A\"")),
            Map.entry("Instant", List.of("Instant.ofEpochSecond(1, 1)")),
            Map.entry("BitSet", List.of("BitSet.valueOf(new long[] {5})")),
            Map.entry("List<Integer>", List.of("List.of(3, 1, 3)")),
            Map.entry(
                    "TreeSet<String>",
                    List.of(
                            "new TreeSet<>(List.of(\"b\", \"a\"))",
                            "new TreeSet<>(Comparator.<String>reverseOrder())")),
            Map.entry("Map<LocalDate, Long>", List.of("Map.of(LocalDate.EPOCH, 1L)")),
            Map.entry("Two", List.of("Two.A", "Two.B")),
            Map.entry("Three", List.of("Three.A", "Three.C"))));

    /** @param id identifies the field across releases */
    private record Field(int id, String name, String type, boolean isOptional, String annotation) {
        String declaredType() {
            String boxed = type.equals("int") ? "Integer" : Character.toUpperCase(type.charAt(0)) + type.substring(1);
            return isOptional ? "Optional<" + boxed + ">" : type;
        }
    }

    private record Type(List<Field> fields, boolean isRecord, String annotation) {}

    static int[] seeds() {
        return Sweep.seeds(25, 1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachValueReadsBackEqualOrFails(int seed, @TempDir Path dir) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> sources = new ArrayList<>();
        for (int pair = 0; pair < PAIRS_PER_SEED; pair++) {
            Type before = generate(random);
            sources.add(sourceOf("Before" + pair, before, random)
                    + sourceOf("After" + pair, change(before, random), random));
        }
        int equalReads = 0;
        try (URLClassLoader classes = compile(dir, sources)) {
            for (int pair = 0; pair < PAIRS_PER_SEED; pair++) {
                Class<?> before = classes.loadClass("Generated$Before" + pair);
                Class<?> after = classes.loadClass("Generated$After" + pair);
                equalReads += rollOut(
                        dir,
                        Table.of("t", String.class, before),
                        Table.of("t", String.class, after),
                        sources.get(pair));
            }
        }
        assertThat(equalReads).isGreaterThan(PAIRS_PER_SEED);
    }

    private static String anyType(SplittableRandom random) {
        return List.copyOf(VALUES.keySet()).get(random.nextInt(VALUES.size()));
    }

    private static Type generate(SplittableRandom random) {
        List<Field> fields = IntStream.rangeClosed(0, 1 + random.nextInt(3))
                .mapToObj(id -> new Field(id, "f" + id, anyType(random), id > 0 && random.nextInt(3) == 0, ""))
                .toList();
        return new Type(fields, random.nextBoolean(), "");
    }

    /** Changes the first field, which is never optional. */
    private static Type change(Type before, SplittableRandom random) {
        List<Field> fields = new ArrayList<>(before.fields);
        Field first = fields.get(0);
        String annotation = "";
        switch (random.nextInt(8)) {
            case 0 -> fields.add(new Field(9, "added", anyType(random), random.nextBoolean(), ""));
            case 1 -> {
                fields.remove(0);
                annotation = random.nextBoolean() ? "@JsonIgnoreProperties(\"f0\")" : "";
            }
            case 2 -> fields.set(0, new Field(0, "renamed", first.type, /* isOptional= */ false, ""));
            case 3 ->
                fields.set(
                        0,
                        new Field(
                                0,
                                "renamed",
                                first.type,
                                false,
                                random.nextBoolean() ? "@JsonProperty(\"f0\")" : "@JsonAlias(\"f0\")"));
            case 4 -> fields.set(0, new Field(0, "f0", first.type, /* isOptional= */ true, ""));
            default -> fields.set(0, new Field(0, "f0", anyType(random), /* isOptional= */ false, ""));
        }
        return new Type(fields, random.nextBoolean(), annotation);
    }

    private static String sourceOf(String name, Type type, SplittableRandom random) {
        StringJoiner declared = new StringJoiner(type.isRecord ? ", " : " ");
        StringJoiner values = new StringJoiner(type.isRecord ? ", " : " ");
        StringJoiner byId = new StringJoiner(" ");
        for (Field field : type.fields) {
            List<String> choices = VALUES.get(field.type);
            String plain = choices.get(random.nextInt(choices.size()));
            String value = field.isOptional ? "Optional.of(" + plain + ")" : plain;
            declared.add(field.annotation + " " + field.declaredType() + " " + field.name + (type.isRecord ? "" : ";"));
            values.add(type.isRecord ? value : "v." + field.name + " = " + value + ";");
            byId.add("m.put(" + field.id + ", " + field.name + (field.isOptional ? ".orElse(null)" : "") + ");");
        }
        String members = "public Map<Integer, Object> get() { Map<Integer, Object> m = new HashMap<>(); " + byId
                + " return m; }" + " public static Object sample() { " + name + " v = new " + name
                + (type.isRecord ? "(" + values + ");" : "(); " + values) + " return v; }";
        String supplier = " implements java.util.function.Supplier<Map<Integer, Object>> { ";
        return type.annotation
                + (type.isRecord
                        ? " public record " + name + "(" + declared + ")" + supplier
                        : " public static class " + name + supplier + declared)
                + members + " }\n";
    }

    private static URLClassLoader compile(Path dir, List<String> sources) throws IOException {
        Path file = Files.writeString(
                dir.resolve("Generated.java"),
                "import java.util.*; import java.math.*; import java.time.*; import com.fasterxml.jackson.annotation.*;"
                        + " public class Generated { enum Two { A, B } enum Three { C, B, A }\n"
                        + String.join("", sources) + "}");
        String annotations = Path.of(URI.create(JsonProperty.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toString()))
                .toString();
        assertThat(ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(System.out, System.err, "-proc:none", "-cp", annotations, file.toString()))
                .isZero();
        return new URLClassLoader(new URL[] {dir.toUri().toURL()}, RandomReleasesTest.class.getClassLoader());
    }

    /** Returns how many reads have succeeded. */
    private static int rollOut(Path dir, Table<String, ?> before, Table<String, ?> after, String source)
            throws Exception {
        OpenTables old = new OpenTables(dir, Tables.onHeap(before));
        Map<Integer, Object> expected = new HashMap<>();
        boolean isStored = write(old, before, expected);
        if (!isStored) {
            return 0;
        }
        OpenTables upgraded = old.addMember(Tables.onHeap(after));
        int reads = read(upgraded, after, expected, source);
        write(upgraded, after, expected);
        reads += read(old, before, expected, source);
        OpenTables rolledBack = upgraded.addMember(Tables.onHeap(before));
        assertThat(rolledBack.store.objection()).as(source).isNull();
        write(rolledBack, before, expected);
        return reads + read(rolledBack, before, expected, source) + read(upgraded, after, expected, source);
    }

    @SuppressWarnings("unchecked")
    private static <V> boolean write(OpenTables leader, Table<String, V> table, Map<Integer, Object> expected)
            throws Exception {
        V value = (V) table.valueType().getMethod("sample").invoke(null);
        leader.lead();
        try {
            leader.run(tx -> tx.put(table, "k", value));
        } catch (IllegalArgumentException | IllegalStateException e) {
            assertThat(e).hasMessageFindingMatch("f\\d|added|renamed");
            return false;
        }
        expected.putAll(((Supplier<Map<Integer, Object>>) value).get());
        return true;
    }

    @SuppressWarnings("unchecked")
    private static int read(OpenTables member, Table<String, ?> table, Map<Integer, Object> expected, String source)
            throws Exception {
        Object value;
        try {
            value = member.read(tx -> tx.get(table, "k").orElseThrow());
        } catch (IllegalStateException e) {
            assertThat(e).hasMessageContaining("f0");
            return 0;
        }
        ((Supplier<Map<Integer, Object>>) value).get().forEach((id, field) -> {
            if (expected.containsKey(id)) {
                assertThat(canonical(field)).as(source).isEqualTo(canonical(expected.get(id)));
            }
        });
        return 1;
    }

    private static String canonical(Object value) {
        // A float holds Integer.MIN_VALUE exactly, but prints it with rounded digits.
        boolean isWholeFloat = value instanceof Float number && number == (float) number.longValue();
        String text = String.valueOf(isWholeFloat ? (Object) ((Float) value).longValue() : value);
        boolean isNumber = text.matches("-?(0|[1-9]\\d*)(\\.\\d+)?(E[-+]?\\d+)?");
        return isNumber ? new BigDecimal(text).stripTrailingZeros().toString() : text;
    }
}
