package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.failsWith;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.service.Command;
import dev.pando.service.Service;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes while a slow command occupies the member's writing connection. */
@Tag("real-clock")
final class BusyWriterTest {
    record Occupy() implements Command<Boolean> {}

    private static final Service SERVICE = PandoDriver.service().command("occupy", Occupy.class);
    private static final String INSERT = "INSERT INTO t VALUES (1)";

    // SQL states
    private static final String CONNECTION_FAILURE = "08006";
    private static final String QUERY_CANCELED = "57014";

    private final Semaphore occupied = new Semaphore(0);
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    private String url;
    private Connection db;
    private CompletableFuture<Boolean> command;

    @BeforeEach
    void occupyTheWriter(@TempDir Path directory) throws SQLException {
        url = "jdbc:pando:" + directory;
        Member member = PandoDriver.start(
                url,
                SERVICE.transactional(PandoDriver.database(url))
                        .onCommand(Occupy.class, (connection, occupy) -> occupy())
                        .register(Raft.options()));
        db = DriverManager.getConnection(url);
        rows(db, "CREATE TABLE t (v)");
        command = SERVICE.of(member).submitAsync(new Occupy());
        occupied.acquireUninterruptibly();
    }

    private boolean occupy() {
        occupied.release();
        return released.join();
    }

    @AfterEach
    void stop() throws SQLException {
        released.complete(true);
        db.close();
        PandoDriver.stop(url);
    }

    private String rowsAfterTheCommand() throws SQLException {
        released.complete(true);
        command.join();
        try (Connection other = DriverManager.getConnection(url)) {
            return rows(other, "SELECT count(*) FROM t");
        }
    }

    @Test
    void networkTimeoutEndsTheWaitAndClosesTheConnection() throws SQLException {
        db.setNetworkTimeout(Runnable::run, /* milliseconds= */ 50);

        failsWith(CONNECTION_FAILURE, () -> rows(db, INSERT));

        assertThat(db.isClosed()).isTrue();
        assertThat(rowsAfterTheCommand()).isEqualTo("0");
    }

    @Test
    void queryTimeoutEndsTheWait() throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.setQueryTimeout(/* seconds= */ 1);

            failsWith(QUERY_CANCELED, () -> statement.execute(INSERT));
        }

        assertThat(rowsAfterTheCommand()).isEqualTo("0");
    }
}
