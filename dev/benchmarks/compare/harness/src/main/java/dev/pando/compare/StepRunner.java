package dev.pando.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs steps in child JVMs. A child that fails or hangs yields an error result, and leaves no data or process. */
final class StepRunner {
    private static final int TIMEOUT_SECONDS = 600;
    private static final int EXIT_SECONDS = 20;

    private final Path errors;

    /** @param errors the file that collects the children's standard error */
    StepRunner(Path errors) {
        this.errors = errors;
    }

    List<ObjectNode> run(Step step) throws IOException, InterruptedException {
        Path dir = Files.createTempDirectory("compare-step");
        Path output = dir.resolve("output");
        List<String> flags = new ArrayList<>(step.flags());
        flags.add("-Djava.io.tmpdir=" + dir);
        Files.writeString(errors, "== " + step.id() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Process child = new ProcessBuilder(ChildJvm.command(flags, classPath(step.peer()), step.arguments()))
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
                .start();
        Thread cleanUp = new Thread(() -> cleanUp(child, dir));
        Runtime.getRuntime().addShutdownHook(cleanUp);
        try {
            boolean exited = child.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            List<ObjectNode> results = results(output);
            boolean succeeded = exited && child.exitValue() == 0 && !results.isEmpty();
            if (!succeeded && results.stream().noneMatch(result -> result.has("error"))) {
                String outcome = exited ? "exited with " + child.exitValue() : "ran for " + TIMEOUT_SECONDS + " s";
                results.add(Json.result(step.arguments().get(0))
                        .put("peer", step.peer())
                        .put("error", "The child JVM " + outcome + ". See " + errors + "."));
            }
            return results;
        } finally {
            cleanUp(child, dir);
            Runtime.getRuntime().removeShutdownHook(cleanUp);
        }
    }

    private static List<ObjectNode> results(Path output) throws IOException {
        List<ObjectNode> results = new ArrayList<>();
        for (String line : new String(Files.readAllBytes(output), UTF_8).lines().toList()) {
            try {
                if (line.startsWith("{\"mode\":")) {
                    results.add(Json.parse(line));
                }
            } catch (JsonProcessingException e) {
                // The child died while printing, which its exit code reports.
            }
        }
        return results;
    }

    private static void cleanUp(Process child, Path dir) {
        child.descendants().forEach(ProcessHandle::destroyForcibly);
        child.destroy(); // lets the child delete its shared-memory files
        child.onExit().completeOnTimeout(child, EXIT_SECONDS, TimeUnit.SECONDS).join();
        child.destroyForcibly().onExit().join();
        Scratch.delete(dir);
    }

    /** Returns the user's class path, followed by the adapter's module and its dependencies. */
    private static String classPath(String peer) {
        String folder = Peers.folder(peer);
        String user = System.getProperty("compare.classpath", "");
        String built = String.join(
                File.pathSeparator,
                Path.of(folder, "target", "classes").toString(),
                Path.of(folder, "target", "lib", "*").toString());
        return user.isEmpty() ? built : user + File.pathSeparator + built;
    }
}
