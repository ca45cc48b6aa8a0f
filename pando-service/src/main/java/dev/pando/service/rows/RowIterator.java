package dev.pando.service.rows;

import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** An iterator that finds each row only when it is needed. */
abstract class RowIterator implements Iterator<Row> {
    /** The row that {@link #next} returns; null until it was looked for, and at the end. */
    private @Nullable Row found;

    /** Returns the next row. At the end, it returns null at each call. */
    protected abstract @Nullable Row advance();

    @Override
    public final boolean hasNext() {
        if (found == null) {
            found = advance();
        }
        return found != null;
    }

    @Override
    public final Row next() {
        Row row = found == null ? advance() : found;
        if (row == null) {
            throw new NoSuchElementException();
        }
        found = null;
        return row;
    }
}
