package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Generates the Java source of random record types with Jackson annotations, compiles it, and returns a random value of
 * each type. {@link ServiceSchemasTest} checks their JSON against the OpenAPI schemas. Not thread-safe.
 */
final class GeneratedRecords {
    private static final String PREAMBLE = """
        import com.fasterxml.jackson.annotation.*;
        import com.fasterxml.jackson.databind.*;
        import com.fasterxml.jackson.databind.annotation.*;
        import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
        import java.math.*;
        import java.time.*;
        import java.util.*;

        public class Generated {
            enum Size { SMALL, @JsonProperty("x-large") LARGE }
            record Code(@JsonValue long number) { @JsonCreator Code {} }
            record Pair<A, B>(A first, B second) {}
            sealed interface Result<T> {}
            record Found<T>(T value) implements Result<T> {}
            record Absent<T>(String value) implements Result<T> {}
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
            @JsonSubTypes({@JsonSubTypes.Type(Cash.class), @JsonSubTypes.Type(value = Card.class, name = "card")})
            sealed interface Payment {}
            record Cash(int cents) implements Payment {}
            record Card(UUID number) implements Payment {}
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
            @JsonSubTypes(@JsonSubTypes.Type(Dog.class))
            public static class Pet { public int age; }
            public static class Dog extends Pet { public String trick = "sit"; }
            public static class Place { public String city = "Oslo"; public int zip; }
            public static class Home { @JsonUnwrapped(prefix = "at_") public Place place = new Place(); }
            @JsonFormat(shape = JsonFormat.Shape.ARRAY)
            public static class Point { public int x; public int y; }
        """;

    private final SplittableRandom random;
    private final StringBuilder declarations = new StringBuilder();
    private int records;

    /** Java source for a type, and for one of its values. */
    private record Part(String annotations, String type, String value) {
        Part(String type, String value) {
            this("", type, value);
        }
    }

    GeneratedRecords(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Returns queries, each of which has one component, whose type is also that of its result. */
    List<?> queries(int count, Path directory) throws IOException, ReflectiveOperationException {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Part part = record(0);
            declarations.append("record Echo%d(%s value) implements dev.pando.service.Query<%s> {}%n"
                    .formatted(i, part.type, part.type));
            declarations.append("static Object echo%d() { return new Echo%d(%s); }%n".formatted(i, i, part.value));
            values.add("echo" + i + "()");
        }
        String all = "public static List<?> all() { return List.of(" + String.join(", ", values) + "); }";
        Path source = Files.writeString(directory.resolve("Generated.java"), PREAMBLE + declarations + all + "}");
        String path =
                System.getProperty("java.class.path") + File.pathSeparator + System.getProperty("jdk.module.path", "");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", path, source.toString()))
                .isZero();
        ClassLoader loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
        return (List<?>) loader.loadClass("Generated").getMethod("all").invoke(null);
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private Part record(int depth) {
        String name = "R" + records;
        records++;
        List<Part> parts = Stream.generate(() -> random.nextInt(3) == 0 ? annotated() : part(depth + 1))
                .limit(1 + random.nextInt(4))
                .toList();
        String components = IntStream.range(0, parts.size())
                .mapToObj(i -> parts.get(i).annotations + oneOf(" ", " ", " @JsonProperty(\"named-" + i + "\") ")
                        + parts.get(i).type + " myPart" + i)
                .collect(Collectors.joining(", "));
        declarations.append("%s record %s(%s) {}%n"
                .formatted(oneOf("", "@JsonInclude(JsonInclude.Include.NON_ABSENT)"), name, components));
        return new Part(
                name, parts.stream().map(Part::value).collect(Collectors.joining(", ", "new " + name + "(", ")")));
    }

    /** Returns a component with an annotation that changes its JSON form. */
    private Part annotated() {
        String asText = "@JsonFormat(shape = JsonFormat.Shape.STRING)";
        String id = random.nextLong() + "L";
        return switch (random.nextInt(9)) {
            case 0 -> new Part(asText, "long", id);
            case 1 -> new Part(asText, "List<Long>", "List.of(" + id + ")");
            case 2 -> new Part(asText, "Optional<Long>", oneOf("Optional.empty()", "Optional.of(" + id + ")"));
            case 3 -> new Part(asText, "BigDecimal", "new BigDecimal(\"19.90\")");
            case 4 -> new Part("@JsonSerialize(using = ToStringSerializer.class)", "long", id);
            case 5 ->
                new Part(
                        "@JsonSerialize(contentUsing = ToStringSerializer.class)",
                        "Map<String, Long>",
                        "Map.of(\"a\", " + id + ")");
            case 6 -> new Part("@JsonFormat(shape = JsonFormat.Shape.NUMBER)", "Size", "Size.LARGE");
            case 7 -> new Part(asText, "long[]", "new long[] {" + id + "}");
            default -> new Part("@JsonFormat(pattern = \"dd.MM.yyyy\")", "Date", "new Date(0)");
        };
    }

    /** Returns a simple type, a record, or a generic type around another part. */
    private Part part(int depth) {
        if (depth > 3 || random.nextInt(2) == 0) {
            return leaf();
        }
        Part inner = part(depth + 1);
        String of = "<" + inner.type + ">";
        return switch (random.nextInt(6)) {
            case 0 -> new Part("List" + of, "List." + of + "of(" + inner.value + ")");
            case 1 ->
                new Part(
                        "Map<String, " + inner.type + ">",
                        "Map.<String, " + inner.type + ">of(\"k\", " + inner.value + ")");
            case 2 ->
                inner.type.startsWith("Optional")
                        ? inner
                        : new Part("Optional" + of, "Optional." + of + oneOf("empty()", "of(" + inner.value + ")"));
            case 3 ->
                new Part(
                        "Pair<Size, " + inner.type + ">",
                        "new Pair<Size, " + inner.type + ">(Size.SMALL, " + inner.value + ")");
            case 4 ->
                new Part(
                        "Result" + of,
                        oneOf(
                                "new Found" + of + "(" + inner.value + ")",
                                "new Absent" + of + "(\"2030-01-02T09:30Z\")"));
            default -> record(depth);
        };
    }

    private Part leaf() {
        String time = "OffsetDateTime.parse(\"2030-01-02T09:30:0" + random.nextInt(2) + oneOf("Z", "+05:30") + "\")";
        List<Part> leaves = List.of(
                new Part("String", oneOf("\"\"", "\"2030-01-02T09:30Z\"")),
                new Part("Long", random.nextLong() + "L"),
                new Part("Byte", "(byte) " + random.nextInt(-128, 128)),
                new Part("Double", random.nextDouble() + "d"),
                new Part("Float", (float) random.nextLong() + "f"),
                new Part("Boolean", "true"),
                new Part("Character", "'c'"),
                new Part("BigDecimal", "new BigDecimal(\"1.234567890123456789000\")"),
                new Part("byte[]", "new byte[] {-1}"),
                new Part("int[]", "new int[] {1}"),
                new Part("UUID", "new UUID(1, 2)"),
                new Part("OffsetDateTime", time),
                new Part("Instant", time + ".toInstant()"),
                new Part("LocalDate", time + ".toLocalDate()"),
                new Part("LocalDateTime", time + ".toLocalDateTime()"),
                new Part("Duration", "Duration.ofMillis(1500)"),
                new Part("Date", "new Date(1500)"),
                new Part("OptionalInt", oneOf("OptionalInt.empty()", "OptionalInt.of(1)")),
                new Part("Size", oneOf("Size.SMALL", "Size.LARGE")),
                new Part("Code", "new Code(7)"),
                new Part("Payment", oneOf("new Cash(1)", "new Card(new UUID(1, 2))")),
                new Part("Pet", oneOf("new Pet()", "new Dog()")),
                new Part("Home", "new Home()"),
                new Part("Point", "new Point()"));
        return leaves.get(random.nextInt(leaves.size()));
    }
}
