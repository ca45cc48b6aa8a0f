package dev.pando.compatibility.programs;

import static dev.pando.compatibility.programs.Sql.select;
import static dev.pando.compatibility.programs.Sql.update;
import static dev.pando.compatibility.programs.StoredData.SEGMENT_BYTES;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The SQL of an application on the JDBC driver. Its statements use the clock, random numbers, parameters of each type
 * and changes of the schema, which every build must repeat from the log with the same result.
 */
final class DriverTables {
    private static final String EVENTS = "CREATE TABLE events (id TEXT PRIMARY KEY, body) WITHOUT ROWID";

    private static final List<String> SCHEMA = List.of(
            NoteDatabase.SCHEMA,
            EVENTS,
            "CREATE TABLE accounts (id INTEGER PRIMARY KEY, name TEXT UNIQUE, balance INTEGER)",
            """
            CREATE TABLE payments (id INTEGER PRIMARY KEY AUTOINCREMENT,
                account INTEGER REFERENCES accounts ON DELETE CASCADE, value,
                made TEXT DEFAULT CURRENT_TIMESTAMP, exact_time TEXT DEFAULT (strftime('%Y-%m-%d %H:%M:%f', 'now')),
                lot INTEGER DEFAULT (random()), serial BLOB DEFAULT (randomblob(8)))
            """,
            "CREATE INDEX payments_by_account ON payments (account, lot)",
            """
            CREATE TRIGGER count_payment AFTER INSERT ON payments
            BEGIN UPDATE accounts SET balance = balance + 1 WHERE id = new.account; END
            """);

    /** Pando's own tables are left out, and so are the notes, which the reader adds to. */
    private static final String OWN_OBJECTS = " FROM sqlite_schema WHERE tbl_name NOT GLOB 'pando_*'"
            + " AND tbl_name <> 'notes' AND name NOT GLOB 'sqlite_autoindex_*'";

    private DriverTables() {}

    static void create(Connection db) throws SQLException {
        for (String statement : SCHEMA) {
            update(db, statement);
        }
    }

    /** Writes in auto-commit mode, and in transactions. Leaves the connection in auto-commit mode. */
    static void write(Connection db, int round) throws SQLException, InterruptedException {
        update(db, "INSERT INTO accounts VALUES (?, ?, 0), (?, NULL, 0)", round, "account " + round, -1 - round);
        update(db, "INSERT INTO payments (account, value) VALUES (?, CURRENT_TIMESTAMP || random())", -1 - round);
        update(db, "DELETE FROM accounts WHERE id < 0 AND id <> ?", -1 - round); // cascades
        db.setAutoCommit(false);
        pay(db, round);
        db.commit();
        update(db, "DELETE FROM payments");
        db.rollback();
        archiveEvents(db, round);
        db.setAutoCommit(true);
        update(db, "INSERT INTO events VALUES ('after the commit', random())");
        update(db, "UPDATE events_" + round + " SET body = CURRENT_TIMESTAMP");
    }

    /** The clock advances between the statements, so a build that gives each its own time would store other rows. */
    private static void pay(Connection db, int round) throws SQLException, InterruptedException {
        String insert = "INSERT INTO payments (account, value) VALUES (?, ?)";
        select(db, "SELECT balance FROM accounts WHERE id = ?", round);
        for (Object value : List.of(Long.MIN_VALUE, 10.75, "text", StoredData.payload(round))) {
            long startMs = System.currentTimeMillis();
            update(db, insert, round, value);
            StoredData.await("the clock", () -> System.currentTimeMillis() != startMs);
        }
        Savepoint undone = db.setSavepoint();
        update(db, insert, round, "undone");
        db.rollback(undone);
        update(db, "INSERT INTO payments (account, value) VALUES (?, last_insert_rowid())", round);
        update(db, "INSERT INTO payments (account, value) VALUES (?, length(?))", round, "x".repeat(SEGMENT_BYTES));
        update(db, "PRAGMA user_version = " + (round + 1));
    }

    /** Renames a table {@code WITHOUT ROWID}, and reuses its name in the same transaction. */
    private static void archiveEvents(Connection db, int round) throws SQLException {
        update(db, "INSERT INTO events VALUES ('before the rename', randomblob(4))");
        db.commit();
        update(db, "ALTER TABLE events RENAME TO events_" + round);
        update(db, EVENTS);
        update(db, "INSERT INTO events VALUES ('after the rename', random())");
        db.commit();
    }

    /** Commits changes to the writer's tables, and then commits their reversal. */
    static void changeAndChangeBack(Connection db) throws SQLException {
        for (String table : List.of("events", "events_" + RecipeData.LAST_ROUND)) {
            update(db, "INSERT INTO " + table + " VALUES ('of the reader', random())");
            update(db, "DELETE FROM " + table + " WHERE id = 'of the reader'");
        }
        db.setAutoCommit(false);
        for (int change : new int[] {1, -1}) {
            update(db, "UPDATE accounts SET balance = balance + ?", change);
            db.commit();
        }
        db.setAutoCommit(true);
    }

    /** Returns the schema and all rows, one item a line. */
    static List<String> dump(Connection db) throws SQLException {
        List<String> lines = new ArrayList<>();
        lines.add("integrity: " + select(db, "PRAGMA integrity_check"));
        lines.add("version: " + select(db, "PRAGMA user_version"));
        lines.addAll(select(db, "SELECT replace(sql, char(10), ' ')" + OWN_OBJECTS + " ORDER BY name"));
        for (String table : select(db, "SELECT name" + OWN_OBJECTS + " AND type = 'table' ORDER BY name")) {
            String values = select(db, "SELECT name FROM pragma_table_info(?)", table).stream()
                    .map(column -> "quote(" + column + ")")
                    .collect(Collectors.joining(" || ', ' || "));
            select(db, "SELECT " + values + " FROM " + table + " ORDER BY 1")
                    .forEach(row -> lines.add(table + ": " + row));
        }
        return lines;
    }
}
