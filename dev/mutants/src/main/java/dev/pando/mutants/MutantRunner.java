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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Tries one mutant: makes its classes, and asks the catchers, one after the other, until one notices. May be used by
 * several threads.
 */
final class MutantRunner implements AutoCloseable {
    private static final int SEED_SILENCE_SECONDS = 30;
    private static final int TEST_SILENCE_SECONDS = 60;

    private final Path root;
    private final RunOptions options;
    private final MutantCompiler compiler;
    private final Forks forks;
    private final Path folder;
    private final Baseline baseline;
    private final LastCatches lastCatches;

    /**
     * @param root of the project
     * @param classPath on which all of its modules are, built, and this one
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
     * Tries mutants, some at once.
     *
     * @param jobs how many at once
     * @param onOutcome hears of each when it is there, on any thread
     * @return in the order of the mutants
     */
    List<Outcome> runAll(List<Mutant> mutants, int jobs, Consumer<Outcome> onOutcome)
            throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(jobs);
        try {
            List<Future<Outcome>> running = new ArrayList<>();
            for (Mutant mutant : mutants) {
                running.add(threads.submit(() -> {
                    Outcome outcome = run(mutant);
                    onOutcome.accept(outcome);
                    return outcome;
                }));
            }
            List<Outcome> outcomes = new ArrayList<>();
            for (Future<Outcome> outcome : running) {
                outcomes.add(outcome.get());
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
            return ask(mutant, compiler.compile(mutant, own), own);
        } catch (UnusableMutantException e) {
            return Outcome.unusable(mutant, e);
        } finally {
            delete(own);
        }
    }

    private Outcome ask(Mutant mutant, Path classes, Path own) throws IOException, InterruptedException {
        Map<Catcher, Finding> findings = new EnumMap<>(Catcher.class);
        String trouble = "";
        for (Turn turn : turns(mutant)) {
            Catcher catcher = turn.catcher();
            if (isOver(catcher, findings)) {
                continue;
            }
            for (Question question : questions(mutant, turn)) {
                Finding finding = forks.run(question.task(List.of(classes), turn.place()), own);
                findings.merge(catcher, finding, Finding::then);
                trouble += trouble(catcher, question, finding);
                if (isCaught(finding)) {
                    break;
                }
            }
        }
        return new Outcome(mutant, state(findings, trouble), findings, trouble);
    }

    private boolean isOver(Catcher catcher, Map<Catcher, Finding> findings) {
        Finding own = findings.get(catcher);
        boolean hasNoticed = own != null && isCaught(own);
        return hasNoticed || (!options.askAll() && findings.values().stream().anyMatch(MutantRunner::isCaught));
    }

    /** Who is asked, and with how much to spend. */
    private List<Turn> turns(Mutant mutant) {
        Catch last = lastCatches.of(mutant);
        return Turn.inOrder(last, options.budget()).stream()
                .filter(turn -> !options.lastCatchOnly() || new Catch(turn.catcher(), turn.place()).equals(last))
                .filter(turn -> options.catchers().contains(turn.catcher())
                        && mutant.catchers().contains(turn.catcher()))
                .toList();
    }

    private static boolean isCaught(Finding finding) {
        return finding.kind() == Finding.Kind.CAUGHT;
    }

    /** Why what was found says nothing of the mutant; empty if it does. */
    private String trouble(Catcher catcher, Question question, Finding finding)
            throws IOException, InterruptedException {
        if (finding.kind() == Finding.Kind.FAILED) {
            return catcher.label() + ": " + finding.said();
        }
        if (!isCaught(finding)) {
            return "";
        }
        Finding asItIs =
                baseline.ask(question.task(List.of(), Catch.of(catcher, finding).place()));
        return asItIs.kind() == Finding.Kind.NOTHING
                ? ""
                : "%s says of the code as it is, too: %s, %s".formatted(catcher.label(), asItIs.where(), asItIs.said());
    }

    private static Outcome.State state(Map<Catcher, Finding> findings, String trouble) {
        if (!trouble.isEmpty()) {
            return Outcome.State.UNDECIDED;
        }
        boolean isCaught = findings.values().stream().anyMatch(MutantRunner::isCaught);
        return isCaught ? Outcome.State.CAUGHT : Outcome.State.SURVIVED;
    }

    /** What a catcher is asked, of a mutant and, in the same words, of the code as it is. */
    private interface Question {
        /** @param changed folders of classes that stand before the real ones */
        Forks.Task task(List<Path> changed, String place);
    }

    private List<Question> questions(Mutant mutant, Turn turn) {
        return switch (turn.catcher()) {
            case EXPLORATION -> List.of(exploration(turn.budget()));
            case SIMULATION -> List.of(simulation(turn.budget()));
            case SCENARIOS -> tests(turn, List.of(SourceModule.TESTKIT));
            case RULE_TESTS -> tests(turn, mutant.modules());
        };
    }

    private Question exploration(Budget budget) {
        return (changed, bound) -> {
            List<String> arguments = List.of(
                    Catcher.EXPLORATION.name(),
                    bound,
                    Long.toString(budget.states()),
                    Integer.toString(budget.seconds()));
            return new Forks.Task(root, changed, arguments, SEED_SILENCE_SECONDS);
        };
    }

    private Question simulation(Budget budget) {
        return (changed, seed) -> {
            boolean isAny = seed.equals(Catch.ANYWHERE);
            List<String> arguments = List.of(
                    Catcher.SIMULATION.name(),
                    isAny ? "1" : seed,
                    isAny ? Integer.toString(budget.seeds()) : seed,
                    Integer.toString(budget.seconds()));
            return new Forks.Task(root, changed, arguments, SEED_SILENCE_SECONDS);
        };
    }

    /** A class that has caught the mutant before may be gone since. */
    private List<Question> tests(Turn turn, Collection<SourceModule> modules) {
        return modules.stream()
                .filter(module -> turn.place().equals(Catch.ANYWHERE) || module.hasTest(root, turn.place()))
                .map(module -> tests(turn.catcher(), module))
                .toList();
    }

    private Question tests(Catcher catcher, SourceModule module) {
        return (changed, testClass) -> {
            List<Path> path = new ArrayList<>(changed);
            path.addAll(module.testClassPath(root));
            List<String> arguments =
                    List.of(catcher.name(), module.testClasses(root).toString(), testClass);
            return new Forks.Task(module.directory(root), path, arguments, TEST_SILENCE_SECONDS);
        };
    }

    /** Ends what runs, and leaves nothing behind. */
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
