package dev.pando.storage.wal.write;

/** Whether the log gets much with each sync, of late. For the log writer. */
final class LargeWriteDetector {
    /** So many syncs are looked at together, or fewer if they have much for all of them. */
    private static final int WINDOW = 64;

    /** It lasts until syncs have less than this part of much: each time that it ends a whole file is filled, which holds up the log. */
    private static final int UNTIL_SHARE = 3;

    private final long muchBytes;
    private long bytes;
    private int syncs;
    private boolean isGreat;

    LargeWriteDetector(long muchBytes) {
        this.muchBytes = muchBytes;
    }

    void synced(long written) {
        bytes += written;
        syncs++;
        if (syncs == WINDOW || bytes >= muchBytes * WINDOW) {
            isGreat = bytes >= muchBytes * WINDOW / (isGreat ? UNTIL_SHARE : 1);
            bytes = 0;
            syncs = 0;
        }
    }

    /** Nothing comes any more. */
    void rest() {
        isGreat = false;
        bytes = 0;
        syncs = 0;
    }

    boolean isGreat() {
        return isGreat;
    }
}
