package dev.pando.storage.wal.write;

/** Tracks whether recent fsyncs are large enough to skip zero-filling new segments. Used by the log writer thread. */
final class LargeWriteDetector {
    /** The number of fsyncs averaged. A window ends early once it has enough bytes to count as large. */
    private static final int WINDOW = 64;

    /**
     * Writes count as large until they drop below 1/n of the threshold. This hysteresis matters because each switch
     * back zero-fills a whole file, which stalls the log.
     */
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

    /** Resets the detector when the log is idle. */
    void rest() {
        isGreat = false;
        bytes = 0;
        syncs = 0;
    }

    boolean isGreat() {
        return isGreat;
    }
}
