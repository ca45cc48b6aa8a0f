package dev.pando.testkit.workload;

import dev.pando.MachineHaltedException;
import dev.pando.MachineType;
import dev.pando.NotDoneException;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.plan.Plan;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Checks that a sound operation never fails because of another caller's mistake. Other faults may fail it, but not with
 * a rejection by the catalog or a codec, with a halt that its own state machine's poison does not explain, or with the
 * loss of a session that could not have expired.
 */
public final class HealthyOperations {
    static final String NAME = "HealthyMachinesServe";

    private static final long MIN_HALT_LIMIT_BYTES = 4 << 20;

    private final Cluster cluster;
    private final ClusterHistory history;
    private final LocalDefects defects;
    private final Consumer<Violation> onViolation;
    private final boolean areSessionsShort;

    HealthyOperations(
            Cluster cluster, ClusterHistory history, Plan plan, LocalDefects defects, Consumer<Violation> onViolation) {
        this.cluster = cluster;
        this.history = history;
        this.defects = defects;
        this.onViolation = onViolation;
        this.areSessionsShort = plan.workload().sessionTtlMs() < 60_000 + 2 * plan.faultNanos() / 1_000_000;
    }

    public static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Checks the failure of a sound command or query that the member or client on a host received. */
    void checkFailure(SimulatedMachine host, MachineType<?, ?> type, Throwable failure) {
        Throwable cause = causeOf(failure);
        // The wire format has no error codes for these kinds of failure. The words below are broad on purpose: they
        // catch any message that blames a state machine or a session, whichever code wrote it.
        String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        boolean isCausedByMistake = cause instanceof MachineHaltedException halted
                ? !isOwnHalt(type, halted.index()) && !isHaltByDiskFault(String.valueOf(halted.getMessage()))
                : (cause instanceof NotDoneException && message.contains("state machine"))
                        || (message.contains("session") && !mayLoseSession(host));
        // A concurrent read fails when a snapshot replaces its state machine.
        boolean isInterruptedRead = String.valueOf(cause.getMessage()).contains(RejectionMarks.REBUILDING);
        // A diverged member cannot tell which cached results are wrong, and a retry may reach no other member.
        boolean isWithheld = String.valueOf(cause.getMessage()).contains(RejectionMarks.RESULT_WITHHELD);
        boolean isReplacing = defects.explainsHalt(message);
        if (isCausedByMistake && !isInterruptedRead && !isWithheld && !isReplacing && !isAtHaltLimit(cause)) {
            onViolation.accept(
                    new Violation(NAME, "a sound operation on " + type + " failed on " + host + ": " + cause, cause));
        }
    }

    /** Returns whether a halt's message reports an injected disk failure. That halt lasts until the member stops. */
    static boolean isHaltByDiskFault(String message) {
        return message.contains("the record of applied commands could not be written") && message.contains("Injected:");
    }

    /** A halt may stop all commands, but only once the log has outgrown the smallest limit. */
    private boolean isAtHaltLimit(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains(RejectionMarks.HALT_LIMIT)
                && Entries.bytesOf(history.committed()) >= MIN_HALT_LIMIT_BYTES;
    }

    /** A client's rejected query reports a halt without its index. */
    private boolean isOwnHalt(MachineType<?, ?> type, long index) {
        return index == 0 ? !type.equals(TallyMachine.HEALTHY) : isPoison(type.id(), index);
    }

    /** Returns whether a fault explains the end of the session of a host's member or client. */
    boolean mayLoseSession(SimulatedMachine host) {
        return cluster.memberships().containsKey(host) ? cluster.mayBeRemoved(host) : areSessionsShort;
    }

    /** Returns whether the entry at an index is a command on which the state machine with this id throws. */
    boolean isPoison(int machine, long index) {
        if (index < 1 || index > history.committedIndex()) {
            return false;
        }
        LogEntry entry = history.committed().get((int) index - 1);
        if (entry.kind() != EntryKind.DATA || entry.machine() != machine) {
            return false;
        }
        return machine == KeyValueMachine.TYPE.id()
                ? KeyValueMachine.isPoison(Payload.decode(entry.payload()))
                : TallyMachine.Command.parse(entry.payload()).action() == TallyMachine.Action.POISON;
    }
}
