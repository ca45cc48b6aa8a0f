package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Raft;
import dev.pando.jdbc.internal.store.DriverProvider;
import dev.pando.jdbc.internal.store.DriverStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the driver's store uses the cluster's committed protocol level, also after that level is raised. */
@Tag("extended")
@Tag("real-clock")
final class DriverLevelTest {
    @TempDir
    Path dir;

    /** Starts the member, runs one statement, and returns the store's level before the member stops. */
    private int levelAfter(String sql, int maxLevel) throws SQLException {
        String url = "jdbc:pando:" + dir.resolve("data");
        DriverProvider plain = (DriverProvider) PandoDriver.database(url);
        AtomicReference<DriverStore> store = new AtomicReference<>();
        DriverProvider observed = new DriverProvider(
                plain.service(), plain.options(), plain.onOpen().andThen(store::set), plain.committedLevel());
        PandoDriver.start(
                url,
                PandoDriver.service()
                        .transactional(observed)
                        .register(Raft.options().maxProtocolLevel(maxLevel)));
        try (Connection db = DriverManager.getConnection(url)) {
            rows(db, sql);
            return store.get().protocolLevel();
        } finally {
            PandoDriver.stop(url);
        }
    }

    @Test
    void theStoreFollowsTheCommittedLevelThroughRestarts() throws SQLException {
        assertThat(levelAfter("CREATE TABLE t (v)", /* maxLevel= */ 6)).isEqualTo(6);
        assertThat(levelAfter("INSERT INTO t VALUES (1)", /* maxLevel= */ 7)).isEqualTo(7);
        assertThat(levelAfter("SELECT * FROM t", /* maxLevel= */ 7)).isEqualTo(7);
    }
}
