package dev.pando.testkit.run;

import dev.pando.Alarm;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.Status;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.local.LocalMember;
import dev.pando.storage.store.LogOptions;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.Violation;
import dev.pando.testkit.fault.Faults;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.plan.PlanGenerator;
import dev.pando.testkit.plan.PlannedFault;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.World;
import dev.pando.transport.testing.MemoryOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One simulation run, of a cluster or of hosts. It starts the servers, runs a workload under the planned faults, heals
 * all faults and verifies the outcome.
 */
public abstract class Run {
    /** High enough that each member scrubs all its data several times per run. */
    private static final int SCRUB_BYTES_PER_SECOND = 16 << 20;

    private static final long STOP_CHECK_INTERVAL_NANOS = 500_000_000;

    protected final long seed;
    protected final Plan plan;
    protected final World world;
    protected final TraceReporter reporter;
    protected final SituationCounter reached;
    private final SimulationOptions options;
    private final Fingerprint fingerprint;
    private final List<LeaderCount> leaderCounts = new ArrayList<>();
    private @Nullable Violation violation;

    protected Run(SimulationOptions options, long seed, Trace trace) {
        this.options = options;
        this.seed = seed;
        plan = PlanGenerator.generate(options, seed);
        world = newWorld(plan, seed);
        reporter = new TraceReporter(world, trace);
        reached = new SituationCounter(reporter::situation);
        fingerprint = new Fingerprint(world);
    }

    protected abstract void start();

    /** Starts the workload, and advances time to the end of the planned faults. */
    protected abstract void runWorkload();

    /** Ends the faults and the workload, and checks that requests succeed again. */
    protected abstract void heal();

    protected abstract void verify();

    protected abstract Faults faults();

    protected abstract long completedOperations();

    /** Returns the running members that neither the application nor the operator has given a cause for an alarm. */
    protected abstract Stream<LocalMember> correctMembers();

    /** Returns whether one of the operator's permitted actions explains an alarm of a correct member. */
    protected boolean hasCause(Status status, Alarm alarm) {
        return false;
    }

    /** Describes the stopped hosts and replicas that no declaration of the operator covers, and no proof. */
    protected List<String> stopsWithoutCause() {
        return List.of();
    }

    private void checkForNeedlessStops() {
        NeedlessStops.checkNone(stopsWithoutCause(), this::violated);
        correctMembers().forEach(member -> NeedlessStops.check(member.briefStatus(), this::hasCause, this::violated));
        world.time().schedule(STOP_CHECK_INTERVAL_NANOS, this::checkForNeedlessStops);
    }

    public final SimulationResult run() {
        try {
            checkForNeedlessStops();
            start();
            plan.faults().stream().filter(this::isAllowed).forEach(faults()::plan);
            runWorkload();
            heal();
            verify();
        } catch (Violation found) {
            violated(found);
        } catch (RuntimeException | StackOverflowError broken) {
            violated(new Violation("Simulation", "uncaught exception: " + broken, broken));
        } finally {
            world.close();
        }
        Violation found = violation;
        if (found != null) {
            reporter.violated(found);
        }
        SortedMap<String, Integer> counts = new TreeMap<>();
        faults().counts().forEach((kind, count) -> counts.put(kind.name(), count));
        return new SimulationResult(
                seed,
                violation,
                plan.members(),
                world.nowNanos(),
                completedOperations(),
                leaderCounts.stream().mapToInt(LeaderCount::changes).sum(),
                plan.faults().size(),
                counts,
                reached.counts(),
                fingerprint.hash());
    }

    private boolean isAllowed(PlannedFault fault) {
        Set<Integer> allowed = options.plan().faults();
        return allowed == null || allowed.contains(fault.number());
    }

    private static World newWorld(Plan plan, long seed) {
        World world = new World(
                seed,
                memberOptions(plan, seed),
                plan.bounds(),
                MemoryOptions.defaults().withDelays(plan.minDelayNanos(), plan.maxDelayNanos()));
        world.setUnfilledFrom(world.newRandom("files of the log").oneOf(List.of(1, 1_000, LogOptions.UNFILLED_FROM)));
        if (world.newRandom("platform").nextInt(8) == 0) {
            world.useWindowsDisks();
        }
        return world;
    }

    /** Runs that compact the log use small segments, so that compaction has segments to delete. */
    protected static RaftOptions memberOptions(Plan plan, long seed) {
        RaftOptions options = Raft.options()
                .electionTimeout(Duration.ofMillis(plan.electionTimeoutMs()))
                .segmentBytes(plan.workload().compactEvery() == 0 ? 64 << 10 : 16 << 10)
                .catchUpLogBytes(SeededRandom.forPurpose(seed, "catch-up log").skewed(64 << 10, 4 << 20))
                .scrubBytesPerSecond(SCRUB_BYTES_PER_SECOND);
        long rate = plan.workload().snapshotBytesPerSecond();
        return rate == 0 ? options : options.snapshotBytesPerSecond(rate);
    }

    /** Includes a cluster in the fingerprint and in the count of leader changes. */
    protected final void track(ClusterHistory history, LeaderCount leaders) {
        history.add(fingerprint);
        history.add(leaders);
        leaderCounts.add(leaders);
    }

    /** Includes an event in the fingerprint of a run that tracks no {@link ClusterHistory}. */
    protected final void fingerprint(long event) {
        fingerprint.add(event);
    }

    /** Keeps only the first violation, because later ones may be its consequences. */
    protected final void violated(Violation found) {
        if (violation == null) {
            violation = found;
        }
    }

    protected final void throwViolation() {
        if (violation != null) {
            throw violation;
        }
    }

    public static void checkSucceeded(CompletableFuture<?> probe) {
        try {
            probe.join();
        } catch (CompletionException | CancellationException e) {
            throw new Violation("Liveness", "a call failed after all faults were healed: " + e, e);
        }
    }

    /** Checks that each running member without corruption has the committed log on disk. */
    public static void checkStoredLogs(ClusterHistory history) {
        history.members().stream()
                .filter(member -> member.isUp() && !history.isSuspect(member.machine()))
                .forEach(member -> checkStoredLog(member, history.committed()));
    }

    private static void checkStoredLog(MemberHistory member, List<LogEntry> committed) {
        List<LogEntry> stored;
        try {
            stored = member.stored();
        } catch (IOException e) {
            if (member.hasDiscarded(e)) {
                return; // the member repairs or discards the entry again when it reads or scrubs it
            }
            throw new Violation("SameLog", member + " cannot read its log: " + e, e);
        }
        if (!stored.equals(committed.subList((int) member.baseIndex(), committed.size()))) {
            throw new Violation("SameLog", member + " has a log on disk that differs from the committed log");
        }
    }
}
