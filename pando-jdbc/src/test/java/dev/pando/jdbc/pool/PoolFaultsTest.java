package dev.pando.jdbc.pool;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.pando.jdbc.pool.Plan.Fault;
import dev.pando.jdbc.pool.Plan.Work;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends concurrent requests through HikariCP, and interrupts, cancels, aborts and leaks them at random steps. A seed
 * fixes each request's {@link Plan}, but not the order of the threads. {@link Contract} says what must hold.
 * {@code -Dpando.seed=N -Dpando.seeds=COUNT} chooses other seeds.
 */
@Tag("slow")
@Tag("real-clock")
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads the open descriptors from /proc")
final class PoolFaultsTest {
    private static final int FIRST_SEED = Integer.getInteger("pando.seed", 0);
    private static final int SEEDS = Integer.getInteger("pando.seeds", 2);

    private static final int CALLERS = 6;
    private static final int REQUESTS_PER_CALLER = 30;

    /** The total size of all pools. A caller has at most one abandoned connection besides that of its request. */
    private static final int CONNECTIONS = 2 * CALLERS;

    /** Replaces a request's id in the rows that are written after the faults. */
    private static final int LATER_WRITES = -1;

    /** With this timeout, many requests give up waiting for the write lock. */
    private static final int SHORT_BUSY_TIMEOUT_MS = 10;

    /** Each SQLite connection has one write-ahead log open. A member keeps 16 idle readers, and a few of its own. */
    private static final int MAX_CONNECTIONS_OF_IDLE_MEMBER = 20;

    @TempDir
    Path dir;

    private final List<HikariDataSource> pools = new ArrayList<>();
    private final List<Request> requests = new ArrayList<>();

    enum Threads {
        PLATFORM,
        VIRTUAL;

        ThreadFactory factory() {
            return this == PLATFORM ? Thread::new : Thread.ofVirtual().factory();
        }
    }

    static List<Arguments> cases() {
        List<Arguments> cases = new ArrayList<>();
        for (Database database : Database.values()) {
            for (Threads threads : Threads.values()) {
                for (int seed : Sweep.seeds(SEEDS, /* sampledCount= */ 1)) {
                    for (boolean autoCommit : List.of(true, false)) {
                        cases.add(Arguments.of(database, autoCommit, threads, FIRST_SEED + seed));
                    }
                }
            }
        }
        return cases;
    }

    @ParameterizedTest(name = "{0}, auto-commit {1}, {2} threads, seed {3}")
    @MethodSource("cases")
    void disturbedRequestsStoreExactlyWhatWasAcknowledgedAndLeakNothing(
            Database database, boolean autoCommit, Threads threads, int seed) throws Exception {
        Contract contract = new Contract(database);
        List<String> urls = database.start(dir);
        try {
            run(urls.get(0), Request.SCHEMA);
            // Plain SQLite has no lease, so a request must give up waiting for an abandoned transaction.
            boolean waitsForLock = database.isDriver() && seed % 2 == 0;
            for (String url : urls) {
                int busyTimeoutMs = waitsForLock ? RealClock.TIMEOUT_MS : SHORT_BUSY_TIMEOUT_MS;
                pools.add(newPool(url, autoCommit, busyTimeoutMs, CONNECTIONS / urls.size()));
            }

            runCallers(database, threads.factory(), new Random(seed));
            requests.forEach(contract::checkCalls);
            for (HikariDataSource pool : pools) {
                writeThroughEachConnection(pool);
            }
            pools.forEach(HikariDataSource::close);

            assertThat(openFiles())
                    .filteredOn(file -> file.endsWith("-wal"))
                    .as("the SQLite connections that outlive the pools")
                    .hasSizeLessThanOrEqualTo(database.isDriver() ? urls.size() * MAX_CONNECTIONS_OF_IDLE_MEMBER : 0);
            for (String url : urls) {
                checkRows(url, contract);
            }
        } finally {
            pools.forEach(HikariDataSource::close);
            database.stop(dir);
        }
        assertThat(openFiles()).as("the files that outlive the database").isEmpty();
    }

    private static HikariDataSource newPool(String url, boolean autoCommit, int busyTimeoutMs, int size) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url + "&busy_timeout=" + busyTimeoutMs);
        config.setAutoCommit(autoCommit);
        config.setMaximumPoolSize(size);
        config.setConnectionTimeout(RealClock.TIMEOUT_MS);
        return new HikariDataSource(config);
    }

    private void runCallers(Database database, ThreadFactory threads, Random random) throws Exception {
        List<Callable<Void>> callers = new ArrayList<>();
        for (int caller = 0; caller < CALLERS; caller++) {
            List<Request> own = new ArrayList<>();
            while (own.size() < REQUESTS_PER_CALLER) {
                Plan plan = Plan.random(requests.size() + own.size(), random);
                own.add(new Request(plan, database, pools.get(caller % pools.size())));
            }
            requests.addAll(own);
            callers.add(() -> runInTurn(own, threads));
        }
        ExecutorService executor = Executors.newFixedThreadPool(CALLERS);
        try {
            for (Future<Void> caller : executor.invokeAll(callers)) {
                caller.get();
            }
        } finally {
            executor.shutdownNow();
        }
    }

    /** An abandoned connection stays open throughout the caller's next request. */
    private static Void runInTurn(List<Request> own, ThreadFactory threads) throws Exception {
        List<Request> abandoning = new ArrayList<>();
        for (Request request : own) {
            request.run(threads);
            abandoning.forEach(Request::reclaim);
            abandoning.clear();
            if (request.plan.fault() == Fault.ABANDON) {
                abandoning.add(request);
            }
        }
        abandoning.forEach(Request::reclaim);
        return null;
    }

    /** A connection that a fault has left in a transaction would lose this write, or block the next one. */
    private void writeThroughEachConnection(HikariDataSource pool) throws SQLException {
        List<Connection> all = new ArrayList<>();
        while (all.size() < pool.getMaximumPoolSize()) {
            all.add(pool.getConnection());
        }
        for (Connection db : all) {
            try (db;
                    Statement sql = db.createStatement()) {
                sql.execute("PRAGMA busy_timeout = " + RealClock.TIMEOUT_MS);
                sql.execute("INSERT INTO entries VALUES (" + LATER_WRITES + ", 0)");
                if (!pool.isAutoCommit()) {
                    db.commit();
                }
            }
        }
    }

    private void checkRows(String url, Contract contract) throws SQLException {
        Map<Integer, List<Integer>> parts = new HashMap<>();
        long total;
        try (Connection db = DriverManager.getConnection(url);
                Statement sql = db.createStatement()) {
            ResultSet rows = sql.executeQuery("SELECT request, part FROM entries ORDER BY part");
            while (rows.next()) {
                parts.computeIfAbsent(rows.getInt(1), id -> new ArrayList<>()).add(rows.getInt(2));
            }
            ResultSet counter = sql.executeQuery("SELECT total FROM counter");
            counter.next();
            total = counter.getLong(1);
        }
        for (Request request : requests) {
            contract.checkRows(request, parts.getOrDefault(request.plan.id(), List.of()));
        }
        assertThat(parts.get(LATER_WRITES)).as("the writes after the faults").hasSize(CONNECTIONS);
        assertThat(requests)
                .filteredOn(request -> request.plan.work() == Work.TRANSACTION && parts.containsKey(request.plan.id()))
                .as("the transactions that have each increased the total")
                .hasSize((int) total);
    }

    private static void run(String url, List<String> statements) throws SQLException {
        try (Connection db = DriverManager.getConnection(url);
                Statement sql = db.createStatement()) {
            for (String statement : statements) {
                sql.execute(statement);
            }
        }
    }

    /** Returns the path of each descriptor that is open on a file of this test. */
    private List<String> openFiles() throws IOException {
        String prefix = dir.toRealPath().toString();
        List<String> files = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    files.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException closed) {
                    // Another thread has closed it since the listing.
                }
            }
        }
        return files.stream().filter(file -> file.startsWith(prefix)).toList();
    }
}
