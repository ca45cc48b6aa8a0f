package dev.pando.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Some tests need a second process, or JVM flags of their own. This class runs a main class in a new JVM with this
 * one's Java and class path. Closing an instance kills its process.
 *
 * <p>A test that needs a shell or another class path builds its command from {@link #JAVA} and {@link #CLASS_PATH}.
 */
public final class ChildJvm implements AutoCloseable {
    /** The path of this JVM's {@code java} program. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** This JVM's class path. */
    public static final String CLASS_PATH = System.getProperty("java.class.path");

    private final Process process;
    private final BufferedReader output;

    private ChildJvm(Process process) {
        this.process = process;
        this.output = process.inputReader(UTF_8);
    }

    /** Returns the command that runs a main class with the given JVM flags and this JVM's class path. */
    public static List<String> command(List<String> flags, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(JAVA);
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(flags);
        command.addAll(List.of("-cp", CLASS_PATH, main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Returns a builder for {@link #command}, for a test that chooses the child's streams or directory. */
    public static ProcessBuilder builder(List<String> flags, Class<?> main, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(command(flags, main, arguments));
        // A JVM announces these variables in its output.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        return builder;
    }

    /** Starts a short-lived child, without the optimizing compiler. Its standard output and error are merged. */
    public static ChildJvm start(List<String> flags, Class<?> main, String... arguments) throws IOException {
        List<String> allFlags = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));
        allFlags.addAll(flags);
        Process process =
                builder(allFlags, main, arguments).redirectErrorStream(true).start();
        return new ChildJvm(process);
    }

    /** Returns the output up to the first line that contains the text, or all output if there is no such line. */
    public String outputThrough(String text) throws IOException {
        StringBuilder read = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            read.append(line).append('\n');
            if (line.contains(text)) {
                break;
            }
        }
        return read.toString();
    }

    /** Closes the child's standard input, and returns what the child prints until it exits. */
    public String remainingOutput() throws IOException {
        process.getOutputStream().close();
        return output.lines().collect(joining("\n"));
    }

    public int exitCode() throws InterruptedException {
        return process.waitFor();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
