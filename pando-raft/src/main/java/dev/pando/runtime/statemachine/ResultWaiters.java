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

/** This member's callers who wait for the results of commands that are committed, in the order of the log. Owned by the machines' loop. */
final class ResultWaiters {
    private final Executor callbacks;
    private final ArrayDeque<CommittedCommands> open = new ArrayDeque<>();

    /** Those that are to be given together. */
    private List<Runnable> answers = new ArrayList<>();

    /** @param callbacks where callers are answered */
    ResultWaiters(Executor callbacks) {
        this.callbacks = callbacks;
    }

    /** One that comes after all others. */
    void add(CommittedCommands claim) {
        if (!claim.isSettled()) {
            open.add(claim);
        }
    }

    /** A command was carried out, whosever it is. */
    void carriedOut(long session, long sequence, CommandOutcome<?> outcome) {
        CommittedCommands next = open.peek();
        if (next != null) {
            next.carriedOut(session, sequence, outcome);
            if (next.isSettled()) {
                open.remove().answerInto(answers);
            }
        }
    }

    /** Answers all up to an index, which the machines have reached. */
    void answerUpTo(long index, ResultCache results) {
        for (CommittedCommands next = open.peek(); next != null; next = open.peek()) {
            next.answerUpTo(index, results, answers);
            if (!next.isSettled()) {
                break;
            }
            open.remove();
        }
        answer();
    }

    /** Answers those whose commands were carried out, and has all others fail, each with an exception of its own. */
    void giveUp(Supplier<RaftException> why) {
        for (CommittedCommands claim : open) {
            claim.answerInto(answers);
            giveUp(claim, 0, why);
        }
        open.clear();
        answer();
    }

    /** Has those of a claim fail that stand at an index or after it, along with the next answers. */
    void giveUp(CommittedCommands claim, long fromIndex, Supplier<RaftException> why) {
        for (PendingAppend<?> command : claim.giveUpFrom(fromIndex)) {
            answers.add(() -> command.fail(why.get()));
        }
    }

    private void answer() {
        if (!answers.isEmpty()) {
            List<Runnable> due = answers;
            answers = new ArrayList<>(due.size());
            callbacks.execute(() -> due.forEach(Runnable::run));
        }
    }
}
