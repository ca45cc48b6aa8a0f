package dev.pando.storage.wal.format;

/** The type of a frame in a log segment. Its numeric code is part of the on-disk format and never changes. */
public enum FrameType {
    /** Appends entries, all of one term. */
    ENTRIES(1),
    /** Truncates the log: removes all entries from the frame's first index onwards. */
    TRUNCATE(2),
    /**
     * A repair frame, written in place of corrupt frames. Truncates any entries from its first index onwards, then
     * appends zero or more entries of one term. Unused space in the frame is padding.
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
