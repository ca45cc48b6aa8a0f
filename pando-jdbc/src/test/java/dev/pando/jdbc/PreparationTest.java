package dev.pando.jdbc;

import static dev.pando.jdbc.Sql.elsewhere;
import static dev.pando.jdbc.Sql.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.sqlite.internal.connection.Extensions;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.Function;

/**
 * Runs statements whose function {@code answer()} can block, or differ between the members. Member 0 leads, and member 1
 * sends.
 */
@Tag("extended")
@Tag("real-clock")
final class PreparationTest {
    private static final String LARGE_WRITE =
            "INSERT INTO t VALUES (answer() + 0 * length('" + "x".repeat(800_000) + "'))";

    private final AtomicIntegerArray answers = new AtomicIntegerArray(3);
    private final AtomicIntegerArray calls = new AtomicIntegerArray(3);
    private final Semaphore blocked = new Semaphore(0);
    private volatile CompletableFuture<Boolean> unblocked = CompletableFuture.completedFuture(true);

    private ThreeMembers cluster;
    private Connection sender;

    private final class Answer extends Function {
        private final int member;

        Answer(int member) {
            this.member = member;
        }

        @Override
        protected void xFunc() throws SQLException {
            calls.incrementAndGet(member);
            CompletableFuture<Boolean> current = unblocked;
            if (!current.isDone()) {
                blocked.release();
                current.join();
            }
            result(answers.get(member));
        }
    }

    @BeforeEach
    void start(@TempDir Path dir) throws SQLException {
        cluster = new ThreeMembers(
                dir, "1s", member -> Extensions.NONE.withFunction("answer", () -> new Answer(member), true));
        sender = cluster.connect(1);
        rows(sender, "CREATE TABLE t (v)");
    }

    @AfterEach
    void stop() throws SQLException {
        unblocked.complete(true);
        sender.close();
        cluster.close();
    }

    private void assertRowsEverywhere(String expected) throws SQLException {
        for (int member = 0; member < 3; member++) {
            try (Connection db = cluster.connect(member)) {
                assertThat(rows(db, "SELECT * FROM t")).isEqualTo(expected);
                assertThat(db.isValid(0)).isTrue();
            }
        }
    }

    /** Fails after three leases, unless the sender loses its lock. */
    private void assertLockIsKept() throws SQLException {
        try (Connection other = cluster.connect(2, /* busyTimeoutMs= */ 3_000)) {
            Sql.failsWith(Sql.SERIALIZATION_FAILURE, () -> rows(other, "BEGIN IMMEDIATE"));
        }
    }

    @Test
    void slowStatementKeepsItsLockAndBlocksNoReadWhileItIsDraftedAndPrepared() throws Exception {
        CompletableFuture<Boolean> endOfDraft = new CompletableFuture<>();
        unblocked = endOfDraft;
        Future<String> write = elsewhere(() -> rows(sender, "BEGIN", "INSERT INTO t VALUES (answer())", "COMMIT"));
        blocked.acquire();
        assertLockIsKept();
        assertRowsEverywhere("");

        unblocked = new CompletableFuture<>();
        endOfDraft.complete(true);
        blocked.acquire(3);
        assertLockIsKept();
        assertRowsEverywhere("");

        unblocked.complete(true);
        write.get();
        assertRowsEverywhere("0");
        assertThat(calls).hasToString("[1, 2, 1]");
    }

    @Test
    void changesThatTheLeaderCannotReproduceAreRejected() throws SQLException {
        answers.set(1, 7);

        assertThatThrownBy(() -> rows(sender, LARGE_WRITE)).hasMessageContaining("cannot reproduce");

        assertRowsEverywhere("");
        assertThat(rows(sender, "INSERT INTO t VALUES (1) RETURNING v")).isEqualTo("1");
    }

    @Test
    void memberThatPreparesOtherRowsIsRepairedAfterTheCommit() throws SQLException {
        answers.set(2, 7);

        rows(sender, LARGE_WRITE);

        try (Connection db = cluster.connect(2)) {
            assertThat(rows(db, "SELECT * FROM t")).isEqualTo("0");
        }
        cluster.memberAt(2).awaitReady(RealClock.TIMEOUT);
        assertRowsEverywhere("0");
    }
}
