package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.Member;
import dev.pando.NotDoneException;
import dev.pando.OverloadedException;
import dev.pando.PandoClient;
import dev.pando.Raft;
import dev.pando.jdbc.SqlService.Read;
import dev.pando.jdbc.SqlService.Run;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds declared commands and deadlines to a database that only the driver has used so far. */
@Tag("real-clock")
@Tag("slow")
final class DeclaredCommandsTest {
    // SQL states
    private static final String CANNOT_CONNECT = "08001";

    private static final Run DOUBLE = new Run("UPDATE t SET v = v * 2 RETURNING v");

    private String url;
    private Member member;
    private ServiceClient service;
    private Connection db;

    @BeforeEach
    void start(@TempDir Path dir) throws SQLException {
        url = "jdbc:pando:" + dir + "?lease=10m&foreign_keys=true&found=true&listen=127.0.0.1:0";
        try (Connection first = DriverManager.getConnection(url)) {
            rows(
                    first,
                    "CREATE TABLE t (id INTEGER PRIMARY KEY, v)",
                    "CREATE TABLE due (id REFERENCES t)",
                    "INSERT INTO t VALUES (1, 1)");
        }
        PandoDriver.stop(url);
        member = PandoDriver.start(
                url,
                SqlService.handlers(url)
                        .onDue(
                                state -> rows(state, "SELECT * FROM due").isEmpty()
                                        ? Optional.empty()
                                        : Optional.of(Instant.EPOCH),
                                (state, now) -> rows(state, "DELETE FROM due", "UPDATE t SET v = -v"))
                        .register(Raft.options()));
        service = SqlService.SERVICE.of(member);
        db = DriverManager.getConnection(url);
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        PandoDriver.stop(url);
    }

    @Test
    void commandWaitsForAnOpenTransactionButAQueryDoesNot() throws Exception {
        try (PandoClient remote = PandoClient.connect(member.self().address())) {
            for (ServiceClient caller :
                    List.of(service, SqlService.SERVICE.of(remote).withKey("once"))) {
                rows(db, "UPDATE t SET v = 1", "BEGIN", "SELECT v FROM t", "UPDATE t SET v = 5");
                Future<String> command = elsewhere(() -> caller.submit(DOUBLE));
                Sql.awaitWaiter(member, db);

                assertThat(caller.read(new Read("SELECT v FROM t"))).isEqualTo("1");
                rows(db, "COMMIT");
                assertThat(command.get()).isEqualTo("10");
            }
        }
    }

    @Test
    void waitingCommandsKeepTheOrderOfTheirThread() throws Exception {
        rows(db, "BEGIN", "UPDATE t SET v = 0");
        List<CompletableFuture<String>> results = new ArrayList<>();
        Run increment = new Run("UPDATE t SET v = v + 1 RETURNING v");
        results.add(service.submitAsync(increment));
        Sql.awaitWaiter(member, db);
        Future<String> commit = elsewhere(() -> rows(db, "COMMIT"));
        for (int i = 0; i < 300; i++) {
            results.add(service.submitAsync(increment));
        }

        assertThat(service.submit(increment)).isEqualTo("302"); // after 1 + 300 asynchronous increments
        assertThat(results)
                .map(CompletableFuture::join)
                .isEqualTo(IntStream.rangeClosed(1, 301)
                        .mapToObj(Integer::toString)
                        .toList());
        commit.get();
    }

    @Test
    void commandThatTimesOutWhileItWaitsNeverRuns() throws SQLException {
        rows(db, "BEGIN", "UPDATE t SET v = 3");

        assertThatThrownBy(() -> service.submit(DOUBLE, Duration.ofSeconds(1))).isInstanceOf(NotDoneException.class);

        assertThat(rows(db, "COMMIT", "UPDATE t SET v = v + 1", "SELECT v FROM t"))
                .isEqualTo("4");
    }

    @Test
    void deadlineThatATransactionAddsWaitsForTheNextTransaction() throws Exception {
        db.setClientInfo("pando.keep-lock", "true");
        rows(db, "INSERT INTO due VALUES (1)", "BEGIN", "SELECT v FROM t");
        Sql.awaitWaiter(member, db);
        rows(db, "UPDATE t SET v = 7", "COMMIT");
        db.setClientInfo("pando.keep-lock", "false");

        assertThat(service.await(new Read("SELECT v FROM t"), v -> v.startsWith("-")))
                .isEqualTo("-7");
    }

    @Test
    void deadlineThatATransactionAddsRunsWithoutAFurtherCall() throws SQLException {
        rows(db, "INSERT INTO due VALUES (1)");

        assertThat(service.await(new Read("SELECT v FROM t"), v -> v.startsWith("-")))
                .isEqualTo("-1");
    }

    @Test
    void commandsKeepTheUrlsForeignKeysBesideAConnectionWithout() throws Exception {
        rows(db, "PRAGMA foreign_keys = OFF");
        Future<String> writes = elsewhere(() -> {
            for (int i = 0; i < 100; i++) {
                rows(db, "UPDATE t SET v = v + 1");
            }
            return rows(db, "SELECT v FROM t");
        });

        while (!writes.isDone()) {
            assertThatThrownBy(() -> service.submit(new Run("INSERT INTO due VALUES (9)")))
                    .isInstanceOf(CommandRejectedException.class)
                    .hasMessageContaining("FOREIGN KEY");
        }
        assertThat(writes.get()).isEqualTo("101");
    }

    @Test
    void handlerThatUsesTheDriversConnectionFailsAtOnce() {
        PandoDriver.stop(url);
        Member restarted = PandoDriver.start(
                url,
                SqlService.SERVICE
                        .transactional(PandoDriver.database(url))
                        .onCommand(Run.class, (unused, run) -> rows(db, run.sql()))
                        .onQuery(Read.class, (state, read) -> "")
                        .register(Raft.options()));

        assertThatThrownBy(() -> SqlService.SERVICE.of(restarted).submit(DOUBLE))
                .hasMessageContaining("A handler cannot use a connection of the driver");
    }

    /** The statement holds the writing connection until it is cancelled. */
    @Test
    void queriesAndTheSearchForDeadlinesDoNotWaitForARunningStatement() throws Exception {
        try (Statement endless = db.createStatement()) {
            rows(db, "BEGIN", "UPDATE t SET v = 2");
            Future<Boolean> running = elsewhere(() -> endless.execute(
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n"));

            for (int i = 0; i < 200; i++) {
                service.submit(new DriverService.Unlock("another"), Duration.ofSeconds(20));
                assertThat(service.read(new Read("SELECT v FROM t"))).isEqualTo("1");
            }

            assertThat(running).isNotDone();
            endless.cancel();
            Sql.failsWith(Sql.CANCELLED, running);
        }
    }

    @Test
    void tooManyWaitingCommandsOfAThreadAreRejected() throws Exception {
        rows(db, "BEGIN", "UPDATE t SET v = 2");
        Run large = new Run("SELECT 1 -- " + "x".repeat(500_000));

        List<CompletableFuture<String>> results =
                Stream.generate(() -> service.submitAsync(large)).limit(80).toList();
        rows(db, "COMMIT");

        assertThatThrownBy(results.get(79)::join).hasCauseInstanceOf(OverloadedException.class);
        assertThat(results.get(50).get()).isEqualTo("1");
    }

    @Test
    void mistakesInTheSetupNameTheirRemedy(@TempDir Path other) {
        assertThatThrownBy(() -> Service.named("shop").transactional(PandoDriver.database(url)))
                .hasMessageContaining("PandoDriver.service()");
        assertThatThrownBy(() -> PandoDriver.start(url, Raft.options())).hasMessageContaining("already running");
        assertThatThrownBy(() ->
                        PandoDriver.start("jdbc:pando:" + other, Raft.options().dataDir(Path.of("else"))))
                .hasMessageContaining("use the same directory");

        PandoDriver.stop(url);

        failsWith(CANNOT_CONNECT, () -> DriverManager.getConnection(url));
    }

    @Test
    void thousandsOfWaitingCallersEachTakeEffectOnce() throws Exception {
        rows(db, "BEGIN", "UPDATE t SET v = 0");
        List<Future<String>> callers = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            callers.add(elsewhere(() -> service.submit(new Run("UPDATE t SET v = v + 1"), Duration.ofMinutes(5))));
            callers.add(elsewhere(() -> {
                try (Connection own = DriverManager.getConnection(url + "&busy_timeout=300000")) {
                    return rows(own, "UPDATE t SET v = v + 1");
                }
            }));
        }
        rows(db, "COMMIT");
        for (Future<String> caller : callers) {
            caller.get();
        }

        assertThat(rows(db, "SELECT v FROM t")).isEqualTo("2000");
    }
}
