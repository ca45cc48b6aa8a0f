package dev.pando.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Codec;
import dev.pando.testsupport.ChildJvm;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiles and runs an application that has Jackson 2, Jackson 3, both or neither, on each kind of path. */
@Tag("real-clock")
final class JacksonLinesTest {
    private static final String PROGRAM = """
        package app;

        import dev.pando.Codec;
        import dev.pando.json.*;
        import java.lang.invoke.*;
        import java.util.List;

        public class Main {
            public record Order(String item, int count) {}

            public sealed interface Event {}

            public record Paid(java.util.Optional<java.time.Instant> at) implements Event {}

            public static final class Lost implements Event {}

            static <T> void print(Codec<T> codec, T value) {
                System.out.println(new String(codec.encode(codec.decode(codec.encode(value)))));
            }

            public static void main(String[] args) throws Throwable {
                Order order = new Order("tree", 3);
                try {
                    print(%s, order);
                } catch (IllegalStateException e) {
                    System.out.println(e.getMessage());
                }
                %s
            }
        }
        """;

    /** Links like a class that was compiled with Jackson 2, without which javac cannot resolve the overloads. */
    private static final String COMPILED_CALL = """
        (Codec<Order>) MethodHandles.lookup()
                .findStatic(JsonCodec.class, "of", MethodType.methodType(JsonCodec.class, Class.class))
                .invoke(Order.class)
        """;

    /** Takes the codec's class and Jackson's base package. */
    private static final String OWN_MAPPER = """
        {
            var mapper = %2$s.databind.json.JsonMapper.builder()
                    .propertyNamingStrategy(%2$s.databind.PropertyNamingStrategies.UPPER_CAMEL_CASE)
                    .build();
            print(%1$s.of(Order.class), order);
            print(%1$s.of(Event[].class), new Event[] {new Paid(java.util.Optional.of(java.time.Instant.EPOCH)), new Lost()});
            print(%1$s.of(Order.class, mapper), order);
            print(%1$s.of(new %2$s.core.type.TypeReference<List<Order>>() {}, mapper), List.of(order));
        }
        """;

    private static final String DEFAULT_JSON = "{\"item\":\"tree\",\"count\":3}";
    private static final String EVENTS_JSON =
            "[{\"@type\":\"Paid\",\"at\":\"1970-01-01T00:00:00Z\"},{\"@type\":\"Lost\"}]";
    private static final String OWN_JSON = "{\"Item\":\"tree\",\"Count\":3}";
    private static final String MISSING = "JsonCodec needs Jackson, which was not found. Add the dependency"
            + " tools.jackson.core:jackson-databind (Jackson 3) or com.fasterxml.jackson.core:jackson-databind"
            + " (Jackson 2). On the module path, also require its module.";

    /** One class of each module that every application has. */
    private static final List<String> LIBRARY = List.of(
            Codec.class.getName(),
            "dev.pando.core.RaftCore",
            "dev.pando.storage.Disk",
            "dev.pando.transport.Transport",
            "org.slf4j.Logger",
            "org.jspecify.annotations.Nullable");

    @TempDir
    Path dir;

    @ParameterizedTest(name = "{0}, Jackson 2: {1}, Jackson 3: {2}")
    @CsvSource({
        "--class-path, true, false",
        "--class-path, false, true",
        "--class-path, true, true",
        "--class-path, false, false",
        "--module-path, true, false",
        "--module-path, false, true",
        "--module-path, true, true",
        "--module-path, false, false"
    })
    @Tag("slow")
    void anApplicationNeedsOnlyItsOwnJackson(String option, boolean has2, boolean has3) throws Exception {
        List<String> classes = new ArrayList<>(LIBRARY);
        List<String> expected = new ArrayList<>(List.of(has2 || has3 ? DEFAULT_JSON : MISSING));
        StringBuilder requires = new StringBuilder();
        StringBuilder statements = new StringBuilder();
        for (String jackson : List.of("com.fasterxml.jackson", "tools.jackson")) {
            boolean is3 = jackson.startsWith("tools");
            if (is3 ? has3 : has2) {
                classes.add(jackson + ".databind.ObjectMapper");
                classes.add(jackson + ".core.JsonParser");
                classes.add("com.fasterxml.jackson.annotation.JsonProperty");
                requires.append("requires ").append(jackson).append(".databind; ");
                statements.append(OWN_MAPPER.formatted(is3 ? "Jackson3Codec" : "JsonCodec", jackson));
                expected.addAll(List.of(DEFAULT_JSON, EVENTS_JSON, OWN_JSON, "[" + OWN_JSON + "]"));
            }
        }
        String path = pathOf(classes);
        Path out = dir.resolve("classes");
        List<String> javac = new ArrayList<>(List.of("-proc:none", option, path, "-d", out.toString()));
        javac.add(
                write("Main.java", PROGRAM.formatted(has2 ? "JsonCodec.of(Order.class)" : COMPILED_CALL, statements)));
        boolean isModular = option.equals("--module-path");
        if (isModular) {
            javac.add(write("module-info.java", "open module app { requires dev.pando; " + requires + "}"));
        }

        StringWriter errors = new StringWriter();
        PrintWriter messages = new PrintWriter(errors, true);
        int status =
                ToolProvider.findFirst("javac").orElseThrow().run(messages, messages, javac.toArray(String[]::new));
        assertThat(status).as("%s", errors).isZero();
        assertThat(run(option, out + File.pathSeparator + path, isModular ? "--module=app/app.Main" : "app.Main"))
                .isEqualTo(expected);
    }

    private String write(String name, String text) throws Exception {
        return Files.writeString(dir.resolve(name), text).toString();
    }

    private static String pathOf(List<String> classes) throws Exception {
        List<String> path = new ArrayList<>();
        for (String name : classes) {
            var source = Class.forName(name).getProtectionDomain().getCodeSource();
            path.add(Path.of(source.getLocation().toURI()).toString());
        }
        return String.join(File.pathSeparator, path.stream().distinct().toList());
    }

    private List<String> run(String option, String path, String main) throws Exception {
        Path output = dir.resolve("output");
        Path errors = dir.resolve("errors");
        Process process = new ProcessBuilder(ChildJvm.JAVA, "-Xmx128m", "-XX:TieredStopAtLevel=1", option, path, main)
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as("%s", Files.readString(errors)).isZero();
            return Files.readAllLines(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
