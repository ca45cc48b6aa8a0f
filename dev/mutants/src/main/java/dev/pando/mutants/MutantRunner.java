package dev.pando.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Compiles each mutant and runs the detectors in turn until one catches it. Thread-safe. */
final class MutantRunner implements AutoCloseable {
    private static final int SEED_TIMEOUT_SECONDS = 30;
    private static final int TEST_TIMEOUT_SECONDS = 60;

    private final Path root;
    private final RunOptions options;
    private final MutantCompiler compiler;
    private final Forks forks;
    private final Path folder;
    private final Baseline baseline;
    private final LastCatches lastCatches;

    /**
     * @param root the project root
     * @param classPath the built classes of all modules
     */
    MutantRunner(Path root, String classPath, RunOptions options) throws IOException {
        this.root = root;
        this.options = options;
        this.compiler = new MutantCompiler(root, classPath);
        this.forks = new Forks(classPath);
        this.folder = Files.createTempDirectory("pando-mutants").toAbsolutePath();
        this.baseline = new Baseline(forks, folder);
        this.lastCatches = LastCatches.read(root);
    }

    /**
     * Runs mutants in parallel.
     *
     * @param jobs the number of mutants that run at once
     * @param mayStart is asked before each mutant, on any thread; a mutant that has started runs to its end
     * @param onOutcome receives each outcome as it completes, on any thread
     * @return the outcomes of the mutants that started, in their order
     */
    List<Outcome> runAll(List<Mutant> mutants, int jobs, BooleanSupplier mayStart, Consumer<Outcome> onOutcome)
            throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(jobs);
        try {
            List<Future<Optional<Outcome>>> running = new ArrayList<>();
            for (Mutant mutant : mutants) {
                running.add(threads.submit(() -> {
                    if (!mayStart.getAsBoolean()) {
                        return Optional.empty();
                    }
                    Outcome outcome = run(mutant);
                    onOutcome.accept(outcome);
                    return Optional.of(outcome);
                }));
            }
            List<Outcome> outcomes = new ArrayList<>();
            for (Future<Optional<Outcome>> outcome : running) {
                outcome.get().ifPresent(outcomes::add);
            }
            return outcomes;
        } catch (ExecutionException e) {
            throw new IOException("A mutant could not be tried: " + e.getCause(), e);
        } finally {
            threads.shutdownNow();
        }
    }

    Outcome run(Mutant mutant) throws IOException, InterruptedException {
        Path own = Files.createTempDirectory(folder, mutant.name());
        try {
            return check(mutant, compiler.compile(mutant, own), own);
        } catch (UnusableMutantException e) {
            return Outcome.unusable(mutant, e);
        } finally {
            delete(own);
        }
    }

    private Outcome check(Mutant mutant, Path classes, Path own) throws IOException, InterruptedException {
        Map<Detector, Finding> findings = new EnumMap<>(Detector.class);
        String trouble = "";
        for (Attempt attempt : attempts(mutant)) {
            Detector detector = attempt.detector();
            if (isOver(detector, findings)) {
                continue;
            }
            for (TaskFactory factory : taskFactories(mutant, attempt)) {
                Finding finding = forks.run(factory.task(List.of(classes), attempt.place()), own);
                findings.merge(detector, finding, Finding::then);
                trouble += trouble(detector, factory, finding);
                if (isCaught(finding)) {
                    break;
                }
            }
        }
        return new Outcome(mutant, state(findings, trouble), findings, trouble);
    }

    private boolean isOver(Detector detector, Map<Detector, Finding> findings) {
        Finding own = findings.get(detector);
        boolean hasCaught = own != null && isCaught(own);
        return hasCaught
                || (!options.runAllDetectors() && findings.values().stream().anyMatch(MutantRunner::isCaught));
    }

    /** Returns the attempts that both the options and the mutant allow, in order. */
    private List<Attempt> attempts(Mutant mutant) {
        Catch last = lastCatches.of(mutant);
        return Attempt.inOrder(last, options.budget()).stream()
                .filter(attempt ->
                        !options.lastCatchOnly() || new Catch(attempt.detector(), attempt.place()).equals(last))
                .filter(attempt -> options.detectors().contains(attempt.detector())
                        && mutant.detectors().contains(attempt.detector()))
                .toList();
    }

    private static boolean isCaught(Finding finding) {
        return finding.kind() == Finding.Kind.CAUGHT;
    }

    /** Returns why the finding is inconclusive, or an empty string if it is conclusive. */
    private String trouble(Detector detector, TaskFactory factory, Finding finding)
            throws IOException, InterruptedException {
        if (finding.kind() == Finding.Kind.FAILED) {
            return detector.label() + ": " + finding.message();
        }
        if (!isCaught(finding)) {
            return "";
        }
        Finding unmodified = baseline.check(
                factory.task(List.of(), Catch.of(detector, finding).place()));
        return unmodified.kind() == Finding.Kind.NOTHING
                ? ""
                : "%s also fails on the unmodified code: %s, %s"
                        .formatted(detector.label(), unmodified.where(), unmodified.message());
    }

    private static Outcome.State state(Map<Detector, Finding> findings, String trouble) {
        if (!trouble.isEmpty()) {
            return Outcome.State.UNDECIDED;
        }
        boolean isCaught = findings.values().stream().anyMatch(MutantRunner::isCaught);
        return isCaught ? Outcome.State.CAUGHT : Outcome.State.SURVIVED;
    }

    /** Creates the same worker task for a mutant and for the unmodified code. */
    private interface TaskFactory {
        /** @param changed the class directories that override the unmodified classes */
        Forks.Task task(List<Path> changed, String place);
    }

    private List<TaskFactory> taskFactories(Mutant mutant, Attempt attempt) {
        return switch (attempt.detector()) {
            case EXPLORATION -> List.of(exploration(attempt.budget()));
            case SIMULATION -> List.of(simulation(mutant, attempt.budget()));
            case SCENARIOS -> tests(attempt, SourceModule.WITH_SCENARIOS);
            case RULE_TESTS -> tests(attempt, mutant.modules());
        };
    }

    private TaskFactory exploration(Budget budget) {
        return (changed, bound) -> {
            List<String> arguments = List.of(
                    Detector.EXPLORATION.name(),
                    bound,
                    Long.toString(budget.states()),
                    Integer.toString(budget.seconds()));
            return new Forks.Task(
                    root, changed, arguments, SEED_TIMEOUT_SECONDS, /* isShort= */ false, /* usesLogback= */ false);
        };
    }

    private TaskFactory simulation(Mutant mutant, Budget budget) {
        return (changed, seed) -> {
            boolean isAny = seed.equals(Catch.ANYWHERE);
            List<String> arguments = List.of(
                    Detector.SIMULATION.name(),
                    isAny ? "1" : seed,
                    isAny ? Integer.toString(budget.seeds()) : seed,
                    Integer.toString(budget.seconds()),
                    mutant.mode().name());
            return new Forks.Task(root, changed, arguments, SEED_TIMEOUT_SECONDS, !isAny, /* usesLogback= */ false);
        };
    }

    /** Skips modules that lack the recorded test class, which may have been renamed or deleted. */
    private List<TaskFactory> tests(Attempt attempt, Collection<SourceModule> modules) {
        return modules.stream()
                .filter(module -> attempt.place().equals(Catch.ANYWHERE) || module.hasTest(root, attempt.place()))
                .map(module -> tests(attempt.detector(), module))
                .toList();
    }

    private TaskFactory tests(Detector detector, SourceModule module) {
        return (changed, testClass) -> {
            List<Path> path = new ArrayList<>(changed);
            path.addAll(module.testClassPath(root));
            List<String> arguments =
                    List.of(detector.name(), module.testClasses(root).toString(), testClass);
            boolean isShort = !testClass.equals(Catch.ANYWHERE);
            boolean usesLogback = module == SourceModule.CLI;
            return new Forks.Task(module.directory(root), path, arguments, TEST_TIMEOUT_SECONDS, isShort, usesLogback);
        };
    }

    /** Kills the running workers and deletes the temporary files. */
    @Override
    public void close() throws IOException {
        forks.close();
        delete(folder);
    }

    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        }
    }
}
