package dev.pando.storage.wal.format;

/**
 * The end of a log at some moment.
 *
 * @param index the index of the last entry; 0 for an empty log
 * @param term the term of that entry; 0 for an empty log
 * @param timeMs the replicated time of that entry in milliseconds; 0 for an empty log
 */
public record LogEnd(long index, long term, long timeMs) {
    public static final LogEnd EMPTY = new LogEnd(0, 0, 0);
}
