package dev.pando.runtime.append;

import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.internal.CommandOutcome;
import dev.pando.runtime.session.ResultCache;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands of this member's callers for one machine that are committed, and follow one another in their session and in the log: their results are
 * due. They are settled in that order. Made by the node's loop, owned by the machines' from then on; the answers are for another to run.
 */
public final class CommittedCommands {
    private final long session;
    private final long firstSequence;
    private final long firstIndex;
    private final PendingAppend<?>[] commands;
    private final CommandOutcome<?>[] outcomes;

    // Places in these: before the first there are answers; before the second, outcomes; from the third on, all were
    // given up.
    private int answered;
    private int settled;
    private int end;

    /**
     * @param firstIndex the machines have come to the first command when they have come to this index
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

    /** A command was carried out: the next of these, or anybody else's. */
    public void carriedOut(long itsSession, long sequence, CommandOutcome<?> outcome) {
        if (itsSession == session && sequence == firstSequence + settled) {
            outcomes[settled++] = outcome;
        }
    }

    /** Adds the answers to those that were carried out since the last time. */
    public void answerInto(List<Runnable> answers) {
        int from = answered;
        int to = settled;
        if (from < to) {
            answered = to;
            answers.add(() -> {
                for (int i = from; i < to; i++) {
                    command(i).carriedOut(outcomes[i]);
                }
            });
        }
    }

    /** Adds the answers to all up to an index, which the machines have reached: from what is kept, where they were not seen to be carried out. */
    public void answerUpTo(long index, ResultCache results, List<Runnable> answers) {
        answerInto(answers);
        while (settled < end && firstIndex + settled <= index) {
            answers.add(answer(command(settled), results.find(session, firstSequence + settled)));
            answered = ++settled;
        }
    }

    private static Runnable answer(PendingCommand<?> command, byte @Nullable [] kept) {
        if (kept != null) {
            return () -> command.carriedOut(kept);
        }
        RaftException lost = new OutcomeUnknownException(
                "The command has taken effect, once; its result is not known any more, since a snapshot took its place.");
        return () -> command.fail(lost);
    }

    /** Takes out those from an index on that are not settled: nothing will come of them here. */
    public List<PendingAppend<?>> giveUpFrom(long index) {
        int before = end;
        end = (int) Math.max(settled, Math.min(end, index - firstIndex));
        return Arrays.asList(commands).subList(end, before);
    }

    private PendingCommand<?> command(int place) {
        return (PendingCommand<?>) commands[place];
    }
}
