package dev.pando.core;

/**
 * A range of log entries with the same term. A contiguous list of runs gives the term of every index, using memory
 * proportional to the number of terms.
 *
 * @param firstIndex the first index of the range, which ends before the next run or with the log
 * @param term the term of its entries
 */
public record TermRun(long firstIndex, long term) {}
