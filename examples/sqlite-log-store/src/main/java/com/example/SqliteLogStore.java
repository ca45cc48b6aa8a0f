package com.example;

import dev.pando.storage.CustomLogStore;
import dev.pando.storage.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Keeps a member's log in a SQLite database. Use it with {@code options.logStore(SqliteLogStore::open)}. */
public final class SqliteLogStore implements CustomLogStore {
    private static final int SQLITE_FULL = 13;

    private final Connection db;

    private SqliteLogStore(Connection db) {
        this.db = db;
    }

    public static SqliteLogStore open(Path folder) throws IOException {
        try {
            SqliteLogStore store = new SqliteLogStore(DriverManager.getConnection(
                    "jdbc:sqlite:" + folder.resolve("log.db").toUri()));
            try {
                store.execute("PRAGMA locking_mode = EXCLUSIVE"); // no other member can open the database
                store.execute("PRAGMA journal_mode = WAL");
                store.execute("PRAGMA synchronous = FULL"); // with NORMAL, a power failure can undo commits
                store.execute("PRAGMA fullfsync = ON"); // on macOS, a plain fsync leaves data in the drive's cache
                store.execute("CREATE TABLE IF NOT EXISTS entries (idx INTEGER PRIMARY KEY, entry BLOB NOT NULL)");
                store.execute("CREATE TABLE IF NOT EXISTS metadata (id INTEGER PRIMARY KEY, value BLOB NOT NULL)");
                store.syncRecovered();
                return store;
            } catch (SQLException e) {
                store.close();
                throw e;
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    /** A killed process may have left a commit that is only in the page cache. A checkpoint first fsyncs the WAL. */
    private void syncRecovered() throws SQLException {
        try {
            execute("PRAGMA wal_checkpoint");
        } catch (SQLException e) {
            if (e.getErrorCode() != SQLITE_FULL) { // only the copying after that fsync needs space
                throw e;
            }
        }
    }

    @Override
    public byte[] metadata() throws IOException {
        try (Statement select = db.createStatement();
                ResultSet row = select.executeQuery("SELECT value FROM metadata")) {
            return row.next() ? row.getBytes(1) : null;
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void write(Transaction transaction) throws IOException {
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO entries VALUES (?, ?)");
                PreparedStatement replace = db.prepareStatement("REPLACE INTO metadata VALUES (1, ?)")) {
            execute("BEGIN IMMEDIATE");
            execute("DELETE FROM entries WHERE idx <= " + transaction.compactUpTo());
            execute("DELETE FROM entries WHERE idx >= " + transaction.truncateFrom());
            long index = transaction.firstIndex();
            for (byte[] entry : transaction.entries()) {
                insert.setLong(1, index++);
                insert.setBytes(2, entry);
                insert.executeUpdate();
            }
            replace.setBytes(1, transaction.metadata());
            replace.executeUpdate();
            execute("COMMIT");
        } catch (SQLException e) {
            try {
                execute("ROLLBACK");
            } catch (SQLException alreadyRolledBack) { // SQLite may roll back by itself after an error
                e.addSuppressed(alreadyRolledBack);
            }
            throw e.getErrorCode() == SQLITE_FULL ? new DiskFullException(e.getMessage(), e) : new IOException(e);
        }
    }

    @Override
    public List<byte[]> read(long from, long to, int maxBytes) throws IOException {
        try (PreparedStatement select =
                db.prepareStatement("SELECT entry FROM entries WHERE idx BETWEEN ? AND ? ORDER BY idx")) {
            select.setLong(1, from);
            select.setLong(2, to);
            List<byte[]> entries = new ArrayList<>();
            long bytes = 0;
            try (ResultSet rows = select.executeQuery()) {
                while (bytes < maxBytes && rows.next()) {
                    byte[] entry = rows.getBytes(1);
                    entries.add(entry);
                    bytes += entry.length;
                }
            }
            return entries;
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            db.close();
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    void execute(String sql) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.execute(sql);
        }
    }
}
