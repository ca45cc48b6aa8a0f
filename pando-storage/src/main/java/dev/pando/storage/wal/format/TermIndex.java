package dev.pando.storage.wal.format;

import dev.pando.core.TermRun;
import java.util.ArrayList;
import java.util.List;

/**
 * Maps the indexes of a range of the log to their terms. Its size grows with the number of terms, not entries.
 * Thread-safe.
 */
public final class TermIndex {
    private final List<TermRun> runs = new ArrayList<>();
    private long baseIndex;
    private long baseTerm;

    /** Removes an entry and all earlier ones, keeping only that entry's term. */
    public synchronized void beginAfter(long index, long term) {
        baseIndex = index;
        baseTerm = term;
        while (runs.size() > 1 && runs.get(1).firstIndex() <= index + 1) {
            runs.remove(0);
        }
        if (!runs.isEmpty() && runs.get(0).firstIndex() <= index) {
            runs.set(0, new TermRun(index + 1, runs.get(0).term()));
        }
    }

    /** Removes everything, keeping only the term of the given entry. */
    public synchronized void restartAfter(long index, long term) {
        runs.clear();
        beginAfter(index, term);
    }

    /** Records the term of the entries from an index onwards. */
    public synchronized void append(long firstIndex, long term) {
        truncate(firstIndex);
        if (runs.isEmpty() || last().term() != term) {
            runs.add(new TermRun(firstIndex, term));
        }
    }

    /** Removes the entries from an index onwards. */
    public synchronized void truncate(long fromIndex) {
        while (!runs.isEmpty() && last().firstIndex() >= fromIndex) {
            runs.remove(runs.size() - 1);
        }
    }

    /** Returns the term of an entry in the range or just before it; 0 for an earlier entry. */
    public synchronized long termAt(long index) {
        if (index == baseIndex) {
            return baseTerm;
        }
        for (int i = runs.size() - 1; i >= 0; i--) {
            if (runs.get(i).firstIndex() <= index) {
                return runs.get(i).term();
            }
        }
        return 0;
    }

    public synchronized List<TermRun> toList() {
        return List.copyOf(runs);
    }

    private TermRun last() {
        return runs.get(runs.size() - 1);
    }
}
