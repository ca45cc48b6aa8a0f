package dev.pando.sqlite.internal.transactional;

import static dev.pando.sqlite.TestStore.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.ConcurrentQueryable;
import dev.pando.sqlite.internal.connection.Link;
import dev.pando.sqlite.internal.files.Checkpoints;
import dev.pando.sqlite.internal.files.DatabaseFiles;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks how another thread moves the write-ahead log of a large commit. */
@Tag("slow")
@Tag("real-clock")
final class LargeLogTest {
    private static final String COUNT = "SELECT count(*) FROM pando_records";

    private final CompletableFuture<Thread> mover = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayMove = new CompletableFuture<>();
    private final Semaphore attempts = new Semaphore(0);

    @TempDir
    Path dir;

    private RecordedDatabase database;
    private int commits;

    @BeforeEach
    void open() throws Exception {
        database = RecordedPair.open(dir);
        database.onLargeLog(() -> {
            mover.complete(Thread.currentThread());
            mayMove.join();
            attempts.release();
        });
    }

    @AfterEach
    void close() {
        mayMove.complete(true);
        database.close();
    }

    private void commitLargeRecords() {
        for (int i = 0; i < 65; i++) {
            database.records().write(Map.of("part" + i, new byte[(1 << 20) + commits]), List.of());
        }
        commits++; // SQLite skips a page that keeps its content
        database.endBatch();
    }

    private void awaitFailedAttempt() throws InterruptedException {
        mayMove.complete(true);
        boolean hasRetried = attempts.tryAcquire(2, RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        assertThat(hasRetried).isTrue();
    }

    private void awaitEmptyLog() throws Exception {
        mayMove.complete(true);
        boolean hasEnded =
                mover.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS).join(RealClock.TIMEOUT);
        assertThat(hasEnded).isTrue();
        assertThat(bytesOf("-wal")).isZero();
        database.link.links.requireOwnFiles();
    }

    private long bytesOf(String suffix) {
        return dir.resolve(DatabaseFiles.DATA + suffix).toFile().length();
    }

    @Test
    void batchesLeaveTheLogToAThreadThatEmptiesItWhileTheDatabaseIsIdle() throws Exception {
        commitLargeRecords();
        commitLargeRecords();
        database.records().write(Map.of(), List.of("part0")); // frees enough pages to shrink the file
        for (int i = 0; i < Checkpoints.BATCHES_PER_LOG_CHECK; i++) {
            database.endBatch();
        }

        assertThat(bytesOf("")).isLessThan(1 << 20);
        assertThat(RecordedPair.<String>read(database, db -> rows(db, COUNT))).isEqualTo("64");
        awaitEmptyLog();
    }

    @Test
    void queryKeepsItsStateAndOnlyDelaysTheMove() throws Exception {
        try (ConcurrentQueryable.Read<String> read = database.beginRead(db -> rows(db, COUNT))) {
            commitLargeRecords();
            awaitFailedAttempt();

            assertThat(bytesOf("-wal")).isGreaterThan(Link.LOG_LIMIT_BYTES);
            assertThat(read.run()).isEqualTo("0");
        }
        awaitEmptyLog();
    }

    @Test
    void truncationWaitsForTheWritersTransaction() throws Exception {
        commitLargeRecords();
        database.evaluate(new TestAttempt(0), db -> {});

        awaitFailedAttempt();

        assertThat(bytesOf("")).isGreaterThan(Link.LOG_LIMIT_BYTES);
        assertThat(bytesOf("-wal")).isGreaterThan(Link.LOG_LIMIT_BYTES);
        database.rollBack();
        awaitEmptyLog();
    }

    @Test
    void smallCommitsThatRaceWithTheMoveAreKept() throws Exception {
        commitLargeRecords();
        Thread thread = mover.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);
        mayMove.complete(true);

        int added = 0;
        while (thread.isAlive()) {
            database.records().write(Map.of("small" + added, new byte[1]), List.of());
            database.endBatch();
            added++;
        }

        database.link.links.requireOwnFiles();
        assertThat(RecordedPair.<String>read(database, db -> rows(db, COUNT))).isEqualTo(String.valueOf(65 + added));
    }

    @Test
    void commitDuringACheckpointIsMovedAfterIt(@TempDir Path copy) throws Exception {
        Callable<?> task = database.checkpoint(copy);
        commitLargeRecords();
        awaitFailedAttempt();

        task.call();

        awaitEmptyLog();
    }

    @Test
    void closingEndsAThreadThatWaitsForAQuery() throws Exception {
        ConcurrentQueryable.Read<String> _ = database.beginRead(db -> rows(db, COUNT));
        commitLargeRecords();
        awaitFailedAttempt();

        database.close();

        assertThat(mover.get().join(RealClock.TIMEOUT)).isTrue();
        assertThat(dir.toFile().list()).containsExactly(DatabaseFiles.DATA);
        database = RecordedPair.open(dir);
        assertThat(RecordedPair.<String>read(database, db -> rows(db, COUNT))).isEqualTo("65");
    }
}
