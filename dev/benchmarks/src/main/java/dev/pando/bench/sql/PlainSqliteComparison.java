package dev.pando.bench.sql;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Shows what the driver costs an application that leaves plain SQLite. Each round times one of the {@link JdbcCalls} on
 * a file, and then on a cluster of one. See {@code dev/benchmarks/plain-sqlite}.
 */
public final class PlainSqliteComparison {
    private static final Pattern ONLY = Pattern.compile(System.getProperty("only", ""));
    private static final int WARM_UP_ROUNDS = Integer.getInteger("warmUp", 3);
    private static final int ROUNDS = Integer.getInteger("rounds", 5);

    private PlainSqliteComparison() {}

    /** @param arguments an empty directory */
    public static void main(String[] arguments) throws SQLException {
        Path directory = Path.of(arguments[0]);
        System.out.printf(Locale.ROOT, "%-44s %10s %10s %7s%n", "Median time in ms", "SQLite", "Pando", "Ratio");
        long startNanos = System.nanoTime();
        try (Connection plain =
                open("jdbc:sqlite:" + directory.resolve("plain.db") + "?journal_mode=WAL&synchronous=FULL")) {
            double plainMs = millisSince(startNanos);
            startNanos = System.nanoTime();
            try (Connection pando = open("jdbc:pando:" + directory.resolve("pando"))) {
                print("the first connection and write", plainMs, millisSince(startNanos));
                compareAll(plain, pando);
            }
        }
    }

    private static Connection open(String url) throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        JdbcCalls.createFirstTable(connection);
        return connection;
    }

    private static void compareAll(Connection plain, Connection pando) throws SQLException {
        JdbcCalls.fill(plain);
        JdbcCalls.fill(pando);
        for (JdbcCalls.Row row : JdbcCalls.ROWS) {
            if (ONLY.matcher(row.name()).find()) {
                compare(row, plain, pando);
            }
        }
    }

    private static void compare(JdbcCalls.Row row, Connection plain, Connection pando) throws SQLException {
        double[] plainMs = new double[WARM_UP_ROUNDS + ROUNDS];
        double[] pandoMs = new double[WARM_UP_ROUNDS + ROUNDS];
        for (int round = 0; round < plainMs.length; round++) {
            plainMs[round] = time(row.calls(), plain);
            pandoMs[round] = time(row.calls(), pando);
        }
        print(row.name(), median(plainMs), median(pandoMs));
    }

    private static double time(JdbcCalls.Calls calls, Connection connection) throws SQLException {
        long startNanos = System.nanoTime();
        calls.run(connection);
        return millisSince(startNanos);
    }

    private static double millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e6;
    }

    private static double median(double[] rounds) {
        return Arrays.stream(rounds).skip(WARM_UP_ROUNDS).sorted().toArray()[ROUNDS / 2];
    }

    private static void print(String name, double plainMs, double pandoMs) {
        System.out.printf(Locale.ROOT, "%-44s %10.1f %10.1f %7.1f%n", name, plainMs, pandoMs, pandoMs / plainMs);
    }
}
