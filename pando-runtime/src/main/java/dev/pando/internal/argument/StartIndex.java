package dev.pando.internal.argument;

/** Interprets the index at which a caller starts a listener, a publisher or a tail. */
public final class StartIndex {
    private StartIndex() {}

    /**
     * Returns the first index to deliver. 0 means the beginning of the log, which is index 1 even after compaction, so
     * that a reader never misses entries silently.
     *
     * @throws IllegalArgumentException if the index is negative
     */
    public static long of(long fromIndex) {
        if (fromIndex < 0) {
            throw new IllegalArgumentException(
                    "The start index must be 0 (the beginning of the log) or more, not " + fromIndex + ".");
        }
        return Math.max(1, fromIndex);
    }
}
