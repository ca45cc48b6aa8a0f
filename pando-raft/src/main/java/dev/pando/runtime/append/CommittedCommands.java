package dev.pando.runtime.append;

import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.CommandOutcome;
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
    private final CommandOutcome<?>[] outcomes;

    // Positions in the arrays: commands before "completed" have a completion, those before "settled" have an outcome,
    // and those from "end" on were abandoned.
    private int completed;
    private int settled;
    private int end;

    /**
     * @param firstIndex an index by which the state machines have applied the first command
     * @param commands each a {@link PendingCommand}
     */
    CommittedCommands(long session, long firstSequence, long firstIndex, PendingAppend<?>... commands) {
        this.session = session;
        this.firstSequence = firstSequence;
        this.firstIndex = firstIndex;
        this.commands = commands;
        this.outcomes = new CommandOutcome<?>[commands.length];
        this.end = commands.length;
    }

    public int machine() {
        return commands[0].machine();
    }

    public boolean isSettled() {
        return settled == end;
    }

    /** Records the outcome of an applied command, if it is the next one of these. */
    public void applied(long commandSession, long sequence, CommandOutcome<?> outcome) {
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
                    command(i).completeWith(outcomes[i]);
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
        while (settled < end && firstIndex + settled <= index) {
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

    /** Removes and returns the unsettled commands from this index on, which this member will not apply. */
    public List<PendingAppend<?>> abandonFrom(long index) {
        int before = end;
        end = (int) Math.max(settled, Math.min(end, index - firstIndex));
        return Arrays.asList(commands).subList(end, before);
    }

    private PendingCommand<?> command(int position) {
        return (PendingCommand<?>) commands[position];
    }
}
