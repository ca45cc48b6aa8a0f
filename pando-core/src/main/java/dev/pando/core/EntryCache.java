package dev.pando.core;

import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The newest entries, without gaps up to the end of the log, in a ring of runs. How many bytes stand between two of them is
 * known without adding them up. What may be dropped is {@link RaftLog}'s to say.
 */
final class EntryCache extends ByValue {
    private static final int INITIAL_CAPACITY = 64;

    /** {@link #count} of them, from {@link #head} on. The length is a power of two. */
    private @Nullable EntryRun[] runs = new @Nullable EntryRun[INITIAL_CAPACITY];

    /** Bytes of all records from some fixed point to the end of this run, by slot. */
    private long[] ends = new long[INITIAL_CAPACITY];

    private int head;
    private int count;

    /** The first index that is here; one beyond the log where nothing is. */
    private long firstIndex;

    /** One beyond the last index that is here: where the log goes on. */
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

    /** Bytes of all records that are here. */
    long bytes() {
        return count == 0 ? 0 : end(count - 1) - start(0);
    }

    /** Of one record; 0 if none is here. */
    long meanBytes() {
        return bytes() / Math.max(1, nextIndex - firstIndex);
    }

    /** Bytes of the records after {@code index} that are here. */
    long bytesAfter(long index) {
        long from = Math.max(index + 1, firstIndex);
        return from >= nextIndex ? 0 : end(count - 1) - bytesBefore(from);
    }

    void append(EntryRun run) {
        if (run.first().index() != nextIndex) {
            throw new InvariantViolation("The log goes on at " + nextIndex + ", not with " + run.first() + ".");
        }
        if (count == runs.length) {
            grow();
        }
        ends[slot(count)] = (count == 0 ? 0 : end(count - 1)) + run.bytes();
        runs[slot(count)] = run;
        count++;
        nextIndex += run.size();
    }

    /** Forgets {@code from} and everything after it. */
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

    /** Drops the oldest entries, up to and including {@code lastIndex}. */
    void compact(long lastIndex) {
        evict(lastIndex, -1);
    }

    /** Forgets everything: another log goes on at {@code index}. */
    void restart(long index) {
        truncate(firstIndex);
        firstIndex = index;
        nextIndex = index;
    }

    /** Drops the oldest entries, up to and including {@code lastIndex}, until no more than {@code maxBytes} are here. */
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

    /** Entries from {@code from} to {@code to}, all of which are here. */
    List<LogEntry> slice(long from, long to) {
        if (from > to) {
            return Entries.NONE;
        }
        if (!contains(from) || !contains(to)) {
            throw new InvariantViolation("Entries %d to %d are wanted, %d to %d are in memory."
                    .formatted(from, to, firstIndex, nextIndex - 1));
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

    /** The last index of as many entries from {@code from} on as have {@code maxBytes} in all, but at least one. */
    long lastWithin(long from, long maxBytes) {
        long limit = bytesBefore(from) + maxBytes;
        int number = numberWith(from);
        while (number < count - 1 && end(number) <= limit) {
            number++;
        }
        EntryRun last = run(number);
        return Math.max(from, last.first().index() + last.sizeWithin(limit - start(number)) - 1);
    }

    /** From the same point as {@link #ends}. */
    private long bytesBefore(long index) {
        int number = numberWith(index);
        EntryRun run = run(number);
        return start(number) + run.bytesOf((int) (index - run.first().index()));
    }

    /** Of the run that has an entry; the oldest is 0. */
    private int numberWith(long index) {
        if (!contains(index)) {
            throw new InvariantViolation("Entry " + index + " is not in memory.");
        }
        // Each run has an entry at least, and mostly one of the last is looked for.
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
