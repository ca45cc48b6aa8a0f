package dev.pando.sqlite.internal.transactional;

import dev.pando.sqlite.internal.connection.Link;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds what {@code PRAGMA optimize} would do. The pragma itself cannot be replayed, because it decides by the history
 * of its connection and by the version of SQLite. Stateless.
 */
final class Optimizer {
    /** This bit of the pragma's mask makes it return its statements instead of running them. */
    private static final int DEBUG = 0x1;

    /** This bit bounds the rows that each statement reads. */
    private static final int LIMIT = 0x10;

    /** This bit includes the tables that this connection has not queried. Queries run on other connections. */
    private static final int ALL_TABLES = 0x10000;

    private Optimizer() {}

    /** Returns an {@code ANALYZE} for each of the application's tables whose statistics are missing or outdated. */
    static List<String> statementsFor(Link link, int mask) throws SQLException {
        List<String> statements = new ArrayList<>();
        if ((mask & DEBUG) != 0) {
            return statements;
        }
        try (Statement statement = link.connection.createStatement()) {
            boolean hasRows = statement.execute("PRAGMA main.optimize(" + (mask | DEBUG | ALL_TABLES) + ")");
            ResultSet rows = hasRows ? statement.getResultSet() : null;
            while (rows != null && rows.next()) {
                statements.add(rows.getString(1));
            }
        }
        statements.removeIf(sql -> sql.startsWith("ANALYZE \"main\".\"pando_"));
        statements.sort(null);
        return statements;
    }

    static boolean isLimited(int mask) {
        return (mask & LIMIT) != 0;
    }
}
