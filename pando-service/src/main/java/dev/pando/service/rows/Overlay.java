package dev.pando.service.rows;

import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Some rows as they would be after changes that are not applied. A change may be a {@linkplain Row#DELETED deletion}.
 */
public record Overlay(Rows base, Tree changes) implements Rows {
    @Override
    public byte @Nullable [] get(byte[] key) {
        byte[] changed = changes.get(key);
        if (changed == null) {
            return base.get(key);
        }
        return changed.length == 0 ? null : changed;
    }

    @Override
    public Iterator<Row> scan(byte[] from, byte[] to, boolean isDescending) {
        Iterator<Row> stored = base.scan(from, to, isDescending);
        return changes.isEmpty() ? stored : new Merge(stored, changes.scan(from, to, isDescending), isDescending);
    }

    private static final class Merge extends RowIterator {
        private final Iterator<Row> stored;
        private final Iterator<Row> changed;
        private final boolean isDescending;

        /** The next row of each source; null at its end. */
        private @Nullable Row nextStored;

        private @Nullable Row nextChanged;

        Merge(Iterator<Row> stored, Iterator<Row> changed, boolean isDescending) {
            this.stored = stored;
            this.changed = changed;
            this.isDescending = isDescending;
            this.nextStored = take(stored);
            this.nextChanged = take(changed);
        }

        private static @Nullable Row take(Iterator<Row> source) {
            return source.hasNext() ? source.next() : null;
        }

        @Override
        protected @Nullable Row advance() {
            while (nextChanged != null) {
                Row change = nextChanged;
                int order = nextStored == null ? 1 : compare(nextStored, change);
                if (order < 0) {
                    break;
                }
                if (order == 0) {
                    nextStored = take(stored);
                }
                nextChanged = take(changed);
                if (!change.isDeletion()) {
                    return change;
                }
            }
            Row row = nextStored;
            nextStored = take(stored);
            return row;
        }

        private int compare(Row first, Row second) {
            int order = Arrays.compareUnsigned(first.key(), second.key());
            return isDescending ? -order : order;
        }
    }
}
