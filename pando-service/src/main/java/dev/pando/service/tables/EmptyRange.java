package dev.pando.service.tables;

import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The range that a transaction's last scan of a table found empty before its first row. Without it, a loop that removes
 * a table's first row would step over all its earlier removals each time.
 */
public final class EmptyRange {
    private static final byte[] NONE = {};

    /** Inclusive. */
    private byte[] from = NONE;

    /** Exclusive. */
    private byte[] to = NONE;

    /** Like {@link Rows#scan}, for the transaction's current rows. */
    public Iterator<Row> scan(Rows rows, byte[] lowest, byte[] end, boolean isDescending) {
        byte[] start = contains(lowest) ? to : lowest;
        byte[] stop = isBelow(from, end) && !isBelow(to, end) ? from : end;
        if (!isBelow(start, stop)) {
            return Collections.emptyIterator();
        }
        Iterator<Row> found = rows.scan(start, stop, isDescending);
        Row first = found.hasNext() ? found.next() : null;
        from = first != null && isDescending ? KeyCodec.endOf(first.key()) : lowest;
        to = first != null && !isDescending ? first.key() : end;
        return startingWith(first, found);
    }

    private static Iterator<Row> startingWith(@Nullable Row first, Iterator<Row> rest) {
        return new RowIterator() {
            private boolean hasStarted;

            @Override
            @Nullable Row advance() {
                if (!hasStarted) {
                    hasStarted = true;
                    return first;
                }
                return rest.hasNext() ? rest.next() : null;
            }
        };
    }

    /** Called for each key that the transaction writes. */
    public void onWrite(byte[] key) {
        if (contains(key)) {
            from = NONE;
            to = NONE;
        }
    }

    private boolean contains(byte[] key) {
        return !isBelow(key, from) && isBelow(key, to);
    }

    private static boolean isBelow(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }
}
