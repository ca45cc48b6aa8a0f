package dev.pando.bench.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the requests of {@link LargeCommits} on the JDBC URL in its argument, and responds to each with one line. Exits
 * when the input ends, or a call fails.
 */
public final class LargeProcess {
    private static final long READ_PAUSE_MS = 10;

    private final AtomicLong slowestReadNanos = new AtomicLong();
    private final AtomicLong mostLiveBytes = new AtomicLong();
    private final String url;

    private LargeProcess(String url) {
        this.url = url;
    }

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            System.out.println("failed: " + failure);
            Runtime.getRuntime().halt(1);
        });
        LargeProcess process = new LargeProcess(args[0]);
        try (Connection db = DriverManager.getConnection(args[0])) {
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            System.out.println("ready");
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                System.out.println(process.handle(db, line));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    /** Responds with the request's duration in milliseconds, unless it asks for the report. */
    private String handle(Connection db, String request) throws SQLException {
        String[] words = request.split(" ", -1);
        long startNanos = System.nanoTime();
        switch (words[0]) {
            case "report" -> {
                return TimeUnit.NANOSECONDS.toMillis(slowestReadNanos.getAndSet(0)) + " " + mostLiveBytes.getAndSet(0);
            }
            case "watch" -> Thread.ofPlatform().start(this::watch);
            case "import" -> importRows(db, Integer.parseInt(words[1]), Integer.parseInt(words[2]));
            default -> {
                try (Statement statement = db.createStatement()) {
                    statement.execute(request);
                }
            }
        }
        return Long.toString(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    }

    private static void importRows(Connection db, int rows, int blobBytes) throws SQLException {
        SplittableRandom random = new SplittableRandom(rows);
        byte[] blob = new byte[blobBytes];
        db.setAutoCommit(false);
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO customers VALUES (?, ?, ?)")) {
            for (int row = 0; row < rows; row++) {
                random.nextBytes(blob);
                insert.setString(1, "Customer number " + random.nextInt());
                insert.setString(2, "customer" + row + "@example.org");
                insert.setBytes(3, blob);
                insert.executeUpdate();
            }
        }
        db.commit();
        db.setAutoCommit(true);
    }

    /** Keeps reading another table, and checking the connection. */
    private void watch() {
        try (Connection db = DriverManager.getConnection(url);
                PreparedStatement read = db.prepareStatement("SELECT name FROM users")) {
            while (db.isValid(0)) {
                long startNanos = System.nanoTime();
                read.executeQuery().close();
                slowestReadNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
                mostLiveBytes.accumulateAndGet(liveBytes(), Math::max);
                Thread.sleep(READ_PAUSE_MS);
            }
        } catch (SQLException | InterruptedException e) {
            throw new IllegalStateException("A read has failed: " + e, e);
        }
        throw new IllegalStateException("The connection has failed its health check.");
    }

    /** Returns the heap that was in use after the latest garbage collections. */
    private static long liveBytes() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }
}
