package dev.pando.bench.service;

import dev.pando.Consistency;
import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import dev.pando.bench.load.ClosedLoop;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.Sqlite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/**
 * Measures what a transactional service adds to SQLite. The arguments are a scratch directory and the parts to run; the
 * script {@code transactional-sql} passes them.
 */
public final class TransactionalSqlBenchmark {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int ROUNDS = Integer.getInteger("rounds", 9);
    private static final int WARM_UP_SECONDS = Integer.getInteger("warmUp", 15);
    private static final int TURN_SECONDS = 5;
    private static final String NUMBERS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT %d) ";
    private static final String SCHEMA = "CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT);"
            + " CREATE TABLE counts (id INTEGER PRIMARY KEY, n, name); CREATE TABLE sessions (expires TEXT);";
    private static final String DOCUMENTS = "CREATE VIRTUAL TABLE docs USING fts5(body)";
    private static final String SESSIONS = NUMBERS.formatted(200_000)
            + "INSERT INTO sessions SELECT datetime(4000000000 + 61 * i, 'unixepoch') FROM n";
    private static final String FULL_TEXT = "20,000 batched inserts into FTS5";

    record Insert(String text) implements Command<Integer> {}

    /** Returns the nanoseconds that the work took in the handler. */
    record Run(String work) implements Command<Long> {}

    record Last() implements Query<Long> {}

    private static final Service SERVICE = Service.named("sql")
            .command("insert", Insert.class)
            .command("run", Run.class)
            .query("last", Last.class);

    private TransactionalSqlBenchmark() {}

    public static void main(String[] args) throws Exception {
        Path scratch = Path.of(args[0]);
        for (String part : List.of(args).subList(1, args.length)) {
            switch (part) {
                case "writes" -> writes(scratch);
                case "handlers" -> handlers(scratch);
                case "restart" -> restarts(scratch);
                case "resume" -> resume(scratch);
                default -> throw new IllegalArgumentException("The parts are writes, handlers and restart.");
            }
        }
    }

    private static RaftOptions options(Sqlite database) {
        return SERVICE.transactional(database)
                .handlerTimeout(TIMEOUT)
                .onCommand(Insert.class, TransactionalSqlBenchmark::insert)
                .onCommand(Run.class, (db, run) -> timed(db, run.work()))
                .onQuery(
                        Last.class,
                        (db, last) -> db.createStatement()
                                .executeQuery("SELECT max(id) FROM notes")
                                .getLong(1))
                .register(Raft.options().appendTimeout(TIMEOUT).maxEntryBytes(2 << 20));
    }

    private static int insert(Connection db, Insert insert) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement("INSERT INTO notes (text) VALUES (?)")) {
            statement.setString(1, insert.text());
            return statement.executeUpdate();
        }
    }

    private static long timed(Connection db, String work) throws SQLException {
        long startNanos = System.nanoTime();
        if (work.equals(FULL_TEXT)) {
            insertDocuments(db);
        } else {
            try (Statement statement = db.createStatement()) {
                statement.execute(work);
            }
        }
        return System.nanoTime() - startNanos;
    }

    private static void insertDocuments(Connection db) throws SQLException {
        db.setAutoCommit(false);
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO docs VALUES (?)")) {
            for (int i = 0; i < 20_000; i++) {
                insert.setString(1, "note " + i + " on topic" + i % 100);
                insert.addBatch();
            }
            insert.executeBatch();
        }
        db.setAutoCommit(true);
    }

    private static void writes(Path scratch) throws Exception {
        try (ThreeMembers members = new ThreeMembers(scratch, options(Sqlite.schema(SCHEMA)))) {
            ServiceClient service = SERVICE.of(members.leader());
            Callable<Integer> insert = () -> service.submit(new Insert("x".repeat(100)));
            ClosedLoop.onThreads(64, WARM_UP_SECONDS, insert);
            print("Inserts a second, 64 callers", median(3, () -> ClosedLoop.onThreads(64, TURN_SECONDS, insert)));
            ClosedLoop.onThreads(1, TURN_SECONDS, insert);
            print("Inserts a second, 1 caller", median(3, () -> ClosedLoop.onThreads(1, TURN_SECONDS, insert)));
            service.submit(new Run(NUMBERS.formatted(100_000) + "INSERT INTO counts SELECT i, i, 'name ' || i FROM n"));
            Run update = new Run("UPDATE counts SET n = n + 1");
            print("An update of 100,000 rows, ms", median(3 * ROUNDS, () -> millisOf(() -> service.submit(update))));
        }
    }

    private static void handlers(Path scratch) throws Exception {
        Path directory = Files.createTempDirectory(scratch, "handlers-");
        try (Member member = options(Sqlite.schema(SCHEMA))
                        .dataDir(directory.resolve("member"))
                        .start("127.0.0.1:0");
                Connection plain = DriverManager.getConnection(
                        "jdbc:sqlite:" + directory.resolve("plain.db") + "?journal_mode=WAL&synchronous=OFF")) {
            plain.createStatement().executeUpdate(SCHEMA + DOCUMENTS + ";" + SESSIONS);
            SERVICE.of(member).submit(new Run(SESSIONS));
            SERVICE.of(member).submit(new Run(DOCUMENTS));
            for (String work : List.of(
                    "DELETE FROM sessions WHERE datetime(expires) < datetime('now')",
                    "SELECT count(*) FROM sessions WHERE julianday(expires) < julianday('now')",
                    FULL_TEXT)) {
                double inHandler = median(ROUNDS, () -> SERVICE.of(member).submit(new Run(work)) / 1e6);
                double onDriver = median(ROUNDS, () -> timed(plain, work) / 1e6);
                System.out.printf(
                        Locale.ROOT,
                        "%s: %.0f ms in a handler, %.0f ms on the plain driver, ratio %.1f%n",
                        work,
                        inHandler,
                        onDriver,
                        inHandler / onDriver);
            }
        }
    }

    private static Sqlite withMigration() {
        return Sqlite.schema(SCHEMA)
                .migration(1, "UPDATE notes SET text = lower(text); CREATE INDEX i ON notes (substr(text, 1, 9))");
    }

    /** Fills a database, migrates it, and measures the next start in a new JVM. */
    private static void restarts(Path scratch) throws Exception {
        for (int megabytes : List.of(1, 1_000)) {
            Path directory = Files.createTempDirectory(scratch, "restart-");
            String fill = NUMBERS.formatted(1_000 * Math.min(megabytes, 50))
                    + "INSERT INTO notes (text) SELECT printf('%.990c', 'X') || i FROM n";
            try (Member member =
                    options(Sqlite.schema(SCHEMA)).dataDir(directory).start("127.0.0.1:0")) {
                for (int filled = 0; filled < megabytes; filled += 50) {
                    SERVICE.of(member).submit(new Run(fill));
                }
            }
            Member migrating = options(withMigration()).dataDir(directory).resume("127.0.0.1:0");
            SERVICE.of(migrating).submit(new Insert("after the migration"));
            print(
                    "A clean stop after a migration of " + megabytes + " MB, ms",
                    millisOf(Executors.callable(migrating::close)));
            print("The next start until its first response, ms", startInNewJvm(directory));
        }
    }

    private static double startInNewJvm(Path directory) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String main = TransactionalSqlBenchmark.class.getName();
        ProcessBuilder child = new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), main, directory.toString(), "resume");
        child.redirectError(ProcessBuilder.Redirect.DISCARD);
        return millisOf(() -> {
            int exitCode = child.start().waitFor();
            if (exitCode != 0) {
                throw new IllegalStateException("The member did not restart.");
            }
            return exitCode;
        });
    }

    private static void resume(Path directory) {
        Member member = options(withMigration()).dataDir(directory).resume("127.0.0.1:0");
        long lastId = SERVICE.of(member).read(new Last(), Consistency.LINEARIZABLE, TIMEOUT);
        Runtime.getRuntime().halt(lastId > 0 ? 0 : 1);
    }

    private static double millisOf(Callable<?> work) throws Exception {
        long startNanos = System.nanoTime();
        work.call();
        return (System.nanoTime() - startNanos) / 1e6;
    }

    private static double median(int rounds, Callable<Double> round) throws Exception {
        double[] results = new double[rounds];
        for (int i = 0; i < rounds; i++) {
            results[i] = round.call();
        }
        Arrays.sort(results);
        return results[rounds / 2];
    }

    private static void print(String label, double value) {
        System.out.printf(Locale.ROOT, "%s: %,.0f%n", label, value);
    }
}
