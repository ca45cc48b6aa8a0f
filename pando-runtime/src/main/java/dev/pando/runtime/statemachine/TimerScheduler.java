package dev.pando.runtime.statemachine;

import dev.pando.StateMachine;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.Proposal;
import dev.pando.runtime.catalog.CommandValidator;
import dev.pando.runtime.context.NodeContext;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Makes replicated time advance in the log while a state machine has a deadline. The leader appends a timer entry (a
 * {@code NOOP} that names the state machine) when the deadline is reached. Until then it appends a plain {@code NOOP}
 * now and then, because the next leader continues from the time of the last entry. Without a deadline it appends
 * nothing. Runs on the node's event loop.
 *
 * <p>A timer entry names only one state machine, so that skipping the entry affects no other.
 */
public final class TimerScheduler {
    /** A leader change delays a deadline by at most this fraction of the remaining time, apart from the election. */
    private static final int CHECKPOINT_DIVISOR = 50;

    private static final long MAX_CHECKPOINT_INTERVAL_MS = 60_000;

    private final NodeContext node;
    private final MachineInspector machines;
    private final CommandValidator validator;

    /** The next deadline of a transactional service, which needs the time to advance, but no timer entry. */
    private final LongSupplier evaluationDueMs;

    /** The index and term of this member's last timer entry. The deadlines are stale until it is applied. */
    private long timerIndex;

    private long timerTerm;

    public TimerScheduler(
            NodeContext node, MachineInspector machines, CommandValidator validator, LongSupplier evaluationDueMs) {
        this.evaluationDueMs = evaluationDueMs;
        this.node = node;
        this.machines = machines;
        this.validator = validator;
    }

    public void tick() {
        if (!node.isLeader() || !node.hasAppliedOwnTerm() || node.core().transferTarget() != null) {
            return;
        }
        recordMigrations();
        boolean isTimerPending = timerTerm == node.term() && machines.appliedIndex() < timerIndex;
        long nowMs = node.core().replicatedTimeMs();
        long evaluationMs = evaluationDueMs.getAsLong();
        long earliestMs = evaluationMs > nowMs ? evaluationMs : StateMachine.NO_DEADLINE;
        for (Map.Entry<Integer, Long> deadline : machines.deadlines().entrySet()) {
            if (deadline.getValue() > nowMs) {
                earliestMs = Math.min(earliestMs, deadline.getValue());
            } else if (!isTimerPending) {
                fire(deadline.getKey());
            }
        }
        if (earliestMs != StateMachine.NO_DEADLINE
                && nowMs - node.core().lastTimeMs() >= checkpointIntervalMs(earliestMs - nowMs)) {
            node.propose(Proposal.noop());
        }
    }

    /** Returns the replicated time until {@link #tick} next has an entry to append; {@code Long.MAX_VALUE} for never. */
    public long msUntilDue() {
        long deadlineMs = machines.deadlines().values().stream().reduce(evaluationDueMs.getAsLong(), Math::min);
        if (!node.isLeader() || deadlineMs == StateMachine.NO_DEADLINE) {
            return Long.MAX_VALUE;
        }
        long nowMs = node.core().replicatedTimeMs();
        long lastMs = node.core().lastTimeMs();
        if (deadlineMs <= nowMs) {
            return 0;
        }
        // The interval shrinks as the deadline nears. It has passed after 1 / (divisor + 1) of the time up to it.
        long spanMs = deadlineMs - lastMs;
        long intervalMs = checkpointIntervalMs(spanMs - spanMs / (CHECKPOINT_DIVISOR + 1));
        return Math.min(deadlineMs, lastMs + intervalMs) - nowMs;
    }

    /** Records new migrations without waiting for the next command. */
    private void recordMigrations() {
        for (int machine : machines.withMigrations()) {
            if (validator.checkMachine(machine, null, node.self()) == null) {
                validator.recordMigrations(machine);
            }
        }
    }

    private void fire(int machine) {
        if (validator.acceptTimer(machine)) {
            long index = node.propose(new Proposal(EntryKind.NOOP, 0, 0, machine, new byte[0]));
            if (index != 0) {
                timerIndex = index;
                timerTerm = node.term();
            }
        }
    }

    private long checkpointIntervalMs(long remainingMs) {
        long proportional = Math.min(MAX_CHECKPOINT_INTERVAL_MS, remainingMs / CHECKPOINT_DIVISOR);
        return Math.max(node.config().electionTimeoutMs() / 4, proportional);
    }
}
