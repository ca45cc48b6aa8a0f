package dev.pando.service.rows;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** A fixed state of rows, whose keys are ordered as unsigned bytes. */
public interface Rows {
    /** Returns a key's value, or null if it has none. */
    byte @Nullable [] get(byte[] key);

    /** Returns the rows from one key, inclusive, up to a higher one, exclusive. */
    Iterator<Row> scan(byte[] from, byte[] to, boolean isDescending);
}
