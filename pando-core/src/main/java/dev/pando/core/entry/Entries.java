package dev.pando.core.entry;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Consumer;

/**
 * Entries that travel together, as a list that knows their bytes. Immutable.
 *
 * <p>Each member goes through them a dozen times on their way to its disk and its machines. The JDK's views of lists share their iterators with
 * the whole program, so that each step is several calls that no compiler can inline; a part of this list is one of the same class.
 */
public final class Entries extends AbstractList<LogEntry> implements RandomAccess {
    /** No entry. */
    public static final Entries NONE = wrap(new LogEntry[0]);

    private final LogEntry[] entries;
    private final int from;
    private final int to;
    private final long bytes;

    private Entries(LogEntry[] entries, int from, int to) {
        this.entries = entries;
        this.from = from;
        this.to = to;
        long sum = 0;
        for (int i = from; i < to; i++) {
            sum += entries[i].length();
        }
        this.bytes = sum;
    }

    /** @param entries not copied: must not change afterwards */
    public static Entries wrap(LogEntry[] entries) {
        return new Entries(entries, 0, entries.length);
    }

    /** The list itself where it is of this class, otherwise a copy. */
    public static Entries of(List<LogEntry> entries) {
        return entries instanceof Entries same ? same : wrap(entries.toArray(new LogEntry[0]));
    }

    /** Of all records together, headers included. */
    public static long bytesOf(List<LogEntry> entries) {
        return entries.isEmpty() ? 0 : of(entries).bytes;
    }

    @Override
    public int size() {
        return to - from;
    }

    @Override
    public LogEntry get(int position) {
        return entries[from + Objects.checkIndex(position, size())];
    }

    @Override
    public Entries subList(int first, int end) {
        Objects.checkFromToIndex(first, end, size());
        return end - first == size() ? this : new Entries(entries, from + first, from + end);
    }

    @Override
    public Object[] toArray() {
        return Arrays.copyOfRange(entries, from, to, Object[].class);
    }

    @Override
    public void forEach(Consumer<? super LogEntry> action) {
        for (int i = from; i < to; i++) {
            action.accept(entries[i]);
        }
    }

    @Override
    public Iterator<LogEntry> iterator() {
        return new Iterator<>() {
            private int next = from;

            @Override
            public boolean hasNext() {
                return next < to;
            }

            @Override
            public LogEntry next() {
                if (next == to) {
                    throw new NoSuchElementException();
                }
                return entries[next++];
            }
        };
    }
}
