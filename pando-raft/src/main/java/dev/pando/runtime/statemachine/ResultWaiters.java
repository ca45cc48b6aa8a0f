package dev.pando.runtime.statemachine;

import dev.pando.RaftException;
import dev.pando.internal.CommandOutcome;
import dev.pando.runtime.append.CommittedCommands;
import dev.pando.runtime.append.PendingAppend;
import dev.pando.runtime.session.ResultCache;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Tracks local callers that wait for the results of committed commands, in log order. Runs on the state machine loop.
 */
final class ResultWaiters {
    private final Executor callbacks;
    private final ArrayDeque<CommittedCommands> open = new ArrayDeque<>();

    /** Completions that will be dispatched as one batch. */
    private List<Runnable> completions = new ArrayList<>();

    /** @param callbacks the executor on which callers' futures are completed */
    ResultWaiters(Executor callbacks) {
        this.callbacks = callbacks;
    }

    /** Adds commands that follow all previously added ones in the log. */
    void add(CommittedCommands commands) {
        if (!commands.isSettled()) {
            open.add(commands);
        }
    }

    /** Records the outcome of an applied command, which may have come from any member or client. */
    void carriedOut(long session, long sequence, CommandOutcome<?> outcome) {
        CommittedCommands next = open.peek();
        if (next != null) {
            next.carriedOut(session, sequence, outcome);
            if (next.isSettled()) {
                open.remove().answerInto(completions);
            }
        }
    }

    /** Completes all commands up to an index that the state machines have applied. */
    void answerUpTo(long index, ResultCache results) {
        for (CommittedCommands next = open.peek(); next != null; next = open.peek()) {
            next.answerUpTo(index, results, completions);
            if (!next.isSettled()) {
                break;
            }
            open.remove();
        }
        dispatch();
    }

    /** Completes the commands that were applied, and fails each of the others with its own exception instance. */
    void failPending(Supplier<RaftException> why) {
        for (CommittedCommands commands : open) {
            commands.answerInto(completions);
            failPending(commands, 0, why);
        }
        open.clear();
        dispatch();
    }

    /** Fails the given commands at or after an index. The failures are dispatched with the next batch. */
    void failPending(CommittedCommands commands, long fromIndex, Supplier<RaftException> why) {
        for (PendingAppend<?> command : commands.giveUpFrom(fromIndex)) {
            completions.add(() -> command.fail(why.get()));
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
