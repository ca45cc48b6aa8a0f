package dev.pando.jdbc.simulation;

import static dev.pando.jdbc.simulation.JournalOracle.require;

import dev.pando.Consistency;
import dev.pando.testkit.world.SeededRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Borrows a connection for a random scenario, disturbs it, and checks its errors. Runs on the callers' threads. */
final class Callers {
    private static final List<Integer> BUSY_TIMEOUTS_MS = List.of(0, 30, 1_000, 3_000, 6_000);
    private static final Set<String> STATES = Set.of("40001", "57014", "08003", "08006", "08007");
    private static final long MAX_DISTURBANCE_NANOS = 30_000_000;
    private static final int MAX_MIGRATIONS = 4;

    private final SeededRandom random;
    private final JournalOracle oracle;
    private final Set<Goal> reached;
    private final Duration lease;
    private final boolean isCalm;
    private boolean hasSchema;
    private int migrations;
    private int payments;
    private long completed;

    Callers(SeededRandom random, JournalOracle oracle, Set<Goal> reached, Duration lease, boolean isCalm) {
        this.random = random;
        this.oracle = oracle;
        this.reached = reached;
        this.lease = lease;
        this.isCalm = isCalm;
    }

    long completed() {
        return completed;
    }

    /** Makes a write that must succeed. */
    void probe(DriverProcess process) throws SQLException {
        try (Connection db = process.connect(Duration.ofSeconds(30), Consistency.LINEARIZABLE);
                Statement sql = db.createStatement()) {
            createSchema(sql);
            new Scenarios(process, sql, random, oracle, reached, lease).writeAlone();
            completed++;
        }
    }

    private void createSchema(Statement sql) throws SQLException {
        if (!hasSchema) {
            for (String definition : Scenarios.SCHEMA) {
                sql.execute(definition);
            }
            hasSchema = true;
        }
    }

    void call(DriverProcess process) throws SQLException {
        Connection db = process.idle.isEmpty() ? tryToConnect(process) : process.idle.remove();
        if (db == null) {
            return;
        }
        Statement sql = db.createStatement();
        Scenarios scenarios = new Scenarios(process, sql, random, oracle, reached, lease);
        boolean migrates = migrations < MAX_MIGRATIONS && random.happens(15);
        boolean abandons = !migrates && random.happens(4);
        sql.setQueryTimeout(!migrates && random.happens(300) ? 1 : 0);
        db.setNetworkTimeout(Runnable::run, !migrates && !isCalm && random.happens(300) ? 700 : 0);
        Disturbance disturbance = new Disturbance(process.threads, sql, scenarios);
        if (!migrates && random.happens(200)) {
            process.threads.schedule(random.skewed(0, MAX_DISTURBANCE_NANOS), disturbance);
        }
        try {
            createSchema(sql);
            if (migrates) {
                migrations++;
                scenarios.migrate(migrations / 3);
            } else if (abandons) {
                scenarios.abandon();
                return;
            } else {
                runOrdinary(scenarios);
            }
            completed++;
        } catch (SQLException e) {
            check(e, scenarios);
        } finally {
            disturbance.end();
        }
        sql.close();
        boolean isClean = scenarios.reset();
        if (isClean) {
            process.idle.add(db);
        }
    }

    /** Returns null if a client finds no member. Even in a calm run, the members may not serve clients yet. */
    private Connection tryToConnect(DriverProcess process) throws SQLException {
        Duration busyTimeout = Duration.ofMillis(random.oneOf(BUSY_TIMEOUTS_MS));
        boolean isClient = random.happens(400);
        try {
            return process.connect(
                    busyTimeout, Consistency.LINEARIZABLE, /* defersLock= */ random.happens(300), isClient);
        } catch (SQLException e) {
            if (isClient && "08001".equals(e.getSQLState())) {
                return null;
            }
            throw e;
        }
    }

    private void runOrdinary(Scenarios scenarios) throws SQLException {
        switch (random.nextInt(14)) {
            case 0, 1 -> scenarios.writeAlone();
            case 2 -> scenarios.readAlone();
            case 3, 4 -> scenarios.onlyRead();
            case 5, 6 -> scenarios.readAfterWrite();
            case 7 -> scenarios.insertDuplicate(Math.max(1, oracle.newOperation() - random.nextInt(1, 5)));
            case 8 -> {
                payments += random.nextInt(2);
                scenarios.pay("payment " + payments);
            }
            case 9 -> scenarios.largeTransaction();
            case 10 -> scenarios.writeThroughTemporaryTable();
            default -> scenarios.transaction();
        }
    }

    private void check(SQLException error, Scenarios scenarios) {
        String state = String.valueOf(error.getSQLState());
        if (state.equals("08001") && scenarios.isOfClient()) { // a migration's second connection
            return;
        }
        boolean hasLostMember = error.getMessage().contains("The connection has ended");
        if (hasLostMember) {
            reached.add(Goal.CLIENT_LOST_ITS_MEMBER);
        }
        require(STATES.contains(state), "ExpectedError", state + " " + error);
        boolean isLostCommit = error.getMessage().contains("is rolled back, but");
        if (state.equals("08007") || state.equals("08003") || isLostCommit || hasLostMember) {
            require(scenarios.isFailedConnectionClosed(), "CleanOrClosed", "the connection is open after " + error);
        }
        boolean reportsOutage = state.equals("08007") || (state.equals("08006") && !isLostCommit);
        boolean isAbortedClient = scenarios.isOfClient() && scenarios.wasAborted(); // it does not await the outcome
        require(
                !isCalm || !reportsOutage || isAbortedClient,
                "NoFalseOutage",
                "a healthy cluster has reported " + error);
        switch (state) {
            case "40001" ->
                reached.add(error.getMessage().contains("migration") ? Goal.MIGRATION_LOST_ITS_LOCK : Goal.CONFLICT);
            case "57014" -> reached.add(Goal.CANCELLED);
            case "08003" -> reached.add(Goal.ABORTED);
            default -> reached.add(isLostCommit ? Goal.ROLLBACK_REPORTED_A_LOST_COMMIT : Goal.OUTAGE);
        }
    }

    /** Interrupts, cancels or aborts a scenario, unless that has ended. */
    private final class Disturbance implements Runnable {
        private final SimulatedThreads threads;
        private final Statement sql;
        private final Scenarios scenarios;
        private final Thread thread = Thread.currentThread();
        private boolean isOver;
        private boolean hasInterrupted;

        Disturbance(SimulatedThreads threads, Statement sql, Scenarios scenarios) {
            this.threads = threads;
            this.sql = sql;
            this.scenarios = scenarios;
        }

        @Override
        public void run() {
            if (isOver) {
                return;
            }
            try {
                switch (random.nextInt(4)) {
                    case 0 -> sql.cancel();
                    case 1 -> scenarios.abort();
                    default -> {
                        hasInterrupted = true;
                        threads.interrupt(thread);
                    }
                }
            } catch (SQLException e) {
                throw new AssertionError("A cancellation or an abort has failed.", e);
            }
        }

        void end() {
            isOver = true;
            require(thread.isInterrupted() == hasInterrupted, "InterruptIsKept", "the interrupt status has changed");
        }
    }
}
