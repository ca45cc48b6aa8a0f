package dev.pando.core.entry;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable batch of log entries that knows its size in bytes.
 *
 * <p>It stores consecutive entries together, as {@linkplain EntryRun runs}, and creates a {@link LogEntry} only on
 * demand. A member iterates over entries many times on their way to the disk and the state machines, so code that
 * visits all of them should use {@link #runsOf}.
 */
public final class Entries extends AbstractList<LogEntry> {
    /** The empty list. */
    public static final Entries NONE = wrap();

    private final EntryRun[] runs;

    /** For each run but the first, the number of entries before it; null if there are fewer than two runs. */
    private final int @Nullable [] starts;

    private final int size;
    private final long bytes;

    private Entries(EntryRun[] runs) {
        this.runs = runs;
        this.starts = runs.length > 1 ? new int[runs.length - 1] : null;
        int count = 0;
        long sum = 0;
        for (int i = 0; i < runs.length; i++) {
            if (starts != null && i > 0) {
                starts[i - 1] = count;
            }
            count += runs[i].size();
            sum += runs[i].bytes();
        }
        this.size = count;
        this.bytes = sum;
    }

    /** @param runs not copied: must not change afterwards */
    public static Entries wrap(EntryRun... runs) {
        return new Entries(runs);
    }

    /** Returns the list itself if it is an {@code Entries}, otherwise a copy. */
    public static Entries of(List<LogEntry> entries) {
        if (entries instanceof Entries same) {
            return same;
        }
        if (entries.isEmpty()) {
            return NONE;
        }
        Builder builder = new Builder();
        entries.forEach(builder::add);
        return builder.build();
    }

    /** Returns the entries as runs, in order. The array is not a copy and must not be modified. */
    public static EntryRun[] runsOf(List<LogEntry> entries) {
        return of(entries).runs;
    }

    /** Returns the total size of the records, including headers. */
    public static long bytesOf(List<LogEntry> entries) {
        return of(entries).bytes;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public LogEntry get(int number) {
        int run = runWith(Objects.checkIndex(number, size));
        return runs[run].entryAt(runs[run].bytesOf(number - start(run)));
    }

    @Override
    public Entries subList(int from, int to) {
        Objects.checkFromToIndex(from, to, size);
        if (from == to || to - from == size) {
            return from == to ? NONE : this;
        }
        int first = runWith(from);
        EntryRun[] parts = new EntryRun[runWith(to - 1) - first + 1];
        for (int i = 0; i < parts.length; i++) {
            EntryRun run = runs[first + i];
            int start = start(first + i);
            parts[i] = run.part(Math.max(0, from - start), Math.min(run.size(), to - start));
        }
        return wrap(parts);
    }

    private int runWith(int number) {
        int found = starts == null ? -1 : Arrays.binarySearch(starts, number);
        return found >= 0 ? found + 1 : -found - 1;
    }

    private int start(int run) {
        return starts == null || run == 0 ? 0 : starts[run - 1];
    }

    @Override
    public Iterator<LogEntry> iterator() {
        return new Iterator<>() {
            private int run;
            private int position;

            @Override
            public boolean hasNext() {
                return run < runs.length;
            }

            @Override
            public LogEntry next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                LogEntry entry = runs[run].newEntryAt(position);
                position += entry.length();
                if (position == runs[run].bytes()) {
                    run++;
                    position = 0;
                }
                return entry;
            }
        };
    }

    /** Collects entries and groups them into runs. Not thread-safe. */
    public static final class Builder {
        private EntryRun[] runs = NONE.runs;
        private int runCount;
        private int size;

        /** The first entry of the open run, or null if there is none. */
        private @Nullable LogEntry first;

        // The open run's entry count, and the start and end offsets of its last record.
        private int runSize;
        private int lastOffset;
        private int end;

        /** Creates an empty builder. */
        public Builder() {}

        /** Returns the number of entries added. */
        public int size() {
            return size;
        }

        public void add(LogEntry entry) {
            add(entry.bytes(), entry.offset(), entry.length());
        }

        public void addAll(List<LogEntry> entries) {
            endRun();
            for (EntryRun run : runsOf(entries)) {
                add(run);
            }
            size += entries.size();
        }

        /**
         * Verifies a record as {@link LogEntry#decode} does, and adds it.
         *
         * @return the record's length
         */
        public int decode(long group, byte[] bytes, int offset, int limit) throws InvalidEntryException {
            int length = LogEntry.verify(group, bytes, offset, limit);
            add(bytes, offset, length);
            return length;
        }

        /** Adds a record that is known to be valid. */
        @SuppressWarnings("ReferenceEquality")
        void add(byte[] bytes, int offset, int length) {
            boolean isNext = first != null
                    && bytes == first.bytes()
                    && offset == end
                    && runSize < EntryRun.MAX_SIZE
                    && first.isInRunWith(offset, runSize);
            if (!isNext) {
                endRun();
                first = new LogEntry(bytes, offset, length);
            }
            lastOffset = offset;
            end = offset + length;
            runSize++;
            size++;
        }

        private void endRun() {
            if (first != null) {
                LogEntry last = runSize == 1 ? first : new LogEntry(first.bytes(), lastOffset, end - lastOffset);
                add(new EntryRun(first, last, runSize));
                first = null;
                runSize = 0;
            }
        }

        private void add(EntryRun run) {
            if (runCount == runs.length) {
                runs = Arrays.copyOf(runs, Math.max(1, 2 * runCount));
            }
            runs[runCount++] = run;
        }

        /** Returns the entries added so far. More may be added afterwards. */
        public Entries build() {
            endRun();
            // A full array is never written to again, so it can be shared.
            return size == 0 ? NONE : wrap(runCount == runs.length ? runs : Arrays.copyOf(runs, runCount));
        }
    }
}
