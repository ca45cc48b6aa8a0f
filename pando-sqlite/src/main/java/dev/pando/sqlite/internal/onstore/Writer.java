package dev.pando.sqlite.internal.onstore;

import dev.pando.CommandRejectedException;
import dev.pando.service.Store;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.connection.Links;
import dev.pando.sqlite.internal.sql.SqlRules;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.sqlite.SQLiteUpdateListener;
import org.sqlite.core.Codes;

/**
 * Runs the commands of an {@code onStore} service on the one connection that writes. Each has a transaction of its own,
 * because only a commit checks deferred constraints, and {@code ON CONFLICT ROLLBACK} undoes a whole transaction. Runs
 * on the state machine thread.
 */
final class Writer {
    /** Gives {@code last_insert_rowid()} and {@code changes()} the same values whenever the connection was opened. */
    private static final String RESET_COUNTERS = "REPLACE INTO pando_local.pando_reset VALUES (0)";

    final Link link;

    private final Functions functions;

    /** The latest use of the connection. */
    private Session session;

    private boolean isInTransaction;

    Writer(Links links, Path file) {
        link = links.openForWriting(file);
        link.configureAsWriter();
        link.run("ATTACH ':memory:' AS pando_local");
        link.run("CREATE TABLE pando_local.pando_reset (id INTEGER PRIMARY KEY)");
        session = newSession(SqlRules.COMMAND, Edition.ORIGINAL);
        functions = new Functions(link, links.openInMemory(), () -> session);
        link.connection.addUpdateListener((change, database, table, rowId) -> checkRowId(change, table, rowId));
        link.onRollback(() -> {
            isInTransaction = false;
            session.setRolledBack(true);
        });
    }

    private void checkRowId(SQLiteUpdateListener.Type change, String table, long rowId) {
        if (rowId == Long.MAX_VALUE && change != SQLiteUpdateListener.Type.DELETE) {
            session.reject(SqlRules.highestRowId(table));
        }
    }

    Session newSession(SqlRules rules, Edition edition) {
        return new Session(link, rules, edition, this::restart);
    }

    <T> T update(Session next, Supplier<RandomGenerator> random, Store.Work<Connection, T> work) throws Exception {
        try {
            T result = beginAndRun(next, random, work);
            commit();
            return result;
        } finally {
            cleanUp();
        }
    }

    /**
     * Runs work whose result is replicated, but which each member may run at other times. It belongs to no log entry,
     * so its edition can never change.
     */
    <T> T inspect(Store.Work<Connection, T> work) throws Exception {
        try {
            return beginAndRun(newSession(SqlRules.COMMAND, Edition.ORIGINAL), Writer::noRandom, work);
        } finally {
            cleanUp();
        }
    }

    private static RandomGenerator noRandom() {
        throw new IllegalStateException("The next deadline must depend only on the state, so it cannot use random().");
    }

    private <T> T beginAndRun(Session next, Supplier<RandomGenerator> random, Store.Work<Connection, T> work)
            throws Exception {
        session = next;
        functions.useRandom(random);
        begin();
        link.run(RESET_COUNTERS);
        return session.run(work);
    }

    private void begin() {
        link.beginWriting();
        isInTransaction = true;
    }

    /** Undoes the running handler's work, and lets it continue. */
    private void restart() {
        link.run("ROLLBACK");
        session.setRolledBack(false);
        begin();
    }

    private void commit() {
        if (session.mayHaveChangedSchema() && link.count("SELECT count(*) FROM sqlite_temp_schema") > 0) {
            throw new CommandRejectedException(SqlRules.TEMPORARY_OBJECT);
        }
        try {
            link.execute("COMMIT");
            isInTransaction = false;
        } catch (SQLException e) {
            if (e.getErrorCode() == Codes.SQLITE_CONSTRAINT) {
                throw new CommandRejectedException(String.valueOf(e.getMessage()));
            }
            throw link.links.failure(e);
        }
    }

    /**
     * A connection keeps statistics that were rolled back or deleted, so it would visit rows in another order than that
     * of a restarted member. It therefore reloads them with the schema.
     */
    private void cleanUp() {
        if (isInTransaction) {
            link.run("ROLLBACK");
        }
        if (session.mayHaveChangedSchema()) {
            link.reloadSchema();
        }
        link.links.requireUnedited(); // a rejection, too, must not follow from edited rows
    }
}
