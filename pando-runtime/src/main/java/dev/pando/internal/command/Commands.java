package dev.pando.internal.command;

import dev.pando.MachineType;
import dev.pando.internal.argument.Payloads;
import dev.pando.internal.format.RejectionMarks;
import java.util.Objects;

/** Encodes the application's commands and queries on the calling thread. */
public final class Commands {
    private Commands() {}

    /** Encodes a command or query, and rejects null both as the argument and as the codec's result. */
    public static <C> byte[] encode(MachineType<C, ?> type, C command) {
        byte[] encoded = type.commands().encode(Objects.requireNonNull(command, "command"));
        if (encoded == null) {
            throw new IllegalArgumentException("The command codec of state machine '" + type.name()
                    + "' returned null for a " + command.getClass().getName()
                    + ". Make encode() return the encoded bytes.");
        }
        return Payloads.copyOf(encoded); // a codec may return the caller's array
    }

    /** Returns the message for a command that the cluster's protocol level does not allow yet. */
    public static String levelTooLow(String machine, int required, int level) {
        return "This command of state machine '" + machine + "' needs protocol level " + required
                + ", but the cluster is at level " + level
                + ", so it was not submitted. Upgrade all members, and raise or unset maxProtocolLevel.";
    }

    /** Describes a command that needs a version of its state machine that is not active. */
    public static String versionTooLow(String machine, int required, int active) {
        return "The command" + RejectionMarks.NEEDS_VERSION + required + " of state machine '" + machine
                + "', but version " + active
                + " is active, so it was not submitted. Retry once all members are upgraded; the status names those that"
                + " are awaited.";
    }
}
