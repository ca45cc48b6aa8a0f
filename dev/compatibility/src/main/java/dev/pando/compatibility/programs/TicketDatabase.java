package dev.pando.compatibility.programs;

import static dev.pando.compatibility.programs.Sql.prepare;
import static dev.pando.compatibility.programs.Sql.select;
import static dev.pando.compatibility.programs.Sql.update;

import dev.pando.service.Handlers;
import dev.pando.service.Service;
import dev.pando.sqlite.Sqlite;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Keeps tickets in SQLite. Its statements and migrations use random numbers, the clock and parameters of each type.
 * Every build must get the same result when it replays them from an <i>effect</i>, a command's replicated changes.
 */
final class TicketDatabase implements TicketStore<Connection, Connection> {
    /** An effect holds at most 60 KiB of a migration, so a migration that writes this many bytes needs two. */
    private static final int LARGE_MIGRATION_BYTES = 64 << 10;

    private static final String SCHEMA = """
        CREATE TABLE tickets (name TEXT PRIMARY KEY, serial BLOB, issued TEXT DEFAULT CURRENT_TIMESTAMP,
            lot INTEGER, price REAL, holder TEXT, text BLOB);
        CREATE TABLE deadlines (due_ms INTEGER, name TEXT, number INTEGER, excluded_process TEXT);
        CREATE TABLE expiries (name TEXT PRIMARY KEY, count INTEGER);
        CREATE TABLE migrations (version INTEGER, data BLOB);
        """;

    private static final String TICKET_LINES = """
        SELECT name || ': ' || json_array(rowid, hex(serial), issued, lot, price, holder, length(text)) FROM tickets
        """;

    private final int lastMigration;

    TicketDatabase(int lastMigration) {
        this.lastMigration = lastMigration;
    }

    /** Returns how the line of {@link #schema} starts once this migration has run. */
    static String schemaAfter(int migration) {
        return "schema: version " + migration + " ";
    }

    @Override
    public Handlers<Connection, Connection> handlers(Service service) {
        return service.transactional(database()).onDue(TicketDatabase::nextDeadline, TicketDatabase::expire);
    }

    /** The odd migrations are scripts, and the even ones are Java. */
    private Sqlite database() {
        Sqlite database = Sqlite.schema(SCHEMA);
        for (int version = 1; version <= lastMigration; version++) {
            database = version % 2 == 1
                    ? database.migration(version, script(version))
                    : database.migration(version, largeMigration(version));
        }
        return database;
    }

    private static String script(int version) {
        return "ALTER TABLE tickets ADD COLUMN added_" + version + " TEXT; INSERT INTO migrations VALUES (" + version
                + ", randomblob(8));";
    }

    private static Sqlite.Migration largeMigration(int version) {
        return db -> {
            byte[] data = new byte[LARGE_MIGRATION_BYTES];
            ThreadLocalRandom.current().nextBytes(data);
            update(db, "INSERT INTO migrations VALUES (?, ?)", version, data);
        };
    }

    private static Optional<Instant> nextDeadline(Connection db) throws SQLException {
        String earliest = "SELECT due_ms FROM deadlines WHERE excluded_process <> ? ORDER BY due_ms LIMIT 1";
        return select(db, earliest, TicketService.PROCESS).stream()
                .map(dueMs -> Instant.ofEpochMilli(Long.parseLong(dueMs)))
                .findFirst();
    }

    /** Expires one deadline, so that several that are due together have an effect each. */
    private static void expire(Connection db, Instant now) throws SQLException {
        String removeEarliest = """
            DELETE FROM deadlines WHERE rowid =
                (SELECT rowid FROM deadlines WHERE excluded_process <> ? AND due_ms <= ? ORDER BY due_ms LIMIT 1)
            RETURNING name
            """;
        for (String name : select(db, removeEarliest, TicketService.PROCESS, now.toEpochMilli())) {
            update(db, "INSERT INTO expiries VALUES (?, 1) ON CONFLICT (name) DO UPDATE SET count = count + 1", name);
        }
    }

    @Override
    public String issue(Connection db, String name, String text) throws SQLException {
        String insert = """
            REPLACE INTO tickets (name, serial, lot, price, holder, text)
            VALUES (?, randomblob(8), random(), ?, nullif(last_insert_rowid(), 0), ?)
            """;
        update(db, insert, name, 1.5, text.getBytes(StandardCharsets.UTF_8));
        return select(db, TICKET_LINES + " WHERE name = ?", name).get(0);
    }

    @Override
    public void revoke(Connection db, String name) throws SQLException {
        update(db, "DELETE FROM tickets WHERE name = ?", name);
    }

    @Override
    public void schedule(Connection db, Deadline deadline) throws SQLException {
        update(
                db,
                "INSERT INTO deadlines VALUES (?, ?, ?, ?)",
                deadline.due().toEpochMilli(),
                deadline.name(),
                deadline.number(),
                deadline.excludedProcess());
    }

    @Override
    public String schema(Connection db) throws SQLException {
        String runs = "SELECT version || '/' || length(data) || '/' || hex(substr(data, -8)) FROM migrations";
        List<String> columns = select(db, "SELECT name FROM pragma_table_info('tickets')");
        return schemaAfter(Sqlite.version(db)) + select(db, runs) + " " + columns;
    }

    @Override
    public List<String> dump(Connection db) throws SQLException {
        List<String> lines = new ArrayList<>(select(db, TICKET_LINES));
        lines.add(schema(db));
        try (PreparedStatement select = prepare(db, "SELECT name, due_ms FROM deadlines");
                ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                lines.add(TicketService.pendingLine(rows.getString(1), Instant.ofEpochMilli(rows.getLong(2))));
            }
        }
        try (PreparedStatement select = prepare(db, "SELECT name, count FROM expiries");
                ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                lines.add(TicketService.expiredLine(rows.getString(1), rows.getInt(2)));
            }
        }
        return lines;
    }
}
