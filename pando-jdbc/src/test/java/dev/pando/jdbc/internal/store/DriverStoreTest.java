package dev.pando.jdbc.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.CorruptStoreException;
import dev.pando.MachineContext;
import dev.pando.internal.service.Attendance;
import dev.pando.service.Command;
import dev.pando.service.store.Attempt;
import dev.pando.service.store.Records;
import dev.pando.service.store.SharedStore;
import dev.pando.sqlite.internal.connection.DatabaseOptions;
import dev.pando.sqlite.internal.transactional.Recording;
import dev.pando.testsupport.RealClock;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks how the store's own work, such as its first record of the date settings, affects transactions that are in
 * progress. The test plays the leader and its log.
 */
@Tag("extended")
@Tag("real-clock")
final class DriverStoreTest {
    /** The first protocol level at which a leader records its date settings. */
    private static final int DATES_LEVEL = 7;

    private DriverStore store;

    record Leader(Path directory, int protocolLevel) implements MachineContext, Attempt {
        @Override
        public Optional<String> group() {
            return Optional.empty();
        }

        @Override
        public void reportCorruption(CorruptStoreException corruption) {
            throw corruption;
        }

        @Override
        public long dateMs() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(1);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void checkLimits(long changeBytes) {}
    }

    static final class Borrower implements Drafter {
        boolean isDropped;

        @Override
        public void beforeDrop() {
            isDropped = true;
        }

        @Override
        public void whileWaiting(long waitedNanos) {}
    }

    private final Borrower borrower = new Borrower();

    @TempDir
    Path dir;

    @BeforeEach
    void open() {
        store = openIn(dir);
    }

    private static DriverStore openIn(Path directory) {
        return new DriverStore(
                new Leader(directory, DATES_LEVEL), DriverService.SERVICE, DatabaseOptions.DEFAULT, () -> DATES_LEVEL);
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** Evaluates and applies a batch with one request, and returns its result. */
    private Object run(int protocolLevel, Command<?> request) {
        List<byte[]> upkeep = store.upkeep(Integer.MAX_VALUE, protocolLevel);
        assertThat(store.beginEvaluation(new Attendance(Map.of("a", Attendance.Presence.RESPONSIVE)), 0))
                .isEmpty();
        SharedStore.Evaluated evaluated = store.evaluateOwn(new Leader(dir, protocolLevel), request, 0);
        store.rollBack();
        upkeep.forEach(changes -> store.apply(changes, 0));
        if (evaluated.changes().length > 0) {
            store.apply(evaluated.changes(), 0);
        }
        store.endBatch();
        return evaluated.result();
    }

    private static DriverService.Commit commitOn(Head base) {
        return new DriverService.Commit("a 1", base, 1, 0, new byte[0], 0, DriverService.Afterwards.RELEASE, 1_000);
    }

    @Test
    void transactionFromBeforeTheRecordIsNotAccepted() {
        Head before = store.head();

        assertThat(run(DATES_LEVEL, commitOn(before)))
                .as("in the record's batch")
                .isEqualTo(false);
        assertThat(run(DATES_LEVEL, commitOn(before))).as("in a later batch").isEqualTo(false);
        assertThat(run(DATES_LEVEL, commitOn(store.head()))).isEqualTo(true);
    }

    @Test
    void firstRecordWaitsForTheHolderOfTheLock() {
        run(DATES_LEVEL - 1, new DriverService.Lock("a 1", 1_000));

        assertThat(run(DATES_LEVEL, commitOn(store.head()))).isEqualTo(true);

        assertThat(store.dates.hasRecord()).isFalse();
        run(DATES_LEVEL, new DriverService.Unlock("a 1"));
        assertThat(store.dates.hasRecord()).isTrue();
    }

    /** Runs work on another thread while this one has the writer, and fails if that work waits for the writer. */
    private void duringLoan(Callable<?> work) throws SQLException {
        store.writer.lendTo(borrower, Chain.of(store.head(), List.of()), (database, beneath, hasDraft) -> {
            FutureTask<?> task = new FutureTask<>(work);
            Thread.ofPlatform().start(task);
            assertThat(task).succeedsWithin(RealClock.TIMEOUT);
            return true;
        });
    }

    private void write(String... names) {
        for (String name : names) {
            store.records().write(Map.of(name, new byte[] {1}), List.of());
        }
    }

    /** Leaves x1, x2, x3, x5 and x7 stored. Unsaved changes delete the first three, and add x4 and x8. */
    private void writeStoredAndUnsavedRecords() {
        write("x1", "x2", "x3", "x5", "x7");
        store.close();
        open();
        write("x2", "x4", "x5", "x6", "x8");
        store.records().write(Map.of(), List.of("x1", "x2", "x3", "x6"));
    }

    @Test
    void recordsAreReadAndListedBesideALoan() throws Exception {
        writeStoredAndUnsavedRecords();
        Records records = store.records();

        duringLoan(() -> {
            assertThat(records.read("x7")).containsExactly(1);
            assertThat(records.read("x1")).isNull();
            assertThat(records.list("x", 2)).containsExactly("x4", "x5");
            assertThat(records.list("x6", 1)).containsExactly("x7");
            assertThat(records.list("x", 9)).containsExactly("x4", "x5", "x7", "x8");
            store.endBatch();
            return true;
        });

        assertThat(borrower.isDropped).isFalse();
    }

    @Test
    void listFindsAStoredRecordBehindDeletedOnes() {
        writeStoredAndUnsavedRecords();
        store.records().write(Map.of(), List.of("x4", "x5"));

        assertThat(store.records().list("x", 1)).containsExactly("x7");
    }

    @Test
    void checkpointBesideALoanHasTheRecordsOfItsBeginning(@TempDir Path copy) throws Exception {
        writeStoredAndUnsavedRecords();

        duringLoan(() -> {
            Callable<?> task = store.checkpoint(copy);
            write("x9");
            return task.call();
        });

        assertThat(borrower.isDropped).isFalse();
        assertThat(copy.toFile().list()).containsExactly("data.db");
        try (DriverStore restored = openIn(copy)) {
            assertThat(restored.records().list("x", 9)).containsExactly("x4", "x5", "x7", "x8");
        }
    }

    @Test
    void manyRecordsAreSavedOnlyOnceTheDraftHasEnded() throws Exception {
        for (int i = 0; i < DeferredRecords.MAX_UNSAVED; i++) {
            write("x" + i);
        }
        DeferredRecords records = (DeferredRecords) store.records();

        duringLoan(Executors.callable(store::endBatch));
        store.endBatch(); // between two statements of the draft

        assertThat(borrower.isDropped).isFalse();
        assertThat(records.hasUnsaved()).isTrue();
        store.writer.discard(borrower);
        store.endBatch();
        assertThat(records.hasUnsaved()).isFalse();
    }

    @Test
    void idleSnapshotConnectionDoesNotKeepALargeLog() throws Exception {
        CompletableFuture<Thread> mover = new CompletableFuture<>();
        CompletableFuture<Boolean> isPinned = new CompletableFuture<>();
        store.writer.reserve().onLargeLog(() -> {
            mover.complete(Thread.currentThread());
            isPinned.join();
        });
        store.records().write(Map.of("large", new byte[33 << 20]), List.of());
        store.endBatch();
        Thread thread = mover.get(RealClock.TIMEOUT_MS, TimeUnit.MILLISECONDS);

        store.snapshots.take(new Recording.State(false, 0, 0, 0), () -> false).removeUser();
        isPinned.complete(true);

        assertThat(thread.join(RealClock.TIMEOUT)).isTrue();
        assertThat(dir.resolve("data.db-wal")).isEmptyFile();
    }
}
