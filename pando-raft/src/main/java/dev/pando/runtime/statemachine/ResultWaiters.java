package dev.pando.runtime.statemachine;

import dev.pando.MachineHaltedException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.CommandOutcome;
import dev.pando.runtime.append.CommittedCommands;
import dev.pando.runtime.append.PendingAppend;
import dev.pando.runtime.snapshot.AppliedState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Completes the futures of commands submitted through this member as the state machines apply them, in log order. Runs
 * on the state machine loop.
 */
final class ResultWaiters {
    private final HostedMachines machines;
    private final HaltController halts;
    private final Executor callbacks;
    private final ArrayDeque<CommittedCommands> pending = new ArrayDeque<>();

    /** Completions that will be dispatched as one batch. */
    private List<Runnable> completions = new ArrayList<>();

    /** @param callbacks the executor on which callers' futures are completed */
    ResultWaiters(HostedMachines machines, HaltController halts, Executor callbacks) {
        this.machines = machines;
        this.halts = halts;
        this.callbacks = callbacks;
    }

    /** Adds commands that follow all previously added ones in the log. */
    void add(List<CommittedCommands> committed) {
        MachineHaltedException halted = halts.reason();
        for (CommittedCommands commands : committed) {
            if (halted != null && commands.machine() != SkipRegistry.TYPE.id()) {
                failFrom(commands, halted.index(), () -> HaltController.copyOf(halted));
            }
            if (!commands.isSettled()) {
                pending.add(commands);
            }
        }
        AppliedState state = machines.state();
        completeUpTo(state == null ? 0 : state.index());
        RaftException stopReason = machines.stopReason();
        if (stopReason != null) {
            close(stopReason);
        }
    }

    /** Records the outcome of an applied command, which may have come from any member or client. */
    void applied(long session, long sequence, CommandOutcome<?> outcome) {
        CommittedCommands next = pending.peek();
        if (next != null) {
            next.applied(session, sequence, outcome);
            if (next.isSettled()) {
                pending.remove().drainCompletions(completions);
            }
        }
    }

    /** Completes all commands up to an index that the state machines have applied. */
    void completeUpTo(long index) {
        for (CommittedCommands next = pending.peek(); next != null; next = pending.peek()) {
            next.completeUpTo(index, machines.results(), completions);
            if (!next.isSettled()) {
                break;
            }
            pending.remove();
        }
        dispatch();
    }

    /** Completes the commands that were applied, and fails each of the others with its own exception instance. */
    void failPending(Supplier<RaftException> failure) {
        for (CommittedCommands commands : pending) {
            commands.drainCompletions(completions);
            failFrom(commands, 0, failure);
        }
        pending.clear();
        dispatch();
    }

    /** Fails the commands that were not applied, because the member has stopped. */
    void close(RaftException reason) {
        failPending(() -> new OutcomeUnknownException(
                "The command is committed and takes effect exactly once, but this member stopped before applying it.",
                reason));
    }

    /** Fails the given commands at or after an index. The failures are dispatched with the next batch. */
    private void failFrom(CommittedCommands commands, long fromIndex, Supplier<RaftException> failure) {
        for (PendingAppend<?> command : commands.abandonFrom(fromIndex)) {
            completions.add(() -> command.fail(failure.get()));
        }
    }

    private void dispatch() {
        if (!completions.isEmpty()) {
            List<Runnable> due = completions;
            completions = new ArrayList<>(due.size());
            callbacks.execute(() -> due.forEach(Runnable::run));
        }
    }
}
