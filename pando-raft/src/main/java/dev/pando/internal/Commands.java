package dev.pando.internal;

import dev.pando.MachineType;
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
        return encoded;
    }
}
