package dev.pando.examples.tutorial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.testsupport.RealClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the tutorial as a reader does: copies its code, makes its edits, and compares each step's output. */
@Tag("slow")
@Tag("real-clock")
final class TutorialTest {
    private static final Path PAGE = Path.of("../docs/guide/tutorial.md");
    private static final String SNAPSHOT_METHOD = "    @Override\n    public void snapshot(";

    private static final String OPTIONS_WITH_LONG_TIMEOUT =
            "Raft.options().electionTimeout(" + RealClock.class.getName() + ".ELECTION_TIMEOUT)";

    @TempDir
    Path project;

    @Test
    void eachStepPrintsTheDocumentedOutput() throws Exception {
        String seatsWithEmptySnapshots = completeSeats().replace("all.putAll(holders);", "");

        List<String> outputs = List.of(
                run("Reserve", block("class Seats")),
                run("LookUp", seatsWithQuery()),
                run("Compact", completeSeats()),
                run("StopLeader", completeSeats()),
                run("Simulate", completeSeats()),
                run("Simulate", seatsWithEmptySnapshots));

        assertThat(outputs).containsExactlyElementsOf(blocks("text"));
    }

    @Test
    void sourceFilesMatchThePage() throws IOException {
        assertSameClass(completeSeats(), "src/main/java/dev/pando/examples/Seats.java");
        for (String name : List.of("Reserve", "LookUp", "Compact", "StopLeader", "Simulate")) {
            assertSameClass(block("class " + name), "src/test/java/dev/pando/examples/tutorial/" + name + ".java");
        }
    }

    private static void assertSameClass(String documented, String file) throws IOException {
        assertThat(declaration(Files.readString(Path.of(file)))).isEqualToIgnoringWhitespace(declaration(documented));
    }

    private static String declaration(String source) {
        return source.substring(source.indexOf("public final class"));
    }

    /** Returns the page's first state machine, with the query method inserted. */
    private static String seatsWithQuery() throws IOException {
        return block("class Seats").replace(SNAPSHOT_METHOD, block("String query(") + SNAPSHOT_METHOD);
    }

    /** Returns the final state machine, in which the page's snapshot methods replace the first ones. */
    private static String completeSeats() throws IOException {
        String seats = seatsWithQuery();
        return seats.substring(0, seats.indexOf(SNAPSHOT_METHOD)) + block("new Properties()") + "}";
    }

    /** Compiles one of the page's programs with a version of the state machine, and returns its standard output. */
    private String run(String name, String seats) throws Exception {
        Path classes = Files.createTempDirectory(project, "classes");
        Path stateMachine = Files.writeString(classes.resolve("Seats.java"), seats);
        // One step prints which member leads, which a stall must not change.
        String program = block("class " + name).replace("Raft.options()", OPTIONS_WITH_LONG_TIMEOUT);
        Path main = Files.writeString(classes.resolve(name + ".java"), program);
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", stateMachine.toString(), main.toString());
        assertThat(exitCode).as("exit code of compiling %s", name).isZero();

        URL[] classPath = {classes.toUri().toURL()};
        String[] args = {project.toString()};
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream original = System.out;
        try (URLClassLoader loader = new URLClassLoader(classPath, TutorialTest.class.getClassLoader())) {
            System.setOut(new PrintStream(output, true, UTF_8));
            loader.loadClass(name).getMethod("main", String[].class).invoke(null, (Object) args);
        } finally {
            System.setOut(original);
        }
        return output.toString(UTF_8).replace("\r", "");
    }

    /** Returns the page's first Java block that contains the text. */
    private static String block(String containing) throws IOException {
        return blocks("java").stream()
                .filter(text -> text.contains(containing))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(PAGE).replace("\r", ""))
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
