package dev.pando.internal.format;

import java.util.Locale;

/** The state of a member in a status. The released accessors return its label. */
public enum MemberState {
    OK,
    PROBING,
    CATCHING_UP,
    UNREACHABLE,
    DISK_FULL,
    STALLED,
    REPAIRING,
    HALTED,
    STUCK,
    REPLAYING,
    /** The reporting member has no information. */
    UNKNOWN,
    /** A state that only a later release has. */
    OTHER;

    private final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** Returns the name that the status and the packets have. */
    public String label() {
        return label;
    }

    public boolean matches(String state) {
        return label.equals(state);
    }

    public static MemberState of(String label) {
        for (MemberState state : values()) {
            if (state.matches(label)) {
                return state;
            }
        }
        return OTHER;
    }

    /** Returns whether a leader cannot rely on a member in this state. Catching up is normal under load. */
    public boolean isImpaired() {
        return switch (this) {
            case UNREACHABLE, DISK_FULL, STALLED, REPAIRING, HALTED, STUCK -> true;
            case OK, PROBING, CATCHING_UP, REPLAYING, UNKNOWN, OTHER -> false;
        };
    }
}
