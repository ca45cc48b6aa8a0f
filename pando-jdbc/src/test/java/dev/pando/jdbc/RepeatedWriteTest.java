package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import dev.pando.Raft;
import dev.pando.service.Command;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a failed write is undone in the same way, whether or not its statement has run often before. */
@Tag("extended")
@Tag("real-clock")
final class RepeatedWriteTest {
    private static final String FOREIGN_KEY_VIOLATION = "23503";

    record LeaveOrphan(int runs) implements Command<Void> {}

    private static final Service SERVICE = PandoDriver.service().command("leaveOrphan", LeaveOrphan.class);

    private String url;
    private ServiceClient service;
    private Connection db;

    @BeforeEach
    void start(@TempDir Path dir) throws SQLException {
        url = "jdbc:pando:" + dir + "?foreign_keys=true";
        service = SERVICE.of(PandoDriver.start(
                url,
                SERVICE.transactional(PandoDriver.database(url))
                        .onCommand(LeaveOrphan.class, (connection, command) -> {
                            leaveOrphan(connection, command.runs());
                            return null;
                        })
                        .register(Raft.options())));
        db = DriverManager.getConnection(url);
        rows(
                db,
                "CREATE TABLE parent (id INTEGER PRIMARY KEY)",
                "CREATE TABLE child (id REFERENCES parent DEFERRABLE INITIALLY DEFERRED)",
                "CREATE TABLE t (id INTEGER PRIMARY KEY)");
    }

    @AfterEach
    void stop() throws SQLException {
        db.close();
        PandoDriver.stop(url);
    }

    /** Violates a deferred key, and later catches the error of an insert that has run a number of times. */
    private static void leaveOrphan(Connection connection, int runs) throws SQLException {
        rows(connection, "INSERT INTO child VALUES (7)", "SAVEPOINT later", "INSERT INTO t VALUES (0)");
        rows(connection, "PRAGMA defer_foreign_keys = ON");
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (?)")) {
            for (int id = 1; id <= runs; id++) {
                insert.setInt(1, id);
                insert.executeUpdate();
            }
            insert.setString(1, "not a number");
            assertThatThrownBy(insert::executeUpdate).hasMessageContaining("datatype mismatch");
        }
        rows(connection, "RELEASE later");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 20})
    void commandThatViolatesADeferredKeyIsRejected(int runs) throws SQLException {
        assertThatThrownBy(() -> service.submit(new LeaveOrphan(runs))).isInstanceOf(CommandRejectedException.class);

        assertThat(rows(db, "SELECT count(*) FROM child")).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 20})
    void transactionThatViolatesADeferredKeyCannotCommit(int runs) throws SQLException {
        db.setAutoCommit(false);
        leaveOrphan(db, runs);

        failsWith(FOREIGN_KEY_VIOLATION, db::commit);
    }
}
