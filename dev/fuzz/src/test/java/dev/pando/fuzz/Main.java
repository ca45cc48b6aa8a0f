package dev.pando.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code fuzz} program: runs the fuzz tests for long, one after the other, and tells what they have found. */
@Command(
        name = "fuzz",
        usageHelpWidth = 100,
        description = {
            "Feeds mutated bytes to everything that reads bytes, guided by what code they reach, and tells how many were tried.",
            "What it learns stays in dev/fuzz/target/corpus, and is gone on with. An input that breaks something is put among"
                    + " those that `mvn verify` tries each time: commit it with the fix."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:nothing was found", "1:something was found: the table says where it is", "2:wrong usage"})
final class Main implements Callable<Integer> {
    @Option(names = "--root", hidden = true, description = "The folder of the project, built.")
    private Path root = Path.of("");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and end.")
    void help(boolean asked) {
        // picocli shows it
    }

    @Option(names = "--list", description = "Say what fuzz tests there are; run none.")
    private boolean list;

    @Option(
            names = "--only",
            paramLabel = "PATTERN",
            description = "Only tests in whose name this regular expression is found.")
    private Pattern only = Pattern.compile("");

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description = "For how long, all together. Default: ${DEFAULT-VALUE}.")
    private double minutes = 10;

    private Main() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new Main()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Target> targets = Target.all(root.resolve("dev/fuzz/target/test-classes")).stream()
                .filter(target -> only.matcher(target.name()).find())
                .toList();
        if (targets.isEmpty()) {
            System.err.println(
                    "fuzz: no fuzz test has '" + only + "' in its name; `dev/fuzz/run --list` says which there are");
            return CommandLine.ExitCode.USAGE;
        }
        if (list) {
            targets.forEach(target -> out(target.name()));
            return CommandLine.ExitCode.OK;
        }
        long seconds = Math.max(1, Math.round(minutes * 60 / targets.size()));
        List<Outcome> outcomes = new ArrayList<>();
        out("%-44s %12s %10s %9s  %s".formatted("fuzz test", "executions", "a second", "coverage", "found"));
        for (Target target : targets) {
            Outcome outcome = FuzzRun.of(root, target, seconds);
            outcomes.add(outcome);
            out(outcome.toString());
        }
        long executions = outcomes.stream().mapToLong(Outcome::executions).sum();
        long found = outcomes.stream().filter(Outcome::hasFailed).count();
        out("%-44s %,12d %31s".formatted("all", executions, found == 0 ? "nothing" : found + " failed"));
        return found == 0 ? 0 : 1;
    }

    private static void out(String line) {
        System.out.println(line);
    }

    /** What came of one test. */
    record Outcome(Target target, long executions, long seconds, long coverage, boolean hasFailed, Path log) {
        @Override
        public String toString() {
            return "%-44s %,12d %,10d %,9d  %s"
                    .formatted(
                            target.name(),
                            executions,
                            executions / Math.max(1, seconds),
                            coverage,
                            hasFailed ? "see " + log : "nothing");
        }
    }
}
