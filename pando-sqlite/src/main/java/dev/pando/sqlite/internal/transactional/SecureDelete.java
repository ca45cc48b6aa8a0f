package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.sql.SqlText;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds a full-text (FTS5) table that combines {@code detail=none} with the option {@code secure-delete}, so that the
 * caller can reject it. Stateless.
 *
 * <p>SQLite 3.49 loses rows from such an index. No checksum covers an index, so members with different versions of
 * SQLite would silently find different rows.
 */
final class SecureDelete {
    /** A virtual table has no root page, and FTS5 keeps the options of a table in {@code <name>_config}. */
    private static final String FULL_TEXT_TABLES =
            "SELECT name, sql FROM main.sqlite_schema WHERE type = 'table' AND rootpage = 0"
                    + " AND name || '_config' IN (SELECT name FROM main.sqlite_schema)";

    private static final Pattern DETAIL_NONE = Pattern.compile("(?i)\\bdetail\\s*=\\s*\\W?none\\b");

    private record Table(String name, String sql) {}

    private SecureDelete() {}

    /** Returns an error message that names the first table with both options; empty if there is none. */
    static Optional<String> objectionTo(Link link) {
        for (Table table : link.query(FULL_TEXT_TABLES, row -> new Table(row.getString(1), row.getString(2)))) {
            if (DETAIL_NONE.matcher(table.sql).find() && hasSecureDelete(link, table.name)) {
                return Optional.of(
                        "The full-text table " + table.name + " has detail=none, so secure-delete must be off:"
                                + " some versions of SQLite would lose rows from its index.");
            }
        }
        return Optional.empty();
    }

    /** The table of options has the columns {@code k} for the key and {@code v} for the value. */
    private static boolean hasSecureDelete(Link link, String table) {
        String options = "main." + SqlText.quote(table + "_config");
        return link.count("SELECT count(*) FROM " + options + " WHERE k = 'secure-delete' AND v") > 0;
    }
}
