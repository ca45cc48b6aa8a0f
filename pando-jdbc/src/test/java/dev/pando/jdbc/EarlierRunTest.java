package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member may restart while its earlier process holds the write lock. It must not wait for that process's lease. */
@Tag("real-clock")
@Tag("extended")
final class EarlierRunTest {
    @Test
    void requestTakesTheLockFromAnotherRunOfItsAddress(@TempDir Path dir) throws SQLException {
        String url = "jdbc:pando:" + dir + "?busy_timeout=" + RealClock.TIMEOUT_MS;
        Member member = PandoDriver.start(url, Raft.options());
        try (Connection db = DriverManager.getConnection(url)) {
            rows(db, "CREATE TABLE t (v)");
            String earlier = member.self().address() + " earlier"; // an owner is an address and the id of a run
            DriverService.Lock request = new DriverService.Lock(earlier, TimeUnit.MINUTES.toMillis(10));
            assertThat(PandoDriver.service().of(member).submit(request).holder())
                    .isEqualTo(earlier);

            assertThat(rows(db, "INSERT INTO t VALUES (1)", "SELECT v FROM t")).isEqualTo("1");
        } finally {
            PandoDriver.stop(url);
        }
    }
}
