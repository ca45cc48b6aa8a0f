package dev.pando.service;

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
import java.util.function.UnaryOperator;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Generates and compiles random types, each with a value, its JSON, and JSON with one mistake. The JSON has backticks
 * in place of double quotes. Each type exists in three releases, which differ only in the classes {@code Card} and
 * {@code CardBean}. One thread uses it.
 */
final class GeneratedTypes {
    private static final String IMPORTS = """
        import com.fasterxml.jackson.annotation.*;
        import dev.pando.service.*;
        import java.math.*;
        import java.time.*;
        import java.util.*;
        """;

    @SuppressWarnings("InlineFormatString") // the text is too long to stand in an expression
    private static final String COMMON = """
        enum Size { SMALL, LARGE }
        record Choice(String name) {}
        record Code(@JsonValue String name) { @JsonCreator Code {} }
        record Box<T>(T content) {}
        static class Pet { int age = 1; }
        static class Dog extends Pet { int tricks = 2; }
        static class Place { String city = "Oslo"; int floor = 0; }
        static class Home { @JsonUnwrapped(prefix = "at_") Place place = new Place(); }
        static class Street { @JsonUnwrapped Home home = new Home(); String name = "Mill"; }
        static Card card() { return new Card("ann", %2$s); }
        record Card(String owner, %1$s) {}
        static class CardBean { @JsonInclude(JsonInclude.Include.NON_ABSENT) %1$s; }
        static CardBean cardBean() { CardBean bean = new CardBean(); bean.%3$s = %2$s; return bean; }
        """;

    private final SplittableRandom random;
    private final StringBuilder declarations = new StringBuilder();
    private int classCount;

    /** Why a sample may fail to arrive unchanged when it is stored or sent. */
    enum Trait {
        /** JSON cannot hold it, so a call may fail. */
        LOSSY,
        /** A table rejects its type. */
        UNWRAPPED,
        /** It has a field without a value, which the later releases rename or make primitive. */
        CHANGED
    }

    /** Java source for a type and for one of its values, with that value's JSON. */
    record Sample(String type, String value, String json, List<String> mistakes, List<Trait> traits) {
        static Sample of(String type, String value, String json, String... mistakes) {
            return new Sample(type, value, json, List.of(mistakes), List.of());
        }

        Sample with(Trait trait) {
            return new Sample(type, value, json, mistakes, List.of(trait));
        }

        boolean is(Trait trait) {
            return traits.contains(trait);
        }

        /**
         * Wraps this sample in an outer type.
         *
         * @param further invalid JSON for the outer type itself
         */
        Sample within(String outerType, String outerValue, UnaryOperator<String> outerJson, String... further) {
            List<String> all = Stream.concat(mistakes.stream().map(outerJson), Stream.of(further))
                    .toList();
            return new Sample(outerType, outerValue, outerJson.apply(json), all, traits);
        }
    }

    GeneratedTypes(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /**
     * Declares a row, commands, queries and an error around a new type, and a method that returns its value. Each name
     * ends with the number.
     */
    Sample add(int number) {
        Sample sample = sample(0);
        declarations.append("""
            record Row%1$d(%2$s value) {}
            record Send%1$d(%2$s value) implements Command<%2$s> {}
            record Ask%1$d(%2$s value) implements Query<%2$s> {}
            record Fetch%1$d(boolean isError) implements Command<%2$s> {}
            record Look%1$d(boolean isError) implements Query<%2$s> {}
            static class Error%1$d extends RuntimeException { %2$s value; Error%1$d(%2$s v) { value = v; } }
            public static %2$s value%1$d() { return %3$s; }
            """.formatted(number, sample.type, sample.value));
        return sample;
    }

    /** Returns a loader of the classes {@code First}, {@code Primitive} and {@code Renamed}, which hold the others. */
    URLClassLoader compile(Path dir) throws IOException {
        String source = IMPORTS
                + release("First", "Optional<Integer> limit", "Optional.empty()", "limit")
                + release("Primitive", "int limit", "0", "limit")
                + release("Renamed", "Optional<Integer> most", "Optional.empty()", "most");
        Path file = Files.writeString(dir.resolve("Releases.java"), source);
        String path =
                System.getProperty("java.class.path") + File.pathSeparator + System.getProperty("jdk.module.path", "");
        int status = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(System.out, System.err, "-proc:none", "-cp", path, file.toString());
        assertThat(status).isZero();
        return new URLClassLoader(new URL[] {dir.toUri().toURL()}, getClass().getClassLoader());
    }

    private String release(String name, String field, String value, String fieldName) {
        return "class " + name + " {\n" + COMMON.formatted(field, value, fieldName) + declarations + "}\n";
    }

    private Sample sample(int depth) {
        if (depth == 3 || random.nextInt(4) == 0) {
            return leaf();
        }
        Sample inner = sample(depth + 1);
        String of = "<" + inner.type + ">";
        return switch (random.nextInt(9)) {
            case 0 -> inner.within("List" + of, "List." + of + "of(" + inner.value + ")", json -> "[" + json + "]");
            case 1 ->
                inner.within(
                        "Map<Size, " + inner.type + ">",
                        "Map.of(Size.LARGE, " + inner.value + ")",
                        json -> "{`LARGE`:" + json + "}");
            case 2 ->
                inner.type.startsWith("Optional")
                        ? inner
                        : inner.within("Optional" + of, "Optional.of(" + inner.value + ")", json -> json);
            case 3 ->
                inner.within("Box" + of, "new Box" + of + "(" + inner.value + ")", json -> "{`content`:" + json + "}");
            case 4 -> inCase(inner);
            case 5 -> inClass(inner, "record %1$s(%2$s part) {}");
            case 6 ->
                inClass(
                        inner,
                        "static class %1$s { final %2$s part;"
                                + " @JsonCreator %1$s(@JsonProperty(\"part\") %2$s p) { part = p; } }");
            default -> inClass(inner, "static class %1$s { %2$s part; %1$s() {} %1$s(%2$s p) { part = p; } }");
        };
    }

    private String newName() {
        classCount++;
        return "C" + classCount;
    }

    private Sample inClass(Sample inner, String template) {
        String name = newName();
        declarations.append(template.formatted(name, inner.type)).append('\n');
        String misspelt = "{`prat`:" + inner.json + "}";
        String missing = inner.type.startsWith("Optional") ? misspelt : "{}";
        return inner.within(
                name, "new " + name + "(" + inner.value + ")", json -> "{`part`:" + json + "}", misspelt, missing);
    }

    /** The tag comes last, so that Jackson buffers the fields. */
    private Sample inCase(Sample inner) {
        String name = newName();
        declarations.append(
                "sealed interface %1$s {} record %1$sCase(%2$s part) implements %1$s {}%n".formatted(name, inner.type));
        return inner.within(
                name,
                "(" + name + ") new " + name + "Case(" + inner.value + ")",
                json -> "{`part`:" + json + ",`@type`:`" + name + "Case`}");
    }

    private Sample leaf() {
        long whole = random.nextLong();
        double real = random.nextDouble();
        String home = "`at_city`:`Oslo`,`at_floor`:0";
        List<Sample> leaves = List.of(
                Sample.of("Long", whole + "L", "" + whole, "1.5", "``", "`null`", "1e30"),
                Sample.of("Double", real + "d", "" + real, "`NaN`", "`-Infinity`", "``", "`1f`", "1e999"),
                Sample.of("Float", "0.5f", "0.5", "`NaN`", "`INF`", "1e39"),
                Sample.of("OptionalDouble", "OptionalDouble.of(2.5)", "2.5", "`NaN`", "``"),
                Sample.of("double[]", "new double[] {2.5}", "[2.5]", "[`NaN`]", "[null]", "[``]"),
                Sample.of("int[]", "new int[] {2}", "[2]", "[2.5]", "[null]", "[``]"),
                Sample.of("Map<Double, Byte>", "Map.of(0.5, (byte) 1)", "{`0.5`:1}", "{`NaN`:1}", "{`0.5`:200}"),
                Sample.of("Boolean", "true", "true", "2", "``"),
                Sample.of("Character", "'a'", "`a`", "65", "``"),
                Sample.of("BigDecimal", "new BigDecimal(\"19.90\")", "19.90", "`NaN`", "``"),
                Sample.of("UUID", "new UUID(0, 1)", "`00000000-0000-0000-0000-000000000001`", "``"),
                Sample.of("Instant", "Instant.ofEpochSecond(1, 1)", "`1970-01-01T00:00:01.000000001Z`", "1", "``"),
                Sample.of("Size", "Size.LARGE", "`LARGE`", "1", "``"),
                Sample.of("Map<Code, Integer>", "Map.of(new Code(\"tea\"), 1)", "{`tea`:1}"),
                Sample.of("Map<Choice, Integer>", "Map.of(new Choice(\"tea\"), 1)", "{`tea`:1}")
                        .with(Trait.LOSSY),
                Sample.of("Pet", "(Pet) new Dog()", "{`age`:1,`tricks`:2}").with(Trait.LOSSY),
                Sample.of("Optional<Optional<String>>", "Optional.of(Optional.<String>empty())", "")
                        .with(Trait.LOSSY),
                Sample.of("java.nio.file.Path", "java.nio.file.Path.of(\"a\")", "`a`")
                        .with(Trait.LOSSY),
                Sample.of("java.util.regex.Pattern", "java.util.regex.Pattern.compile(\"a\", 2)", "")
                        .with(Trait.LOSSY),
                Sample.of("java.sql.Timestamp", "java.sql.Timestamp.from(Instant.ofEpochSecond(1, 1))", "")
                        .with(Trait.LOSSY),
                Sample.of("Home", "new Home()", "{" + home + "}", "{`at_ctiy`:`Rome`}", "{`city`:`Rome`}")
                        .with(Trait.UNWRAPPED),
                Sample.of("Street", "new Street()", "{" + home + "}", "{`at_flor`:2}", "{`nmae`:`High`}")
                        .with(Trait.UNWRAPPED),
                Sample.of("Card", "card()", "{`owner`:`ann`}", "{}").with(Trait.CHANGED),
                Sample.of("CardBean", "cardBean()", "{`limit`:null}").with(Trait.CHANGED));
        List<Sample> weighted = new ArrayList<>(leaves);
        weighted.addAll(leaves.stream().filter(leaf -> leaf.is(Trait.CHANGED)).toList()); // twice as likely
        return weighted.get(random.nextInt(weighted.size()));
    }
}
