package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.jdbc.internal.store.DriverProvider;
import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.Function;

/** Uses a member while one statement of a transaction occupies its writing connection. */
@Tag("extended")
@Tag("real-clock")
final class LongStatementTest {
    private static final String COUNT = "SELECT count(*) FROM t";

    private final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final AtomicInteger calls = new AtomicInteger();

    private String url;
    private Member member;

    /** The SQL function {@code block()}, which returns once the test releases it. */
    private final class Block extends Function {
        @Override
        protected void xFunc() throws SQLException {
            calls.incrementAndGet();
            blocked.complete(true);
            released.join();
            result(1);
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) {
        url = "jdbc:pando:" + directory + "?statement-timeout=10m";
        DriverProvider plain = (DriverProvider) PandoDriver.database(url);
        Extensions block = Extensions.NONE.withFunction("block", Block::new, /* isDeterministic= */ true);
        DriverProvider blocking = new DriverProvider(
                plain.service(), plain.options().with(block), plain.onOpen(), plain.committedLevel());
        member = PandoDriver.start(
                url, PandoDriver.service().transactional(blocking).register(Raft.options()));
    }

    @AfterEach
    void stop() {
        released.complete(true);
        PandoDriver.stop(url);
    }

    @Test
    void checkpointAndReadCompleteAndLeaveTheDraftAlone() throws Exception {
        try (Connection writing = DriverManager.getConnection(url);
                Connection reading = DriverManager.getConnection(url)) {
            rows(writing, "CREATE TABLE t (v)", "INSERT INTO t VALUES (0)");
            FutureTask<String> write = new FutureTask<>(
                    () -> rows(writing, "BEGIN IMMEDIATE", "INSERT INTO t VALUES (0)", "UPDATE t SET v = block()"));
            Thread.ofPlatform().start(write);
            try {
                blocked.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);

                member.compactAsync().get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
                assertThat(rows(reading, COUNT)).isEqualTo("1");
            } finally {
                released.complete(true);
            }
            write.get();

            assertThat(rows(writing, COUNT)).isEqualTo("2");
            assertThat(calls).as("a draft that was rolled back runs again").hasValue(1);
            rows(writing, "COMMIT");
            assertThat(rows(reading, "SELECT v FROM t")).isEqualTo("1 1");
        }
    }
}
