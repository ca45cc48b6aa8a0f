package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.jdbc.ParsedSql;
import java.util.HashMap;
import java.util.Map;

/**
 * Recognizes the statements that a large transaction runs for row after row, as an import does. Their checksums would
 * cost more than the writes. So, as for one statement that changes many rows, only a sample has one. Not thread-safe.
 */
final class BulkWrites {
    private static final int CHECKED_RUNS = 1_000;

    /** A prime, so that the sample does not follow a pattern in the rows. */
    private static final int RUNS_PER_SAMPLE = 17;

    private static final int RUNS_OF_BATCH = 16;
    private static final int MAX_STATEMENTS = 64;
    private static final int MAX_SQL_CHARS = 8_192;

    /** How often each statement has run, by its text. */
    private final Map<String, Long> runs = new HashMap<>();

    private String latest = "";
    private long runsInRow;

    /** Counts a run, and returns whether the statement has just run many times in a row, as in a batch. */
    boolean repeats(ParsedSql sql) {
        runsInRow = sql.text().equals(latest) ? runsInRow + 1 : 1;
        latest = sql.text();
        return sql.isDml() && runsInRow > RUNS_OF_BATCH;
    }

    /** Counts a run, and returns whether it may go without a checksum. */
    boolean skips(ParsedSql sql) {
        if (!sql.isDml() || sql.text().length() > MAX_SQL_CHARS) {
            return false;
        }
        if (runs.size() == MAX_STATEMENTS && !runs.containsKey(sql.text())) {
            runs.clear();
        }
        long count = runs.merge(sql.text(), 1L, Long::sum);
        return count > CHECKED_RUNS && count % RUNS_PER_SAMPLE != 0;
    }
}
