package dev.pando.compatibility.harness;

import dev.pando.compatibility.programs.CliRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Runs a build's CLI commands one after another in one child process, because a JVM's start costs more than most
 * commands. A command that serves, reads standard input or handles signals needs {@link Sandbox#pando} instead.
 */
public final class Cli {
    private final Child process;

    /** A command's exit code, and its lines of output that are not empty. */
    public record Outcome(int exitCode, List<String> lines) {}

    private Cli(Child process) {
        this.process = process;
    }

    static Cli start(Sandbox sandbox, Build build) throws IOException {
        Path patches = sandbox.path("cli-patch-" + build.name());
        PatchedClasses.write(build, build.mainClass(), patches, Cli::redirectExit);
        Child runner = sandbox.program(build, List.of(patches), CliRunner.class, List.of(build.mainClass()));
        return new Cli(runner);
    }

    /** Replaces calls of {@code System.exit} with {@link CliRunner#exit}, so that the process outlives a command. */
    private static void redirectExit(MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof MethodInsnNode call
                    && call.owner.equals("java/lang/System")
                    && call.name.equals("exit")) {
                call.owner = CliRunner.class.getName().replace('.', '/');
            }
        }
    }

    public Outcome run(List<String> arguments) throws IOException, InterruptedException {
        process.send(String.join("\t", arguments));
        List<String> lines = new ArrayList<>();
        String line = process.line();
        while (!line.startsWith(CliRunner.EXITED)) {
            if (!line.isEmpty()) {
                lines.add(line);
            }
            line = process.line();
        }
        int exitCode = Integer.parseInt(line.substring(CliRunner.EXITED.length()));
        return new Outcome(exitCode, lines);
    }

    /** Returns a command's output; fails unless it exits with 0. */
    public String runSuccessfully(String... arguments) throws IOException, InterruptedException {
        Outcome outcome = run(List.of(arguments));
        String output = String.join("\n", outcome.lines());
        if (outcome.exitCode() != 0) {
            throw new IOException(describe(List.of(arguments), "exited with " + outcome.exitCode() + ": " + output));
        }
        return output;
    }

    public int highestProtocolLevel() throws IOException, InterruptedException {
        return Json.parse(runSuccessfully("version", "--json"))
                .requiredAt("/formats/wire")
                .asInt();
    }

    /** Describes the failure of the last command, and quotes the end of the log. */
    public String describe(List<String> arguments, String what) throws IOException {
        return process.describe("ran `" + String.join(" ", arguments) + "`, which " + what);
    }
}
