package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.CANCELLED;
import static dev.pando.jdbc.Sql.SERIALIZATION_FAILURE;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pando.Member;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.service.ServiceClient;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.SmallDisk;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks results that a transaction reads after its first write, and whose later rows wait in a temporary file. */
@Tag("extended")
@Tag("real-clock")
@EnabledOnOs(OS.LINUX)
final class LargeResultsTest {
    private static final String RESULT_ENDED = "24000";
    private static final String FILE_FAILED = "58030";

    /** Each row of the queries has 10 KB, so about 100 of these stay on the heap. */
    private static final int ROWS = 300;

    private static final String REPORT = "SELECT v, zeroblob(10000) FROM t";
    private static final String RETURNING = "UPDATE t SET v = v + 1 RETURNING v, zeroblob(10000)";
    private static final String WRITE = "INSERT INTO audit VALUES (1)";

    @TempDir
    Path directory;

    private String url;
    private Member member;
    private Connection db;

    @BeforeEach
    void start() throws SQLException {
        url = "jdbc:pando:" + directory.resolve("data") + "?lease=10m";
        member = PandoDriver.start(url, SqlService.options(url));
        db = DriverManager.getConnection(url);
        beginAndWrite(db);
    }

    private static void beginAndWrite(Connection db) throws SQLException {
        String numbers = "WITH RECURSIVE n(v) AS (SELECT 1 UNION ALL SELECT v + 1 FROM n) SELECT v FROM n LIMIT ";
        rows(db, "CREATE TABLE audit (v)", "CREATE TABLE t AS " + numbers + ROWS);
        db.setAutoCommit(false);
        rows(db, WRITE);
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        PandoDriver.stop(url);
    }

    /** The files have no names, so only their descriptors show them. */
    private int openFiles() {
        int count = 0;
        for (File descriptor : new File("/proc/self/fd").listFiles()) {
            try {
                String target = Files.readSymbolicLink(descriptor.toPath()).toString();
                if (target.startsWith(
                        directory.toRealPath().resolve("data/result-").toString())) {
                    count++;
                }
            } catch (IOException e) {
                // The descriptor was closed after the listing.
            }
        }
        return count;
    }

    private ResultSet open(String sql) throws SQLException {
        return db.createStatement().executeQuery(sql);
    }

    private static long count(ResultSet result) throws SQLException {
        long count = 0;
        while (result.next()) {
            count++;
        }
        return count;
    }

    private static List<String> describe(ResultSet result) throws SQLException {
        List<String> values = new ArrayList<>();
        while (result.next()) {
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                String type = result.getMetaData().getColumnTypeName(i);
                int bytes = Arrays.hashCode(result.getBytes(i));
                values.add(result.getRow() + " " + type + " " + bytes + " "
                        + String.valueOf(result.getString(i)).hashCode());
            }
        }
        values.add(result.getRow() + " " + result.isAfterLast());
        return values;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 200, ROWS, ROWS + 1})
    void rowsAreTheSameAsFromASnapshot(int maxRows) throws SQLException {
        String sql = "SELECT v, v / 7.0, NULL, '', x'', 'é' || v, CAST(x'89ff' AS TEXT), zeroblob(10000) FROM t";
        Statement statement = db.createStatement();
        statement.setMaxRows(maxRows);

        List<String> afterWrite = describe(statement.executeQuery(sql));
        assertThat(openFiles()).isZero();
        db.setAutoCommit(true);

        assertThat(afterWrite).isEqualTo(describe(statement.executeQuery(sql)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"result", "statement", "next run", "last row", "rollback", "connection", "abort"})
    void fileEndsWith(String event) throws SQLException {
        ResultSet result = open(REPORT);
        assertThat(openFiles()).isOne();
        assertThat(directory.resolve("data")).isDirectoryNotContaining("glob:**/result-*");

        switch (event) {
            case "result" -> result.close();
            case "statement" -> result.getStatement().close();
            case "next run" -> result.getStatement().execute(WRITE);
            case "last row" -> count(result);
            case "rollback" -> db.rollback();
            case "connection" -> db.close();
            default -> db.abort(Runnable::run);
        }

        assertThat(openFiles()).isZero();
    }

    @Test
    void resultOutlivesItsCommitButFailsAfterItsRollback() throws SQLException {
        ResultSet committed = open(REPORT);
        db.commit();
        rows(db, WRITE);
        ResultSet rolledBack = open(REPORT);
        db.rollback();

        assertThat(count(committed)).isEqualTo(ROWS);
        failsWith(RESULT_ENDED, () -> count(rolledBack));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 200})
    void returningInAutoCommitModeUsesAFile(int maxRows) throws SQLException {
        db.setAutoCommit(true);
        rows(db, "ANALYZE"); // with statistics, each write is compiled again
        Statement statement = db.createStatement();
        statement.setMaxRows(maxRows);

        ResultSet result = statement.executeQuery(RETURNING);

        assertThat(openFiles()).isOne();
        assertThat(count(result)).isEqualTo(maxRows == 0 ? ROWS : maxRows);
        assertThat(openFiles()).isZero();
        assertThat(rows(db, "SELECT min(v), max(v) FROM t")).isEqualTo("2|301");
    }

    private void loseLockTo(String sql) {
        ServiceClient service = SqlService.SERVICE.of(member);
        service.submit(new DriverService.Unlock(service.read(new DriverService.Holder())));
        String _ = service.submit(new SqlService.Run(sql));
    }

    @ParameterizedTest
    @ValueSource(strings = {REPORT, RETURNING})
    void repeatedStepWithTheSameRowsCommitsAndMakesNoFile(String sql) throws SQLException {
        ResultSet result = open(sql);
        loseLockTo("CREATE TABLE other (v)");

        db.commit();

        assertThat(openFiles()).isOne();
        assertThat(count(result)).isEqualTo(ROWS);
    }

    @ParameterizedTest
    @ValueSource(strings = {REPORT, RETURNING})
    void repeatedStepWithAnotherLastRowFailsTheTransaction(String sql) throws SQLException {
        ResultSet _ = open(sql);
        loseLockTo("UPDATE t SET v = 0 WHERE v = " + ROWS);

        failsWith(SERIALIZATION_FAILURE, db::commit);

        assertThat(openFiles()).isZero();
    }

    @Test
    void errorInALateRowFailsOnlyItsQuery() throws SQLException {
        failsWith("42000", () -> open("SELECT zeroblob(10000), json(iif(v = 299, '{', v)) FROM t"));

        assertThat(openFiles()).isZero();
        db.commit();
        assertThat(rows(db, "SELECT count(*) FROM audit")).isEqualTo("1");
    }

    @Test
    void queryTimeoutEndsAQueryThatHasAFile() throws SQLException {
        Statement statement = db.createStatement();
        statement.setQueryTimeout(1);
        String endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)"
                + " SELECT zeroblob(10000) FROM n WHERE i < 300";

        failsWith(CANCELLED, () -> statement.executeQuery(endless));

        assertThat(openFiles()).isZero();
    }

    @Test
    void cancelEndsTheReadingOfAFile() throws SQLException {
        ResultSet result = open(REPORT);

        result.getStatement().cancel();

        failsWith(CANCELLED, () -> count(result));
    }

    @Test
    void interruptEndsNeitherTheQueryNorItsReading() throws SQLException {
        Thread.currentThread().interrupt();
        try {
            assertThat(count(open(REPORT))).isEqualTo(ROWS);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void resultsThatAreNeverClosedKeepABoundedNumberOfFiles() throws SQLException {
        List<ResultSet> results = new ArrayList<>();
        for (int i = 0; i < 33; i++) {
            results.add(open(REPORT + " LIMIT 110"));
        }

        assertThat(openFiles()).isEqualTo(32);
        failsWith(RESULT_ENDED, () -> count(results.get(0)));
        assertThat(count(results.get(1))).isEqualTo(110);
    }

    @Test
    @Tag("slow")
    void resultMayExceedTheHeap() throws Exception {
        String data = directory.resolve("child").toString();
        try (ChildJvm child = ChildJvm.start(List.of("-Xmx64m"), SmallHeap.class, data)) {
            assertThat(child.remainingOutput()).contains("Read 9000 rows.");
        }
    }

    static final class SmallHeap {
        private SmallHeap() {}

        public static void main(String[] arguments) throws SQLException {
            String url = "jdbc:pando:" + arguments[0];
            try (Connection db = DriverManager.getConnection(url)) {
                beginAndWrite(db);
                long count = count(db.createStatement().executeQuery("SELECT zeroblob(10000) FROM t, t LIMIT 9000"));
                db.commit();
                System.out.println("Read " + count + " rows.");
            } finally {
                PandoDriver.stop(url);
            }
        }
    }

    @Test
    @Tag("slow")
    void fullDiskFailsOnlyTheCall(@TempDir Path parent) throws Exception {
        SmallDisk disk = new SmallDisk(parent);
        assumeTrue(disk.canMount(), "A small disk needs a mount namespace, which requires root and unshare.");
        disk.runJvm(FullDisk.class, parent.toString());
    }

    static final class FullDisk {
        private FullDisk() {}

        public static void main(String[] arguments) throws Exception {
            SmallDisk disk = new SmallDisk(Path.of(arguments[0]));
            String url = "jdbc:pando:" + disk.directory().resolve("data") + "?lease=10m";
            PandoDriver.start(url, SqlService.options(url).segmentBytes(1 << 20));
            try (Connection db = DriverManager.getConnection(url)) {
                beginAndWrite(db);
                disk.fillUpTo(2 << 20);

                failsWith(FILE_FAILED, () -> rows(db, REPORT));
                failsWith(FILE_FAILED, () -> rows(db, RETURNING));
                assertThatThrownBy(() -> rows(db, REPORT)).hasMessageStartingWith("[SQLITE_FULL]");

                db.commit();
                assertThat(rows(db, "SELECT min(v), (SELECT count(*) FROM audit) FROM t"))
                        .isEqualTo("1|1");
            }
        }
    }
}
