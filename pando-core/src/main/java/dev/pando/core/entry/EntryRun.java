package dev.pando.core.entry;

import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Entries whose records stand one after the other in one array, and that are alike: they have the same term, time, session and machine, and their
 * indexes follow one another, as do their sequence numbers if they have any. So the first says what there is to know of all but their payloads. Only {@link EntryKind#DATA}
 * comes in runs of more than one. Never empty; immutable.
 *
 * <p>Where one run ends and the next begins depends on how entries have travelled, and differs between members: no state may depend on it.
 *
 * <p>A <em>position</em> is where a record begins, in bytes from the beginning of the run. The next is {@link #lengthAt} further on.
 */
public final class EntryRun {
    /** An entry in the middle is found by going through those before it. */
    static final int MAX_SIZE = 256;

    private final LogEntry first;
    private final LogEntry last;
    private final int size;

    EntryRun(LogEntry first, LogEntry last, int size) {
        this.first = first;
        this.last = last;
        this.size = size;
    }

    public LogEntry first() {
        return first;
    }

    public LogEntry last() {
        return last;
    }

    /** How many entries there are. */
    public int size() {
        return size;
    }

    /** Of all records together, headers included. */
    public int bytes() {
        return last.offset() + last.length() - first.offset();
    }

    /** Bytes of the record at a position. */
    public int lengthAt(int position) {
        return LogEntry.lengthAt(first.bytes(), first.offset() + position);
    }

    /** The checksum that the record at a position carries. */
    public int crcAt(int position) {
        return LogEntry.crcAt(first.bytes(), first.offset() + position);
    }

    /** The entry at a position. */
    LogEntry entryAt(int position) {
        int offset = first.offset() + position;
        if (position == 0) {
            return first;
        }
        return offset == last.offset() ? last : new LogEntry(first.bytes(), offset, lengthAt(position));
    }

    /** Bytes of the first so many entries, 0 to all: the position of the next. */
    public int bytesOf(int count) {
        if (count >= size - 1) {
            return count == size ? bytes() : last.offset() - first.offset();
        }
        return skip(0, count);
    }

    private int skip(int position, int count) {
        int next = position;
        for (int i = 0; i < count; i++) {
            next += lengthAt(next);
        }
        return next;
    }

    /** How many entries from the first on have no more than so many bytes together; 0 if the first has more. */
    public int sizeWithin(long maxBytes) {
        if (bytes() <= maxBytes) {
            return size;
        }
        int count = 0;
        for (int end = first.length(); end <= maxBytes; end += lengthAt(end)) {
            count++;
        }
        return count;
    }

    /** The entries from one to before another, counted from 0: at least one. */
    public EntryRun part(int from, int to) {
        Objects.checkFromToIndex(from, to, size);
        Objects.checkIndex(from, to);
        if (to - from == size) {
            return this;
        }
        int begin = bytesOf(from);
        return new EntryRun(entryAt(begin), to == size ? last : entryAt(skip(begin, to - 1 - from)), to - from);
    }

    /**
     * Copies bytes of the records to where {@code target} stands: those from {@code from} on, as many as fit.
     *
     * @return how many
     */
    public int writeTo(ByteBuffer target, int from) {
        int count = Math.min(bytes() - from, target.remaining());
        target.put(first.bytes(), first.offset() + from, count);
        return count;
    }
}
