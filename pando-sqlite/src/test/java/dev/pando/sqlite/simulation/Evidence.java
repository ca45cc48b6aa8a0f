package dev.pando.sqlite.simulation;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/** What happened in one seed, as recorded outside the replicated state. */
final class Evidence {
    /** The nonces of the runs that have thrown or exceeded a limit. None of them may take effect. */
    final Set<Long> failedRuns = new HashSet<>();

    /** The ids of the commands that had such a run. Only these may be rejected. */
    private final Set<Long> failedCommands = new HashSet<>();

    /** The slow runs that have not returned, and whether each has timed out. Such a run may already be abandoned. */
    final Map<Line, BooleanSupplier> blockedRuns = new HashMap<>();

    /** The nonces of the runs that have sent a receipt. */
    final Set<Long> promised = new HashSet<>();

    /** The id of each message whose delivery was attempted. */
    final Map<Ledger.Receipt, UUID> delivered = new HashMap<>();

    /** The receiver of each line's ledger, by the line's nonce. A seed may have several ledgers. */
    private final Map<Long, Receiver> receivers = new HashMap<>();

    /** How often the repeating job has run. */
    long beats;

    final Set<Goal> reached = EnumSet.noneOf(Goal.class);

    /** The situations that a long series of seeds must reach. */
    enum Goal {
        HANDLER_RAN_AGAIN,
        HANDLER_TIMED_OUT,
        COMMAND_ABANDONED,
        QUERY_ABANDONED,
        DEADLINE_ABANDONED,
        HANDLER_NOT_ADMITTED,
        CALLER_GAVE_UP,
        CRASH_DURING_HANDLER,
        COMMAND_REJECTED,
        COMMAND_UNKNOWN_TO_LEADER,
        OUTCOME_UNKNOWN,
        DUPLICATE_KEY,
        DEADLINE_APPLIED,
        DEADLINE_FAILED,
        SCHEDULED_COMMAND_APPLIED,
        DELIVERY_FAILED,
        LEADERSHIP_ENDED_DURING_DELIVERY,
        JOB_RAN_WITH_WRONG_DATE,
        MIGRATION_APPLIED,
        MIGRATION_FAILED,
        FILES_KEPT,
        MEMBER_DISAGREED
    }

    /** What one ledger's deliveries have attempted. */
    static final class Receiver {
        /** The attempted messages of which no attempt has succeeded. */
        final Set<Ledger.Receipt> unaccepted = new HashSet<>();

        long lastAttemptedPosition;
    }

    private final Set<Long> evaluated = new HashSet<>();

    /** Records that a line belongs to the ledger of the previous one. */
    void created(Line line) {
        receivers.put(line.nonce(), line.position() == 1 ? new Receiver() : receivers.get(line.previousNonce()));
    }

    Receiver receiverOf(Ledger.Receipt receipt) {
        return receivers.get(receipt.nonce());
    }

    static boolean hasReceipt(Line line) {
        return line.position() % 4 == 0;
    }

    void ran(long commandId) {
        boolean isFirstRun = evaluated.add(commandId);
        reachedIf(!isFirstRun, Goal.HANDLER_RAN_AGAIN);
    }

    void failed(Line line) {
        failedRuns.add(line.nonce());
        failedCommands.add(line.id());
    }

    boolean hasFailed(long commandId) {
        return failedCommands.contains(commandId)
                || blockedRuns.entrySet().stream()
                        .anyMatch(run ->
                                run.getKey().id() == commandId && run.getValue().getAsBoolean());
    }

    void reachedIf(boolean condition, Goal goal) {
        if (condition) {
            reached.add(goal);
        }
    }
}
