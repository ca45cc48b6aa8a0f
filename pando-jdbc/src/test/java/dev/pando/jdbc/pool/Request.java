package dev.pando.jdbc.pool;

import com.zaxxer.hikari.HikariDataSource;
import dev.pando.jdbc.pool.Plan.Fault;
import dev.pando.jdbc.pool.Plan.Step;
import dev.pando.testsupport.RealClock;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Runs the steps of a {@link Plan} on a thread of its own. After a failure, it rolls back and returns its connection,
 * as a transaction manager does. The thread that calls {@link #run} injects the fault.
 */
final class Request {
    static final List<String> SCHEMA = List.of(
            "CREATE TABLE entries (request INTEGER, part INTEGER)",
            "CREATE TABLE counter AS SELECT 0 AS total",
            "CREATE TABLE digits AS VALUES (1), (2), (3)");

    private static final String INSERT = """
        WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?3)
        INSERT INTO entries SELECT ?1, ?2 FROM n WHERE i = ?3""";
    private static final int SLOW_INSERT_ROWS = 5_000;

    final Plan plan;

    /** The failure that ended the request, and then any failures of its clean-up. */
    final List<Failure> failures = new ArrayList<>();

    private final Database database;
    private final HikariDataSource pool;
    private final Injection injection;
    private final List<Statement> statements = new ArrayList<>();

    /** The pool's proxy; null until it is borrowed. */
    private Connection db;

    /** The driver's connection behind {@link #db}. */
    private Connection physical;

    private PreparedStatement insert;
    private boolean isAutoCommit;
    private long total;
    private Progress progress = Progress.UNCOMMITTED;
    private boolean hasLostInterrupt;

    /** The statement that a cancellation goes to; null before the first, and once they are closed. */
    private volatile Statement latest;

    enum Progress {
        UNCOMMITTED,
        /** The call that commits has begun, and has not returned. */
        COMMITTING,
        ACKNOWLEDGED
    }

    /** @param isClosed whether the driver's connection was closed afterwards */
    record Failure(Step step, SQLException cause, boolean isClosed) {}

    Request(Plan plan, Database database, HikariDataSource pool) {
        this.plan = plan;
        this.database = database;
        this.pool = pool;
        this.isAutoCommit = pool.isAutoCommit();
        this.injection = new Injection(plan);
    }

    /** Returns once the request has ended. */
    void run(ThreadFactory threads) throws Exception {
        FutureTask<Void> task = new FutureTask<>(this::runSteps, null);
        Thread thread = threads.newThread(task);
        thread.start();
        injection.inject(thread, () -> injectFault(thread));
        task.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private void injectFault(Thread thread) throws SQLException {
        Statement running = latest;
        if (plan.fault() == Fault.INTERRUPT) {
            thread.interrupt();
        } else if (plan.fault() == Fault.ABORT) {
            physical.abort(Runnable::run);
        } else if (running != null) {
            cancel(running);
        }
    }

    /** JDBC lets {@code cancel} fail on a statement that has been closed meanwhile. */
    private static void cancel(Statement statement) throws SQLException {
        try {
            statement.cancel();
        } catch (SQLException e) {
            if (!statement.isClosed()) {
                throw e;
            }
        }
    }

    private void runSteps() {
        try {
            List<Step> steps = plan.work().steps;
            for (int position = 0; position < steps.size() && failures.isEmpty(); position++) {
                Step step = steps.get(position);
                if (position != plan.faultyStep() || plan.fault() == Fault.NONE) {
                    attempt(step);
                } else if (plan.fault().isInjected()) {
                    injection.around(() -> attempt(step));
                } else {
                    leak();
                    return;
                }
            }
            if (!failures.isEmpty() && db != null) {
                cleanUp();
            }
            hasLostInterrupt = plan.fault() == Fault.INTERRUPT
                    && injection.hasHappened()
                    && !Thread.currentThread().isInterrupted();
        } finally {
            injection.skip();
        }
    }

    private void leak() {
        if (plan.fault() == Fault.RETURN_UNCLEAN) {
            attempt(Step.RETURN);
        }
    }

    private void cleanUp() {
        attempt(Step.CLOSE_STATEMENTS);
        attempt(Step.ROLL_BACK);
        attempt(Step.RETURN);
    }

    /** Closes the connection if the request has abandoned it, as a detector of leaks would from another thread. */
    void reclaim() {
        if (db != null) {
            attempt(Step.RETURN);
        }
    }

    private void attempt(Step step) {
        try {
            take(step);
        } catch (SQLException e) {
            failures.add(new Failure(step, e, isPhysicallyClosed()));
        }
    }

    private boolean isPhysicallyClosed() {
        try {
            return physical != null && physical.isClosed();
        } catch (SQLException e) {
            throw new AssertionError("isClosed must not fail.", e);
        }
    }

    private void take(Step step) throws SQLException {
        switch (step) {
            case BORROW -> {
                db = pool.getConnection();
                physical = db.unwrap(Connection.class);
            }
            case BEGIN -> {
                db.setAutoCommit(false);
                isAutoCommit = false;
            }
            case READ_TOTAL -> {
                try (ResultSet row = prepare("SELECT total FROM counter").executeQuery()) {
                    row.next();
                    total = row.getLong(1);
                }
            }
            case OPEN_RESULT -> prepare("SELECT * FROM digits").executeQuery().next();
            case PREPARE_INSERT -> insert = prepare(INSERT);
            case INSERT -> insert();
            case INSERT_BATCH -> {
                for (int part = 1; part < plan.work().rows; part++) {
                    bind(part, 1);
                    insert.addBatch();
                }
                insert.executeBatch();
            }
            case WRITE_TOTAL ->
                prepare("UPDATE counter SET total = " + (total + 1)).executeUpdate();
            case CLOSE_STATEMENTS -> {
                latest = null;
                for (Statement statement : statements) {
                    statement.close();
                }
            }
            case COMMIT -> commit();
            case ROLL_BACK -> rollBack();
            case RETURN -> giveBack();
        }
    }

    private PreparedStatement prepare(String sql) throws SQLException {
        PreparedStatement statement = db.prepareStatement(sql);
        statements.add(statement);
        latest = statement;
        return statement;
    }

    private void bind(int part, int slowRows) throws SQLException {
        insert.setInt(1, plan.id());
        insert.setInt(2, part);
        insert.setInt(3, slowRows);
    }

    private void insert() throws SQLException {
        bind(0, SLOW_INSERT_ROWS);
        if (isAutoCommit) {
            progress = Progress.COMMITTING;
            insert.executeUpdate();
            progress = Progress.ACKNOWLEDGED;
        } else {
            insert.executeUpdate();
        }
    }

    private void commit() throws SQLException {
        if (!isAutoCommit) {
            progress = Progress.COMMITTING;
            db.commit();
            progress = Progress.ACKNOWLEDGED;
        }
    }

    /** The pool's proxy rejects every call once it has seen a failure of class 08. */
    private void rollBack() throws SQLException {
        if (!db.isClosed() && !isAutoCommit) {
            db.rollback();
        }
    }

    /**
     * A cancelled write makes SQLite roll back by itself. Plain sqlite-jdbc does not notice that, and would commit each
     * statement of the next borrower. The driver needs no such care.
     */
    private void giveBack() throws SQLException {
        if (!database.isDriver() && plan.fault() == Fault.CANCEL) {
            pool.evictConnection(db);
        } else {
            db.close();
        }
    }

    Progress progress() {
        return progress;
    }

    /** Returns the position of the step that commits the request's rows. */
    int committingStep() {
        boolean isAutoCommitted = pool.isAutoCommit() && plan.work() == Plan.Work.INSERT;
        return plan.work().steps.indexOf(isAutoCommitted ? Step.INSERT : Step.COMMIT);
    }

    boolean wasDisturbed() {
        return injection.hasHappened();
    }

    boolean hasLostInterrupt() {
        return hasLostInterrupt;
    }

    @Override
    public String toString() {
        return plan + " at " + plan.work().steps.get(plan.faultyStep()) + ": " + progress + ", " + failures;
    }
}
