package dev.pando.core;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory cache of the newest entries, contiguous up to the end of the log. It is a ring buffer of
 * {@link EntryRun}s (batches of consecutive entries), whose cumulative sizes give the bytes between two entries without
 * summing. Its owner, {@link RaftLog}, decides what to evict.
 */
final class EntryCache extends ByValue {
    private static final int INITIAL_CAPACITY = 64;

    /** The ring buffer: {@link #count} runs starting at {@link #head}. Its length is a power of two. */
    private @Nullable EntryRun[] runs = new @Nullable EntryRun[INITIAL_CAPACITY];

    /** For each slot, the cumulative record bytes from an arbitrary origin to the end of its run. */
    private long[] ends = new long[INITIAL_CAPACITY];

    private int head;
    private int count;

    /** The first cached index, or one past the end of the log if the cache is empty. */
    private long firstIndex;

    /** One past the last cached index: the index of the next entry to append. */
    private long nextIndex;

    EntryCache(long nextIndex) {
        firstIndex = nextIndex;
        this.nextIndex = nextIndex;
    }

    EntryCache copy() {
        EntryCache copy = new EntryCache(nextIndex);
        copy.runs = Arrays.copyOf(runs, runs.length);
        copy.ends = Arrays.copyOf(ends, ends.length);
        copy.head = head;
        copy.count = count;
        copy.firstIndex = firstIndex;
        return copy;
    }

    long firstIndex() {
        return firstIndex;
    }

    boolean contains(long index) {
        return index >= firstIndex && index < nextIndex;
    }

    /** Returns the bytes of all cached records. */
    long bytes() {
        return count == 0 ? 0 : end(count - 1) - start(0);
    }

    /** Returns the mean size of a cached record, or 0 if the cache is empty. */
    long meanBytes() {
        return bytes() / Math.max(1, nextIndex - firstIndex);
    }

    /** Returns the bytes of the cached records after {@code index}. */
    long bytesAfter(long index) {
        long from = Math.max(index + 1, firstIndex);
        return from >= nextIndex ? 0 : end(count - 1) - bytesBefore(from);
    }

    void append(EntryRun run) {
        if (run.first().index() != nextIndex) {
            throw new InvariantViolation(
                    "The next log index is " + nextIndex + ", but the appended entry is " + run.first() + ".");
        }
        if (count == runs.length) {
            grow();
        }
        ends[slot(count)] = (count == 0 ? 0 : end(count - 1)) + run.bytes();
        runs[slot(count)] = run;
        count++;
        nextIndex += run.size();
    }

    /** Removes the entries from {@code from} on. */
    void truncate(long from) {
        while (count > 0 && nextIndex > from) {
            EntryRun last = run(--count);
            runs[slot(count)] = null;
            nextIndex -= last.size();
            if (nextIndex < from) {
                append(last.part(0, (int) (from - nextIndex)));
            }
        }
        nextIndex = from;
        firstIndex = Math.min(firstIndex, from);
    }

    /** Evicts all entries up to and including {@code lastIndex}. */
    void compact(long lastIndex) {
        evict(lastIndex, -1);
    }

    /** Empties the cache for a log whose next entry is {@code index}. */
    void restart(long index) {
        truncate(firstIndex);
        firstIndex = index;
        nextIndex = index;
    }

    /** Evicts the oldest entries, but none after {@code lastIndex}, until at most {@code maxBytes} remain. */
    void evict(long lastIndex, long maxBytes) {
        while (count > 0 && firstIndex <= lastIndex && bytes() > maxBytes) {
            EntryRun oldest = run(0);
            int tooMany = Math.min(oldest.size(), oldest.sizeWithin(bytes() - maxBytes - 1) + 1);
            int dropped = (int) Math.min(tooMany - 1, lastIndex - firstIndex) + 1;
            firstIndex += dropped;
            if (dropped < oldest.size()) {
                runs[head] = oldest.part(dropped, oldest.size());
            } else {
                runs[head] = null;
                head = slot(1);
                count--;
            }
        }
    }

    /** Returns an empty ring buffer to its initial size. */
    void trim() {
        if (count == 0 && runs.length > INITIAL_CAPACITY) {
            runs = new @Nullable EntryRun[INITIAL_CAPACITY];
            ends = new long[INITIAL_CAPACITY];
            head = 0;
        }
    }

    /** Returns the entries from {@code from} to {@code to} inclusive, all of which must be cached. */
    List<LogEntry> slice(long from, long to) {
        if (from > to) {
            return Entries.NONE;
        }
        if (!contains(from) || !contains(to)) {
            throw new InvariantViolation(String.format(
                    Locale.ROOT,
                    "Entries %d to %d were requested, but only %d to %d are in memory.",
                    from,
                    to,
                    firstIndex,
                    nextIndex - 1));
        }
        int first = numberWith(from);
        EntryRun[] slice = new EntryRun[numberWith(to) - first + 1];
        for (int i = 0; i < slice.length; i++) {
            EntryRun run = run(first + i);
            long index = run.first().index();
            slice[i] = run.part((int) Math.max(0, from - index), (int) Math.min(run.size(), to + 1 - index));
        }
        return Entries.wrap(slice);
    }

    /**
     * Returns the last index of the longest range from {@code from} that fits in {@code maxBytes}; at least one entry.
     */
    long lastWithin(long from, long maxBytes) {
        long limit = bytesBefore(from) + maxBytes;
        int number = numberWith(from);
        while (number < count - 1 && end(number) <= limit) {
            number++;
        }
        EntryRun last = run(number);
        return Math.max(from, last.first().index() + last.sizeWithin(limit - start(number)) - 1);
    }

    /** Returns the cumulative bytes before an entry, from the same origin as {@link #ends}. */
    private long bytesBefore(long index) {
        int number = numberWith(index);
        EntryRun run = run(number);
        return start(number) + run.bytesOf((int) (index - run.first().index()));
    }

    /** Returns the number of the run that contains an entry; the oldest run is 0. */
    private int numberWith(long index) {
        if (!contains(index)) {
            throw new InvariantViolation("Entry " + index + " is not in memory.");
        }
        // Most lookups are for recent entries, and every run has at least one entry.
        if (index >= nextIndex - run(count - 1).size()) {
            return count - 1;
        }
        int notAfter = (int) Math.max(0, count - (nextIndex - index));
        int after = count;
        while (after - notAfter > 1) {
            int middle = (notAfter + after) >>> 1;
            if (run(middle).first().index() <= index) {
                notAfter = middle;
            } else {
                after = middle;
            }
        }
        return notAfter;
    }

    private EntryRun run(int number) {
        return Objects.requireNonNull(runs[slot(number)]);
    }

    private long start(int number) {
        return end(number) - run(number).bytes();
    }

    private long end(int number) {
        return ends[slot(number)];
    }

    private int slot(int number) {
        return (head + number) & (runs.length - 1);
    }

    private void grow() {
        EntryRun[] kept = Entries.runsOf(slice(firstIndex, nextIndex - 1));
        runs = new @Nullable EntryRun[2 * runs.length];
        ends = new long[runs.length];
        count = 0;
        nextIndex = firstIndex;
        for (EntryRun run : kept) {
            append(run);
        }
    }

    @Override
    Object[] values() {
        return new Object[] {firstIndex, slice(firstIndex, nextIndex - 1)};
    }
}
