package dev.pando.sqlite.internal.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The later rows of a large result, which are not on the heap. One thread uses it at a time.
 *
 * @param digest a hash of the rows, by which two runs of a statement can be compared
 */
public record Overflow(long count, String digest, Source source) {
    /** Returns each row once, in order. */
    public interface Source {
        List<@Nullable Object> take() throws SQLException;

        /** Releases the rows. Idempotent. */
        void close();
    }

    /** Moves rows off the heap. */
    public interface Spill {
        /** Takes the current row of a result, and all later ones. */
        Overflow takeRest(ResultSet result) throws SQLException;
    }

    Overflow limitedTo(long maxRows) {
        return new Overflow(maxRows, digest, source);
    }
}
