package dev.pando.runtime.append;

import dev.pando.MachineHaltedException;
import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.runtime.session.ResultCache;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group of committed commands, submitted through this member, whose callers await the state machine's results. The
 * commands are for one state machine, are consecutive in their session and in the log, and receive their results in
 * that order. The node's loop creates the group, the state machine loop then owns it, and the callers' futures complete
 * on the callback loop.
 */
public final class CommittedCommands {
    private final long session;
    private final long firstSequence;
    private final long firstIndex;
    private final PendingAppend<?>[] commands;

    /** Each a {@link CommandOutcome}, or the exception of a halted state machine. */
    private final Object[] outcomes;

    // Positions in the arrays: commands before "completed" have a completion, and those before "settled" an outcome.
    private int completed;
    private int settled;

    /**
     * @param firstIndex an index by which the state machines have applied the first command
     * @param commands each a {@link PendingCommand}
     */
    CommittedCommands(long session, long firstSequence, long firstIndex, PendingAppend<?>... commands) {
        this.session = session;
        this.firstSequence = firstSequence;
        this.firstIndex = firstIndex;
        this.commands = commands;
        this.outcomes = new Object[commands.length];
    }

    public boolean isSettled() {
        return settled == commands.length;
    }

    /** Records the outcome of an applied command, if it is the next one of these. */
    public void applied(long commandSession, long sequence, CommandOutcome<?> outcome) {
        settle(commandSession, sequence, outcome);
    }

    /** Records that a command's state machine is halted, if the command is the next one of these. */
    public void halted(long commandSession, long sequence, MachineHaltedException halt) {
        settle(commandSession, sequence, halt);
    }

    private void settle(long commandSession, long sequence, Object outcome) {
        if (commandSession == session && sequence == firstSequence + settled) {
            outcomes[settled++] = outcome;
        }
    }

    /** Adds the completions of the commands that were applied since the last call. */
    public void drainCompletions(List<Runnable> completions) {
        int from = completed;
        int to = settled;
        if (from < to) {
            completed = to;
            completions.add(() -> {
                for (int i = from; i < to; i++) {
                    if (outcomes[i] instanceof CommandOutcome<?> outcome) {
                        command(i).completeWith(outcome);
                    } else {
                        command(i).fail((MachineHaltedException) outcomes[i]);
                    }
                }
            });
        }
    }

    /**
     * Adds the completions of all commands up to an applied index. Outcomes that were not observed come from the result
     * cache.
     */
    public void completeUpTo(long index, ResultCache results, List<Runnable> completions) {
        drainCompletions(completions);
        while (settled < commands.length && firstIndex + settled <= index) {
            completions.add(completion(command(settled), results.find(session, firstSequence + settled)));
            completed = ++settled;
        }
    }

    private static Runnable completion(PendingCommand<?> command, byte @Nullable [] cached) {
        if (cached != null) {
            return () -> command.completeWith(cached);
        }
        RaftException lost = new OutcomeUnknownException(
                "The command was applied exactly once, so do not retry it. Its result is unknown, because a"
                        + " snapshot has replaced its entry.");
        return () -> command.fail(lost);
    }

    /** Returns the commands that have no outcome yet. */
    public List<PendingAppend<?>> unsettled() {
        return Arrays.asList(commands).subList(settled, commands.length);
    }

    private PendingCommand<?> command(int position) {
        return (PendingCommand<?>) commands[position];
    }
}
