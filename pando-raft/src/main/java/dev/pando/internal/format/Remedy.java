package dev.pando.internal.format;

import java.util.stream.Stream;

/** What ends a halt. A status states it as text, and its packet as a code. */
public enum Remedy {
    SKIP(0, "skip"),
    POSTPONE_DEADLINE(1, "postpone-deadline"),
    RESTART(2, "restart"),
    AWAIT_SNAPSHOT(3, "await-snapshot"),
    AWAIT_SNAPSHOT_OR_SKIP(4, "await-snapshot-or-skip");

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

    /** An unknown code offers no operation. */
    public static Remedy ofCode(long code) {
        return Stream.of(values()).filter(each -> each.code == code).findAny().orElse(RESTART);
    }

    public static Remedy ofText(String text) {
        return Stream.of(values())
                .filter(each -> each.text.equals(text))
                .findAny()
                .orElse(RESTART);
    }
}
