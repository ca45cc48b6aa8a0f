package dev.pando.testkit;

import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.QueryType;
import dev.pando.Queryable;
import dev.pando.RegisteredMachine;
import dev.pando.StateMachine;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.internal.service.Evaluator;
import dev.pando.testkit.machine.QuerySource;
import dev.pando.testkit.machine.Subject;
import dev.pando.testkit.machine.Trial;
import dev.pando.testkit.run.ClusterRun;
import dev.pando.testkit.trace.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tests that your {@link StateMachine} is deterministic and that its snapshots are complete. Immutable: each setter
 * returns a modified copy.
 *
 * <pre>{@code
 * MachineSimulation.of(Seats.TYPE, Seats::new, random -> random.nextInt(50) + "A guest" + random.nextInt(9)).run();
 * }</pre>
 *
 * <p>Each seed runs a simulated cluster under faults, with frequent snapshots, and compares the members' results. Its
 * log is then replayed on new instances: at a later wall-clock time, with restores between commands, in batches of
 * varying length, and with and without queries. Results, rejections, deadlines and states must be the same each time.
 * Every instance is closed, and every view released.
 *
 * <p>Results and snapshots may differ in their bytes. Results are then decoded, and are the same if they are equal or
 * have the same fields; members must also {@linkplain dev.pando.Codec#resultChecksum find them equal}. Snapshots are
 * restored, and the instances' fields are compared by reflection, except for transient ones; on the module path, open
 * your package to {@code dev.pando.testkit} for that. A field that no snapshot holds, such as a cache, is a defect only
 * if a result, a query or a deadline shows its loss.
 *
 * <p>All instances run in one JVM, so they agree on whatever is fixed for a JVM: the iteration order of {@code Set.of}
 * and {@code Map.of}, the hash codes of enums and other static objects, the locale, the time zone and the environment.
 * A dependency on these is not found, nor one on a clock that is read in units longer than a second. Nor is a mistake
 * that all members make alike, such as a service's change before an error, or a deadline that stays due.
 *
 * <p>The handlers of a transactional service need not be deterministic, and may throw. Only the simulated leader runs
 * them, and the replay applies their changes. Its migrations must succeed, and its queries must agree after a restore.
 *
 * <p>A generator sees no results, so take ids from a counter that it can guess. SQL's clock starts at 2025-01-01, and
 * differs between members by up to two seconds, but {@code Instant.now()} is the real date. Everything runs on one
 * thread, so the simulation hangs if a command waits for a read or a checkpoint.
 *
 * @param <C> the type of commands and queries
 * @param <R> the type of their results
 * @apiNote Application API.
 */
public final class MachineSimulation<C, R> {
    private static final int DEFAULT_SEEDS = 3;
    private static final SimulationOptions DEFAULT_OPTIONS = SimulationOptions.DEFAULT
            .members(3, 3)
            .faultTime(Duration.ofSeconds(10))
            .operationsPerSecond(80);

    private final MachineType<C, R> type;
    private final Supplier<? extends StateMachine<C, R>> factory;
    private final Function<RandomGenerator, ? extends C> commands;
    private final QuerySource<?, ?> queries;
    private final SimulationOptions options;
    private final long firstSeed;
    private final int seeds;

    /** Derives the new release from the one under test, or is null if there is none. */
    private final @Nullable Function<Subject<C, R>, Subject<?, ?>> upgrade;

    private MachineSimulation(
            MachineType<C, R> type,
            Supplier<? extends StateMachine<C, R>> factory,
            Function<RandomGenerator, ? extends C> commands,
            QuerySource<?, ?> queries,
            SimulationOptions options,
            long firstSeed,
            int seeds,
            @Nullable Function<Subject<C, R>, Subject<?, ?>> upgrade) {
        this.type = type;
        this.factory = Objects.requireNonNull(factory, "factory");
        this.commands = Objects.requireNonNull(commands, "commands");
        this.queries = queries;
        this.options = Objects.requireNonNull(options, "options");
        this.firstSeed = firstSeed;
        this.seeds = seeds;
        this.upgrade = upgrade;
    }

    /**
     * Creates a simulation of seeds 1 to 3, each with three members, ten virtual seconds of faults and several hundred
     * commands.
     *
     * @param factory creates a state machine in its initial state; called thousands of times
     * @param commands generates a command. Use only the given random generator, so that a seed can be run again, and
     *     choose from few keys, so that commands affect each other
     */
    public static <C, R> MachineSimulation<C, R> of(
            MachineType<C, R> type,
            Supplier<? extends StateMachine<C, R>> factory,
            Function<RandomGenerator, ? extends C> commands) {
        QuerySource<C, R> none = QuerySource.ofCommandType(Objects.requireNonNull(type, "type"), null);
        return new MachineSimulation<>(type, factory, commands, none, DEFAULT_OPTIONS, 1, DEFAULT_SEEDS, null);
    }

    /** Creates a simulation of a type with its factory, on the heap or in a directory, such as that of a service. */
    public static <C, R> MachineSimulation<C, R> of(
            RegisteredMachine<C, R> machine, Function<RandomGenerator, ? extends C> commands) {
        return of(machine.type(), machine.factory(), commands);
    }

    /**
     * Like {@link #of}, for the factory of {@link dev.pando.RaftOptions#machineInDirectory}. Each instance gets a
     * temporary directory. Files and fields are not compared, so add {@link #queries} that show the state.
     *
     * @param factory opens a state machine on its directory; called dozens of times per seed
     */
    public static <C, R> MachineSimulation<C, R> inDirectory(
            MachineType<C, R> type,
            Function<MachineContext, ? extends StateMachine<C, R>> factory,
            Function<RandomGenerator, ? extends C> commands) {
        return of(type, new DirectoryFactory<>(Objects.requireNonNull(factory, "factory")), commands);
    }

    /**
     * Runs a generated query after each command. Instances must agree on its result, and it must not change the state.
     * Without a generator, a few commands are tried as queries, only to see whether a snapshot has lost a field.
     */
    public MachineSimulation<C, R> queries(Function<RandomGenerator, ? extends C> generator) {
        Objects.requireNonNull(generator, "generator");
        return withQueries(QuerySource.ofCommandType(type, generator));
    }

    /**
     * Like {@link #queries(Function)}, for the queries of a {@link Queryable} state machine. A simulation has one query
     * generator, so each of the two methods replaces an earlier one.
     */
    public <Q> MachineSimulation<C, R> queries(
            QueryType<Q, ?> queryType, Function<RandomGenerator, ? extends Q> generator) {
        Objects.requireNonNull(queryType, "queryType");
        Objects.requireNonNull(generator, "generator");
        return withQueries(QuerySource.of(queryType, generator));
    }

    private MachineSimulation<C, R> withQueries(QuerySource<?, ?> source) {
        return new MachineSimulation<>(type, factory, commands, source, options, firstSeed, seeds, upgrade);
    }

    /**
     * Also tests a rolling upgrade from this state machine to its next release, which may have other classes, codecs
     * and a higher version. The new release applies each seed's log, in which the old version is active. Each release
     * also continues from the other's snapshots, unless the upgrade moves the state from the heap to a store.
     *
     * <p>{@link #run} then fails at the first command after which a result, a deadline or the result of a {@linkplain
     * #queries query} differs. Results are compared as members compare them. Where members cannot, the decoded results
     * must agree in the fields that both have.
     *
     * <p>The new release of a transactional service may change any result. Its queries must not begin to throw on the
     * old data, and its migrations must succeed on each seed's final data.
     *
     * @throws IllegalArgumentException if the new type has another name or a lower version, or if only one of the
     *     releases is a transactional service
     */
    public <D, S> MachineSimulation<C, R> upgradeTo(
            MachineType<D, S> newType, Supplier<? extends StateMachine<D, S>> newFactory) {
        Objects.requireNonNull(newType, "newType");
        Objects.requireNonNull(newFactory, "newFactory");
        if (!newType.name().equals(type.name()) || newType.version() < type.version()) {
            throw new IllegalArgumentException("A new release must keep the name '" + type.name()
                    + "' and have at least version " + type.version() + ", but has '" + newType.name()
                    + "' and version " + newType.version() + ". Create the simulation with the old release.");
        }
        if (newType.kind().equals(Evaluator.KIND) != type.kind().equals(Evaluator.KIND)) {
            throw new IllegalArgumentException(
                    "Only one release of '" + type.name() + "' is transactional, but a rollout"
                            + " cannot change a service's mode. Move the data by an import.");
        }
        return new MachineSimulation<>(
                type, factory, commands, queries, options, firstSeed, seeds, old -> old.release(newType, newFactory));
    }

    /** Like {@link #upgradeTo(MachineType, Supplier)}, for a type with its factory, such as that of a service. */
    public <D, S> MachineSimulation<C, R> upgradeTo(RegisteredMachine<D, S> newMachine) {
        return upgradeTo(newMachine.type(), newMachine.factory());
    }

    /** Like {@link #upgradeTo}, for the factory of {@link dev.pando.RaftOptions#machineInDirectory}. */
    public <D, S> MachineSimulation<C, R> upgradeToDirectory(
            MachineType<D, S> newType, Function<MachineContext, ? extends StateMachine<D, S>> newFactory) {
        return upgradeTo(newType, new DirectoryFactory<>(Objects.requireNonNull(newFactory, "newFactory")));
    }

    /**
     * Runs seeds 1 to {@code count}.
     *
     * @throws IllegalArgumentException if {@code count} is less than 1
     */
    public MachineSimulation<C, R> seeds(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("The number of seeds must be at least 1, but was " + count + ".");
        }
        return new MachineSimulation<>(type, factory, commands, queries, options, 1, count, upgrade);
    }

    /** Runs only this seed, for example to repeat a failure. */
    public MachineSimulation<C, R> seed(long seed) {
        return new MachineSimulation<>(type, factory, commands, queries, options, seed, 1, upgrade);
    }

    /**
     * Sets the cluster size, the faults, their duration and the rate of commands. {@link SimulationOptions#logUse} and
     * {@link FaultKind#MISTAKES} have no effect.
     */
    public MachineSimulation<C, R> options(SimulationOptions newOptions) {
        return new MachineSimulation<>(type, factory, commands, queries, newOptions, firstSeed, seeds, upgrade);
    }

    /**
     * Runs the seeds on the calling thread, until one fails. The simulated members log nothing.
     *
     * @return the result of each seed, all without a violation
     * @throws Violation an {@link AssertionError} whose message has the first differing command, both results or
     *     states, and the seed. {@link Violation#what} is {@code Divergence}, {@code IncompleteSnapshot},
     *     {@code MutableView}, {@code MutatingQuery}, {@code BatchDependence}, {@code UnpinnedRead},
     *     {@code SharedState}, {@code StateMachineThrew}, {@code SnapshotFailed}, {@code RestoreFailed},
     *     {@code CodecFailed}, {@code FactoryFailed}, {@code GeneratorFailed}, {@code MigrationFailed} or
     *     {@code IncompatibleRelease}. Any other name is one of the simulator's checks of Pando itself
     * @throws IllegalArgumentException if a {@link QueryType} was given, but the state machine is not {@link Queryable}
     */
    public List<SimulationResult> run() {
        Subject<C, R> subject = new Subject<>(type, factory, commands, queries);
        SimulationOptions withMachines = options.logUse(LogUse.MACHINES);
        List<SimulationResult> results = new ArrayList<>();
        Subject<?, ?> newRelease = upgrade == null ? null : upgrade.apply(subject);
        Trial<C, R> first = new Trial<>(subject, newRelease, options.plan().operations());
        for (int i = 0; i < seeds; i++) {
            long seed = firstSeed + i;
            Trial<C, R> trial = i == 0
                    ? first
                    : new Trial<>(subject, newRelease, options.plan().operations());
            withSeed(
                    seed,
                    () -> results.add(trial.run(load -> new ClusterRun(withMachines, seed, Trace.NONE, load).run())));
        }
        withSeed(firstSeed, first::checkLater);
        return List.copyOf(results);
    }

    private void withSeed(long seed, Runnable test) {
        try {
            test.run();
        } catch (Violation found) {
            throw new Violation(
                    found.what(),
                    "State machine '" + type.name() + "' failed with seed " + seed + ".\n" + found.detail()
                            + "\nTo run this seed again, call .seed(" + seed + "L) before .run().",
                    found.getCause());
        }
    }

    @Override
    public String toString() {
        return "simulation of " + type + " with "
                + (seeds == 1 ? "seed " + firstSeed : "seeds " + firstSeed + " to " + (firstSeed + seeds - 1));
    }
}
