package dev.pando.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code fuzz} command: runs the fuzz tests in sequence and reports their findings. */
@Command(
        name = "fuzz",
        usageHelpWidth = 100,
        description = {
            "Runs coverage-guided fuzz tests of the decoders and servers, and reports their findings.",
            "Later runs reuse the corpus in dev/fuzz/target/corpus. A failing input is added to"
                    + " the inputs that `mvn verify` replays: commit it with the fix."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:no test failed", "1:a test failed; the table names its log", "2:wrong usage"})
final class Main implements Callable<Integer> {
    /** Extra time for a test that starts a member, because Jazzer must first instrument the member's classes. */
    private static final long MEMBER_START_SECONDS = 30;

    @Option(names = "--root", hidden = true, description = "The root of the built project.")
    private Path root = Path.of("");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    void help(boolean asked) {
        // picocli prints the help
    }

    @Option(names = "--list", description = "List the fuzz tests without running them.")
    private boolean list;

    @Option(
            names = "--only",
            paramLabel = "PATTERN",
            description = "Run only tests whose names contain a match of this regular expression.")
    private Pattern only = Pattern.compile("");

    @Option(names = "--minutes", paramLabel = "M", description = "Total fuzzing time. Default: ${DEFAULT-VALUE}.")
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
            System.err.println("fuzz: no fuzz test has '" + only + "' in its name; see `dev/fuzz/run --list`");
            return CommandLine.ExitCode.USAGE;
        }
        if (list) {
            targets.forEach(target -> out(target.name()));
            return CommandLine.ExitCode.OK;
        }
        long seconds = Math.max(1, Math.round(minutes * 60 / targets.size()));
        List<Outcome> outcomes = new ArrayList<>();
        out("%-44s %12s %10s %9s  %s".formatted("fuzz test", "executions", "per second", "coverage", "found"));
        for (Target target : targets) {
            long startSeconds = target.startsMember() ? MEMBER_START_SECONDS : 0;
            Outcome outcome = FuzzRun.of(root, target, startSeconds + seconds);
            outcomes.add(outcome);
            out(outcome.toString());
        }
        long executions = outcomes.stream().mapToLong(Outcome::executions).sum();
        long found = outcomes.stream().filter(Outcome::hasFailed).count();
        out(String.format(
                Locale.ROOT, "%-44s %,12d %31s", "all", executions, found == 0 ? "nothing" : found + " failed"));
        return found == 0 ? 0 : 1;
    }

    private static void out(String line) {
        System.out.println(line);
    }

    /** The result of one fuzz test. */
    record Outcome(Target target, long executions, long seconds, long coverage, boolean hasFailed, Path log) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%-44s %,12d %,10d %,9d  %s",
                    target.name(),
                    executions,
                    executions / Math.max(1, seconds),
                    coverage,
                    hasFailed ? "see " + log : "nothing");
        }
    }
}
