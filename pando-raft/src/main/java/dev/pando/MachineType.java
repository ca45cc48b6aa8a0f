package dev.pando;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Identifies a state machine and defines how its commands and results are encoded. The code that registers the state
 * machine and the code that uses it share one instance, usually a constant next to the state machine class.
 *
 * @param name 1 to 100 characters. Must be the same on every member and must never change, because snapshots store it
 * @param commands the codec for commands and queries
 * @param results the codec for results
 */
public record MachineType<C, R>(String name, Codec<C> commands, Codec<R> results) {
    private static final int MAX_NAME = 100;
    private static final int IDS = 0xffff;

    /** The id reserved for Pando's built-in state machine. */
    static final int OPERATOR_ID = id("pando/operator");

    public MachineType {
        if (name.isBlank() || name.length() > MAX_NAME) {
            throw new IllegalArgumentException(
                    "A state machine name must have 1 to " + MAX_NAME + " characters, but was '" + name + "'.");
        }
        Objects.requireNonNull(commands);
        Objects.requireNonNull(results);
    }

    /**
     * Returns the id that marks this state machine's commands in the log: 1 to 65,535, derived from the name. The state
     * machines of a member must have distinct ids.
     */
    public int id() {
        return id(name);
    }

    private static int id(String name) {
        CRC32C crc = new CRC32C();
        crc.update(name.getBytes(StandardCharsets.UTF_8));
        return (int) (crc.getValue() % IDS) + 1;
    }

    @Override
    public String toString() {
        return "machine " + name;
    }
}
