package dev.pando.core.entry;

import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * An immutable, non-empty sequence of log entries whose encoded forms (records) are adjacent in one array. They share
 * term, time, session and state machine, and have consecutive indexes and sequence numbers (if any), so the first entry
 * describes them all except for their payloads. Only {@link EntryKind#DATA} entries form runs of more than one.
 *
 * <p>Run boundaries depend on how entries were batched and differ between members, so no state may depend on them.
 *
 * <p>A <em>position</em> is the byte offset of a record within the run. The next record starts {@link #lengthAt} bytes
 * later.
 */
public final class EntryRun {
    /** Limits a run's length, because finding an entry in it is a linear scan. */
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

    /** Returns the number of entries. */
    public int size() {
        return size;
    }

    /** Returns the total size of the records, including headers. */
    public int bytes() {
        return last.offset() + last.length() - first.offset();
    }

    /** Returns the length of the record at a position. */
    public int lengthAt(int position) {
        return LogEntry.lengthAt(first.bytes(), first.offset() + position);
    }

    /** Returns the stored checksum of the record at a position. */
    public int crcAt(int position) {
        return LogEntry.crcAt(first.bytes(), first.offset() + position);
    }

    /** Returns the entry at a position. */
    LogEntry entryAt(int position) {
        int offset = first.offset() + position;
        if (position == 0) {
            return first;
        }
        return offset == last.offset() ? last : newEntryAt(position);
    }

    /** Like {@link #entryAt}, but always creates the entry. Escape analysis can elide only such an unconditional one. */
    LogEntry newEntryAt(int position) {
        return new LogEntry(first.bytes(), first.offset() + position, lengthAt(position));
    }

    /** Returns the size of the first {@code count} entries (0 to all), which is the position of the next one. */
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

    /** Returns how many leading entries fit in {@code maxBytes}; 0 if the first does not. */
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

    /** Returns the entries from {@code from} inclusive to {@code to} exclusive, counted from 0; at least one. */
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
     * Copies as many bytes of the records as fit into {@code target}, starting at byte {@code from}.
     *
     * @return the number of bytes copied
     */
    public int writeTo(ByteBuffer target, int from) {
        return writeTo(target, from, bytes());
    }

    /** Like {@link #writeTo(ByteBuffer, int)}, but copies nothing from byte {@code to} onwards. */
    public int writeTo(ByteBuffer target, int from, int to) {
        Objects.checkFromToIndex(from, to, bytes());
        int count = Math.min(to - from, target.remaining());
        target.put(first.bytes(), first.offset() + from, count);
        return count;
    }
}
