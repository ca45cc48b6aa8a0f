package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.jdbc.Backend;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.regex.Pattern;

/**
 * Sets SQLite's own {@code last_insert_rowid()} and {@code changes()} on a {@link PrivateReader}. A replacement of those
 * functions could not follow a trigger, at whose end SQLite restores both. One thread uses it at a time.
 */
final class NativeCounters {
    private static final Pattern MENTION = Pattern.compile("(?i)last_insert_rowid|changes");
    private static final String MENTIONS_IN_VIEWS = """
            SELECT count(*) FROM (SELECT type, sql FROM main.sqlite_schema UNION ALL SELECT type, sql FROM sqlite_temp_schema)
            WHERE type = 'view' AND (sql LIKE '%last_insert_rowid%' OR sql LIKE '%changes%')""";

    private final Link link;

    NativeCounters(Link link) {
        this.link = link;
    }

    long lastRowId() throws SQLException {
        return numberOf("SELECT last_insert_rowid()");
    }

    boolean differFrom(Backend.Counters wanted) throws SQLException {
        return link.connection.getDatabase().changes() != wanted.changedRows() || lastRowId() != wanted.lastRowId();
    }

    boolean mayBeReadBy(String query) throws SQLException {
        return MENTION.matcher(query).find() || numberOf(MENTIONS_IN_VIEWS) > 0;
    }

    /** Only a write sets the counters, and the reader can write nothing but a temporary table. */
    void set(Backend.Counters wanted) throws SQLException {
        String replace = "REPLACE INTO temp.pando_counters WITH RECURSIVE ids (id) AS (SELECT " + wanted.lastRowId()
                + " UNION ALL SELECT id FROM ids) SELECT id FROM ids LIMIT ";
        link.execute("CREATE TEMP TABLE pando_counters (id INTEGER PRIMARY KEY)");
        link.execute(replace + 1);
        link.execute(replace + wanted.changedRows());
        link.execute("DROP TABLE temp.pando_counters");
    }

    private long numberOf(String query) throws SQLException {
        try (Statement statement = link.connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getLong(1);
        }
    }
}
