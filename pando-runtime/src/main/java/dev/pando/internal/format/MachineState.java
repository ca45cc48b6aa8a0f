package dev.pando.internal.format;

import java.util.Locale;

/** The state of a state machine in a status. The public API exposes it as a string, its {@link #label}. */
public enum MachineState {
    RUNNING,
    /** Not every member has registered it. */
    PENDING,
    HALTED,
    RETIRED;

    private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Returns the name that appears in a status and on the wire. */
    public String label() {
        return label;
    }

    public boolean matches(String state) {
        return label.equals(state);
    }
}
