package dev.pando.runtime.session;

import dev.pando.runtime.session.Session.Run;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The log positions of a session's latest {@link Session#WINDOW} sequence numbers. Sessions that write at the same time
 * interleave, so each number may be a run of its own. Runs between the first and the last are therefore stored as
 * differences from their predecessors, usually in one or two bytes. Not thread-safe.
 */
final class RecentRuns {
    private static final byte[] EMPTY = {};

    /** Flags in a run's first number, whose other bits are the gap after the previous run's last index. */
    private static final int HAS_COUNT = 1;

    private static final int HAS_ALL_FIELDS = 2;
    private static final int FLAG_BITS = 2;
    private static final int MAX_NUMBER_BYTES = 10;

    /** The oldest run, with the position of its successor. Unused while {@link #size} is below 2. */
    private final Cursor first = new Cursor();

    /** The run before the last, with the position after it. Unused while {@link #size} is below 2. */
    private final Cursor encoded = new Cursor();

    /** The run that may still grow. */
    private final Cursor last = new Cursor();

    private byte[] bytes = EMPTY;
    private int size;

    /** A run and a position in {@link #bytes}. */
    private final class Cursor {
        long sequence;
        int count;
        long index;
        long term;
        int position;

        void set(long newSequence, int newCount, long newIndex, long newTerm) {
            sequence = newSequence;
            count = newCount;
            index = newIndex;
            term = newTerm;
        }

        void set(Cursor other) {
            set(other.sequence, other.count, other.index, other.term);
        }

        Run toRun() {
            return new Run(sequence, count, index, term);
        }

        void writeNext(Cursor next) {
            long gap = next.index - index - count;
            if (next.term != term || next.sequence != sequence + count || gap < 0 || gap > Integer.MAX_VALUE) {
                write(HAS_ALL_FIELDS);
                write(next.sequence);
                write(next.count);
                write(next.index);
                write(next.term);
            } else if (next.count == 1) {
                write(gap << FLAG_BITS);
            } else {
                write((gap << FLAG_BITS) | HAS_COUNT);
                write(next.count);
            }
            set(next);
        }

        void readNext() {
            long head = read();
            if (head == HAS_ALL_FIELDS) {
                set(read(), (int) read(), read(), read());
            } else {
                set(
                        sequence + count,
                        (head & HAS_COUNT) == 0 ? 1 : (int) read(),
                        index + count + (head >>> FLAG_BITS),
                        term);
            }
        }

        private void write(long number) {
            if (position + MAX_NUMBER_BYTES > bytes.length) {
                reallocate();
            }
            long rest = number;
            for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
                bytes[position++] = (byte) (rest | 0x80);
            }
            bytes[position++] = (byte) rest;
        }

        private long read() {
            long number = 0;
            for (int shift = 0; ; shift += 7) {
                byte next = bytes[position++];
                number |= (next & 0x7FL) << shift;
                if (next >= 0) {
                    return number;
                }
            }
        }
    }

    /** Drops the bytes of forgotten runs, and leaves a quarter more for new ones. */
    private void reallocate() {
        int used = encoded.position - first.position;
        bytes = Arrays.copyOfRange(bytes, first.position, encoded.position + used / 4 + 2 * MAX_NUMBER_BYTES);
        first.position = 0;
        encoded.position = used;
    }

    /** Adds a run without merging it or forgetting any. */
    void add(long sequence, int count, long index, long term) {
        if (size == 1) {
            first.set(last);
            encoded.set(last);
        } else if (size > 1) {
            encoded.writeNext(last);
        }
        last.set(sequence, count, index, term);
        size++;
    }

    /** Records the next entries, and forgets the runs that have left the window. */
    void append(long sequence, int count, long index, long term) {
        boolean follows = size > 0 && last.term == term && last.index + last.count == index;
        int recorded = follows ? Math.max(0, Math.min(count, Session.WINDOW - last.count)) : 0;
        last.count += recorded;
        for (; recorded < count; recorded += last.count) {
            add(sequence + recorded, Math.min(Session.WINDOW, count - recorded), index + recorded, term);
        }
        while (size > 1 && first.sequence + first.count <= sequence + count - Session.WINDOW) {
            if (--size > 1) {
                first.readNext();
            }
        }
    }

    /** Returns the index of the last entry, or the argument if there is none. */
    long lastIndexOr(long none) {
        return size == 0 ? none : last.index + last.count - 1;
    }

    List<Run> toList() {
        List<Run> runs = new ArrayList<>(size);
        if (size > 1) {
            Cursor cursor = new Cursor();
            cursor.set(first);
            cursor.position = first.position;
            runs.add(cursor.toRun());
            while (cursor.position < encoded.position) {
                cursor.readNext();
                runs.add(cursor.toRun());
            }
        }
        if (size > 0) {
            runs.add(last.toRun());
        }
        return runs;
    }

    int capacityBytes() {
        return bytes.length;
    }
}
