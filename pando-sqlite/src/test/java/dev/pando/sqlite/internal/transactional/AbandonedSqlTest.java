package dev.pando.sqlite.internal.transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.HandlerFailedException;
import dev.pando.Member;
import dev.pando.QueryFailedException;
import dev.pando.Raft;
import dev.pando.service.Command;
import dev.pando.service.Query;
import dev.pando.service.Service;
import dev.pando.service.ServiceClient;
import dev.pando.sqlite.Sqlite;
import dev.pando.testsupport.RealClock;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that a handler which exceeds its timeout, and which the member therefore <i>abandons</i>, neither blocks
 * SQLite's connections for later handlers nor can use them again.
 */
@Tag("extended")
@Tag("real-clock")
final class AbandonedSqlTest {
    private static final Service SERVICE = Service.named("notes")
            .command("run", Run.class)
            .command("overrun", Overrun.class)
            .query("names", Names.class)
            .query("stall", Stall.class);

    private static final String ENDLESS =
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();
    private final AtomicInteger lateSuccesses = new AtomicInteger();
    private Member member;
    private ServiceClient notes;

    enum Fault {
        BLOCKS_WITH_AN_OPEN_RESULT,
        BLOCKS_IN_A_PARAMETERS_STREAM,
        RETRIES_ITS_SQL_ENDLESSLY
    }

    record Run(String sql) implements Command<Integer> {}

    record Overrun(Fault fault) implements Command<Void> {}

    record Names() implements Query<String> {}

    record Stall(boolean isInSql) implements Query<Boolean> {}

    @BeforeEach
    void start(@TempDir Path dir) {
        member = SERVICE.transactional(Sqlite.schema("CREATE TABLE note (name); CREATE TABLE spare (name)"))
                .handlerTimeout(Duration.ofSeconds(2))
                .onCommand(Run.class, (db, run) -> db.createStatement().executeUpdate(run.sql()))
                .onVoidCommand(Overrun.class, (db, overrun) -> overrun(db, overrun.fault()))
                .onQuery(
                        Names.class,
                        (db, names) -> db.createStatement()
                                .executeQuery("SELECT coalesce(group_concat(name), '') FROM note")
                                .getString(1))
                .onQuery(
                        Stall.class,
                        (db, stall) ->
                                stall.isInSql() ? db.createStatement().execute(ENDLESS) : blockWithOpenResult(db))
                .register(Raft.options().segmentBytes(1 << 20))
                .dataDir(dir)
                .start("127.0.0.1:0");
        notes = SERVICE.of(member);
        notes.submit(new Run("INSERT INTO spare VALUES (1), (2)"));
    }

    @AfterEach
    void stop() {
        released.complete(true);
        member.close();
    }

    private void overrun(Connection db, Fault fault) throws SQLException {
        PreparedStatement insert = db.prepareStatement("INSERT INTO note VALUES (?)");
        insert.setString(1, "undone");
        insert.executeUpdate();
        switch (fault) {
            case BLOCKS_WITH_AN_OPEN_RESULT -> blockWithOpenResult(db);
            case BLOCKS_IN_A_PARAMETERS_STREAM -> insert.setBinaryStream(1, new BlockedStream(), 1);
            case RETRIES_ITS_SQL_ENDLESSLY -> retryEndlessly(db);
        }
        insert.executeUpdate();
        lateSuccesses.incrementAndGet();
    }

    private boolean blockWithOpenResult(Connection db) throws SQLException {
        try (ResultSet rows = db.createStatement().executeQuery("SELECT * FROM spare")) {
            rows.next();
            block();
            rows.next();
            lateSuccesses.incrementAndGet();
            return true;
        }
    }

    private void retryEndlessly(Connection db) {
        threads.add(Thread.currentThread());
        while (!released.isDone()) {
            try (ResultSet rows = db.createStatement().executeQuery("SELECT * FROM spare")) {
                rows.next();
            } catch (SQLException | RuntimeException e) {
                Thread.interrupted();
            }
        }
    }

    private void block() {
        threads.add(Thread.currentThread());
        released.join();
    }

    @SuppressWarnings("InputStreamSlowMultibyteRead") // it has one byte
    private final class BlockedStream extends InputStream {
        @Override
        public int read() {
            block();
            return 0;
        }
    }

    private void assertStoreIsFree() throws InterruptedException {
        notes.submit(new Run("DROP TABLE spare")); // fails while the connection has an open result
        released.complete(true);
        Thread thread = threads.poll(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        thread.join(RealClock.TIMEOUT_MS);

        assertThat(thread.isAlive()).isFalse();
        assertThat(lateSuccesses).hasValue(0);
        notes.submit(new Run("INSERT INTO note VALUES ('b')"));
        assertThat(notes.read(new Names())).isEqualTo("a,b");
        assertThat(member.compactAsync()).succeedsWithin(RealClock.TIMEOUT);
    }

    @ParameterizedTest
    @EnumSource
    void commandFailsAloneAndItsWritesAreUndone(Fault fault) throws InterruptedException {
        CompletableFuture<Integer> before = notes.submitAsync(new Run("INSERT INTO note VALUES ('a')"));

        assertThatThrownBy(() -> notes.submit(new Overrun(fault)))
                .isInstanceOf(HandlerFailedException.class)
                .hasMessageContaining("timeout of 2000 ms");

        assertThat(before).succeedsWithin(RealClock.TIMEOUT).isEqualTo(1);
        assertStoreIsFree();
    }

    @Test
    void waitingQueryWithEndlessSqlFailsAtTheTimeout() {
        assertThatThrownBy(() -> notes.await(new Stall(/* isInSql= */ true), any -> true, RealClock.TIMEOUT))
                .isInstanceOf(QueryFailedException.class)
                .hasMessageContaining("timeout of 2000 ms");

        assertThat(notes.submit(new Run("INSERT INTO note VALUES ('a')"))).isEqualTo(1);
    }

    @Test
    void waitingQueryFailsAloneAndLosesItsConnection() throws InterruptedException {
        notes.submit(new Run("INSERT INTO note VALUES ('a')"));

        assertThatThrownBy(() -> notes.await(new Stall(/* isInSql= */ false), any -> true, RealClock.TIMEOUT))
                .isInstanceOf(QueryFailedException.class)
                .hasMessageContaining("timeout of 2000 ms");

        assertStoreIsFree();
    }
}
