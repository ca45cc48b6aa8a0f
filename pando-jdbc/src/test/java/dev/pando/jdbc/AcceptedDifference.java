package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Lists where Pando's driver differs from plain sqlite-jdbc on purpose, in the order of the manual. Each constant says
 * how {@link RandomCalls} gets past its difference. Any other difference fails the comparison.
 */
enum AcceptedDifference {
    /** See {@link #endAfter} and {@link #beforeSetAutoCommit}. No call is cancelled. */
    FAILURE_ENDS_TRANSACTION("A failed commit rolls its transaction back"),

    /** See {@link #resumeAfter}. */
    ROLLBACK_BY_STATEMENT("If `OR ROLLBACK` or `RAISE(ROLLBACK)` undoes earlier writes"),

    /** No script begins a transaction, and savepoints are set in SQL. */
    TRANSACTION_BEHIND_A_POOL("A script that begins a transaction in auto-commit mode"),

    /** Each result is read at once, and no query fails after its first row. */
    BUFFERED_QUERY("After a transaction's first write"),

    /** No transaction is idle. */
    IDLE_SNAPSHOT("A transaction loses its read snapshot"),

    /** No disk is full. */
    FULL_DISK("While the leader's disk is"),

    /**
     * No call reads such a pragma, and {@code data_version} is read only around a write that matches a row. See also
     * {@link #equalizeCacheSizes}.
     */
    PRAGMAS_OF_THE_FILE("Pragmas about the file");

    /** The first words of the manual's item. */
    final String opening;

    AcceptedDifference(String opening) {
        this.opening = opening;
    }

    /** Only the plain driver's connections to one database in memory share that setting. */
    static void equalizeCacheSizes(Connection first, Connection second) throws SQLException {
        rows(first, "PRAGMA cache_size = -2000");
        rows(second, "PRAGMA cache_size = -2000");
    }

    /** Returns the statement that ends a transaction. After outdated reads, only the plain driver could commit it. */
    static String endAfter(String outcome) {
        return outcome.contains("SQLITE_BUSY_SNAPSHOT") ? "ROLLBACK" : "COMMIT";
    }

    /** Avoids a switch that a deferred constraint fails, after which only the plain driver reports auto-commit mode. */
    static void beforeSetAutoCommit(Connection db, boolean isOn) throws SQLException {
        if (isOn && !db.getAutoCommit()) {
            String commit = Outcomes.of(() -> rows(db, "COMMIT"));
            if (commit.contains("SQLITE_CONSTRAINT")) {
                db.rollback();
            } else if (commit.isEmpty()) {
                rows(db, "BEGIN");
            }
        }
    }

    /**
     * Gives both drivers an open transaction after a statement may have rolled it back. Only Pando's driver begins the
     * next one, and it may demand a call of {@code rollback()}.
     */
    static void resumeAfter(String outcome, Connection db) throws SQLException {
        boolean mayHaveRolledBack = outcome.contains("OR ROLLBACK") || outcome.contains("(five)");
        if (!mayHaveRolledBack || !outcome.contains("SQLITE_CONSTRAINT") || db.getAutoCommit()) {
            return;
        }
        String _ = Outcomes.of(() -> rows(db, "BEGIN")); // fails if a transaction is open
        String read = Outcomes.of(() -> rows(db, "SELECT count(*) FROM p"));
        if (read.contains("call rollback()")) {
            db.rollback();
        }
    }
}
