package dev.pando.applications;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** H2 in a file. All its connections share one {@code FileChannel}, so an interrupt in any of them closes the database. */
final class H2Dialect implements SqlLedger.Dialect {
    static final Application APPLICATION = SqlLedger.application(new H2Dialect());

    /** Lazy execution returns rows while the statement runs, as SQLite does. */
    private static final String SETTINGS = ";LAZY_QUERY_EXECUTION=1;DB_CLOSE_ON_EXIT=FALSE";

    @Override
    public Connection connect(Path directory) throws SQLException {
        Connection connection = DriverManager.getConnection("jdbc:h2:file:" + directory.resolve("ledger") + SETTINGS);
        connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        return connection;
    }

    @Override
    public String series(int last) {
        return "SYSTEM_RANGE(1, " + last + ")";
    }

    /** Copies the rows, because H2's {@code BACKUP} would include transactions that committed after the source's began. */
    @Override
    public void copy(Connection source, Path directory) throws SQLException {
        try (Connection target = connect(directory);
                Statement select = source.createStatement();
                ResultSet rows = select.executeQuery("SELECT * FROM postings")) {
            SqlLedger.createSchema(target);
            while (rows.next()) {
                SqlLedger.insert(target, SqlLedger.posting(rows));
            }
        }
    }
}
