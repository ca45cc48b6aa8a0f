package dev.pando.runtime.statemachine.result;

import dev.pando.MachineHaltedException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.Failures;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.runtime.append.CommittedCommands;
import dev.pando.runtime.append.PendingAppend;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Completes the futures of commands submitted through this member as the state machines apply them, in log order. Runs
 * on the state machine loop.
 */
public final class ResultWaiters {
    private final HostedMachines machines;
    private final Executor callbacks;
    private final ArrayDeque<CommittedCommands> pending = new ArrayDeque<>();

    /** Completions that will be dispatched as one batch. */
    private List<Runnable> completions = new ArrayList<>();

    /** @param callbacks the executor on which callers' futures are completed */
    public ResultWaiters(HostedMachines machines, Executor callbacks) {
        this.machines = machines;
        this.callbacks = callbacks;
    }

    /** Adds commands that follow all previously added ones in the log. */
    public void add(List<CommittedCommands> committed) {
        pending.addAll(committed);
        AppliedState state = machines.state();
        if (state != null && machines.isCaughtUp()) {
            completeUpTo(state.index());
        }
        RaftException stopReason = machines.stopReason();
        if (stopReason != null) {
            close(stopReason);
        }
    }

    /** Records the outcome of an applied command, which may have come from any member or client. */
    public void applied(long session, long sequence, CommandOutcome<?> outcome) {
        CommittedCommands next = pending.peek();
        if (next != null) {
            next.applied(session, sequence, outcome);
            removeIfSettled(next);
        }
    }

    /** Records that a command was passed over because its state machine is halted. */
    public void halted(long session, long sequence, MachineHaltedException halt) {
        CommittedCommands next = pending.peek();
        if (next != null) {
            next.halted(session, sequence, halt);
            removeIfSettled(next);
        }
    }

    private void removeIfSettled(CommittedCommands first) {
        if (first.isSettled()) {
            pending.remove().drainCompletions(completions);
        }
    }

    /** Completes all commands up to an index that the state machines have applied. */
    public void completeUpTo(long index) {
        for (CommittedCommands next = pending.peek(); next != null; next = pending.peek()) {
            next.completeUpTo(index, machines.results(), completions);
            if (!next.isSettled()) {
                break;
            }
            pending.remove();
        }
        dispatch();
    }

    /** Completes the commands that were applied, and fails the others because the member has stopped. */
    public void close(RaftException reason) {
        for (CommittedCommands commands : pending) {
            commands.drainCompletions(completions);
            for (PendingAppend<?> command : commands.unsettled()) {
                completions.add(() -> command.fail(new OutcomeUnknownException(
                        Failures.withStopCause(
                                "The command is committed and takes effect exactly once, but this member stopped before applying it.",
                                reason),
                        reason)));
            }
        }
        pending.clear();
        dispatch();
    }

    private void dispatch() {
        if (!completions.isEmpty()) {
            List<Runnable> due = completions;
            completions = new ArrayList<>(due.size());
            callbacks.execute(() -> due.forEach(Runnable::run));
        }
    }
}
