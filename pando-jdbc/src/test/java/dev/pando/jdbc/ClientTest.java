package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.CANCELLED;
import static dev.pando.jdbc.Sql.NOT_ALLOWED;
import static dev.pando.jdbc.Sql.SERIALIZATION_FAILURE;
import static dev.pando.jdbc.Sql.awaitRunningQuery;
import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static dev.pando.jdbc.Sql.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.testsupport.ChildJvm;
import dev.pando.testsupport.RealClock;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses one member through the client URL. {@link RandomCallsTest} compares the SQL itself with plain SQLite. */
@Tag("extended")
@Tag("real-clock")
final class ClientTest {
    private static final String NUMBERS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)";
    private static final String ENDLESS = NUMBERS + " SELECT count(*) FROM n";

    @TempDir
    Path dir;

    private String ownUrl;
    private String url;
    private Member member;
    private Connection db;

    @BeforeEach
    void start() throws SQLException {
        ownUrl = "jdbc:pando:" + dir.resolve("data")
                + "?listen=127.0.0.1:0&found=true&lease=1h&busy_timeout=60000&foreign_keys=on&date_class=TEXT";
        member = PandoDriver.start(ownUrl, Raft.options());
        url = "jdbc:pando://" + member.self().address() + "?busy_timeout=60000";
        db = DriverManager.getConnection(url);
        rows(db, "CREATE TABLE t (id INTEGER PRIMARY KEY, v)");
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        PandoDriver.stop(ownUrl);
    }

    private String rowsOnMember(String sql) throws SQLException {
        try (Connection own = DriverManager.getConnection(ownUrl)) {
            return rows(own, sql);
        }
    }

    @Test
    void memberSeesAClientsCommitAndNotItsRollback() throws SQLException {
        db.setAutoCommit(false);
        rows(db, "INSERT INTO t VALUES (1, 'kept')");
        db.commit();
        rows(db, "INSERT INTO t VALUES (2, 'undone')");
        db.rollback();

        assertThat(rowsOnMember("SELECT * FROM t")).isEqualTo("1|kept");
        assertThat(member.roster().voters()).hasSize(1);
    }

    @Test
    void clientInheritsTheMembersForeignKeysAndDates() throws SQLException {
        rows(db, "CREATE TABLE child (parent REFERENCES t)");
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (1, ?)")) {
            insert.setTimestamp(1, Timestamp.valueOf("2030-01-02 03:04:05"));
            insert.executeUpdate();
        }

        failsWith("23503", () -> rows(db, "INSERT INTO child VALUES (7)"));
        assertThat(rowsOnMember("SELECT v FROM t")).isEqualTo("2030-01-02 03:04:05.000");
        assertThatThrownBy(() -> DriverManager.getConnection(url + "&date_class=INTEGER"))
                .hasMessageContaining("The cluster stores dates with {date_class=TEXT");
    }

    @Test
    void endlessResultStreamsAndOtherStatementsRunInBetween() throws SQLException {
        try (Statement query = db.createStatement();
                ResultSet numbers = query.executeQuery(NUMBERS + " SELECT i, 'row ' || i FROM n")) {
            for (int i = 1; i <= 200_000; i++) {
                assertThat(numbers.next()).isTrue();
                assertThat(numbers.getString(2)).isEqualTo("row " + i);
                if (i % 50_000 == 1) {
                    rows(db, "INSERT INTO t VALUES (" + i + ", 0)");
                }
            }
        }

        assertThat(rows(db, "SELECT id FROM t")).isEqualTo("1 50001 100001 150001");
    }

    @Test
    void errorInTheMiddleOfAResultFollowsTheEarlierRows() throws SQLException {
        try (Statement query = db.createStatement();
                ResultSet numbers = query.executeQuery(NUMBERS + " SELECT json(iif(i < 3, i, 'x')) FROM n")) {
            assertThat(List.of(numbers.next(), numbers.next())).containsOnly(true);

            assertThatThrownBy(numbers::next).hasMessageContaining("malformed JSON");
        }
    }

    @Test
    void valuesFarLargerThanTheWindowCrossInBothDirections() throws SQLException {
        byte[] blob = new byte[5 << 20];
        new Random(1).nextBytes(blob);
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (1, ?) RETURNING v")) {
            insert.setBytes(1, blob);

            assertThat(insert.executeQuery().getBytes(1)).isEqualTo(blob);
        }
        try (Statement query = db.createStatement()) {
            assertThat(query.executeQuery("SELECT v FROM t").getBytes(1)).isEqualTo(blob);
        }
    }

    @Test
    void batchStopsAtItsFirstErrorAndKeepsTheEarlierEntries() throws SQLException {
        db.setAutoCommit(false);
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (?, 0)")) {
            for (int i = 1; i <= 3_000; i++) {
                insert.setInt(1, i == 2_500 ? 1 : i);
                insert.addBatch();
            }

            failsWith("23505", insert::executeBatch);
            insert.setInt(1, 9_000);
            assertThat(insert.executeUpdate()).isOne();
        }
        db.commit();

        assertThat(rowsOnMember("SELECT count(*), max(id) FROM t")).isEqualTo("2500|9000");
    }

    @Test
    void statementThatIsPreparedAgainShowsAnotherConnectionsNewColumn() throws SQLException {
        rows(db, "INSERT INTO t VALUES (1, 2)");
        db.prepareStatement("SELECT * FROM t").close();
        rowsOnMember("ALTER TABLE t ADD w DEFAULT 3");

        try (PreparedStatement query = db.prepareStatement("SELECT * FROM t")) {
            assertThat(query.getMetaData().getColumnName(3)).isEqualTo("w");
            assertThat(text(query.executeQuery())).isEqualTo("1|2|3");
        }
    }

    @Test
    void cancelAndQueryTimeoutEndAStatementAndLeaveTheConnectionUsable() throws SQLException {
        try (Statement statement = db.createStatement()) {
            Future<ResultSet> running = elsewhere(() -> statement.executeQuery(ENDLESS));
            awaitRunningQuery();
            statement.cancel();
            failsWith(CANCELLED, running);

            statement.setQueryTimeout(1);
            failsWith(CANCELLED, () -> statement.executeQuery(ENDLESS));
        }
        assertThat(rows(db, "SELECT 1")).isEqualTo("1");
    }

    @Test
    void interruptEndsAWaitForTheLock() throws Exception {
        try (Connection holder = DriverManager.getConnection(ownUrl)) {
            rows(holder, "BEGIN", "INSERT INTO t VALUES (1, 0)");
            Thread.currentThread().interrupt();

            failsWith(CANCELLED, () -> rows(db, "INSERT INTO t VALUES (2, 0)"));
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void writeBesideTheThreadsOwnUncommittedWritesFailsAtOnce() throws SQLException {
        rows(db, "BEGIN", "INSERT INTO t VALUES (1, 0)");

        try (Connection second = DriverManager.getConnection(url)) {
            failsWith("55006", () -> rows(second, "INSERT INTO t VALUES (2, 0)"));
        }
    }

    @Test
    void callsWithoutARequestKeepTheLock() throws Exception {
        PandoDriver.stop(ownUrl);
        ownUrl = ownUrl.replace("lease=1h", "lease=2s");
        url = "jdbc:pando://" + PandoDriver.start(ownUrl, Raft.options()).self().address();
        try (Connection holder = DriverManager.getConnection(url);
                Connection waiter = DriverManager.getConnection(url + "?busy_timeout=3000")) {
            rows(holder, "BEGIN", "INSERT INTO t VALUES (1, 0)");
            Future<String> write = elsewhere(() -> rows(waiter, "INSERT INTO t VALUES (2, 0)"));
            while (!write.isDone()) {
                holder.clearWarnings();
            }

            failsWith(SERIALIZATION_FAILURE, write);
        }
    }

    @Test
    void slowUploadKeepsTheLock() throws Exception {
        PandoDriver.stop(ownUrl);
        ownUrl = ownUrl.replace("lease=1h", "lease=2s");
        String address = PandoDriver.start(ownUrl, Raft.options()).self().address();
        try (NarrowRelay relay = new NarrowRelay(address);
                Connection holder = DriverManager.getConnection("jdbc:pando://" + relay.address());
                Connection waiter = DriverManager.getConnection(ownUrl.replace("=60000", "=3000"));
                PreparedStatement insert = holder.prepareStatement("INSERT INTO t VALUES (3, ?)")) {
            insert.setBytes(1, new byte[20 << 20]);
            rows(holder, "BEGIN", "INSERT INTO t VALUES (1, 0)");
            Future<Integer> upload = elsewhere(insert::executeUpdate);

            failsWith(SERIALIZATION_FAILURE, () -> rows(waiter, "INSERT INTO t VALUES (2, 0)"));
            relay.widen();
            assertThat(upload.get()).isOne();
        }
    }

    @Test
    void droppedConnectionFreesItsLock() throws Exception {
        rows(DriverManager.getConnection(url), "BEGIN", "INSERT INTO t VALUES (1, 'dropped')");

        Future<String> write = elsewhere(() -> rows(db, "INSERT INTO t VALUES (2, 'after')", "SELECT v FROM t"));
        while (!write.isDone()) {
            System.gc();
        }

        assertThat(write.get()).isEqualTo("after");
    }

    @Test
    void dataSourcesLoginTimeoutEndsTheWaitForASilentMember() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                PandoDataSource source = new PandoDataSource("jdbc:pando://127.0.0.1:" + silent.getLocalPort())) {
            source.setLoginTimeout(1);

            assertThatThrownBy(source::getConnection).hasMessageContaining("1000 ms");
        }
    }

    @Test
    void firstRowArrivesBeforeTheSecondIsFound() throws SQLException {
        try (Statement statement = db.createStatement()) {
            ResultSet result = statement.executeQuery(NUMBERS + " SELECT i FROM n WHERE i = 1");

            assertThat(result.next()).isTrue();
        }
    }

    @Test
    void queryTimeoutEndsTheWaitForAnEarlierSlowResult() throws SQLException {
        try (Statement slow = db.createStatement();
                Statement quick = db.createStatement()) {
            ResultSet result = slow.executeQuery(NUMBERS + " SELECT zeroblob(20000) FROM n WHERE i <= 2");
            assertThat(result.next()).isTrue();
            quick.setQueryTimeout(1);

            assertThat(text(quick.executeQuery("SELECT count(*) FROM t"))).isEqualTo("0");
        }
    }

    @Test
    void scriptContinuesAfterAResultThatItsRowLimitCuts() throws SQLException {
        String script = NUMBERS + " INSERT INTO t (v) SELECT i FROM n LIMIT 3000 RETURNING v; DELETE FROM t";
        try (Statement statement = db.createStatement()) {
            statement.setMaxRows(1);
            for (int i = 0; i < 30; i++) {
                statement.executeUpdate(script);
            }
        }

        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void preparedStatementShowsTheCurrentColumnsAfterAnotherStatementsError() throws SQLException {
        rows(db, "SELECT * FROM t");
        rowsOnMember("ALTER TABLE t ADD added");
        try (PreparedStatement select = db.prepareStatement("SELECT * FROM t")) {
            assertThatThrownBy(() -> rows(db, "SELECT * FROM missing")).hasMessageContaining("no such table");

            assertThat(select.getMetaData().getColumnCount()).isEqualTo(3);
        }
    }

    /** The lease is an hour, so only the end of the session can free the lock. */
    @Test
    void killedClientFreesItsLockAndSnapshot() throws Exception {
        Process client = ChildJvm.builder(
                        List.of("-XX:TieredStopAtLevel=1", "-Dorg.sqlite.tmpdir=" + dir), Holder.class, url)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(client.inputReader(UTF_8).readLine()).isEqualTo("holding");
        } finally {
            client.destroyForcibly().waitFor();
        }

        rows(db, "INSERT INTO t VALUES (2, 'after')");

        assertThat(rows(db, "SELECT * FROM t")).isEqualTo("2|after");
        List<Thread> sessions = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("pando-sql"))
                .toList();
        db.close();
        for (Thread session : sessions) {
            assertThat(session.join(RealClock.TIMEOUT)).isTrue();
        }
    }

    /** Leaves a result open and a write uncommitted. */
    static final class Holder {
        public static void main(String[] args) throws Exception {
            Connection db = DriverManager.getConnection(args[0]);
            db.createStatement().executeQuery(NUMBERS + " SELECT i FROM n");
            rows(db, "BEGIN", "INSERT INTO t VALUES (1, 'uncommitted')");
            System.out.println("holding");
            System.in.read();
        }
    }

    @Test
    void clientThatStopsReadingDelaysNoOtherSessionOfItsProcess() throws SQLException {
        try (Statement stalled = db.createStatement();
                ResultSet large = stalled.executeQuery(NUMBERS + " SELECT zeroblob(iif(i = 1, 1, 5000000)) FROM n");
                Connection other = DriverManager.getConnection(url)) {
            assertThat(rows(other, "INSERT INTO t VALUES (1, 0)", "SELECT id FROM t"))
                    .isEqualTo("1");

            assertThat(large.next()).isTrue();
            assertThat(large.next()).isTrue();
            assertThat(large.getBytes(1)).hasSize(5_000_000);
        }
    }

    @Test
    void oldestOfTooManyUnfinishedResultsEnds() throws SQLException {
        List<ResultSet> results = new ArrayList<>();
        for (int i = 0; i < 33; i++) {
            results.add(db.createStatement().executeQuery(NUMBERS + " SELECT i FROM n LIMIT 20000"));
        }

        failsWith("24000", () -> text(results.getFirst()));
        assertThat(text(results.get(1))).endsWith(" 19999 20000");
    }

    @Test
    void clientCannotWriteAFileOnTheMember() {
        Path file = dir.resolve("copy.db");

        failsWith(NOT_ALLOWED, () -> rows(db, "VACUUM INTO '" + file + "'"));
        failsWith(NOT_ALLOWED, () -> rows(db, "backup to " + file));
        assertThat(file).doesNotExist();
    }

    @Test
    void threadsOfAClientEndWithItsLastConnection() throws Exception {
        List<Thread> threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().endsWith(" " + member.self().address()))
                .toList();
        assertThat(threads).hasSize(2);

        db.close();

        assertThat(threads).noneMatch(Thread::isAlive);
    }
}
