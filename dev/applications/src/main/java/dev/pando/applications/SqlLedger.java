package dev.pando.applications;

import dev.pando.Cancellation;
import dev.pando.CommandContext;
import dev.pando.ConcurrentQueryable;
import dev.pando.FileStateMachine;
import dev.pando.MachineContext;
import dev.pando.QueryType;
import dev.pando.applications.Request.Audit;
import dev.pando.applications.Result.Totals;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The ledger in an embedded SQL database. Commands and plain queries share one connection, with a transaction for each
 * batch. A concurrent query or a checkpoint pins the state in a transaction on a connection of its own.
 */
final class SqlLedger
        implements FileStateMachine<Request, Result>,
                ConcurrentQueryable<Audit, Totals>,
                Rules.Postings,
                AutoCloseable {
    /** What differs between the databases. */
    interface Dialect {
        /** Opens the database in a directory. The connection's transactions must each see a fixed state. */
        Connection connect(Path directory) throws SQLException;

        /** Returns a table expression whose column {@code x} counts from 1 to {@code last}. */
        String series(int last);

        /** Copies the state that a connection's transaction sees to a new database in a directory. */
        void copy(Connection source, Path directory) throws SQLException;
    }

    private final Dialect dialect;
    private final Path directory;
    private final Rules rules;
    private final Connection db;

    /** The connection of the latest checkpoint, whose task Pando may skip. */
    private @Nullable Connection checkpointSource;

    private SqlLedger(Dialect dialect, MachineContext context, Rules rules) {
        this.dialect = dialect;
        this.directory = context.directory();
        this.rules = rules;
        try {
            db = dialect.connect(directory);
            context.closeIfFactoryFails(db);
            createSchema(db);
            db.setAutoCommit(false);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static Application application(Dialect dialect) {
        return Application.inDirectory(TextCodecs.TYPES, (context, rules) -> new SqlLedger(dialect, context, rules));
    }

    static void createSchema(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS postings (log_index BIGINT PRIMARY KEY, account VARCHAR,"
                    + " amount BIGINT, balance BIGINT, at_ms BIGINT, note VARCHAR)");
            statement.execute("CREATE INDEX IF NOT EXISTS latest ON postings (account, log_index DESC)");
        }
    }

    @Override
    public Result apply(CommandContext context, Request command) {
        return rules.apply(context, command, this);
    }

    @Override
    public Optional<Posting> last(String account) {
        String sql = "SELECT * FROM postings WHERE account = ? ORDER BY account, log_index DESC LIMIT 1";
        try (PreparedStatement select = db.prepareStatement(sql)) {
            select.setString(1, account);
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? Optional.of(posting(row)) : Optional.empty();
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static Posting posting(ResultSet row) throws SQLException {
        Instant at = Instant.ofEpochMilli(row.getLong(5));
        return new Posting(row.getLong(1), row.getString(2), row.getLong(3), row.getLong(4), at, row.getString(6));
    }

    @Override
    public void add(Posting posting) {
        try {
            insert(db, posting);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    static void insert(Connection connection, Posting posting) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO postings VALUES (?, ?, ?, ?, ?, ?)")) {
            insert.setLong(1, posting.index());
            insert.setString(2, posting.account());
            insert.setLong(3, posting.amount());
            insert.setLong(4, posting.balance());
            insert.setLong(5, posting.at().toEpochMilli());
            insert.setString(6, posting.note());
            insert.executeUpdate();
        }
    }

    @Override
    public void endBatch() {
        try {
            db.commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public Result query(Request query) {
        try {
            return scan((Audit) query, db);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public QueryType<Audit, Totals> queryType() {
        return TextCodecs.AUDITS;
    }

    @Override
    public Read<Totals> beginRead(Audit audit) {
        Connection pinned = pin();
        return new Read<>() {
            @Override
            public Totals run() throws SQLException {
                return scan(audit, pinned);
            }

            @Override
            public void close() {
                try {
                    pinned.close();
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }
        };
    }

    /** Runs all passes as one statement, so that only {@link Statement#cancel} can end the query early. */
    private Totals scan(Audit audit, Connection connection) throws SQLException {
        String sql = "SELECT x, account, amount, note FROM " + dialect.series(audit.passes())
                + " LEFT JOIN postings ON account >= ? AND account < ?";
        try (Tally tally = new Tally(audit, rules.work());
                PreparedStatement select = connection.prepareStatement(sql)) {
            select.setString(1, audit.prefix());
            select.setString(2, audit.prefix() + "~");
            Cancellation.current().onCancel(select::cancel);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    tally.enter(rows.getInt(1));
                    String account = rows.getString(2);
                    if (account != null) {
                        tally.add(account, rows.getLong(3), rows.getString(4));
                    }
                }
            }
            return tally.totals();
        }
    }

    @Override
    public Callable<Set<Path>> checkpoint(Path empty) {
        Connection pinned = pin();
        checkpointSource = pinned;
        return () -> {
            try (pinned) {
                rules.work().onSnapshot();
                dialect.copy(pinned, empty);
            }
            return Set.of();
        };
    }

    /** Returns a new connection whose transaction has read the current state, and therefore keeps seeing it. */
    private Connection pin() {
        try {
            Connection connection = dialect.connect(directory);
            connection.setAutoCommit(false);
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT log_index FROM postings LIMIT 1")) {
                rows.next();
            }
            return connection;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() throws SQLException {
        try (db) {
            if (checkpointSource != null) {
                checkpointSource.close();
            }
        }
    }
}
