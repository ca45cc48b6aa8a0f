package dev.pando.jdbc.internal.transaction;

import static dev.pando.jdbc.internal.transaction.Caller.NEVER;

import dev.pando.jdbc.internal.store.PendingCommit;
import dev.pando.service.Command;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The member's commands to the leader, in the order in which the leader must receive them. */
public final class Commands {
    /** How long a commit waits for the member's next transactions, which may be slow. */
    private static final long MAX_HOLD_BACK_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    private final List<Sent> unsent = new ArrayList<>();
    private final Deque<Sent> unanswered = new ArrayDeque<>();
    private long nextNumber = 1;
    /** When the unsent commands must leave. */
    private long dueNanos = NEVER;

    /**
     * One command.
     *
     * @param number counts the member's commands
     * @param commit null unless the command is a commit
     */
    public record Sent(
            long number,
            long sentNanos,
            Command<?> command,
            @Nullable PendingCommit commit) {}

    Commands() {}

    long nextNumber() {
        return nextNumber;
    }

    /** Adds a command that leaves with the next one, or after a few milliseconds. */
    Sent holdBack(Command<?> command, @Nullable PendingCommit commit, long nowNanos) {
        Sent sent = new Sent(nextNumber, nowNanos, command, commit);
        nextNumber++;
        unsent.add(sent);
        unanswered.add(sent);
        dueNanos = Math.min(dueNanos, nowNanos + MAX_HOLD_BACK_NANOS);
        return sent;
    }

    Sent send(Command<?> command, long nowNanos) {
        Sent sent = holdBack(command, /* commit= */ null, nowNanos);
        flush();
        return sent;
    }

    void flush() {
        if (!unsent.isEmpty()) {
            dueNanos = 0;
        }
    }

    long dueNanos() {
        return dueNanos;
    }

    List<Sent> takeDue(long nowNanos) {
        if (nowNanos < dueNanos) {
            return List.of();
        }
        List<Sent> due = List.copyOf(unsent);
        unsent.clear();
        dueNanos = NEVER;
        return due;
    }

    void answered(Sent sent) {
        unanswered.remove(sent);
    }

    /** Returns for how long the oldest command has had no response; 0 if all have one. */
    long unansweredNanos(long nowNanos) {
        Sent oldest = unanswered.peek();
        return oldest == null ? 0 : nowNanos - oldest.sentNanos;
    }
}
