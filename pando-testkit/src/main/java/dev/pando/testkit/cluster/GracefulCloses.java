package dev.pando.testkit.cluster;

import dev.pando.Appended;
import dev.pando.ClosedException;
import dev.pando.OutcomeUnknownException;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Closes members gracefully, and checks two promises. A member may give up on its calls if faults delay them, so both
 * checks apply only to a member that was ready, and has closed too quickly to have given up.
 *
 * <ul>
 *   <li><em>CloseFinishesCalls</em>: the close leaves no write through that member with an unknown outcome.
 *   <li><em>RestartKnowsOwnWrites</em>: at its next start, the member knows that those writes are committed. A
 *       close does not fsync the commit index, so this check does not apply after a power loss.
 * </ul>
 */
public final class GracefulCloses {
    private final Predicate<SimulatedMachine> hasDiskFault;
    private final Consumer<Violation> onViolation;

    /** The latest run of each machine's member. */
    private final Map<SimulatedMachine, Run> runs = new HashMap<>();

    private static final class Run {
        final LocalMember member;

        /** The machine's count of power losses when the member started. */
        final int powerLosses;

        /** The highest index of a write that was acknowledged through the member. */
        long acknowledgedIndex;

        boolean isClosing;
        boolean wasReady;

        /** Before this time on the machine's clock, the closing member does not give up. */
        long limitNanos;

        boolean hasClosedPromptly;

        Run(LocalMember member, int powerLosses) {
            this.member = member;
            this.powerLosses = powerLosses;
        }

        boolean isPrompt(SimulatedMachine machine) {
            return wasReady && machine.clockNanos() - limitNanos < 0;
        }
    }

    GracefulCloses(Predicate<SimulatedMachine> hasDiskFault, Consumer<Violation> onViolation) {
        this.hasDiskFault = hasDiskFault;
        this.onViolation = onViolation;
    }

    /** @param commitIndex the commit index that the member's Raft core starts with */
    void started(SimulatedMachine machine, LocalMember member, long commitIndex) {
        Run previous = runs.put(machine, new Run(member, machine.powerLosses()));
        boolean isCleanRestart = previous != null
                && previous.hasClosedPromptly
                && previous.powerLosses == machine.powerLosses()
                && previous.member.self().id().equals(member.self().id())
                && !hasDiskFault.test(machine);
        if (isCleanRestart && commitIndex < previous.acknowledgedIndex) {
            String message = String.format(
                    Locale.ROOT,
                    "%s has acknowledged entry %d before it closed, but restarts with commit index %d",
                    machine,
                    previous.acknowledgedIndex,
                    commitIndex);
            onViolation.accept(new Violation("RestartKnowsOwnWrites", message));
        }
    }

    /** Returns false if no member runs on the machine, or if it is already closing. */
    boolean close(SimulatedMachine machine) {
        Run run = runs.get(machine);
        if (run == null || run.isClosing || !run.member.equals(machine.member())) {
            return false;
        }
        run.isClosing = true;
        run.wasReady = run.member.readiness().isReady();
        long electionTimeoutMs = run.member.options().orElseThrow().electionTimeoutMs();
        run.limitNanos = machine.clockNanos() + electionTimeoutMs * 1_500_000;
        run.member.closeAsync(/* isEphemeral= */ false);
        return true;
    }

    /** Notes that a member has stopped without a failure, and returns whether {@link #close} is the reason. */
    boolean stopped(SimulatedMachine machine) {
        Run run = runs.get(machine);
        if (run == null || !run.isClosing || run.member.hasLeft()) {
            return false;
        }
        run.hasClosedPromptly = run.isPrompt(machine) && !hasDiskFault.test(machine);
        return true;
    }

    /** Checks the outcome of a write through the machine's running member. */
    public void watch(SimulatedMachine machine, CompletableFuture<Appended> write) {
        Run run = runs.get(machine);
        if (run == null) {
            return;
        }
        CompletableFuture<?> unused = write.whenComplete((appended, failure) -> {
            if (failure == null) {
                run.acknowledgedIndex = Math.max(run.acknowledgedIndex, appended.index());
            } else if (run.isPrompt(machine) && isLostByClose(failure) && !run.member.hasLeft()) {
                onViolation.accept(new Violation("CloseFinishesCalls", machine + " has abandoned a write", failure));
            }
        });
    }

    private static boolean isLostByClose(Throwable failure) {
        Throwable thrown = failure instanceof CompletionException ? failure.getCause() : failure;
        return thrown instanceof OutcomeUnknownException
                && thrown.getCause() instanceof ClosedException closed
                && closed.getCause() == null;
    }
}
