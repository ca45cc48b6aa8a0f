package dev.pando.core.entry;

/**
 * The type of a log entry. Each type's numeric {@link #code} is part of the storage and wire formats and never changes.
 */
public enum EntryKind {
    /**
     * An empty entry. A new leader appends one without a session so that entries of earlier terms can commit (§3.6.2,
     * §6.4). With a session, it renews that session (§6.3).
     */
    NOOP(1),
    /** An application payload. */
    DATA(2),
    /** A configuration, in effect from when it is appended (§4.1). */
    CONFIG(3),
    /** Opens a session (§6.3). */
    SESSION(4);

    private final int code;

    EntryKind(int code) {
        this.code = code;
    }

    /** Returns the byte that represents this kind in a record. */
    public int code() {
        return code;
    }

    /** Whether this version knows the code. */
    public static boolean isKnown(int code) {
        return code >= NOOP.code && code <= SESSION.code;
    }

    /** @throws IllegalArgumentException if the code is unknown: the record is corrupt or has a newer format */
    public static EntryKind ofCode(int code) {
        return switch (code) {
            case 1 -> NOOP;
            case 2 -> DATA;
            case 3 -> CONFIG;
            case 4 -> SESSION;
            default -> throw new IllegalArgumentException("Unknown entry kind " + code + ".");
        };
    }
}
