package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.CANCELLED;
import static dev.pando.jdbc.Sql.CONNECTION_FAILURE;
import static dev.pando.jdbc.Sql.SERIALIZATION_FAILURE;
import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static dev.pando.jdbc.Sql.untilItWaits;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.Member;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.internal.changes.Changes;
import dev.pando.sqlite.internal.changes.Inputs;
import dev.pando.sqlite.internal.changes.SqlCode;
import dev.pando.sqlite.internal.changes.Write;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks transactions that build on a <i>pending</i> commit, which the leader has not yet accepted or rejected. A
 * member starts its next transaction without waiting for that decision. A closed {@link Gate} delays the decision.
 */
@Tag("real-clock")
@Tag("extended")
final class PendingCommitsTest {
    private static final String READ = "SELECT v FROM t";

    /** Subtracting this from -1 gives the smallest integer, whose {@code abs()} fails with an overflow. */
    private static final long MAX_INTEGER = Long.MAX_VALUE;

    private final Gate gate = new Gate("only");
    private final List<Connection> opened = new ArrayList<>();

    @TempDir
    Path directory;

    private String url;
    private Member member;
    private ServiceClient service;
    private Connection first;

    @BeforeEach
    void start() throws SQLException {
        url = "jdbc:pando:" + directory + "?lease=10m";
        member = PandoDriver.start(url, gate.register(SqlService.options(url)));
        service = SqlService.SERVICE.of(member);
        first = connect("");
    }

    private Connection connect(String parameters) throws SQLException {
        Connection connection = DriverManager.getConnection(url + parameters);
        opened.add(connection);
        return connection;
    }

    @AfterEach
    void stop() throws SQLException {
        gate.open();
        for (Connection connection : opened.reversed()) { // the first may be waiting for a later one's lock
            connection.close();
        }
        PandoDriver.stop(url);
    }

    /**
     * Leaves a commit pending that changes the value from 1 to 2, while the next transaction has begun.
     *
     * @param isRejected whether a command sets the value to 7 before that commit, as after a lost lock
     */
    private Future<String> commitBefore(Connection next, boolean isRejected) throws Exception {
        rows(first, "CREATE TABLE t (v)", "INSERT INTO t VALUES (1)", "BEGIN", READ, "UPDATE t SET v = 2");
        String owner = service.read(new DriverService.Holder());
        Future<String> begun = untilItWaits(() -> rows(next, "BEGIN IMMEDIATE"));
        gate.close(member);
        if (isRejected) {
            CompletableFuture<?> unused = service.submitAsync(new DriverService.Unlock(owner));
            unused = service.submitAsync(new SqlService.Run("UPDATE t SET v = 7"));
        }
        Future<String> commit = elsewhere(() -> rows(first, "COMMIT"));
        begun.get();
        return commit;
    }

    private static void failsWithConflict(Future<?> call) {
        failsWith(SERIALIZATION_FAILURE, call);
    }

    @Test
    void nextTransactionBuildsOnAPendingCommitThatNoReaderSees() throws Exception {
        Connection next = connect("");
        Connection local = connect("&consistency=local");
        Future<String> pending = commitBefore(next, /* isRejected= */ false);

        assertThat(rows(next, "UPDATE t SET v = v * 10", READ)).isEqualTo("20");
        Future<String> second = untilItWaits(() -> rows(next, "COMMIT"));
        assertThat(rows(local, READ)).isEqualTo("1");
        assertThat(List.of(pending, second)).noneMatch(Future::isDone);

        gate.open();
        pending.get();
        second.get();
        assertThat(rows(local, READ)).isEqualTo("20");
    }

    /** After the command, the database has as many commits as the second transaction expects. */
    @Test
    void commitThatBuildsOnARejectedOneFails() throws Exception {
        Connection next = connect("");
        Future<String> pending = commitBefore(next, /* isRejected= */ true);
        assertThat(rows(next, "UPDATE t SET v = v * 10", READ)).isEqualTo("20");
        Future<String> second = untilItWaits(() -> rows(next, "COMMIT"));

        gate.open();

        failsWithConflict(pending);
        failsWithConflict(second);
        assertThat(rows(first, READ)).isEqualTo("7");
    }

    @ParameterizedTest
    @CsvSource({"false,2", "true,7"})
    void readOfAPendingChangeWaitsForItsDecision(boolean isRejected, String value) throws Exception {
        Connection next = connect("");
        Future<String> unused = commitBefore(next, isRejected);

        Future<String> read = untilItWaits(() -> rows(next, READ));
        assertThat(read).isNotDone();
        gate.open();

        assertThat(read.get()).isEqualTo(value);
        rows(next, "ROLLBACK");
    }

    @Test
    void readThatNoPendingCommitChangesNeitherWaitsNorFailsWithIt() throws Exception {
        Connection next = connect("");
        Future<String> pending = commitBefore(next, /* isRejected= */ true);

        assertThat(rows(next, "SELECT count(*) FROM t")).isEqualTo("1");
        rows(next, "ROLLBACK");

        gate.open();
        failsWithConflict(pending);
    }

    @Test
    void statementThatFailsOnlyOnALostCommitSucceeds() throws Exception {
        Connection next = connect("");
        Future<String> unused = commitBefore(next, /* isRejected= */ true);

        // Overflows only if v is 2, the value of the rejected commit.
        String write = "UPDATE t SET v = iif(v = 2, abs(v - 3 - " + MAX_INTEGER + "), v + 1) RETURNING v";
        Future<String> result = untilItWaits(() -> rows(next, write));
        gate.open();

        assertThat(result.get()).isEqualTo("8");
        rows(next, "ROLLBACK");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollbackOrCloseAfterALostCommitWasSeenFailsAndCloses(boolean closes) throws Exception {
        Connection next = connect("");
        Future<String> pending = commitBefore(next, /* isRejected= */ true);
        assertThat(rows(next, "UPDATE t SET v = v * 10", READ)).isEqualTo("20");

        Future<Boolean> ended = untilItWaits(() -> {
            if (closes) {
                next.close();
            } else {
                rows(next, "ROLLBACK");
            }
            return true;
        });
        gate.open();

        failsWith(CONNECTION_FAILURE, ended);
        failsWithConflict(pending);
        assertThat(next.isClosed()).isTrue();
    }

    @Test
    void rollbackAfterAnInterruptedStatementStillReportsALostCommit() throws Exception {
        Connection next = connect("");
        Future<String> pending = commitBefore(next, /* isRejected= */ true);
        assertThat(rows(next, "UPDATE t SET v = v * 10", READ)).isEqualTo("20");
        Thread.currentThread().interrupt();
        failsWith(CANCELLED, () -> rows(next, "UPDATE t SET v = abs(v - 21 - " + MAX_INTEGER + ")"));
        assertThat(Thread.interrupted()).isTrue();

        Future<String> ended = untilItWaits(() -> rows(next, "ROLLBACK"));
        gate.open();

        failsWith(CONNECTION_FAILURE, ended);
        failsWithConflict(pending);
    }

    @Test
    void interruptedRollbackWaitsForThePendingCommitAndSucceeds() throws Exception {
        Connection next = connect("");
        Future<String> pending = commitBefore(next, /* isRejected= */ false);
        rows(next, "UPDATE t SET v = v * 10");

        Future<Boolean> isStillInterrupted = untilItWaits(() -> {
            Thread.currentThread().interrupt();
            rows(next, "ROLLBACK");
            return Thread.interrupted();
        });
        gate.open();

        assertThat(isStillInterrupted.get()).isTrue();
        pending.get();
        assertThat(rows(next, READ)).isEqualTo("2");
    }

    @Test
    void transactionNeverMixesARejectedCommitWithALaterState() throws Exception {
        Connection next = connect("");
        Future<String> pending = commitBefore(next, /* isRejected= */ true);
        assertThat(rows(next, "SELECT v < 5 FROM t")).isEqualTo("1");

        gate.open();
        service.await(new SqlService.Read(READ), "7"::equals);

        failsWith(SERIALIZATION_FAILURE, () -> rows(next, READ));
        failsWithConflict(pending);
    }

    @Test
    void slowStatementDoesNotDelayTheCommitBeneathIt() throws Exception {
        Connection next = connect("");
        Future<String> pending = commitBefore(next, /* isRejected= */ false);
        try (Statement endless = next.createStatement()) {
            Future<Boolean> running = untilItWaits(() -> endless.execute(
                    "WITH RECURSIVE n(i) AS (SELECT v FROM t UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n"));

            gate.open();
            pending.get();

            assertThat(running).isNotDone();
            endless.cancel();
            assertThatThrownBy(running::get).hasCauseInstanceOf(SQLException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 7"})
    void largeResultShowsOnlyTheDecidedState(boolean isRejected, String value) throws Exception {
        Connection next = connect("");
        Future<String> unused = commitBefore(next, isRejected);
        String sql = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 30)"
                + " SELECT iif(i < 30, hex(zeroblob(50000)), v) FROM n, t";
        Future<String> read = untilItWaits(() -> rows(next, sql));

        gate.open();

        assertThat(read.get()).hasSize(29 * 100_001 + 1).endsWith(" " + value);
    }

    @Test
    void transactionWithOtherForeignKeysWaitsForThePendingCommit() throws Exception {
        Connection next = connect("&foreign_keys=true");
        Future<String> pending = commitBefore(next, /* isRejected= */ false);
        Future<String> second = untilItWaits(() -> rows(next, "UPDATE t SET v = v * 10", "COMMIT", READ));

        gate.open();

        pending.get();
        assertThat(second.get()).isEqualTo("20");
    }

    @Test
    void waitForAPendingCommitEndsAtTheTimeoutForTheLock() throws Exception {
        Connection next = connect("&foreign_keys=true&busy_timeout=8000");
        Future<String> pending = commitBefore(next, /* isRejected= */ false);

        failsWith(SERIALIZATION_FAILURE, () -> rows(next, "PRAGMA busy_timeout = 20", READ));
        rows(next, "ROLLBACK");
        gate.open();
        pending.get();
    }

    @Test
    void concurrentCallersNeedNoRetry() throws Exception {
        rows(first, "CREATE TABLE t (v)", "INSERT INTO t VALUES (0)");
        List<Future<Boolean>> callers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            Connection db = connect("");
            callers.add(elsewhere(() -> {
                for (int round = 0; round < 250; round++) {
                    long value = Long.parseLong(rows(db, "BEGIN", READ));
                    rows(db, "UPDATE t SET v = " + (value + 1), "COMMIT");
                }
                return true;
            }));
        }
        for (Future<Boolean> caller : callers) {
            caller.get();
        }

        assertThat(rows(first, READ)).isEqualTo("2000"); // 8 callers times 250 rounds
    }

    @Test
    void loneWriterPaysForOneCommitAndReleasesTheLockWhenIdle() throws SQLException {
        rows(first, "CREATE TABLE t (v)", "INSERT INTO t VALUES (1)");
        long before = member.log().committed();
        for (int i = 0; i < 40; i++) {
            rows(first, "BEGIN", READ, "UPDATE t SET v = v + 1", "COMMIT");
        }

        // The 40 commits need one entry each. A lock request for each would make it 80.
        assertThat(member.log().committed() - before).isLessThan(60);
        assertThat(service.await(new DriverService.Holder(), String::isEmpty, Duration.ofSeconds(20)))
                .isPresent();
    }

    /** SQLite reuses its log only if no snapshot is open. Otherwise the member later waits seconds for that snapshot. */
    @Test
    void committingTransactionsOwnSnapshotDoesNotHoldTheWriteAheadLog() throws Exception {
        rows(first, "CREATE TABLE t (v, filler)", "INSERT INTO t VALUES (1, 0)");
        for (int i = 0; i < 200; i++) {
            rows(first, "BEGIN", READ, "UPDATE t SET filler = zeroblob(" + (100_000 + i) + ")", "COMMIT");
        }

        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(file -> file.toString().endsWith("-wal")))
                    .isNotEmpty()
                    .allMatch(log -> log.toFile().length() < 12 << 20); // the updates wrote 20 MB
        }
    }

    @Test
    void writeInAutoCommitModeRequestsNoLock() throws SQLException {
        rows(first, "CREATE TABLE t (v)", "INSERT INTO t VALUES (1)");
        long before = member.log().committed();
        for (int i = 0; i < 20; i++) {
            service.submit(new SqlService.Run("UPDATE t SET v = v + 1"));
            rows(first, "UPDATE t SET v = v + 1");
        }

        // The 20 commands and 20 writes need one entry each. A lock request for each write would make it 60.
        assertThat(member.log().committed() - before).isLessThan(55);
        assertThat(rows(first, READ)).isEqualTo("41");
    }

    @Test
    void leaderAcceptsACommitOnlyOnTheLatestStateAndOnlyIfItReproducesIt() {
        service.submit(new SqlService.Run("CREATE TABLE t AS SELECT 1 AS v"));
        Changes changes = new Changes(/* hasForeignKeys= */ false, new SqlCode("3.0.0", /* hasExtensions= */ false));
        int wrongRowCount = 99;
        changes.add(new Write("DELETE FROM t", List.of(), 0, null, Inputs.forReplay(), wrongRowCount, null));
        Function<Head, Boolean> commitOn = base -> service.submit(new DriverService.Commit(
                "other", base, 1, 0, changes.toBytes(), 0, DriverService.Afterwards.RELEASE, 0));

        assertThat(commitOn.apply(new Head(1, 0))).isFalse(); // an outdated state
        assertThat(commitOn.apply(new Head(2, 5))).isFalse(); // the latest number, with a wrong tag
        assertThatThrownBy(() -> commitOn.apply(new Head(2, 0))) // the record of dates was the first commit
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("changes 1 rows instead of 99");
    }
}
