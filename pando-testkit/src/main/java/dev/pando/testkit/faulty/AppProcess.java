package dev.pando.testkit.faulty;

import dev.pando.MachineContext;
import dev.pando.MachineType;
import dev.pando.RaftOptions;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.recovery.Node;
import dev.pando.testkit.recovery.Site;
import dev.pando.testkit.situation.Situation;
import dev.pando.testkit.world.SeededRandom;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One run of the application on one machine: its release, its instances, its local troubles and what it has done. */
final class AppProcess {
    final Node node;
    final int release;

    private final Deployment deployment;
    private final Site site;

    /** The latest instance of the main ledger, if that is held or in files. */
    private @Nullable Ledger main;

    private final Set<String> withCauseToHalt = new TreeSet<>();
    private final Set<String> created = new TreeSet<>();
    private @Nullable BrokenHook broken;
    private boolean hasFailedToStart;
    private boolean wasCorrupted;
    private long stalledUntilNanos;
    private boolean hasReportedStall;

    private record BrokenHook(Hook hook, Throwable failure, long untilNanos) {}

    AppProcess(Deployment deployment, Node node, int release) {
        this.deployment = deployment;
        this.site = deployment.site;
        this.node = node;
        this.release = release;
    }

    MachineType<Command, Statement> type(String name) {
        return Ledger.type(name, deployment.resultsOf(release)).withVersion(deployment.versionOf(release));
    }

    /** Returns whether a later release declares a higher version, which may be active. */
    boolean isOutdated() {
        return deployment.versionOf(release) < deployment.versionOf(deployment.latestRelease());
    }

    RaftOptions register(String name, RaftOptions options) {
        boolean isInFiles =
                name.equals(Ledger.MAIN) && deployment.has(Trait.CORRUPTION) && !deployment.has(Trait.HELD_INSTANCE);
        return isInFiles
                ? options.machineInDirectory(type(name), this::open)
                : options.machine(type(name), () -> create(name));
    }

    private Ledger create(String name) {
        enterFactory(name);
        if (!name.equals(Ledger.MAIN) || !deployment.holdsInstance(release)) {
            return new Ledger(deployment, this, name);
        }
        if (main == null) {
            main = new Ledger(deployment, this, name);
        } else {
            site.reached.reachedIf(!main.statement().lines().isEmpty(), Situation.INSTANCE_REUSED);
            gaveCauseToHalt(name);
        }
        return main;
    }

    private Ledger open(MachineContext context) {
        enterFactory(Ledger.MAIN);
        main = new StoredLedger(deployment, this, context);
        return main;
    }

    private void enterFactory(String name) {
        boolean isFirst = created.add(name);
        hasFailedToStart |= isFirst && isBroken(Hook.FACTORY);
        enter(Hook.FACTORY, name);
    }

    /** Returns whether a factory has thrown at its first call. */
    boolean hasFailedToStart() {
        return hasFailedToStart;
    }

    /** Corrupts the live files of the main ledger, if it has any. */
    void corrupt(SeededRandom random) {
        if (main instanceof StoredLedger stored) {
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

    Optional<String> reportStall() {
        hasReportedStall = site.world.nowNanos() < stalledUntilNanos;
        return hasReportedStall ? Optional.of("too many files await compaction") : Optional.empty();
    }

    /** Returns whether the store stalls its writes, and has reported that to its member. */
    boolean isKnownToStall() {
        return hasReportedStall && site.world.nowNanos() < stalledUntilNanos;
    }

    void applied(Command command, int version) {
        deployment.skips.applied(node, command.id());
        site.reached.reachedIf(version > 0, Situation.MACHINE_VERSION_ACTIVATED);
        if (version > deployment.versionOf(release)) {
            site.violated(OperatorCheck.NO_CONTRADICTION.violation(
                    node + " applies command " + command.id() + " at version " + version + " with older code"));
        }
    }

    void gaveCauseToHalt(String name) {
        withCauseToHalt.add(name);
    }

    boolean hasCauseToHalt(String name) {
        return withCauseToHalt.contains(name);
    }

    void breakHook(Hook hook, Throwable failure, long nanos) {
        site.note(node, "throws " + failure + " from " + hook + " for " + nanos / 1_000_000 + " ms");
        broken = new BrokenHook(hook, failure, site.world.nowNanos() + nanos);
    }

    boolean isBroken(Hook hook) {
        return broken != null && broken.hook == hook && site.world.nowNanos() < broken.untilNanos;
    }

    /** Throws if the hook is broken now. */
    void enter(Hook hook, String name) {
        if (!isBroken(hook)) {
            return;
        }
        if (hook.mayHalt) {
            gaveCauseToHalt(name);
        }
        hasReportedStall &= hook != Hook.WRITE_STALL;
        site.reached.reached(Situation.HOOK_THREW);
        AppProcess.<RuntimeException>throwUnchecked(Objects.requireNonNull(broken).failure);
    }

    @SuppressWarnings("unchecked") // throws a checked exception without declaring it, as other JVM languages do
    private static <T extends Throwable> void throwUnchecked(Throwable failure) throws T {
        throw (T) failure;
    }

    void endTroubles() {
        broken = null;
        stalledUntilNanos = 0;
    }
}
