package dev.pando.runtime.session;

import dev.pando.core.encoding.Varint;
import dev.pando.runtime.session.Session.Run;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * When a client retries an append that is already in the log, the response must say where it is. A {@link Session}
 * therefore keeps here the log positions of its latest {@link Session#WINDOW} sequence numbers. A <em>run</em> is a
 * range of consecutive sequence numbers at consecutive indexes of one term.
 *
 * <p>Sessions that write at the same time interleave, so each number may be a run of its own. To save memory, only the
 * first and the last run are kept in fields. Each run between them is encoded relative to its predecessor, as
 * variable-length integers (varints) that usually take one or two bytes. The first varint, the head, has two flags, and
 * above them the number of indexes between the two runs. Not thread-safe.
 */
final class RecentRuns {
    private static final byte[] EMPTY = {};

    /** A flag in the head: the run's count follows. Without it, the count is 1. */
    private static final int HAS_COUNT = 1;

    /** A flag in the head: the run is not relative to its predecessor. Sequence, count, index and term follow. */
    private static final int HAS_ALL_FIELDS = 2;

    private static final int FLAG_BITS = 2;

    /** The oldest run, with the position of its successor. Unused while {@link #size} is below 2. */
    private final Cursor first = new Cursor();

    /** The run before the last, with the position after it. Unused while {@link #size} is below 2. */
    private final Cursor lastEncoded = new Cursor();

    /** The run that may still grow. */
    private final Cursor last = new Cursor();

    private byte[] bytes = EMPTY;
    /** The number of runs. */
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

        /** Encodes the run that follows this one, and moves to it. */
        void writeNext(Cursor next) {
            long gap = next.index - index - count;
            boolean continuesInTerm = next.term == term && next.sequence == sequence + count;
            boolean gapFits = gap >= 0 && gap <= Integer.MAX_VALUE;
            if (!continuesInTerm || !gapFits) {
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

        /** Decodes the run that follows this one, and moves to it. */
        void readNext() {
            long head = read();
            if (head == HAS_ALL_FIELDS) {
                sequence = read();
                count = (int) read();
                index = read();
                term = read();
                return;
            }
            long gap = head >>> FLAG_BITS;
            sequence += count;
            index += count + gap;
            if ((head & HAS_COUNT) == 0) {
                count = 1;
            } else {
                count = (int) read();
            }
        }

        private void write(long number) {
            if (position + Varint.MAX_BYTES > bytes.length) {
                reallocate();
            }
            Varint.put(ByteBuffer.wrap(bytes).position(position), number);
            position += Varint.bytes(number);
        }

        private long read() {
            long number = Varint.get(bytes, position);
            position += Varint.bytes(number);
            return number;
        }
    }

    /** Drops the bytes of forgotten runs, and leaves a quarter more for new ones. */
    private void reallocate() {
        int used = lastEncoded.position - first.position;
        int spare = used / 4 + 2 * Varint.MAX_BYTES;
        bytes = Arrays.copyOfRange(bytes, first.position, lastEncoded.position + spare);
        first.position = 0;
        lastEncoded.position = used;
    }

    /** Adds a run without merging it or forgetting any. */
    void add(long sequence, int count, long index, long term) {
        if (size == 1) {
            first.set(last);
            lastEncoded.set(last);
        } else if (size > 1) {
            lastEncoded.writeNext(last);
        }
        last.set(sequence, count, index, term);
        size++;
    }

    /** Records the next entries, and forgets the runs that have left the window. */
    void append(long sequence, int count, long index, long term) {
        int recorded = 0;
        boolean extendsLastRun = size > 0 && last.term == term && last.index + last.count == index;
        if (extendsLastRun) {
            int capacity = Math.max(0, Session.WINDOW - last.count); // no run grows beyond the window
            recorded = Math.min(count, capacity);
            last.count += recorded;
        }
        while (recorded < count) {
            int runCount = Math.min(Session.WINDOW, count - recorded);
            add(sequence + recorded, runCount, index + recorded, term);
            recorded += runCount;
        }
        forgetBefore(sequence + count - Session.WINDOW);
    }

    /** Forgets the runs that end before a sequence number, except for the last run. */
    private void forgetBefore(long sequence) {
        while (size > 1 && first.sequence + first.count <= sequence) {
            size--;
            if (size > 1) {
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
            while (cursor.position < lastEncoded.position) {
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
