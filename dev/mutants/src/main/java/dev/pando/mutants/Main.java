package dev.pando.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code mutants} command: runs the mutants and reports which survive. */
@Command(
        name = "mutants",
        usageHelpWidth = 100,
        description = "Puts deliberate bugs into copies of the sources, and shows that exploration, simulation or the"
                + " rule tests catch each of them.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every mutant was caught; if all were run, three quarters of the simulated ones without the rule tests",
            "1:a mutant survived, is outdated or does not compile, or too few were caught without the rule tests",
            "2:wrong usage"
        })
final class Main implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Option(names = "--root", hidden = true, defaultValue = ".", description = "The root of the built project.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private Path root;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    void help(boolean asked) {
        // picocli prints the help
    }

    @Option(names = "--list", description = "List the mutants and their bugs without running them.")
    private boolean list;

    @Option(
            names = "--only",
            paramLabel = "PATTERN",
            defaultValue = "",
            description = "Run only mutants whose names contain a match of this regular expression.")
    private String only = "";

    @Option(
            names = "--part",
            paramLabel = "K/N",
            defaultValue = "1/1",
            description = "Run only every Nth mutant, beginning with the Kth. The parts 1/N to N/N cover all mutants.")
    private String part = "1/1";

    @Option(
            names = "--editing",
            paramLabel = "LIST",
            description = "Run only mutants that edit a file in LIST, which has one path per line, relative to the"
                    + " project root. It is no error if there are none.")
    private @Nullable Path editedFiles;

    @Option(
            names = "--start-within",
            paramLabel = "SECONDS",
            description = "Start no mutant after this time, and list those that were not started.")
    private long startWithinSeconds = Long.MAX_VALUE;

    @Option(names = "--rule-tests-only", description = "Run only the mutated modules' own tests.")
    private boolean ruleTestsOnly;

    @Option(names = "--no-rule-tests", description = "Run only exploration, simulation and scenarios.")
    private boolean noRuleTests;

    @Option(names = "--all-catchers", description = "Run every detector, even after a catch.")
    private boolean allDetectors;

    @Option(
            names = "--last-catch-only",
            description = "Run only the check that dev/mutants/last-catches.txt records for each mutant.")
    private boolean lastCatchOnly;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            defaultValue = "200",
            description = "Maximum simulation seeds per mutant. Default: ${DEFAULT-VALUE}.")
    private int seeds;

    @Option(
            names = "--states",
            paramLabel = "N",
            defaultValue = "8000000",
            description = "Maximum explored states per mutant. Default: ${DEFAULT-VALUE}.")
    private long states;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "600",
            description = "Timeout in seconds for each exploration or simulation of a mutant."
                    + " Default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Option(
            names = "--jobs",
            paramLabel = "N",
            description = "Number of mutants to run in parallel. Default: one per CPU.")
    private int jobs = Runtime.getRuntime().availableProcessors();

    @Option(
            names = "--remember",
            description = "Record each catch in dev/mutants/last-catches.txt, so that its check runs first.")
    private boolean remember;

    @Option(names = "--json", description = "Print one JSON line per mutant, and one for the totals.")
    private boolean json;

    Main() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new Main()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Mutant> mutants = editing(chosen());
        if (list) {
            mutants.forEach(mutant -> out(described(mutant)));
            return 0;
        }
        if (mutants.isEmpty() && !json) {
            out("No mutant edits these files.");
            return 0;
        }
        List<Outcome> outcomes = run(
                mutants, new RunOptions(detectors(), allDetectors, lastCatchOnly, new Budget(seeds, states, seconds)));
        if (remember) {
            LastCatches.read(root).with(outcomes).write(root);
        }
        Totals totals = Totals.of(outcomes);
        boolean isWholeRun = outcomes.size() == Catalogue.ALL.size() && !ruleTestsOnly;
        if (json) {
            out(ResultJson.line(totals));
        } else {
            out(new ResultTable(outcomes).text());
            out(totals.text(isWholeRun));
        }
        reportNotStarted(mutants, outcomes);
        return totals.isGood(isWholeRun) ? 0 : 1;
    }

    private void reportNotStarted(List<Mutant> mutants, List<Outcome> outcomes) {
        List<Mutant> started = outcomes.stream().map(Outcome::mutant).toList();
        mutants.stream()
                .filter(mutant -> !started.contains(mutant))
                .forEach(mutant -> out(json ? ResultJson.notStarted(mutant) : "Not started: " + mutant.name()));
    }

    private List<Mutant> editing(List<Mutant> mutants) {
        if (editedFiles == null) {
            return mutants;
        }
        try {
            Set<Path> files = Files.readAllLines(editedFiles).stream()
                    .filter(line -> line.endsWith(".java"))
                    .map(Path::of)
                    .collect(Collectors.toSet());
            return mutants.stream().filter(mutant -> mutant.editsAny(files)).toList();
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), "Cannot read the list " + editedFiles + ": " + e, e);
        }
    }

    private static String described(Mutant mutant) {
        String alone = mutant.note().isEmpty() ? "" : " By rule tests alone: " + mutant.note();
        return mutant.name() + "  " + String.join(" ", mutant.rows()) + "  " + mutant.breaks() + alone;
    }

    private List<Mutant> chosen() {
        if (seeds < 1 || states < 1 || seconds < 1 || jobs < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--seeds, --states, --seconds and --jobs must be at least 1");
        }
        Pattern pattern;
        try {
            pattern = Pattern.compile(only);
        } catch (PatternSyntaxException e) {
            throw new ParameterException(spec.commandLine(), "Not a regular expression: " + only, e);
        }
        List<Mutant> matching = Catalogue.ALL.stream()
                .filter(mutant -> pattern.matcher(mutant.name()).find())
                .toList();
        if (matching.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "No mutant matches " + only);
        }
        List<Mutant> mutants = part().of(matching);
        if (mutants.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "Part " + part + " is empty, because there are " + matching.size() + " mutants");
        }
        return mutants;
    }

    private Part part() {
        try {
            return Part.parse(part);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private Set<Detector> detectors() {
        if (ruleTestsOnly && noRuleTests) {
            throw new ParameterException(spec.commandLine(), "--rule-tests-only conflicts with --no-rule-tests");
        }
        if (ruleTestsOnly) {
            return EnumSet.of(Detector.RULE_TESTS);
        }
        return noRuleTests ? EnumSet.complementOf(EnumSet.of(Detector.RULE_TESTS)) : EnumSet.allOf(Detector.class);
    }

    private List<Outcome> run(List<Mutant> mutants, RunOptions options) throws IOException, InterruptedException {
        MutantRunner runner = new MutantRunner(root.toRealPath(), System.getProperty("java.class.path", ""), options);
        Thread atExit = new Thread(() -> close(runner));
        Runtime.getRuntime().addShutdownHook(atExit);
        long startNanos = System.nanoTime();
        BooleanSupplier hasTime = () -> System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(startWithinSeconds);
        try {
            return runner.runAll(mutants, jobs, hasTime, this::report);
        } finally {
            Runtime.getRuntime().removeShutdownHook(atExit);
            close(runner);
        }
    }

    private void report(Outcome outcome) {
        if (json) {
            out(ResultJson.line(outcome));
        } else {
            spec.commandLine().getErr().println(ResultTable.line(outcome));
        }
    }

    private static void close(MutantRunner runner) {
        try {
            runner.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void out(String text) {
        spec.commandLine().getOut().println(text);
        spec.commandLine().getOut().flush();
    }
}
