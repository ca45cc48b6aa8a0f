package dev.pando.campaigns.faulty;

import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.campaigns.recovery.Node;
import dev.pando.campaigns.recovery.Site;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One process of the simulated application. {@link Deployment} creates one each time that a node starts.
 *
 * <p>The process creates the node's {@link Ledger} instances, and holds the faults that affect only this node: a
 * {@link Hook} that throws, a stalled store, and corrupt files. It also records how the application has misbehaved, so
 * that {@link HealthChecks} can tell whether Pando had a cause to halt a ledger. A {@code name} parameter is the name
 * of a ledger. Runs on the simulation's thread.
 */
final class AppProcess {
    final Node node;
    final int release;

    private final Deployment deployment;
    private final Site site;

    /** The latest instance of the main ledger, kept only to reuse it or to corrupt its files; otherwise null. */
    private @Nullable Ledger mainLedger;

    private final Set<String> ledgersWithCauseToHalt = new TreeSet<>();
    private final Set<String> ledgersWithFactoryCall = new TreeSet<>();
    private @Nullable BrokenHook brokenHook;
    private boolean hasFailedToStart;
    private boolean wasCorrupted;
    private long stalledUntilNanos;
    private boolean hasReportedStall;

    /** The ids of the commands that were known to be committed when the process started. The member replays these. */
    private final BitSet replayedIds = new BitSet();

    // The ids of the commands whose results have shown the state, since a ledger last restored a snapshot.
    private final BitSet rightResults = new BitSet();
    private final BitSet wrongReplayedResults = new BitSet();

    private record BrokenHook(Hook hook, Throwable failure, long untilNanos) {}

    AppProcess(Deployment deployment, Node node, int release) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.node = node;
        this.release = release;
        Ledger.NAMES.forEach(name -> replayedIds.or(deployment.results.required(name)));
    }

    MachineType<Command, Statement> type(String name) {
        return Ledger.type(name, deployment.resultsOf(release)).withVersion(deployment.versionOf(release));
    }

    /**
     * Returns whether a later release declares a higher state machine version, which the cluster may have activated.
     */
    boolean isOutdated() {
        return deployment.versionOf(release) < deployment.versionOf(deployment.latestRelease());
    }

    RaftOptions register(String name, RaftOptions options) {
        boolean isInFiles =
                name.equals(Ledger.MAIN) && deployment.has(Trait.CORRUPTION) && !deployment.has(Trait.HELD_INSTANCE);
        if (isInFiles) {
            return options.machineInDirectory(type(name), this::open);
        }
        return options.machine(type(name), () -> create(name));
    }

    /** The factory of a ledger on the heap. With {@link Trait#HELD_INSTANCE}, it wrongly returns a used instance. */
    private Ledger create(String name) {
        enterFactory(name);
        if (!name.equals(Ledger.MAIN) || !deployment.holdsInstance(release)) {
            return new Ledger(deployment, this, name);
        }
        if (mainLedger == null) {
            mainLedger = new Ledger(deployment, this, name);
        } else {
            site.reached.reachedIf(!mainLedger.statement().lines().isEmpty(), Situation.INSTANCE_REUSED);
            gaveCauseToHalt(name);
        }
        return mainLedger;
    }

    /** The factory of a ledger in files. */
    private Ledger open(MachineContext context) {
        enterFactory(Ledger.MAIN);
        mainLedger = new StoredLedger(deployment, this, context);
        return mainLedger;
    }

    private void enterFactory(String name) {
        boolean isFirst = ledgersWithFactoryCall.add(name);
        if (isFirst && isBroken(Hook.FACTORY)) {
            hasFailedToStart = true;
        }
        enter(Hook.FACTORY, name);
    }

    /** Returns whether a factory has thrown at its first call. */
    boolean hasFailedToStart() {
        return hasFailedToStart;
    }

    /** Corrupts the live files of the main ledger, if it has any. */
    void corrupt(SeededRandom random) {
        if (mainLedger instanceof StoredLedger stored) {
            site.reached.reached(Situation.STORE_CORRUPTED);
            wasCorrupted = true;
            stored.corrupt(random);
        }
    }

    boolean wasCorrupted(String name) {
        return wasCorrupted && name.equals(Ledger.MAIN);
    }

    void stall(long nanos) {
        site.note(node, "stalls its writes for " + nanos / 1_000_000 + " ms");
        stalledUntilNanos = site.world.nowNanos() + nanos;
    }

    /** Responds to the member's call of {@link Ledger#writeStall}, and remembers the response. */
    Optional<String> reportStall() {
        hasReportedStall = site.world.nowNanos() < stalledUntilNanos;
        return hasReportedStall ? Optional.of("too many files await compaction") : Optional.empty();
    }

    /** Returns whether the store stalls its writes, and has reported that to its member. */
    boolean isKnownToStall() {
        return hasReportedStall && site.world.nowNanos() < stalledUntilNanos;
    }

    /** Returns whether the store has been stalling its writes at some time after the given one. */
    boolean hasStalledAfter(long nanos) {
        return stalledUntilNanos > Math.max(0, nanos);
    }

    /** Records an applied command, and checks that this release supports the state machine version of the command. */
    void applied(Command command, int version) {
        deployment.skips.applied(node, command.id());
        site.reached.reachedIf(version > 0, Situation.MACHINE_VERSION_ACTIVATED);
        if (version > deployment.versionOf(release)) {
            site.violated(OperatorCheck.NO_CONTRADICTION.violation(
                    node + " applies command " + command.id() + " at version " + version + " with older code"));
        }
    }

    /** Records a command whose result shows the state, with the error that the state has. */
    void reported(int id, int error) {
        rightResults.set(id, error == Statement.NO_ERROR);
        wrongReplayedResults.set(id, error != Statement.NO_ERROR && replayedIds.get(id));
    }

    void restored() {
        rightResults.clear();
        wrongReplayedResults.clear();
    }

    /** Returns whether Pando can compare a right result of this process with a wrong one that another has replayed. */
    boolean contradictsReplayOf(AppProcess other) {
        return deployment.areCompared(release, other.release) && rightResults.intersects(other.wrongReplayedResults);
    }

    void gaveCauseToHalt(String name) {
        ledgersWithCauseToHalt.add(name);
    }

    boolean hasCauseToHalt(String name) {
        return ledgersWithCauseToHalt.contains(name);
    }

    void breakHook(Hook hook, Throwable failure, long nanos) {
        site.note(node, "throws " + failure + " from " + hook + " for " + nanos / 1_000_000 + " ms");
        brokenHook = new BrokenHook(hook, failure, site.world.nowNanos() + nanos);
    }

    boolean isBroken(Hook hook) {
        return brokenHook != null && brokenHook.hook == hook && site.world.nowNanos() < brokenHook.untilNanos;
    }

    /** Throws if the hook is broken now. */
    void enter(Hook hook, String name) {
        if (!isBroken(hook)) {
            return;
        }
        if (hook.mayHalt) {
            gaveCauseToHalt(name);
        }
        if (hook == Hook.WRITE_STALL) {
            hasReportedStall = false; // the member gets an exception instead of the report
        }
        site.reached.reached(Situation.HOOK_THREW);
        AppProcess.<RuntimeException>throwUnchecked(Objects.requireNonNull(brokenHook).failure);
    }

    @SuppressWarnings("unchecked") // throws a checked exception without declaring it, as other JVM languages do
    private static <T extends Throwable> void throwUnchecked(Throwable failure) throws T {
        throw (T) failure;
    }

    void endTroubles() {
        brokenHook = null;
        stalledUntilNanos = 0;
    }
}
