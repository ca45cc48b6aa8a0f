package dev.pando.testkit.machine;

import dev.pando.testkit.SimulationResult;
import dev.pando.testkit.Violation;
import dev.pando.testkit.workload.Load;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tests a state machine with one seed: runs the cluster, then audits its log. */
public final class Trial<C, R> {
    private final Subject<C, R> subject;
    private final @Nullable Subject<?, ?> newRelease;
    private final int maxCommands;
    private @Nullable MachineLoad<C, R> load;
    private @Nullable Audit<C, R> audit;

    /** @param newRelease the release to compare with the subject, or null for none */
    public Trial(Subject<C, R> subject, @Nullable Subject<?, ?> newRelease, int maxCommands) {
        this.newRelease = newRelease;
        this.subject = subject;
        this.maxCommands = maxCommands;
    }

    /**
     * Throws a violation for the first defect.
     *
     * @param simulator runs the seed with the given workload
     */
    public SimulationResult run(Function<Load.Factory, SimulationResult> simulator) {
        return cleaningUp(() -> runAndAudit(simulator));
    }

    /** A changed immutable file replaces any other violation, which may be its consequence. */
    private <T> T cleaningUp(Supplier<T> test) {
        try {
            return subject.closing(test);
        } finally {
            subject.directories().verifyAndDelete();
        }
    }

    private SimulationResult runAndAudit(Function<Load.Factory, SimulationResult> simulator) {
        IdleInstance idleInstance = new IdleInstance(subject);
        SimulationResult result = simulator.apply((world, cluster, history, plan, onViolation) -> {
            load = new MachineLoad<>(subject, world, cluster, history, plan, maxCommands, onViolation);
            return load;
        });
        idleInstance.check();
        if (subject.isTransactional()) {
            checkEffects(result, Objects.requireNonNull(load));
            return result;
        }
        // The audit goes first: members may notice a defect late, and cannot tell its cause.
        List<Step> steps = Objects.requireNonNull(load).steps();
        audit = new Audit<>(subject, steps, idleInstance.changes());
        audit.check();
        Violation violation = result.violation();
        if (violation != null) {
            audit.checkLater();
            throw violation;
        }
        Subject<?, ?> newer = newRelease;
        if (newer != null) {
            newer.closing(() -> {
                new ReleaseComparison(subject, newer).check(steps);
                return true;
            });
        }
        return result;
    }

    private void checkEffects(SimulationResult result, MachineLoad<C, R> finished) {
        Violation violation = result.violation();
        if (violation != null) {
            throw violation;
        }
        Subject<?, ?> other = Objects.requireNonNullElse(newRelease, subject);
        other.closing(() -> {
            new EffectReplay(subject, newRelease, finished.effects()).check(finished.steps());
            return true;
        });
    }

    /** After {@link #run}, replays the log in another second of real time. Waits for up to a second. */
    public void checkLater() {
        if (subject.isTransactional()) {
            return; // its handlers may read the clock
        }
        cleaningUp(() -> {
            Objects.requireNonNull(audit).checkLater();
            return true;
        });
    }
}
