package dev.pando;

import java.util.Objects;

/**
 * Whether a member or a host can serve commands and reads now. See {@link Member#readiness} and {@link Host#readiness}.
 *
 * @param state {@link State#READY}, or the first of the other states that applies
 * @param reason a human-readable reason why the member is not ready, or empty if it is ready. It can quote a command or
 *     a row, unlike the {@link #summary}
 * @apiNote Application API.
 */
public record Readiness(State state, String reason) {
    /** The readiness of a member that can serve. */
    public static final Readiness READY = new Readiness(State.READY, "");

    public Readiness {
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(reason, "reason");
    }

    /** Returns whether the member can serve now. */
    public boolean isReady() {
        return state == State.READY;
    }

    /**
     * Returns a fixed sentence for a member's state. It quotes no data, so it suits a probe that needs no credential.
     */
    public String summary() {
        return switch (state) {
            case READY -> "This member is ready.";
            case STOPPED -> "The member is stopping or has stopped.";
            case HALTED -> "A state machine has halted.";
            case DISK_UNWRITABLE -> "This member's disk is full, or a write to it is stalled.";
            case NO_QUORUM -> "This member cannot reach a leader that has a quorum.";
            case RESTORING -> "This member is restoring its state machines.";
            case CATCHING_UP -> "This member is catching up, or no other voter has confirmed its replayed results.";
            case STUCK -> "A call into a state machine does not return, or its store stalls its writes.";
            case INCOMPATIBLE -> "This release does not fit the stored rows or the waiting work.";
        };
    }

    /** Whether a member is ready, or why it is not. Later versions may add states. */
    public enum State {
        /** The member can serve. */
        READY,
        /** The member is closing, leaving or closed, or has stopped after a failure such as a disk error. */
        STOPPED,
        /** A state machine is halted on this member, after a failure or because it has diverged. */
        HALTED,
        /** The member's disk is full, or a write to it is stalled. */
        DISK_UNWRITABLE,
        /** The member cannot reach a leader, or the leader has no quorum. */
        NO_QUORUM,
        /** The state machines are being restored from a snapshot, or rebuilt after a failure. */
        RESTORING,
        /**
         * The member has yet to apply committed entries. A backlog that the other members share does not count. After a
         * restart, the member also has this state until another voter has confirmed the results that it has replayed.
         * If they are in dispute, it keeps this state while another full voter serves.
         */
        CATCHING_UP,
        /**
         * A call into a state machine does not return, or its store stalls its writes. This state takes precedence over
         * the previous two, and ends by itself with its cause.
         */
        STUCK,
        /**
         * The application's release cannot use the rows of a service's table, or has other settings for dates than its
         * SQLite database. Other members then list this one as stuck. A starting member is also in this state while
         * its release lacks a scheduled command or an outbox with messages.
         */
        INCOMPATIBLE
    }
}
