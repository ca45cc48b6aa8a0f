package dev.pando.storage.wal.write;

/**
 * Tracks whether recent fsyncs wrote enough bytes each that zero-filling new segments costs more than it saves. Used by
 * the log writer thread.
 */
final class LargeWriteDetector {
    /** The number of fsyncs averaged. A window ends early once it has enough bytes to count as large. */
    private static final int WINDOW = 64;

    /**
     * Writes count as large until they drop below 1/n of the threshold. This hysteresis matters because each switch
     * back zero-fills a whole file, which stalls the log.
     */
    private static final int HYSTERESIS_DIVISOR = 3;

    private final long thresholdBytes;
    private long bytes;
    private int syncs;
    private boolean areWritesLarge;

    LargeWriteDetector(long thresholdBytes) {
        this.thresholdBytes = thresholdBytes;
    }

    void synced(long written) {
        bytes += written;
        syncs++;
        if (syncs == WINDOW || bytes >= thresholdBytes * WINDOW) {
            areWritesLarge = bytes >= thresholdBytes * WINDOW / (areWritesLarge ? HYSTERESIS_DIVISOR : 1);
            bytes = 0;
            syncs = 0;
        }
    }

    /** Resets the detector when the log is idle. */
    void reset() {
        areWritesLarge = false;
        bytes = 0;
        syncs = 0;
    }

    boolean areWritesLarge() {
        return areWritesLarge;
    }
}
