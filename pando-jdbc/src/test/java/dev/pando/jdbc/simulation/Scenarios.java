package dev.pando.jdbc.simulation;

import static dev.pando.jdbc.simulation.JournalOracle.require;

import dev.pando.Consistency;
import dev.pando.jdbc.Payments;
import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.jdbc.simulation.JournalOracle.Read;
import dev.pando.testkit.world.SeededRandom;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The ways in which a simulated caller uses a connection that it has borrowed. Each reports its results to the
 * {@link JournalOracle}, which defines operations, topics and positions. Runs on that caller's simulated thread.
 */
final class Scenarios {
    static final List<String> SCHEMA = List.of(
            "CREATE TABLE IF NOT EXISTS journal (position INTEGER PRIMARY KEY, operation UNIQUE, topic, previous)",
            "CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY)",
            "CREATE TABLE IF NOT EXISTS items (operation, item, data, PRIMARY KEY (operation, item))",
            "CREATE TABLE IF NOT EXISTS account AS SELECT 0 AS cents");

    private static final int TOPICS = 4;
    private static final int MIN_ITEMS = 8;
    private static final int MAX_ITEMS = 60;
    private static final long MAX_THINK_NANOS = 1_000_000;

    private final DriverProcess process;
    private final Connection db;
    private final Statement sql;
    private final SeededRandom random;
    private final JournalOracle oracle;
    private final Set<Goal> reached;
    private final long leaseNanos;
    private boolean hasStalled;
    private boolean wasAborted;
    private boolean wasSecondClosed;

    Scenarios(
            DriverProcess process,
            Statement sql,
            SeededRandom random,
            JournalOracle oracle,
            Set<Goal> reached,
            Duration lease)
            throws SQLException {
        this.process = process;
        this.db = sql.getConnection();
        this.sql = sql;
        this.random = random;
        this.oracle = oracle;
        this.reached = reached;
        this.leaseNanos = lease.toNanos();
    }

    private static String latestOf(int topic) {
        return "SELECT ifnull((SELECT operation FROM journal WHERE topic = " + topic
                + " ORDER BY position DESC LIMIT 1), 0)";
    }

    private static String insert(long operation, int topic, String previous) {
        return "INSERT INTO journal VALUES (NULL, " + operation + ", " + topic + ", (" + previous
                + ")) RETURNING position";
    }

    private static long queryLong(Statement statement, String text) throws SQLException {
        try (ResultSet row = statement.executeQuery(text)) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    /** Pauses briefly, or occasionally for longer than the write lock's lease. */
    private void think() {
        boolean stalls = random.happens(6);
        hasStalled |= stalls;
        process.threads.sleep(stalls ? leaseNanos + random.nextLong(leaseNanos) : random.skewed(0, MAX_THINK_NANOS));
    }

    /** The caller may act on such a read at once, however its transaction ends. */
    private Read readBeforeWrite(int topic) throws SQLException {
        Read read = new Read(topic, queryLong(sql, latestOf(topic)));
        oracle.mustBeStored(read.operation(), "a read before the first write");
        return read;
    }

    private interface Commit {
        /** Returns the position of the operation's row. */
        long run() throws SQLException;
    }

    private void commit(long operation, int topic, Commit commit) throws SQLException {
        oracle.committing(operation);
        try {
            oracle.acknowledged(operation, topic, commit.run());
        } catch (SQLException e) {
            oracle.failed(operation, "08007".equals(e.getSQLState()));
            throw e;
        }
        reached.add(hasStalled ? Goal.COMMITTED_AFTER_A_STALL : Goal.COMMITTED);
        if (process.isClient(db)) {
            reached.add(Goal.COMMITTED_BY_A_CLIENT);
        }
        if (Thread.currentThread().isInterrupted()) {
            reached.add(Goal.COMMITTED_DESPITE_AN_INTERRUPT);
        }
    }

    void writeAlone() throws SQLException {
        long operation = oracle.newOperation();
        int topic = random.nextInt(TOPICS);
        commit(operation, topic, () -> {
            try (ResultSet row = sql.executeQuery(insert(operation, topic, latestOf(topic)))) {
                if (wasAborted) { // the write has succeeded, but its connection is closed
                    return JournalOracle.ANY_POSITION;
                }
                return row.getLong(1);
            }
        });
    }

    void readAlone() throws SQLException {
        int topic = random.nextInt(TOPICS);
        long position = oracle.acknowledgedPosition(topic);
        oracle.mustReach(readBeforeWrite(topic), position);
    }

    private record Written(long operation, long position) {}

    /** Reads, and writes what it has read. */
    private Written readAndWrite(int topic) throws SQLException {
        long operation = oracle.newOperation();
        db.setAutoCommit(false);
        Read read = readBeforeWrite(topic);
        think();
        return new Written(operation, queryLong(sql, insert(operation, topic, Long.toString(read.operation()))));
    }

    void transaction() throws SQLException {
        int topic = random.nextInt(TOPICS);
        Written written = readAndWrite(topic);
        think();
        commit(written.operation, topic, () -> {
            db.commit();
            return written.position;
        });
    }

    /** Commits changes that need several chunks, after it has undone some of them. */
    void largeTransaction() throws SQLException {
        int topic = random.nextInt(TOPICS);
        Written written = readAndWrite(topic);
        int count = random.nextInt(MIN_ITEMS, MAX_ITEMS);
        insertItems(written.operation, 0, count);
        sql.execute("SAVEPOINT undone");
        insertItems(written.operation, count, random.nextInt(count, 2 * count));
        think();
        sql.execute("ROLLBACK TO undone");
        insertItems(written.operation, count, count + 1);
        try (ResultSet row = sql.executeQuery("SELECT group_concat(item || '=' || hex(data), ' ' ORDER BY item)"
                + " FROM items WHERE operation = " + written.operation)) {
            oracle.mustBeWhole(written.operation, row.getString(1));
        }
        long termBefore = process.term();
        try {
            commit(written.operation, topic, () -> {
                db.commit();
                return written.position;
            });
        } catch (SQLException e) {
            reached.add(Goal.STAGED_AND_FAILED);
            throw e;
        }
        reached.add(process.term() == termBefore ? Goal.STAGED : Goal.STAGED_ACROSS_TERMS);
    }

    private void insertItems(long operation, int first, int end) throws SQLException {
        for (int item = first; item < end; item++) {
            sql.execute("INSERT INTO items VALUES (" + operation + ", " + item + ", '" + "x".repeat(100)
                    + "' || hex(randomblob(4)))");
        }
    }

    /** Keeps a write's row in a temporary table too, which must show whether that write was committed. */
    void writeThroughTemporaryTable() throws SQLException {
        long operation = oracle.newOperation();
        int topic = random.nextInt(TOPICS);
        sql.execute("CREATE TEMP TABLE IF NOT EXISTS wanted (operation)");
        sql.execute("DELETE FROM wanted");
        sql.execute("INSERT INTO wanted VALUES (" + operation + ")");
        think();
        db.setAutoCommit(false);
        long position = queryLong(
                sql,
                "INSERT INTO journal SELECT NULL, operation, " + topic + ", (" + latestOf(topic)
                        + ") FROM wanted RETURNING position");
        sql.execute("UPDATE wanted SET operation = -operation");
        think();
        commit(operation, topic, () -> {
            db.commit();
            return position;
        });
        db.setAutoCommit(true);
        long kept = queryLong(sql, "SELECT operation FROM wanted");
        require(wasAborted || kept == -operation, "TemporaryTableIsKept", "it has " + kept + " after " + operation);
        sql.execute("DROP TABLE wanted");
        reached.add(Goal.WROTE_THROUGH_A_TEMPORARY_TABLE);
    }

    /** Leaves a transaction open for ever. */
    void abandon() throws SQLException {
        Written unused = readAndWrite(random.nextInt(TOPICS));
        reached.add(Goal.ABANDONED);
    }

    /** A read after a write may show a pending commit, so the caller acts on it only after the end. */
    void readAfterWrite() throws SQLException {
        db.setAutoCommit(false);
        long position = queryLong(sql, insert(oracle.newOperation(), 0, "0"));
        long before = queryLong(sql, "SELECT operation FROM journal WHERE position = " + (position - 1));
        think();
        if (random.nextBoolean()) {
            db.rollback();
        } else {
            db.close();
        }
        if (!wasAborted) {
            oracle.mustBeStored(before, "a transaction that ended without an error");
        }
    }

    /** Called by the simulation's thread. The transaction then ends without a check of its results. */
    void abort() throws SQLException {
        wasAborted = true;
        try {
            db.abort(Runnable::run);
        } catch (SimulatedThreads.CannotWait e) {
            // The connection is closed, and has only not waited for its member.
        }
    }

    void onlyRead() throws SQLException {
        boolean isReadOnly = random.happens(300);
        db.setReadOnly(isReadOnly);
        db.setAutoCommit(false);
        int first = random.nextInt(TOPICS);
        long position = oracle.acknowledgedPosition(first);
        List<Read> reads = new ArrayList<>(List.of(readBeforeWrite(first)));
        for (int left = random.nextInt(3); left > 0; left--) {
            think();
            reads.add(readBeforeWrite(random.nextInt(TOPICS)));
        }
        boolean commits = random.nextBoolean();
        if (commits) {
            db.commit();
        } else {
            db.rollback();
        }
        if (!wasAborted) {
            oracle.mustBeConsistent(reads);
        }
        if (isReadOnly || commits) {
            oracle.mustReach(reads.get(0), position);
        }
    }

    /** Inserts an operation that may be pending. A violation tells the caller that it is stored. */
    void insertDuplicate(long recent) throws SQLException {
        db.setAutoCommit(false);
        try {
            queryLong(sql, insert(recent, 0, "0"));
        } catch (SQLException e) {
            if ("23505".equals(e.getSQLState())) {
                oracle.mustBeStored(recent, "a violated constraint");
                reached.add(Goal.DUPLICATE_REJECTED);
                return;
            }
            throw e;
        }
    }

    void pay(String payment) throws SQLException {
        Payments.pay(db, payment, 1);
        boolean isRepeated = oracle.paid(payment);
        if (isRepeated) {
            reached.add(Goal.PAYMENT_REPEATED);
        }
    }

    /** Runs a slow migration as Flyway does. It makes its change through a second connection. */
    void migrate(int version) throws SQLException {
        db.setClientInfo(MemberDatabase.KEEP_LOCK, "true");
        db.setAutoCommit(false);
        if (queryLong(sql, latestOf(JournalOracle.HISTORY + version)) != 0) {
            return;
        }
        process.threads.sleep(random.nextLong(2 * leaseNanos));
        try (Connection second =
                        process.connect(Duration.ofSeconds(30), Consistency.LINEARIZABLE, false, process.isClient(db));
                Statement change = second.createStatement()) {
            long operation = oracle.newOperation();
            int topic = JournalOracle.CHANGE + version;
            try {
                commit(operation, topic, () -> queryLong(change, insert(operation, topic, "0")));
            } catch (SQLException e) {
                wasSecondClosed = second.isClosed();
                throw e;
            }
        }
        think();
        long operation = oracle.newOperation();
        int topic = JournalOracle.HISTORY + version;
        long position = queryLong(sql, insert(operation, topic, "0"));
        commit(operation, topic, () -> {
            db.commit();
            return position;
        });
        reached.add(Goal.MIGRATED);
    }

    boolean isOfClient() {
        return process.isClient(db);
    }

    boolean wasAborted() {
        return wasAborted;
    }

    /** Resets the connection as a pool does. Returns false if it is closed. */
    boolean reset() {
        try {
            if (!db.isClosed() && !db.getAutoCommit()) {
                db.rollback();
                db.setAutoCommit(true);
            }
            db.setReadOnly(false);
            db.setClientInfo(MemberDatabase.KEEP_LOCK, "false");
            return !isClosed(); // ending a client's transaction may have run into its network timeout
        } catch (SQLException e) {
            require(
                    e.getSQLState().startsWith("08") && isClosed(),
                    "CleanOrClosed",
                    "a reset has failed, and has left its connection open: " + e);
            return false;
        }
    }

    /** Returns whether the connection on which the scenario failed is closed. */
    boolean isFailedConnectionClosed() {
        return wasSecondClosed || isClosed();
    }

    private boolean isClosed() {
        try {
            return db.isClosed();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }
}
