package dev.pando.bench.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;

/** The rows of {@link PlainSqliteComparison}: everyday JDBC calls of one thread, on a table of 200,000 items. */
final class JdbcCalls {
    private static final int ITEMS = 200_000;

    static final List<Row> ROWS = List.of(
            new Row("5,000 point reads", db -> readItems(db, 5_000)),
            new Row("5,000 point reads, prepared each time", repeated(5_000, db -> readItems(db, 1))),
            new Row("a scan of 200,000 rows", JdbcCalls::scan),
            new Row("that scan after a write", inTransaction(JdbcCalls::writeAndScan)),
            new Row("300 transactions that only read", repeated(300, inTransaction(db -> readItems(db, 3)))),
            new Row("300 inserts in auto-commit mode", db -> insertEvents(db, 300, PreparedStatement::executeUpdate)),
            new Row(
                    "5,000 inserts in a transaction",
                    inTransaction(db -> insertEvents(db, 5_000, PreparedStatement::executeUpdate))),
            new Row(
                    "5,000 inserts in a batch",
                    inTransaction(db -> insertEvents(db, 5_000, PreparedStatement::addBatch))),
            new Row("an update of 200,000 rows", db -> execute(db, "UPDATE items SET n = n + 1")),
            new Row("an index on 200,000 rows", JdbcCalls::buildIndex),
            new Row("20 blobs of 500 KB", JdbcCalls::replaceFiles),
            new Row("200 listings of a table's columns", repeated(200, JdbcCalls::listColumns)));

    private JdbcCalls() {}

    record Row(String name, Calls calls) {}

    interface Calls {
        void run(Connection db) throws SQLException;
    }

    private interface Submission {
        void submit(PreparedStatement statement) throws SQLException;
    }

    private static Calls repeated(int count, Calls calls) {
        return db -> {
            for (int i = 0; i < count; i++) {
                calls.run(db);
            }
        };
    }

    private static Calls inTransaction(Calls calls) {
        return db -> {
            db.setAutoCommit(false);
            calls.run(db);
            db.commit();
            db.setAutoCommit(true);
        };
    }

    static void createFirstTable(Connection db) throws SQLException {
        execute(db, "CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT, n INTEGER)");
    }

    static void fill(Connection db) throws SQLException {
        execute(db, "CREATE TABLE events (id INTEGER PRIMARY KEY, name TEXT, n INTEGER)");
        execute(db, "CREATE TABLE files (id INTEGER PRIMARY KEY, bytes BLOB)");
        execute(
                db,
                "WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids LIMIT " + ITEMS + ")"
                        + " INSERT INTO items SELECT id, 'item ' || (id * 7919 % " + ITEMS + "), id FROM ids");
    }

    private static void execute(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.execute(sql);
        }
    }

    private static void require(boolean condition, String failure) {
        if (!condition) {
            throw new IllegalStateException(failure);
        }
    }

    private static void readItems(Connection db, int count) throws SQLException {
        try (PreparedStatement select = db.prepareStatement("SELECT name, n FROM items WHERE id = ?")) {
            for (int i = 0; i < count; i++) {
                select.setInt(1, 1 + i * 37 % ITEMS);
                try (ResultSet item = select.executeQuery()) {
                    boolean isFound = item.next();
                    require(isFound && item.getString(1) != null, "An item is missing.");
                }
            }
        }
    }

    private static void scan(Connection db) throws SQLException {
        long sum = 0;
        try (Statement select = db.createStatement();
                ResultSet items = select.executeQuery("SELECT id, name, n FROM items")) {
            while (items.next()) {
                sum += items.getLong(1) + items.getString(2).length() + items.getLong(3);
            }
        }
        require(sum > ITEMS, "The scan has missed items.");
    }

    private static void writeAndScan(Connection db) throws SQLException {
        execute(db, "UPDATE items SET n = n + 1 WHERE id = 1");
        scan(db);
    }

    private static void insertEvents(Connection db, int count, Submission each) throws SQLException {
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO events (name, n) VALUES (?, ?)")) {
            for (int i = 0; i < count; i++) {
                insert.setString(1, "event " + i);
                insert.setInt(2, i);
                each.submit(insert);
            }
            insert.executeBatch(); // empty unless the rows were added to it
        }
    }

    private static void buildIndex(Connection db) throws SQLException {
        execute(db, "CREATE INDEX items_by_name ON items (name)");
        execute(db, "DROP INDEX items_by_name");
    }

    private static void replaceFiles(Connection db) throws SQLException {
        byte[] content = new byte[500_000];
        new Random(1).nextBytes(content);
        try (PreparedStatement replace = db.prepareStatement("REPLACE INTO files VALUES (?, ?)")) {
            for (int id = 0; id < 20; id++) {
                replace.setInt(1, id);
                replace.setBytes(2, content);
                replace.executeUpdate();
            }
        }
    }

    private static void listColumns(Connection db) throws SQLException {
        try (ResultSet columns = db.getMetaData().getColumns(null, null, "items", null)) {
            while (columns.next()) {
                require(columns.getString("COLUMN_NAME") != null, "A column has no name.");
            }
        }
    }
}
