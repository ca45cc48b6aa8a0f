package dev.pando.internal.format;

import java.util.Locale;

/** The state of a replica in a group's listing. The public API exposes it as a string, its {@link #label}. */
public enum ListedState {
    STARTING,
    RUNNING,
    STOPPED,
    FAILED,
    /** The host responded, but does not have the replica. */
    MISSING,
    UNREACHABLE;

    private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Returns the name that appears in a status and on the wire. */
    public String label() {
        return label;
    }

    public boolean matches(String state) {
        return label.equals(state);
    }
}
