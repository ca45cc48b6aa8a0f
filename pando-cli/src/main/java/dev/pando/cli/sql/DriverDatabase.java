package dev.pando.cli.sql;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.Consistency;
import dev.pando.cli.support.CommandException;
import dev.pando.jdbc.internal.member.DriverUrl;
import dev.pando.jdbc.internal.member.RemoteDatabase;
import dev.pando.sqlite.internal.connection.NativeLibrary;
import dev.pando.sqlite.internal.sql.Control;
import dev.pando.sqlite.internal.sql.SqlText;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JDBC driver's database, through a client's connection. If that connection ends, the running statement fails, and
 * the next one opens a new connection. No statement is ever retried.
 */
final class DriverDatabase implements Database {
    private static final Logger log = LoggerFactory.getLogger(DriverDatabase.class);

    /** Only carries options. The addresses are those of {@link #remote}, because a URL cannot have {@code :PORT}. */
    private static final String ANY_URL = DriverUrl.PREFIX + "//localhost";

    private static final Set<String> CHANGES_ROWS = Set.of("INSERT", "REPLACE", "UPDATE", "DELETE", "WITH");

    private final RemoteDatabase remote;
    private final DriverUrl url;
    private final boolean mayWrite;
    private final Cancellation cancellation;

    /** Null from the end of a connection until the next statement. */
    private @Nullable Connection connection;

    private Transaction transaction = Transaction.NONE;

    /** @throws CommandException if no member accepts the connection */
    DriverDatabase(RemoteDatabase remote, boolean mayWrite, Consistency consistency, Cancellation cancellation) {
        NativeLibrary.require();
        String options = "?mode=" + (mayWrite ? "rw" : "ro") + "&consistency=" + consistency.name();
        this.remote = remote;
        this.url = DriverUrl.parse(ANY_URL + options, new Properties());
        this.mayWrite = mayWrite;
        this.cancellation = cancellation;
        try {
            this.connection = remote.connect(url);
        } catch (SQLException e) {
            throw SqlErrors.of(e, mayWrite);
        }
    }

    @Override
    public void run(String statement, long maxRows, ResultPrinter printer) {
        List<String> tokens = SqlText.statements(statement).getFirst();
        String verb = tokens.getFirst();
        Control control = Control.of(tokens);
        if (transaction == Transaction.FAILED) {
            endFailedTransaction(control);
            return;
        }
        if (verb.equals("BEGIN") || verb.equals("SAVEPOINT")) {
            transaction = Transaction.OPEN; // if this statement fails, the following ones must not commit alone
        }
        try {
            execute(statement, verb, maxRows, printer);
        } catch (SQLException e) {
            if (SqlErrors.endsConnection(e)) {
                close();
            } else if (transaction == Transaction.OPEN && SqlErrors.mayFailTransaction(e)) {
                rollBack();
            }
            boolean isEndedByUser = control == Control.COMMIT || control == Control.ROLLBACK;
            noteEnd(isEndedByUser || SqlErrors.isUnknownOutcome(e) ? Transaction.NONE : Transaction.FAILED);
            throw SqlErrors.of(e, mayWrite);
        }
        if (control == Control.COMMIT || control == Control.ROLLBACK) {
            transaction = Transaction.NONE;
        } else if (verb.equals("RELEASE")) {
            noteEnd(Transaction.NONE);
        }
    }

    private void execute(String statement, String verb, long maxRows, ResultPrinter printer) throws SQLException {
        if (connection == null) {
            connection = remote.connect(url);
        }
        try (Statement running = connection.createStatement()) {
            cancellation.stopWith(() -> cancel(running));
            boolean hasRows = running.execute(statement);
            if (hasRows) {
                print(running.getResultSet(), maxRows, printer);
            } else if (CHANGES_ROWS.contains(verb)) {
                printer.changed(running.getLargeUpdateCount());
            }
        } finally {
            cancellation.stopNothing();
        }
    }

    private void endFailedTransaction(Control control) {
        if (control != Control.ROLLBACK && control != Control.COMMIT) {
            throw new CommandException(
                    "The transaction has failed, so this statement was not run. Enter ROLLBACK; first.");
        }
        transaction = Transaction.NONE;
        if (control == Control.COMMIT) {
            throw new CommandException("The transaction has failed earlier, so nothing was committed.");
        }
    }

    private void print(ResultSet rows, long maxRows, ResultPrinter printer) throws SQLException {
        ResultSetMetaData metadata = rows.getMetaData();
        List<String> columns = new ArrayList<>();
        for (int column = 1; column <= metadata.getColumnCount(); column++) {
            columns.add(metadata.getColumnLabel(column));
        }
        boolean hasRow = rows.next(); // a query that fails at once prints nothing
        printer.begin(columns);
        for (long count = 0; hasRow && count < maxRows; count++) {
            List<JsonNode> cells = new ArrayList<>(columns.size());
            for (int column = 1; column <= columns.size(); column++) {
                cells.add(Cells.of(rows.getObject(column)));
            }
            printer.row(cells);
            hasRow = rows.next();
        }
        printer.end(/* hasMore= */ hasRow);
    }

    private void rollBack() {
        if (connection == null || !isInTransaction()) {
            return;
        }
        try (Statement rollback = connection.createStatement()) {
            rollback.execute("ROLLBACK");
        } catch (SQLException e) {
            log.debug("The rollback has failed, so the connection is closed.", e);
            close();
        }
    }

    /** Changes to a state if the connection no longer has the user's transaction. */
    private void noteEnd(Transaction next) {
        if (transaction == Transaction.OPEN && !isInTransaction()) {
            transaction = next;
        }
    }

    /** JDBC does not report a transaction that SQL has begun. An empty transaction takes no lock and changes nothing. */
    private boolean isInTransaction() {
        if (connection == null) {
            return false;
        }
        try (Statement probe = connection.createStatement()) {
            probe.execute("BEGIN");
            probe.execute("ROLLBACK");
            return false;
        } catch (SQLException e) {
            return true; // if the connection has ended instead, the next statement reports that
        }
    }

    private static void cancel(Statement running) {
        try {
            running.cancel();
        } catch (SQLException e) {
            log.debug("The statement has already ended.", e);
        }
    }

    @Override
    public Transaction transaction() {
        return transaction;
    }

    @Override
    public long maxRows() {
        return Long.MAX_VALUE;
    }

    @Override
    public long defaultRows() {
        return maxRows();
    }

    @Override
    public void close() {
        if (connection == null) {
            return;
        }
        try {
            connection.close();
        } catch (SQLException e) {
            log.debug("The member rolls back by itself.", e);
        }
        connection = null;
    }
}
