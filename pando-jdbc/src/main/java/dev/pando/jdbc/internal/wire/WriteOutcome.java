package dev.pando.jdbc.internal.wire;

import dev.pando.sqlite.internal.jdbc.Backend;
import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * What one run of a write has done.
 *
 * @param counters those of the connection afterwards
 * @param totalChanges the rows that this run has changed
 * @param error null after a success
 * @param hasRolledBack whether the error has ended the transaction, as with {@code OR ROLLBACK}. The member has then
 *     begun the next one
 */
public record WriteOutcome(
        Backend.Counters counters,
        long totalChanges,
        @Nullable SQLException error,
        boolean hasRolledBack) {
    public void writeTo(ValueWriter out) throws IOException {
        Fields.putCounters(counters, out);
        out.putLong(totalChanges);
        ErrorCodec.putOptional(error, out);
        out.putFlag(hasRolledBack);
    }

    public static WriteOutcome read(ValueReader in) throws IOException {
        return new WriteOutcome(Fields.counters(in), in.getLong(), ErrorCodec.optional(in), in.flag());
    }
}
