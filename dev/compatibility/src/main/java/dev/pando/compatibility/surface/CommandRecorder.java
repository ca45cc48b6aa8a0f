package dev.pando.compatibility.surface;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.compatibility.harness.Build;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.Cli;
import dev.pando.compatibility.harness.Json;
import dev.pando.compatibility.harness.RunningHost;
import dev.pando.compatibility.harness.RunningMember;
import dev.pando.compatibility.harness.Sandbox;
import dev.pando.compatibility.surface.Surface.Category;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A later build must keep every JSON field and exit code of a release's CLI. This class runs one build's commands, and
 * records their JSON fields and any unexpected exit code in a {@link Surface}: the names that the build offers to
 * users.
 */
final class CommandRecorder {
    /** The commands whose first argument is a subcommand. */
    private static final Set<String> PARENTS = Set.of("groups", "queue", "counter", "access");

    private final Sandbox sandbox;
    private final Build build;
    private final Path directory;
    private final Surface surface;

    /** Members and hosts keep their data below {@code directory}. */
    CommandRecorder(Sandbox sandbox, Build build, Path directory, Surface surface) {
        this.sandbox = sandbox;
        this.build = build;
        this.directory = directory;
        this.surface = surface;
    }

    Path path(String name) {
        return directory.resolve(name);
    }

    int highestProtocolLevel() throws IOException, InterruptedException {
        return sandbox.cli(build).highestProtocolLevel();
    }

    RunningMember member(String name, String... command) throws IOException, InterruptedException {
        RunningMember member =
                RunningMember.launch(sandbox, build, path(name), RunningMember.ANY_PORT, List.of(command));
        surface.addJson(Category.CLI_JSON, "pando " + command[0], member.announcement());
        return member;
    }

    RunningHost host(String name, String... options) throws IOException, InterruptedException {
        return RunningHost.launch(sandbox, build, path(name), RunningMember.ANY_PORT, List.of(options));
    }

    /** Starts one of the gate's programs with the build's library. */
    Child program(Class<?> main, String... arguments) throws IOException {
        return sandbox.program(build, main, List.of(arguments));
    }

    /** Runs a short command. Returns the last object that it printed. */
    JsonNode run(int expectedExitCode, String... arguments) throws IOException, InterruptedException {
        return runAs(nameOf(arguments), expectedExitCode, arguments);
    }

    private static String nameOf(String[] arguments) {
        return PARENTS.contains(arguments[0]) ? arguments[0] + " " + arguments[1] : arguments[0];
    }

    /** Like {@link #run}, for a command that prints JSON and is a client of the given addresses. */
    JsonNode client(String via, int expectedExitCode, String... arguments) throws IOException, InterruptedException {
        return clientAs(nameOf(arguments), via, expectedExitCode, arguments);
    }

    /** Like {@link #client}, but records the fields under {@code name}. */
    JsonNode clientAs(String name, String via, int expectedExitCode, String... arguments)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--json", "--via=" + via, "--timeout=1m"));
        return runAs(name, expectedExitCode, all.toArray(String[]::new));
    }

    /** Like {@link #run}, but records the fields under {@code name}. Use it if a flag changes what a command prints. */
    JsonNode runAs(String name, int expectedExitCode, String... arguments) throws IOException, InterruptedException {
        Cli cli = sandbox.cli(build);
        Cli.Outcome outcome = cli.run(List.of(arguments));
        if (outcome.exitCode() != expectedExitCode) {
            surface.fail(cli.describe(List.of(arguments), mismatch(outcome.exitCode(), expectedExitCode)));
        }
        return addObjects(name, outcome.lines());
    }

    /** Starts a command in a process of its own, for {@link #finish}. */
    Child start(String... arguments) throws IOException {
        return sandbox.pando(build, List.of(arguments));
    }

    /** Closes the command's input, waits for its end, and collects its output. */
    void finish(String name, int expectedExitCode, Child process) throws IOException, InterruptedException {
        addObjects(name, process.finish());
        expectExitCode(expectedExitCode, process);
    }

    void expectExitCode(int expected, Child process) throws IOException, InterruptedException {
        if (process.exitCode() != expected) {
            surface.fail(process.describe(mismatch(process.exitCode(), expected)));
        }
    }

    private static String mismatch(int exitCode, int expected) {
        return "exited with " + exitCode + " instead of " + expected;
    }

    /**
     * Records the fields of each line that is a JSON object. Returns the last object, or a missing node if there is
     * none.
     */
    private JsonNode addObjects(String name, List<String> lines) throws IOException {
        JsonNode last = MissingNode.getInstance();
        for (String line : lines) {
            if (line.startsWith("{")) {
                last = Json.parse(line);
                if (name.equals("sim")) {
                    clearCounts(last);
                }
                surface.addJson(Category.CLI_JSON, "pando " + name, last);
            }
        }
        return last;
    }

    /** The keys of these objects name what one seed happened to do, which changes with the simulator. */
    private static void clearCounts(JsonNode totals) {
        for (String field : List.of("faults", "reached")) {
            if (totals.get(field) instanceof ObjectNode counts) {
                counts.removeAll();
            }
        }
    }
}
