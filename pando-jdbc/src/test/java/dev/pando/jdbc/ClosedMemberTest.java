package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.ClosedException;
import dev.pando.Member;
import dev.pando.Raft;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closes a member behind the driver's back, so that each of its commands fails as soon as it is submitted. */
@Tag("real-clock")
@Tag("extended")
final class ClosedMemberTest {
    private static final int WAITERS = 200;
    /** Too small for a nested call per waiter. */
    private static final int STACK_BYTES = 256 << 10;

    @Test
    void everyWaiterFailsAsSoonAsItsTurnComes(@TempDir Path dir) throws Exception {
        String url = "jdbc:pando:" + dir + "?lease=10m&busy_timeout=60000";
        Member member = PandoDriver.start(url, Raft.options());
        try (Connection holder = DriverManager.getConnection(url)) {
            rows(holder, "BEGIN IMMEDIATE");
            List<Future<String>> waiters = new ArrayList<>();
            for (int i = 0; i < WAITERS; i++) {
                waiters.add(waitForTheLock(DriverManager.getConnection(url)));
            }
            member.close();

            FutureTask<String> rollback = new FutureTask<>(() -> rows(holder, "ROLLBACK"));
            Thread.ofPlatform().stackSize(STACK_BYTES).start(rollback);
            rollback.get();

            for (Future<String> waiter : waiters) {
                assertThat(catchThrowable(waiter::get)).hasRootCauseInstanceOf(ClosedException.class);
            }
        } finally {
            PandoDriver.stop(url);
        }
    }

    private static Future<String> waitForTheLock(Connection db) {
        return Sql.untilItWaits(() -> {
            try (db) {
                return rows(db, "BEGIN IMMEDIATE");
            }
        });
    }
}
