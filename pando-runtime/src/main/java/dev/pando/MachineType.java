package dev.pando;

import dev.pando.internal.format.MachineIds;
import java.util.Objects;

/**
 * Identifies a state machine and defines how its commands and results are encoded. The code that registers the state
 * machine and the code that uses it share one instance, usually a constant next to the state machine class.
 *
 * @param name 1 to 100 characters. Must be the same on every member and must never change, because snapshots store it
 * @param commands the codec for commands and queries
 * @param results the codec for results
 * @param kind what sort of state machine this is, such as {@code "ledger"}; up to 100 characters, or empty to state
 *     none. The cluster records it with the name, and rejects members and calls that state another kind for that name.
 *     Kinds that start with {@code pando/} belong to Pando's recipes
 * @param version the highest version of the state machine that this code implements; see {@link #withVersion}
 * @apiNote Application API.
 */
public record MachineType<C, R>(String name, Codec<C> commands, Codec<R> results, String kind, int version) {
    private static final int MAX_NAME = 100;

    public MachineType {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(kind, "kind");
        if (name.isBlank() || name.length() > MAX_NAME) {
            throw new IllegalArgumentException(
                    "A state machine name must have 1 to " + MAX_NAME + " characters, but was '" + name + "'.");
        }
        Objects.requireNonNull(commands, "commands");
        Objects.requireNonNull(results, "results");
        if (kind.length() > MAX_NAME) {
            throw new IllegalArgumentException(
                    "A state machine kind must have at most " + MAX_NAME + " characters, but was '" + kind + "'.");
        }
        if (version < 0) {
            throw new IllegalArgumentException("A state machine version must be 0 or more, but was " + version + ".");
        }
    }

    /** Creates a type at version 0. */
    public MachineType(String name, Codec<C> commands, Codec<R> results, String kind) {
        this(name, commands, results, kind, 0);
    }

    /** Creates a type that states no kind. */
    public MachineType(String name, Codec<C> commands, Codec<R> results) {
        this(name, commands, results, "");
    }

    /**
     * Returns a copy that declares the highest version of the state machine that this code implements; 0 by default.
     * Raise it in each release that adds a command or changes what a command does.
     *
     * <p>Once every member supports a version, the cluster activates it at one log index, and rejects older code from
     * then on. The code must still apply earlier entries as it did before: see {@link CommandContext#version}.
     */
    public MachineType<C, R> withVersion(int version) {
        return new MachineType<>(name, commands, results, kind, version);
    }

    /**
     * Returns the id that marks this state machine's commands in the log: 1 to 65,535, derived from the name. The state
     * machines of a member must have distinct ids.
     */
    public int id() {
        return MachineIds.of(name);
    }

    @Override
    public String toString() {
        return "machine " + name;
    }
}
