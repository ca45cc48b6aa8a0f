package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.SERIALIZATION_FAILURE;
import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static dev.pando.jdbc.Sql.untilItWaits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.service.ServiceClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that reads and writes stay correct while a member keeps the write lock between its transactions. One member,
 * the <i>keeper</i>, has written last, and a closed {@link Gate} can make it lag. The other member writes meanwhile.
 */
@Tag("slow")
@Tag("real-clock")
final class KeptLockTest {
    private static final String READ = "SELECT v FROM t";

    @TempDir
    Path dir;

    private ThreeMembers cluster;
    private Connection keeper;
    private Connection other;

    private void startWithLease(String lease) throws SQLException {
        cluster = new ThreeMembers(dir, lease);
        keeper = cluster.connect(1);
        other = cluster.connect(2);
        rows(keeper, "CREATE TABLE t (v UNIQUE)", "INSERT INTO t VALUES (0)");
    }

    @AfterEach
    void stop() throws SQLException {
        cluster.gates.forEach(Gate::open);
        keeper.close();
        other.close();
        cluster.close();
    }

    private void closeKeepersGate() {
        cluster.gates.get(1).close(cluster.memberAt(0));
    }

    @Test
    void memberWhoseLeaseHasPassedReadsNothingOutdated() throws Exception {
        startWithLease("100ms");
        rows(keeper, "UPDATE t SET v = 1");
        closeKeepersGate();
        rows(other, "UPDATE t SET v = 2");

        Future<String> read = untilItWaits(() -> rows(keeper, "BEGIN", READ));
        cluster.gates.get(1).open();

        assertThat(read.get()).isEqualTo("2");
    }

    @Test
    void readOnALaggingMemberWaitsUntilThatHasAppliedEveryAcknowledgedCommit() throws Exception {
        startWithLease("100ms");
        closeKeepersGate();
        rows(other, "UPDATE t SET v = 2");

        Future<String> read = untilItWaits(() -> rows(keeper, READ));
        assertThat(rows(other, READ, READ, READ)).isEqualTo("2"); // meanwhile, the keeper's read barrier returns too
        cluster.gates.get(1).open();

        assertThat(read.get()).isEqualTo("2");
    }

    /** A member whose clock has stood still believes in a lease that has passed. */
    @Test
    void readUnderALockThatWasLostWithinItsLeaseNeverCommits() throws Exception {
        startWithLease("10m");
        ServiceClient service = SqlService.SERVICE.of(cluster.memberAt(2));
        try (Connection before = cluster.connect(1)) {
            rows(before, "BEGIN IMMEDIATE");
            Future<String> begun = untilItWaits(() -> rows(keeper, "BEGIN IMMEDIATE"));
            closeKeepersGate();
            service.submit(new DriverService.Unlock(service.read(new DriverService.Holder())));
            rows(other, "UPDATE t SET v = 2");
            rows(before, "COMMIT");
            begun.get();
        }
        assertThat(rows(keeper, READ)).isEqualTo("0");

        cluster.gates.get(1).open();

        failsWith(SERIALIZATION_FAILURE, () -> rows(keeper, "COMMIT"));
    }

    /** Preparing a statement renews the lease, and so takes the free lock again. */
    @Test
    void readerThatHasStalledOnAKeptLockStillEnds() throws Exception {
        startWithLease("400ms");
        ServiceClient service = SqlService.SERVICE.of(cluster.memberAt(1));
        rows(keeper, "UPDATE t SET v = 1", "BEGIN", READ);
        rows(other, "CREATE TABLE unrelated (v)");
        keeper.prepareStatement(READ).close();
        service.submit(new DriverService.Unlock("another")); // follows the renewal in the session

        assertThat(rows(keeper, "COMMIT", READ)).isEqualTo("1");
    }

    @Test
    void slowLoneWriteTakesTheLockInsteadOfDelayingItsMember() throws Exception {
        startWithLease("10m");
        rows(other, "UPDATE t SET v = 1");
        ServiceClient service = SqlService.SERVICE.of(cluster.memberAt(1));
        service.await(new DriverService.Holder(), String::isEmpty);
        try (Statement endless = keeper.createStatement()) {
            Future<Boolean> running = elsewhere(() -> endless.execute("UPDATE t SET v ="
                    + " (WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n)"));

            Optional<String> holder =
                    service.await(new DriverService.Holder(), owner -> !owner.isEmpty(), Duration.ofSeconds(8));
            while (!running.isDone()) {
                endless.cancel();
            }

            assertThat(holder).isPresent();
        }
    }

    @Test
    void loneWriteOnALaggingMemberHasTheResultOfTheLatestState() throws Exception {
        startWithLease("100ms");
        closeKeepersGate();
        rows(other, "UPDATE t SET v = 5");

        Future<String> insert = untilItWaits(() -> rows(keeper, "INSERT INTO t VALUES (0) RETURNING rowid"));
        cluster.gates.get(1).open();

        assertThat(insert.get()).isEqualTo("2");
        assertThat(rows(other, READ + " ORDER BY rowid")).isEqualTo("5 0");
    }

    /** Each transaction ends only once the member's next one waits. */
    @Test
    void memberThatAlwaysHasAWaitingTransactionPassesTheLockOn() throws Exception {
        startWithLease("10m");
        try (Connection second = cluster.connect(1)) {
            List<Connection> inTurn = List.of(keeper, second);
            rows(keeper, "BEGIN IMMEDIATE");
            Future<String> write = elsewhere(() -> rows(other, "UPDATE t SET v = 1"));
            int turn = 0;
            for (; !write.isDone(); turn++) {
                Connection next = inTurn.get((turn + 1) % 2);
                Future<String> begun = untilItWaits(() -> rows(next, "BEGIN IMMEDIATE"));
                rows(inTurn.get(turn % 2), "DELETE FROM t WHERE v < 0", "COMMIT");
                begun.get();
            }

            write.get();
            assertThat(rows(inTurn.get(turn % 2), READ)).isEqualTo("1");
        }
    }

    @Test
    void memberThatStopsReleasesTheLockThatItKeeps() throws SQLException {
        startWithLease("10m");
        rows(keeper, "UPDATE t SET v = 1");

        PandoDriver.stop(cluster.urls.get(1));

        assertThat(rows(other, "UPDATE t SET v = v + 1", READ)).isEqualTo("2");
    }
}
