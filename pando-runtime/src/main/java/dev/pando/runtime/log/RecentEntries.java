package dev.pando.runtime.log;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.runtime.env.BudgetShare;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A size-bounded cache of the most recently applied entries, without gaps. It holds and evicts whole runs, so it
 * allocates nothing per entry. Not thread-safe.
 */
final class RecentEntries {
    private final long maxBytes;
    private final BudgetShare budget;

    /** The runs by the index of their last entry. */
    private final NavigableMap<Long, EntryRun> runs = new TreeMap<>();

    private long bytes;

    RecentEntries(long maxBytes, BudgetShare budget) {
        this.budget = budget;
        this.maxBytes = maxBytes;
    }

    boolean has(long index) {
        return !runs.isEmpty() && index >= runs.firstEntry().getValue().first().index() && index <= runs.lastKey();
    }

    /** Adds entries. Clears the cache first if they do not directly follow it. */
    void add(List<LogEntry> entries) {
        if (!runs.isEmpty() && entries.get(0).index() != runs.lastKey() + 1) {
            clear();
        }
        for (EntryRun run : Entries.runsOf(entries)) {
            runs.put(run.last().index(), run);
            setBytes(bytes + run.bytes());
        }
        while (bytes > budget.limit(maxBytes) && runs.size() > 1) {
            removeFirst();
        }
    }

    /** Returns entries from a {@linkplain #has cached} index on, up to the first that reaches the positive limit. */
    List<LogEntry> from(long index, long limitBytes) {
        List<EntryRun> taken = new ArrayList<>();
        long leftBytes = limitBytes;
        for (EntryRun run : runs.tailMap(index).values()) {
            EntryRun rest = run.part((int) Math.max(0, index - run.first().index()), run.size());
            if (rest.bytes() >= leftBytes) {
                taken.add(rest.part(0, rest.sizeWithin(leftBytes - 1) + 1));
                break;
            }
            taken.add(rest);
            leftBytes -= rest.bytes();
        }
        return Entries.wrap(taken.toArray(EntryRun[]::new));
    }

    /** Evicts the runs that end before the index. */
    void dropBefore(long index) {
        while (!runs.isEmpty() && runs.firstKey() < index) {
            removeFirst();
        }
    }

    void clear() {
        runs.clear();
        setBytes(0);
    }

    private void removeFirst() {
        setBytes(bytes - runs.pollFirstEntry().getValue().bytes());
    }

    private void setBytes(long now) {
        budget.changed(bytes, now);
        bytes = now;
    }
}
