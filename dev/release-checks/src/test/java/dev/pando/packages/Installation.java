package dev.pando.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** The archive, unpacked outside the checkout with a link to its launcher, and the processes that a test runs from it. */
final class Installation {
    private final Path dir;
    private final List<Process> started = new CopyOnWriteArrayList<>();

    private Installation(Path dir) {
        this.dir = dir;
    }

    static Installation in(Path dir) throws IOException, InterruptedException {
        Installation installation = new Installation(dir);
        Path archive = Project.root().folder().resolve("deploy/target/" + name() + ".tar.gz");
        Path parent = Files.createDirectories(installation.home().getParent());
        installation.output(List.of("tar", "-xzf", archive.toString(), "-C", parent.toString()), Map.of());
        Path bin = Files.createDirectory(dir.resolve("bin"));
        Files.createSymbolicLink(
                bin.resolve("pando"), bin.relativize(installation.home().resolve("bin/pando")));
        return installation;
    }

    private static String name() {
        return "pando-" + Project.root().text("version");
    }

    Path home() {
        return dir.resolve("with spaces").resolve(name());
    }

    /** Starts a command that finds {@code pando} on its PATH. Its output includes standard error. */
    Process start(List<String> command, Map<String, String> variables) throws IOException {
        List<String> searchingPath = new ArrayList<>(List.of("env"));
        searchingPath.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(searchingPath).directory(dir.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("PANDO_") || name.matches(".*JAVA.*_OPTIONS"));
        environment.put("PATH", dir.resolve("bin") + ":" + environment.get("PATH"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("PANDO_CDS", "off"); // or a background process outlives the test
        environment.putAll(variables);
        Process process = builder.redirectErrorStream(true).start();
        started.add(process);
        return process;
    }

    /** Runs a command that must succeed, and returns its output. */
    String output(List<String> command, Map<String, String> variables) throws IOException, InterruptedException {
        Process process = start(command, variables);
        String output = rest(process);
        assertThat(process.waitFor()).as("%s printed: %s", command, output).isZero();
        return output;
    }

    static String rest(Process process) {
        return process.inputReader().lines().collect(Collectors.joining("\n"));
    }

    /** Reads a process's output up to the first line that contains the text, and returns that line. */
    static String awaitLine(Process process, String text) throws IOException {
        StringBuilder earlier = new StringBuilder();
        BufferedReader lines = process.inputReader();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.contains(text)) {
                return line;
            }
            earlier.append(line).append('\n');
        }
        throw new AssertionError("The process ended without printing '" + text + "': " + earlier);
    }

    /** Kills every process that was started here, and its children. */
    void killAll() throws InterruptedException {
        for (Process process : started) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly().waitFor();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
