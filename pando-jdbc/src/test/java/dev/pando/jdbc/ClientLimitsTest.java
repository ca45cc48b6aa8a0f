package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static dev.pando.jdbc.Sql.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Raft;
import dev.pando.testsupport.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets clients overload a member that has a small heap, and that exits at its first {@link OutOfMemoryError}. */
@Tag("slow")
@Tag("real-clock")
final class ClientLimitsTest {
    private static final String TOO_LITTLE_MEMORY = "53200";

    @TempDir
    Path dir;

    private final List<Connection> connections = new ArrayList<>();
    private Process member;
    private String url;

    /** Prints its address, and runs until it is killed. */
    static final class SmallMember {
        public static void main(String[] args) throws IOException {
            System.out.println(PandoDriver.start(args[0], Raft.options()).self().address());
            System.in.read();
        }
    }

    @BeforeEach
    void start() throws IOException, SQLException {
        List<String> flags = List.of(
                "-Xmx64m",
                "-XX:+UseG1GC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1",
                "-Dorg.sqlite.tmpdir=" + dir);
        String ownUrl = "jdbc:pando:" + dir.resolve("data");
        member = ChildJvm.builder(flags, SmallMember.class, ownUrl + "?listen=127.0.0.1:0&found=true")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        url = "jdbc:pando://" + member.inputReader(UTF_8).readLine();
        rows(connect(), "CREATE TABLE t (v)");
    }

    @AfterEach
    void stop() throws Exception {
        try {
            assertThat(rows(connections.getFirst(), "INSERT INTO t VALUES ('alive') RETURNING v"))
                    .isEqualTo("alive");
            for (Connection db : connections) {
                db.close();
            }
        } finally {
            member.destroyForcibly().waitFor();
        }
    }

    private Connection connect() throws SQLException {
        connections.add(DriverManager.getConnection(url));
        return connections.getLast();
    }

    @Test
    void connectionBeyondTheLimitIsRejectedUntilAnotherCloses() throws SQLException {
        while (connections.size() < 32) {
            connect();
        }

        assertThatThrownBy(this::connect).hasMessageContaining("already serves 32 connections of clients");
        connections.getLast().close();
        assertThat(rows(connect(), "SELECT 1")).isEqualTo("1");
    }

    @Test
    void valueThatDoesNotFitFailsOnlyItsStatement() throws SQLException {
        Connection db = connect();
        try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (?)")) {
            insert.setBytes(1, new byte[80 << 20]);

            failsWith(TOO_LITTLE_MEMORY, insert::executeUpdate);
        }
        failsWith("22001", () -> rows(db, "SELECT zeroblob(900000000)"));
        failsWith("22001", () -> rows(db, "BEGIN", "INSERT INTO t VALUES (1)", "SELECT zeroblob(900000000) FROM t"));
        rows(db, "ROLLBACK");
        failsWith("22001", () -> rows(db, "INSERT INTO t VALUES (zeroblob(900000000))"));
        failsWith("22001", () -> rows(db, "INSERT INTO t VALUES (printf('%.*c', 20000000, 'x'))"));
        Connection withOwnTable = connect();
        failsWith(
                "22001",
                () -> rows(withOwnTable, "CREATE TEMP TABLE own (v)", "SELECT zeroblob(900000000), count(*) FROM own"));
        failsWith(TOO_LITTLE_MEMORY, () -> rows(db, "SELECT " + "zeroblob(4000000), ".repeat(50) + "1"));
        assertThat(rows(db, "SELECT count(*) FROM t")).isEqualTo("0");
    }

    @Test
    void transactionsThatKeepTooManyStatementsFailAndFreeTheirMemory() throws SQLException {
        Connection db = connect();
        db.setReadOnly(true);
        db.setAutoCommit(false);
        try (PreparedStatement query = db.prepareStatement("SELECT count(*) FROM t WHERE v = ?")) {
            query.setBytes(1, new byte[100_000]);

            failsWith(TOO_LITTLE_MEMORY, () -> {
                for (int i = 0; i < 1_000; i++) {
                    text(query.executeQuery());
                }
            });
            db.rollback();
            assertThat(text(query.executeQuery())).isEqualTo("0");
        }
    }

    @Test
    void openResultsOfOtherConnectionsFailNoWrite() throws SQLException {
        String numbers = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)";
        for (int i = 0; i < 4; i++) {
            Connection reader = connect();
            for (int result = 0; result < 32; result++) {
                reader.createStatement().executeQuery(numbers + " SELECT zeroblob(9000) FROM n");
            }
        }
        Connection writer = connect();

        try (PreparedStatement insert = writer.prepareStatement("INSERT INTO t VALUES (?)")) {
            insert.setBytes(1, new byte[600_000]);
            assertThat(insert.executeUpdate()).isOne();
        }
        assertThat(rows(writer, numbers + " INSERT INTO t SELECT i FROM n LIMIT 10000 RETURNING v"))
                .endsWith(" 10000");
    }

    @Test
    void secondProcessOnTheDirectoryLearnsOfTheClientUrl() {
        assertThatThrownBy(() -> DriverManager.getConnection("jdbc:pando:" + dir.resolve("data")))
                .hasMessageContainingAll("in use by another member", "jdbc:pando://localhost:10240");
    }
}
