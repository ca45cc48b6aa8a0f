package dev.pando.internal.format;

import java.util.stream.Stream;

/**
 * What lets a state machine continue after it has <i>halted</i>, that is, stopped applying entries on one member. A
 * member's status shows the remedy as text, and the status packet carries its code.
 */
public enum Remedy {
    /** A command has failed. An operator can skip its entry. */
    SKIP(0, "skip"),

    /** A deadline has failed. An operator can request a {@link Postponement}. */
    POSTPONE_DEADLINE(1, "postpone-deadline"),

    /** No admin operation helps. An operator must fix the cause and restart the member. */
    RESTART(2, "restart"),

    /** The state is corrupt, is being replaced, or lacks disk space. The member rebuilds it from a snapshot. */
    AWAIT_SNAPSHOT(3, "await-snapshot"),

    /** The member's snapshot includes a skipped command. An operator skips only if all members halt there. */
    AWAIT_SNAPSHOT_OR_SKIP(4, "await-snapshot-or-skip"),

    /** The state has diverged. An operator must remove the cause, and have the state replaced. */
    REPLACE_STATE(5, "replace-state");

    private final int code;
    private final String text;

    Remedy(int code, String text) {
        this.code = code;
        this.text = text;
    }

    public int code() {
        return code;
    }

    public String text() {
        return text;
    }

    /** Returns {@link #RESTART} for an unknown code, because that remedy suggests no admin operation. */
    public static Remedy ofCode(long code) {
        return Stream.of(values())
                .filter(remedy -> remedy.code == code)
                .findAny()
                .orElse(RESTART);
    }

    public static Remedy ofText(String text) {
        return Stream.of(values())
                .filter(remedy -> remedy.text.equals(text))
                .findAny()
                .orElse(RESTART);
    }
}
