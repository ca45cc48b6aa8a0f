package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * With FTS5's option {@code secure-delete}, SQLite 3.49 loses rows from an index that has {@code detail=none}. No
 * checksum covers an index, so members with different versions would silently find different rows. Stateless.
 */
final class SecureDelete {
    private static final String TABLES =
            "SELECT name, sql FROM main.sqlite_schema WHERE type = 'table' AND rootpage = 0"
                    + " AND name || '_config' IN (SELECT name FROM main.sqlite_schema)";
    private static final Pattern WITHOUT_DETAIL = Pattern.compile("(?i)\\bdetail\\s*=\\s*\\W?none\\b");

    private SecureDelete() {}

    /** Returns why the database must not keep its options, if it has that combination. */
    static Optional<String> objectionTo(Link link) {
        return link.query(TABLES, row -> Map.entry(row.getString(1), row.getString(2))).stream()
                .filter(table -> WITHOUT_DETAIL.matcher(table.getValue()).find() && isOn(link, table.getKey()))
                .map(table ->
                        "The full-text table " + table.getKey() + " has detail=none, so secure-delete must be off:"
                                + " some versions of SQLite would lose rows from its index.")
                .findFirst();
    }

    private static boolean isOn(Link link, String table) {
        return link.count("SELECT count(*) FROM main." + SqlText.quote(table + "_config")
                        + " WHERE k = 'secure-delete' AND v")
                > 0;
    }
}
