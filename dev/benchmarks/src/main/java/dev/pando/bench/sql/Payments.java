package dev.pando.bench.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** The JDBC code that runs on Pando and on its rivals. Each call borrows a connection from a pool. Thread-safe. */
public record Payments(DataSource pool) {
    public static final int ACCOUNTS = 100;

    private static final int LEDGER_ROWS = 1_000_000;
    private static final int FETCH_SIZE = 10_000;
    private static final String BALANCE = "SELECT balance FROM accounts WHERE id = ?";

    /**
     * Creates the tables, and the first accounts.
     *
     * @param keyType the type of a key that the database generates
     */
    public void createTables(String keyType) throws SQLException {
        try (Connection db = pool.getConnection();
                Statement sql = db.createStatement()) {
            sql.executeUpdate("CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance BIGINT)");
            sql.executeUpdate("CREATE TABLE payments (id " + keyType + " PRIMARY KEY, account INTEGER)");
            for (int account = 0; account < ACCOUNTS; account++) {
                sql.executeUpdate("INSERT INTO accounts VALUES (" + account + ", 0)");
            }
        }
    }

    /** Reads a balance, writes it back, and inserts a row whose key it reads, as an ORM does. */
    public long pay(int account) throws SQLException {
        return pay(account, "");
    }

    /** @param lockClause makes the read lock its row, if other callers pay into the same account */
    long pay(int account, String lockClause) throws SQLException {
        try (Connection db = pool.getConnection()) {
            db.setAutoCommit(false);
            long balance = numberOf(db, BALANCE + lockClause, account);
            try (PreparedStatement update = db.prepareStatement("UPDATE accounts SET balance = ? WHERE id = ?")) {
                update.setLong(1, balance + 1);
                update.setInt(2, account);
                update.executeUpdate();
            }
            long id = numberOf(db, "INSERT INTO payments (account) VALUES (?) RETURNING id", account);
            db.commit();
            return id;
        }
    }

    long read(int account) throws SQLException {
        try (Connection db = pool.getConnection()) {
            return numberOf(db, BALANCE, account);
        }
    }

    void fillLedger() throws SQLException {
        try (Connection db = pool.getConnection();
                Statement sql = db.createStatement()) {
            sql.executeUpdate("CREATE TABLE ledger (id INTEGER PRIMARY KEY, cents BIGINT, note TEXT)");
            sql.executeUpdate(
                    "INSERT INTO ledger WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < "
                            + LEDGER_ROWS + ") SELECT i, i % 1000, 'a payment with the number ' || i FROM n");
        }
    }

    /** Reads each value of the ledger. PostgreSQL's driver streams only in a transaction with a fetch size. */
    long scanLedger() throws SQLException {
        try (Connection db = pool.getConnection()) {
            db.setReadOnly(true);
            db.setAutoCommit(false);
            long rows = 0;
            long sum = 0;
            try (PreparedStatement query = db.prepareStatement("SELECT id, cents, note FROM ledger")) {
                query.setFetchSize(FETCH_SIZE);
                ResultSet row = query.executeQuery();
                while (row.next()) {
                    rows++;
                    sum += row.getLong(1) + row.getLong(2) + row.getString(3).length();
                }
            }
            db.commit();
            if (rows != LEDGER_ROWS) {
                throw new IllegalStateException("The scan has returned " + rows + " rows.");
            }
            return sum;
        }
    }

    /** Throws unless the balances and the payments both add up to a number. */
    public void requireTotal(long payments) throws SQLException {
        try (Connection db = pool.getConnection()) {
            long balances = numberOf(db, "SELECT sum(balance) FROM accounts WHERE id >= ?", 0);
            long rows = numberOf(db, "SELECT count(*) FROM payments WHERE account >= ?", 0);
            if (balances != payments || rows != payments) {
                throw new IllegalStateException(
                        payments + " payments have left " + rows + " rows, and balances of " + balances + ".");
            }
        }
    }

    private static long numberOf(Connection db, String sql, int parameter) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            statement.setInt(1, parameter);
            try (ResultSet row = statement.executeQuery()) {
                row.next();
                return row.getLong(1);
            }
        }
    }
}
