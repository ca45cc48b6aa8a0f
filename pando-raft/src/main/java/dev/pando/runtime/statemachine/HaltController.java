package dev.pando.runtime.statemachine;

import dev.pando.MachineHaltedException;
import dev.pando.MachinesStatus;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.metrics.NodeMonitor;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the state machines are halted: they stop before a command that threw an unexpected exception. The halt
 * ends once an operator skips that command or a snapshot covers it. Runs on the state machine loop, except where a
 * method says otherwise.
 */
public final class HaltController {
    private final NodeContext node;
    private final NodeMonitor monitor;

    private @Nullable MachineHaltedException reason;

    /** Whether the state machines have reached the halting entry, and later entries are scanned for a skip request. */
    private boolean isScanningForSkip;

    private volatile MachinesStatus status = new MachinesStatus(0, 0, "");

    HaltController(NodeContext node, NodeMonitor monitor) {
        this.node = node;
        this.monitor = monitor;
    }

    /** Why the state machines are halted; null while they are running. */
    @Nullable MachineHaltedException reason() {
        return reason;
    }

    /** The index of the halting entry; {@link Long#MAX_VALUE} while the state machines are running. */
    long index() {
        return reason == null ? Long.MAX_VALUE : reason.index();
    }

    /** Records and reports that the command at an index failed. */
    MachineHaltedException halt(long index, @Nullable HostedMachine<?, ?> machine, Throwable cause) {
        String subject = machine == null
                ? "The state machines"
                : "State machine " + machine.type().name();
        MachineHaltedException halted = new MachineHaltedException(
                subject + " failed to apply entry " + index + ". This member's state machines are halted before it: "
                        + cause,
                index,
                cause);
        node.loop().execute(() -> monitor.failed(String.valueOf(halted.getMessage()), cause));
        reason = halted;
        return halted;
    }

    /** Copies the exception, so that each caller can add its own stack trace. */
    static MachineHaltedException copyOf(MachineHaltedException halted) {
        return new MachineHaltedException(
                String.valueOf(halted.getMessage()), halted.index(), Objects.requireNonNull(halted.getCause()));
    }

    /** Called after the state machines are rebuilt. A halt stays in effect unless the snapshot covers its entry. */
    void loaded(long snapshotIndex) {
        isScanningForSkip = false;
        if (snapshotIndex >= index()) {
            reason = null;
        }
    }

    void startScanningForSkip() {
        isScanningForSkip = true;
    }

    boolean isScanningForSkip() {
        return isScanningForSkip;
    }

    /** Ends the halt and returns true if the entries contain an operator's request to skip the halting entry. */
    boolean scanForSkip(List<LogEntry> entries, SkipRegistry skips) {
        long index = index();
        for (LogEntry entry : entries) {
            if (SkipRegistry.isSkipRequest(entry, index)) {
                node.log().warn("Skipping entry {}, as requested by entry {}.", index, entry.index());
                skips.skip(index);
                reason = null;
                isScanningForSkip = false;
                return true;
            }
        }
        return false;
    }

    /** Makes the progress and any halt visible to other threads. */
    void publishStatus(long appliedIndex) {
        status = reason == null
                ? new MachinesStatus(appliedIndex, 0, "")
                : new MachinesStatus(appliedIndex, reason.index(), String.valueOf(reason.getMessage()));
    }

    /** Called by any thread. */
    MachinesStatus status() {
        return status;
    }

    /**
     * Validates a request to skip a command. Called by any thread.
     *
     * @throws IllegalArgumentException if the state machines are not halted at that index
     */
    public void checkIsHaltedAt(long index) {
        MachinesStatus now = status;
        if (index < 1 || now.haltedIndex() != index) {
            throw new IllegalArgumentException("Cannot skip entry " + index + ": this member's state machines "
                    + (now.haltedIndex() == 0 ? "are not halted." : "are halted at " + now.haltedIndex() + "."));
        }
    }
}
