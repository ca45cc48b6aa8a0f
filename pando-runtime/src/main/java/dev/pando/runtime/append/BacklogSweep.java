package dev.pando.runtime.append;

import dev.pando.internal.command.OverloadRule;
import dev.pando.runtime.append.EvaluationBatch.Command;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;

/** Marks the leader's queued commands that the {@link OverloadRule} finds late. Runs on the node's loop. */
final class BacklogSweep {
    private final OverloadRule rule = new OverloadRule();

    /** Whether commands have waited since {@link #sampleStartNanos}. */
    private boolean isBacklogged;

    private long sampleStartNanos;
    private int evaluatedInSample;

    /** Notes that no command waits. */
    void reset() {
        isBacklogged = false;
        rule.reset();
    }

    void evaluated(int commands) {
        evaluatedInSample += commands;
    }

    /** Called before each batch. Returns whether {@link #markLate} is due. */
    boolean beginBatch(long nowNanos) {
        if (isBacklogged && (evaluatedInSample == 0 || nowNanos - sampleStartNanos < OverloadRule.SWEEP_NANOS)) {
            return false;
        }
        boolean isDue = isBacklogged;
        if (isDue) {
            rule.sample(evaluatedInSample, nowNanos - sampleStartNanos);
        }
        isBacklogged = true;
        sampleStartNanos = nowNanos;
        evaluatedInSample = 0;
        return isDue;
    }

    /**
     * Marks the commands that cannot complete in time. The sessions take turns, so it judges their first commands, then
     * their second ones, and so on.
     *
     * @param bySession in the order in which the sessions are served. No list is empty
     */
    void markLate(List<List<Command>> bySession, long nowNanos) {
        long oldestWaitNanos = bySession.stream()
                .mapToLong(commands -> commands.get(0).deadlines().waitedNanos(nowNanos))
                .max()
                .orElse(0);
        rule.beginSweep(nowNanos, oldestWaitNanos);
        Queue<Iterator<Command>> turns = new ArrayDeque<>();
        bySession.forEach(commands -> turns.add(commands.iterator()));
        int ahead = 0;
        while (!turns.isEmpty()) {
            Iterator<Command> session = turns.remove();
            boolean isKept = judge(session.next(), ahead, nowNanos);
            ahead += isKept ? 1 : 0;
            if (session.hasNext()) {
                turns.add(session);
            }
        }
    }

    /** Returns whether the command is still to run. */
    private boolean judge(Command command, int ahead, long nowNanos) {
        if (command.rejection(nowNanos) != null) {
            return false;
        }
        CallerDeadlines deadlines = command.deadlines();
        boolean isLate =
                rule.judgeLate(ahead, deadlines.waitedNanos(nowNanos), deadlines.timeoutNanos(command.sequence()));
        if (isLate) {
            deadlines.markLate(command.sequence());
        }
        return !isLate;
    }
}
