package dev.pando.core;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Maps every log index to its term, using memory proportional to the number of terms. Terms never decrease along the
 * log.
 */
final class TermRuns extends ByValue {
    private static final int INITIAL_CAPACITY = 8;

    /** The first index of each run, strictly increasing from the index after the base. Valid below {@link #count}. */
    private long[] firsts;

    /** The term of each run, strictly increasing. Valid below {@link #count}. */
    private long[] terms;

    private int count;
    private long lastIndex;

    /** The index before the first entry; earlier terms are unknown. 0 if nothing was compacted. */
    private long baseIndex;

    /** The term at the base; 0 at index 0. */
    private long baseTerm;

    TermRuns(long baseIndex, long baseTerm, List<TermRun> runs, long lastIndex) {
        this.baseIndex = baseIndex;
        this.baseTerm = baseTerm;
        firsts = new long[Math.max(INITIAL_CAPACITY, runs.size())];
        terms = new long[firsts.length];
        for (TermRun run : runs) {
            this.lastIndex = run.firstIndex() - 1;
            append(run.term(), 1);
        }
        boolean fits =
                runs.isEmpty() ? lastIndex == baseIndex : firsts[0] == baseIndex + 1 && lastIndex >= this.lastIndex;
        boolean isBase = baseIndex >= 0 && (baseIndex == 0) == (baseTerm == 0);
        if (!fits || !isBase) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "The term runs %s do not fit a log that begins after index %d of term %d and ends at %d.",
                    runs,
                    baseIndex,
                    baseTerm,
                    lastIndex));
        }
        this.lastIndex = lastIndex;
    }

    private TermRuns(TermRuns other) {
        firsts = Arrays.copyOf(other.firsts, other.firsts.length);
        terms = Arrays.copyOf(other.terms, other.terms.length);
        count = other.count;
        lastIndex = other.lastIndex;
        baseIndex = other.baseIndex;
        baseTerm = other.baseTerm;
    }

    TermRuns copy() {
        return new TermRuns(this);
    }

    long lastIndex() {
        return lastIndex;
    }

    long baseIndex() {
        return baseIndex;
    }

    long lastTerm() {
        return count == 0 ? baseTerm : terms[count - 1];
    }

    /** Returns the term at an index from the base to the last entry; 0 at index 0. */
    long termAt(long index) {
        if (index < baseIndex || index > lastIndex) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "No term is known at %d: the log begins after %d and ends at %d.",
                    index,
                    baseIndex,
                    lastIndex));
        }
        int run = runOf(index);
        return run < 0 ? baseTerm : terms[run];
    }

    /** Entries before the base always match: they are committed (§3.6). {@link HistoryCheck} finds the exceptions. */
    boolean matches(long index, long term) {
        return index >= 0 && index <= lastIndex && (index < baseIndex || termAt(index) == term);
    }

    /**
     * Returns the largest index up to {@code index} whose term is at most {@code term}, or 0 if there is none. A result
     * before the base is only an upper bound, because terms are unknown there.
     */
    long lastIndexWithin(long index, long term) {
        int run = Arrays.binarySearch(terms, 0, count, term);
        if (run < 0) {
            run = -run - 2;
        }
        long end;
        if (run < 0) {
            end = baseTerm <= term ? baseIndex : baseIndex - 1;
        } else {
            end = run == count - 1 ? lastIndex : firsts[run + 1] - 1;
        }
        return Math.max(0, Math.min(index, end));
    }

    void append(long term, int entries) {
        lastIndex += entries;
        if (count > 0 && terms[count - 1] == term) {
            return;
        }
        if (count == 0 ? term < baseTerm || term == 0 : term < lastTerm()) {
            throw new InvariantViolation("An entry of term " + term + " cannot follow one of term " + lastTerm() + ".");
        }
        if (count == firsts.length) {
            firsts = Arrays.copyOf(firsts, 2 * count);
            terms = Arrays.copyOf(terms, 2 * count);
        }
        firsts[count] = lastIndex - entries + 1;
        terms[count] = term;
        count++;
    }

    /** Removes the entries from {@code from} on. */
    void truncate(long from) {
        lastIndex = from - 1;
        while (count > 0 && firsts[count - 1] >= from) {
            count--;
        }
    }

    /** Moves the base to {@code index}. */
    void compact(long index) {
        long term = termAt(index);
        int dropped = Math.max(0, runOf(index));
        boolean isWhole = count > 0 && (dropped == count - 1 ? lastIndex : firsts[dropped + 1] - 1) == index;
        dropped += isWhole ? 1 : 0;
        System.arraycopy(firsts, dropped, firsts, 0, count - dropped);
        System.arraycopy(terms, dropped, terms, 0, count - dropped);
        count -= dropped;
        if (count > 0) {
            firsts[0] = index + 1;
        }
        baseIndex = index;
        baseTerm = term;
    }

    /** Resets to an empty log whose base is {@code index} with {@code term}. */
    void restart(long index, long term) {
        count = 0;
        lastIndex = index;
        baseIndex = index;
        baseTerm = term;
    }

    private int runOf(long index) {
        if (count > 0 && firsts[count - 1] <= index) {
            return count - 1;
        }
        int run = Arrays.binarySearch(firsts, 0, count, index);
        return run >= 0 ? run : -run - 2;
    }

    @Override
    Object[] values() {
        long[] runs = Arrays.copyOf(firsts, 2 * count);
        System.arraycopy(terms, 0, runs, count, count);
        return new Object[] {
            baseIndex, baseTerm, lastIndex, Arrays.stream(runs).boxed().toList()
        };
    }
}
