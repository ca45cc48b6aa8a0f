package dev.pando.storage.wal.format;

/** What a frame says. The codes are part of the format and never change. */
public enum FrameType {
    /** Entries, all of one term. */
    ENTRIES(1),
    /** The log's entries from the frame's first index on are dropped. */
    CUT(2),
    /**
     * Stands where frames were that had been damaged: the log's entries from the frame's first index on are dropped, if there are any, and
     * these follow, all of one term, if there are any. What it does not need of the room is left over in it.
     */
    MENDED(3);

    private final int code;

    FrameType(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static boolean isKnown(int code) {
        return code >= ENTRIES.code && code <= MENDED.code;
    }

    static FrameType ofCode(int code) {
        return values()[code - 1];
    }
}
