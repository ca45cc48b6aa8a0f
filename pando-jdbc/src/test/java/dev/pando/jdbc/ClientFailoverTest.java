package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.CONNECTION_FAILURE;
import static dev.pando.jdbc.Sql.OUTCOME_UNKNOWN;
import static dev.pando.jdbc.Sql.SERIALIZATION_FAILURE;
import static dev.pando.jdbc.Sql.awaitRunningQuery;
import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static dev.pando.jdbc.Sql.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.jdbc.internal.connection.MemberDatabase;
import dev.pando.testsupport.ReservedPorts;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Stops the members of a client, and breaks its link to them. */
@Tag("slow")
@Tag("real-clock")
final class ClientFailoverTest {
    @RegisterExtension
    final ReservedPorts ports = new ReservedPorts();

    @TempDir
    Path dir;

    private static String urlOf(ThreeMembers cluster, int... order) {
        List<String> addresses = IntStream.of(order)
                .mapToObj(i -> cluster.memberAt(i).self().address())
                .toList();
        return "jdbc:pando://" + String.join(",", addresses) + "?busy_timeout=60000";
    }

    private Member startAlone(String name, String address) {
        return PandoDriver.start("jdbc:pando:" + dir.resolve(name) + "?found=true&listen=" + address, Raft.options());
    }

    @Test
    void lostMemberFailsTheOpenTransactionAsNotDoneAndTheNextConnectionUsesAnother() throws SQLException {
        try (ThreeMembers cluster = new ThreeMembers(dir, "1h")) {
            String url = urlOf(cluster, 2, 1, 0);
            try (Connection db = DriverManager.getConnection(url)) {
                rows(db, "CREATE TABLE t (v)", "INSERT INTO t VALUES ('committed')");
                db.setAutoCommit(false);
                rows(db, "INSERT INTO t VALUES ('open')");

                PandoDriver.stop(cluster.urls.get(2));

                failsWith(CONNECTION_FAILURE, db::commit);
                assertThat(db.isClosed()).isTrue();
            }
            try (Connection next = DriverManager.getConnection(url)) {
                assertThat(rows(next, "INSERT INTO t VALUES ('next')", "SELECT v FROM t"))
                        .isEqualTo("committed next");
            }
        }
    }

    @Test
    void stoppingMemberFailsARunningCallAsNotDone() throws SQLException {
        try (ThreeMembers cluster = new ThreeMembers(dir, "1h");
                Connection db = DriverManager.getConnection(urlOf(cluster, 2))) {
            Future<String> query = elsewhere(() ->
                    rows(db, "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i) FROM n"));
            awaitRunningQuery();

            PandoDriver.stop(cluster.urls.get(2));

            failsWith(CONNECTION_FAILURE, query);
            assertThat(db.isClosed()).isTrue();
        }
    }

    @Test
    void stoppingMemberSendsTheWholeResponseOfACommit() throws Exception {
        try (ThreeMembers cluster = new ThreeMembers(dir, "1h");
                Connection leader = cluster.connect(0);
                Connection db = DriverManager.getConnection(urlOf(cluster, 1))) {
            rows(db, "CREATE TABLE t (v)", "INSERT INTO t VALUES (1)");
            PreparedStatement insert =
                    db.prepareStatement("INSERT INTO t VALUES (2) RETURNING v AS " + "c".repeat(150_000));
            cluster.gates.get(1).close(cluster.memberAt(0));
            Future<Boolean> call = elsewhere(insert::execute);
            while (!call.isDone() && rows(leader, "SELECT count(*) FROM t").equals("1")) {
                Thread.onSpinWait();
            }

            Future<?> stop = Sql.untilItWaits(Executors.callable(() -> PandoDriver.stop(cluster.urls.get(1))));
            cluster.gates.get(1).open();

            assertThat(call.get()).isTrue();
            stop.get();
        }
    }

    @Test
    void commitWithoutAResponseHasAnUnknownOutcome() throws SQLException {
        try (ThreeMembers cluster = new ThreeMembers(dir, "1h");
                Connection db = DriverManager.getConnection(urlOf(cluster, 1))) {
            rows(db, "CREATE TABLE t (v)", "BEGIN", "INSERT INTO t VALUES (1)");
            cluster.gates.get(1).close(cluster.memberAt(0)); // the member cannot apply the commit
            db.setNetworkTimeout(Runnable::run, 500);

            failsWith(OUTCOME_UNKNOWN, () -> rows(db, "COMMIT"));
            assertThat(db.isClosed()).isTrue();
        }
    }

    @Test
    void localReadOnAnotherMemberSeesTheClientsOwnCommit() throws Exception {
        try (ThreeMembers cluster = new ThreeMembers(dir, "1h")) {
            String url = urlOf(cluster, 1, 2) + "&consistency=local";
            try (Connection db = DriverManager.getConnection(url)) {
                rows(db, "CREATE TABLE t (v)");
                cluster.gates.get(2).close(cluster.memberAt(0));
                rows(db, "INSERT INTO t VALUES ('own')");
            }
            PandoDriver.stop(cluster.urls.get(1));

            try (Connection next = DriverManager.getConnection(url);
                    PreparedStatement constant = next.prepareStatement("PRAGMA query_only")) {
                next.setNetworkTimeout(Runnable::run, 500);
                assertThat(text(constant.executeQuery())).isEqualTo("0");

                failsWith(
                        CONNECTION_FAILURE, () -> rows(next, "SELECT v FROM t")); // it waits, and shows no older state
            }
            cluster.gates.get(2).open();
            try (Connection next = DriverManager.getConnection(url)) {
                assertThat(rows(next, "SELECT v FROM t")).isEqualTo("own");
            }
        }
    }

    @Test
    void migrationThatHasLostItsMemberCannotWriteThroughAnother() throws SQLException {
        try (ThreeMembers cluster = new ThreeMembers(dir, "1h")) {
            String url = urlOf(cluster, 2, 1);
            try (Connection tool = DriverManager.getConnection(url)) {
                tool.setClientInfo(MemberDatabase.KEEP_LOCK, "true");
                rows(tool, "CREATE TABLE t (v)");
                PandoDriver.stop(cluster.urls.get(2));

                try (Connection second = DriverManager.getConnection(url)) {
                    failsWith(SERIALIZATION_FAILURE, () -> rows(second, "INSERT INTO t VALUES (1)"));
                }
            }
        }
    }

    @Test
    void addressOfAnotherClusterIsNoFailoverButARecreatedClusterIsUsed() throws SQLException {
        String first = ports.address();
        String second = ports.address();
        String url = "jdbc:pando://" + first + "," + second;
        try (Member _ = startAlone("other", second)) {
            try (Member _ = startAlone("own", first);
                    Connection db = DriverManager.getConnection(url)) {
                rows(db, "CREATE TABLE t (v)");
            }

            assertThatThrownBy(() -> DriverManager.getConnection(url))
                    .hasMessageContainingAll("[" + first + "] Can't connect", "[" + second + "]", "belongs to cluster");

            try (Member _ = startAlone("new", first);
                    Connection db = DriverManager.getConnection(url)) {
                assertThat(rows(db, "SELECT count(*) FROM sqlite_master")).isEqualTo("0");
            }
        } finally {
            Stream.of("own", "other", "new").forEach(name -> PandoDriver.stop("jdbc:pando:" + dir.resolve(name)));
        }
    }

    @Test
    void memberOfTheLastReleasesLevelIsRejectedWithTheRemedy() {
        String ownUrl = "jdbc:pando:" + dir.resolve("old") + "?found=true&listen=127.0.0.1:0&max-protocol-level=6";
        String address = PandoDriver.start(ownUrl, Raft.options()).self().address();
        try {
            assertThatThrownBy(() -> DriverManager.getConnection("jdbc:pando://" + address))
                    .hasMessageContaining("The member serves no clients, because its protocol level is 6.");
        } finally {
            PandoDriver.stop(ownUrl);
        }
    }
}
