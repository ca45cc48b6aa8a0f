package dev.pando.service.rows;

import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the key ranges in which a transaction has removed all rows, so that its scans skip them. Otherwise, a loop
 * that removes a scan's first row would step over all its earlier removals each time. Ranges never overlap. Not
 * thread-safe.
 */
public final class EmptyRanges {
    /** A range with fewer removals is cheaper to step over than to seek past. */
    private static final int MIN_REMOVALS = 16;

    /** A scan records empty ranges only among its first rows, so that a long scan has no overhead per row. */
    private static final int RECORDED_ROWS = 128;

    /** The exclusive end of each range, by its start. */
    private final NavigableMap<byte[], byte[]> ends = new TreeMap<>(Arrays::compareUnsigned);

    private long writes;
    private long removals;

    /** Like {@link Rows#scan}, for the transaction's current rows. */
    public Iterator<Row> scan(Overlay rows, byte[] lowest, byte[] end, boolean isDescending) {
        return removals < MIN_REMOVALS
                ? rows.scan(lowest, end, isDescending)
                : new Skipping(rows, lowest, end, isDescending);
    }

    /** Called for each row that the transaction writes. */
    public void onWrite(Row change) {
        writes++;
        if (change.isDeletion()) {
            removals++;
            return;
        }
        Map.Entry<byte[], byte[]> range = ends.floorEntry(change.key());
        if (range != null && isBelow(change.key(), range.getValue())) {
            ends.remove(range.getKey());
            add(range.getKey(), change.key());
            add(successorOf(change.key()), range.getValue());
        }
    }

    private void add(byte[] from, byte[] to) {
        if (isBelow(from, to)) {
            ends.put(from, to);
        }
    }

    /** Adds a range, and joins it with those that it touches. */
    private void join(byte[] from, byte[] to) {
        Map.Entry<byte[], byte[]> below = ends.floorEntry(from);
        byte[] start = below != null && !isBelow(below.getValue(), from) ? below.getKey() : from;
        Map.Entry<byte[], byte[]> last = ends.floorEntry(to);
        byte[] stop = last != null && isBelow(to, last.getValue()) ? last.getValue() : to;
        ends.subMap(start, true, to, true).clear();
        add(start, stop);
    }

    private static byte[] successorOf(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private static boolean isBelow(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }

    /** Scans only the parts between the empty ranges. After a write, it no longer trusts them and skips nothing. */
    private final class Skipping extends RowIterator {
        private final Overlay rows;
        private final boolean isDescending;
        private final long writesAtStart = writes;

        // The bounds of the keys that no part has covered yet.
        private byte[] lowest;
        private byte[] end;

        /** Where the scan has continued after its last row. */
        private byte[] position;

        private Iterator<Row> part = Collections.emptyIterator();
        private int rowCount;

        Skipping(Overlay rows, byte[] lowest, byte[] end, boolean isDescending) {
            this.rows = rows;
            this.lowest = lowest;
            this.end = end;
            this.isDescending = isDescending;
            this.position = isDescending ? end : lowest;
        }

        @Override
        protected @Nullable Row advance() {
            while (!part.hasNext() && isBelow(lowest, end)) {
                part = isDescending ? nextLowerPart() : nextHigherPart();
            }
            Row row = part.hasNext() ? part.next() : null;
            if (writes == writesAtStart && rowCount < RECORDED_ROWS) {
                rowCount++;
                recordUpTo(row);
            }
            return row;
        }

        private Iterator<Row> nextHigherPart() {
            Map.Entry<byte[], byte[]> around = writes == writesAtStart ? ends.floorEntry(lowest) : null;
            if (around != null && isBelow(lowest, around.getValue())) {
                lowest = isBelow(around.getValue(), end) ? around.getValue() : end;
                return Collections.emptyIterator();
            }
            byte[] from = lowest;
            byte[] next = writes == writesAtStart ? ends.higherKey(from) : null;
            lowest = next != null && isBelow(next, end) ? next : end;
            return rows.scan(from, lowest, /* isDescending= */ false);
        }

        private Iterator<Row> nextLowerPart() {
            Map.Entry<byte[], byte[]> below = writes == writesAtStart ? ends.lowerEntry(end) : null;
            if (below != null && !isBelow(below.getValue(), end)) {
                end = isBelow(lowest, below.getKey()) ? below.getKey() : lowest;
                return Collections.emptyIterator();
            }
            byte[] to = end;
            end = below != null && isBelow(lowest, below.getValue()) ? below.getValue() : lowest;
            return rows.scan(end, to, /* isDescending= */ true);
        }

        /** @param row null at the end of the scan, where both bounds have met */
        private void recordUpTo(@Nullable Row row) {
            byte[] from = position;
            byte[] to = position;
            if (isDescending) {
                from = row == null ? lowest : successorOf(row.key());
                position = row == null ? lowest : row.key();
            } else {
                to = row == null ? end : row.key();
                position = row == null ? end : successorOf(row.key());
            }
            if (isBelow(from, to) && hasManyRemovals(from, to)) {
                join(from, to);
            }
        }

        private boolean hasManyRemovals(byte[] from, byte[] to) {
            Iterator<Row> removed = rows.changes().scan(from, to, /* isDescending= */ false);
            int count = 0;
            for (; count < MIN_REMOVALS && removed.hasNext(); count++) {
                removed.next();
            }
            return count == MIN_REMOVALS;
        }
    }
}
