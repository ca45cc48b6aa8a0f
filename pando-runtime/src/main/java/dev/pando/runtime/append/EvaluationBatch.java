package dev.pando.runtime.append;

import dev.pando.internal.service.Attendance;
import dev.pando.internal.service.Evaluation;
import dev.pando.internal.service.Evaluator;
import dev.pando.transport.Packet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The commands that the leader evaluates in one task, and their results. The node's loop fills in the commands, the
 * state machine loop adds the results, and the node's loop appends those. Only one loop has the batch at a time.
 */
public final class EvaluationBatch {
    /** The state machines must have applied this index first. */
    public final long afterIndex;

    /** The state machines that take part, by id. */
    public final Map<Integer, Evaluation.Basis> machines = new TreeMap<>();

    public final List<Command> commands = new ArrayList<>();

    /** In log order. A batch may end early, and its remaining commands then have no result. */
    public final Queue<Result> results = new ArrayDeque<>();

    /** What {@link Evaluator#end} has returned, by state machine. Empty if the batch could not be evaluated. */
    public final Map<Integer, Long> dueMs = new TreeMap<>();

    /** How many of the {@link #commands} have a result, and how many of those were passed to their state machine. */
    public int decidedCommands;

    public int evaluatedCommands;

    /** Null until the batch is filled. */
    @Nullable Attendance attendance;

    /** Whether a state machine has asked for the {@link #attendance}. */
    boolean isAttendanceUsed;

    private volatile boolean isCancelled;

    /** One payload of a caller's append. */
    public record Command(Packet.Append append, long sequence, CallerDeadlines deadlines) {
        /** Returns why the command is no longer worth running; null if it is. */
        public @Nullable String rejection(long nowNanos) {
            return deadlines.rejection(sequence, nowNanos);
        }

        public byte[] payload() {
            return append.payloads().get((int) (sequence - append.firstSequence()));
        }
    }

    /** The entry that an evaluation has produced. */
    public static final class Result {
        /** Null for the effect of a migration or a deadline. */
        final @Nullable Command command;

        final int machine;
        final byte[] payload;

        public Result(@Nullable Command command, int machine, byte[] payload) {
            this.command = command;
            this.machine = machine;
            this.payload = payload;
        }
    }

    EvaluationBatch(long afterIndex) {
        this.afterIndex = afterIndex;
    }

    void cancel() {
        isCancelled = true;
    }

    /** Returns whether the leadership has ended, so that no result will be appended. Called by any thread. */
    public boolean isCancelled() {
        return isCancelled;
    }

    /** See {@link Evaluation#watchAttendance}. */
    public Attendance useAttendance() {
        isAttendanceUsed = true;
        return Objects.requireNonNull(attendance);
    }
}
