package dev.pando.applications;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** SQLite with a write-ahead log, which lets readers keep their state while commands continue. */
final class SqliteDialect implements SqlLedger.Dialect {
    static final Application APPLICATION = SqlLedger.application(new SqliteDialect());

    private static final String FILE = "ledger.db";

    @Override
    public Connection connect(Path directory) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:sqlite:" + directory.resolve(FILE) + "?journal_mode=WAL&synchronous=OFF");
    }

    @Override
    public String series(int last) {
        return "(WITH RECURSIVE series(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM series LIMIT " + last
                + ") SELECT x FROM series)";
    }

    @Override
    public void copy(Connection source, Path directory) throws SQLException {
        try (Statement statement = source.createStatement()) {
            statement.executeUpdate("backup to '" + directory.resolve(FILE) + "'");
        }
    }
}
