package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pando.Member;
import dev.pando.testsupport.RealClock;
import dev.pando.testsupport.SmallDisk;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills the real disk of a member and frees it again, while the application keeps its connection. */
@Tag("slow")
@Tag("real-clock")
final class FullDiskTest {
    private static final String COUNT = "SELECT count(*) FROM t";
    private static final String INSERT = "INSERT INTO t VALUES (zeroblob(4000000))";

    @ParameterizedTest
    @ValueSource(strings = {"alone", "checkpoint", "large", "largeForTheLeader", "filling", "follower"})
    void memberServesAgainOnceThereIsSpace(String scenario, @TempDir Path dir) throws Exception {
        SmallDisk disk = new SmallDisk(dir);
        assumeTrue(disk.canMount(), "A small disk needs a mount namespace, which requires root and unshare.");
        disk.runJvm(Child.class, dir.toString(), scenario);
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws Exception {
            Path dir = Path.of(arguments[0]);
            SmallDisk disk = new SmallDisk(dir);
            switch (arguments[1]) {
                case "alone" -> rejectsWritesAndServesReads(disk);
                case "checkpoint" -> losesNoRecordInAFailedCheckpoint(disk);
                case "filling" -> freesTheSpaceOfAWriteThatFillsTheDisk(disk);
                case "large" -> rejectsALargeTransactionEarly(disk);
                case "largeForTheLeader" -> rejectsWhatTheLeaderCannotStore(disk, dir);
                default -> catchesUpAsAFollower(disk, dir);
            }
        }

        private static String urlOn(SmallDisk disk) {
            return "jdbc:pando:" + disk.directory().resolve("data") + "?busy_timeout=60000";
        }

        private static void rejectsWritesAndServesReads(SmallDisk disk) throws Exception {
            String url = urlOn(disk);
            Member member = PandoDriver.start(url, SqlService.options(url).segmentBytes(1 << 20));
            try (Connection db = DriverManager.getConnection(url)) {
                rows(db, "CREATE TABLE t (v)", "INSERT INTO t VALUES (1)");
                disk.fill();

                // The state is 08006 once the member has found its own disk full, and 40001 before that.
                assertThatThrownBy(() -> rows(db, INSERT))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                error -> assertThat(error.getSQLState()).isIn("40001", "08006"))
                        .hasMessageContaining("disk is full");
                // This statement exceeds the page cache, so SQLite itself meets the full disk.
                assertThatThrownBy(() -> rows(db, "INSERT INTO t VALUES (zeroblob(20000000))"))
                        .isInstanceOf(SQLException.class)
                        .hasMessageContaining("disk is full");
                assertThat(rows(db, COUNT)).isEqualTo("1");
                assertThat(db.isValid(1)).isTrue();

                disk.free();
                member.awaitReady(RealClock.TIMEOUT);
                assertThat(rows(db, INSERT, COUNT)).isEqualTo("2");
            }
        }

        /** A command that changes no row leaves its request key in memory, where a failed checkpoint leaves it. */
        private static void losesNoRecordInAFailedCheckpoint(SmallDisk disk) throws Exception {
            String url = urlOn(disk);
            Member member = PandoDriver.start(url, SqlService.options(url).segmentBytes(1 << 20));
            SqlService.Run count = new SqlService.Run("SELECT count(*), hex(zeroblob(20000)) FROM t");
            try (Connection db = DriverManager.getConnection(url)) {
                rows(db, "CREATE TABLE t (v)");
                assertThat(SqlService.SERVICE.of(member).withKey("key").submit(count))
                        .startsWith("0|");
                disk.fillUpTo(8 << 10);

                assertThatThrownBy(() -> member.compactAsync().join()).hasStackTraceContaining("SQLITE_FULL");

                disk.free();
                member.awaitReady(RealClock.TIMEOUT);
                assertThat(rows(db, INSERT, COUNT)).isEqualTo("1");
                assertThat(SqlService.SERVICE.of(member).withKey("key").submit(count))
                        .startsWith("0|");
            }
        }

        private static void importRows(Connection db, int megabytes) throws SQLException {
            rows(db, "BEGIN");
            for (int i = 0; i < megabytes * 10; i++) {
                rows(db, "INSERT INTO t VALUES ('" + i + "x".repeat(100_000) + "')");
            }
        }

        /** The statement is short, so only SQLite notices its size. */
        private static void freesTheSpaceOfAWriteThatFillsTheDisk(SmallDisk disk) throws Exception {
            String url = urlOn(disk);
            Member member = PandoDriver.start(url, SqlService.options(url).segmentBytes(1 << 20));
            try (Connection db = DriverManager.getConnection(url)) {
                rows(db, "CREATE TABLE t (v)");

                assertThatThrownBy(() -> rows(db, "INSERT INTO t VALUES (zeroblob(100000000))"))
                        .hasMessageContaining("disk is full");

                long deadlineNanos = System.nanoTime() + RealClock.TIMEOUT.toNanos();
                while (disk.directory().toFile().getUsableSpace() < 32 << 20) {
                    assertThat(deadlineNanos - System.nanoTime()).isPositive();
                    Thread.yield();
                }
                member.awaitReady(RealClock.TIMEOUT);
                assertThat(rows(db, INSERT, COUNT)).isEqualTo("1");
            }
        }

        private static void rejectsALargeTransactionEarly(SmallDisk disk) throws Exception {
            String url = urlOn(disk);
            Member member = PandoDriver.start(url, SqlService.options(url).segmentBytes(1 << 20));
            try (Connection db = DriverManager.getConnection(url)) {
                rows(db, "CREATE TABLE t (v)");

                assertThatThrownBy(() -> importRows(db, 1_000))
                        .hasFieldOrPropertyWithValue("SQLState", "53100")
                        .hasMessageContaining("[SQLITE_FULL]");

                rows(db, "ROLLBACK");
                assertThat(member.readiness().isReady()).isTrue();
                importRows(db, 1);
                assertThat(rows(db, "COMMIT", COUNT)).isEqualTo("10");
            }
        }

        private static void rejectsWhatTheLeaderCannotStore(SmallDisk disk, Path dir) throws Exception {
            String leaderUrl = urlOn(disk) + "&listen=127.0.0.1:0&found=true";
            Member leader =
                    PandoDriver.start(leaderUrl, SqlService.options(leaderUrl).segmentBytes(1 << 20));
            String url = "jdbc:pando:" + dir.resolve("other") + "?listen=127.0.0.1:0&read-replica=true&join="
                    + leader.self().address();
            try (Connection db = DriverManager.getConnection(url)) {
                rows(db, "CREATE TABLE t (v)");
                importRows(db, (int) (disk.directory().toFile().getUsableSpace() / 3_000_000));

                assertThatThrownBy(() -> rows(db, "COMMIT")).hasMessageContaining("needs 4 times as much space");

                assertThat(rows(db, COUNT)).isEqualTo("0");
                assertThat(leader.readiness().isReady()).isTrue();
            }
        }

        private static void catchesUpAsAFollower(SmallDisk disk, Path dir) throws Exception {
            String options = "?listen=127.0.0.1:0&election-timeout=2s&busy_timeout=60000&";
            String leaderUrl = "jdbc:pando:" + dir.resolve("leader") + options + "found=true";
            Member leader = PandoDriver.start(leaderUrl, SqlService.options(leaderUrl));
            String join = options + "join=" + leader.self().address();
            DriverManager.getConnection("jdbc:pando:" + dir.resolve("other") + join)
                    .close();
            String url = "jdbc:pando:" + disk.directory().resolve("data") + join;
            Member follower = PandoDriver.start(url, SqlService.options(url).segmentBytes(1 << 20));
            try (Connection healthy = DriverManager.getConnection(leaderUrl);
                    Connection db = DriverManager.getConnection(url)) {
                rows(healthy, "CREATE TABLE t (v)");
                assertThat(rows(db, COUNT)).isEqualTo("0");
                disk.fill();

                rows(healthy, INSERT);
                assertThatThrownBy(() -> rows(db, COUNT)).hasMessageContaining("disk is full");
                for (int i = 0; i < 12; i++) { // more than the follower's log has preallocated
                    rows(healthy, "INSERT INTO t VALUES ('" + "x".repeat(300_000) + "')");
                }

                disk.free();
                follower.awaitReady(RealClock.TIMEOUT);
                assertThat(rows(db, INSERT, COUNT)).isEqualTo("14");
                assertThat(rows(healthy, COUNT)).isEqualTo("14");
            }
        }
    }
}
