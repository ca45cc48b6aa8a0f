package dev.pando.rocksdb;

import static dev.pando.rocksdb.Scripted.all;
import static dev.pando.rocksdb.Scripted.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.CommandRejectedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.SstFileManager;

/**
 * A checkpoint must hold exactly the state at the call of {@code checkpoint()}, although the task that the call returns
 * links the files later. See {@link Flusher}. A write buffer of one byte makes each batch flush.
 */
@Tag("real-clock")
final class RocksCheckpointTest {
    @TempDir
    Path dir;

    private Path directory(String name) throws IOException {
        return Files.createDirectories(dir.resolve(name));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void checkpointExcludesLaterWritesEvenIfTheyAreFlushedBeforeItsTaskRuns(int memtableBytes) throws Exception {
        try (Scripted machine = new Scripted(
                directory("live"),
                (family, options) ->
                        options.setWriteBufferSize(memtableBytes).setEnableBlobFiles(family.equals("blobs")),
                "blobs")) {
            setBoth(machine, 0);
            Callable<Set<Path>> task = machine.checkpoint(directory("copy"));
            for (int i = 1; i < 8; i++) {
                setBoth(machine, i);
            }
            assertThat(task.call())
                    .map(file -> file.getFileName().toString().replaceAll("\\d", ""))
                    .containsExactlyInAnyOrder(".sst", ".sst", ".blob");
        }
        assertBoth("copy", 0);
    }

    @Test
    void checkpointsAreExactWhileAnotherThreadWritesAndCompacts() throws Exception {
        try (Scripted machine =
                new Scripted(directory("live"), (family, options) -> options.setWriteBufferSize(2000), "blobs")) {
            int value = 0;
            for (int round = 0; round < 8; round++) {
                value++;
                int expected = value;
                setBoth(machine, expected);
                FutureTask<Set<Path>> task = new FutureTask<>(machine.checkpoint(directory("copy" + round)));
                new Thread(task).start();
                while (!task.isDone()) {
                    value++;
                    setBoth(machine, value);
                }
                task.get();
                assertBoth("copy" + round, expected);
            }
        }
    }

    /** Writes a value to one key in each of the two column families, and ends the batch. */
    private static void setBoth(Scripted machine, int value) {
        machine.put("a", "" + value);
        machine.run(batch -> batch.family("blobs").put(bytes("b"), bytes("" + value)));
        machine.endBatch();
    }

    /** Opens the checkpoint in a directory, and asserts that it has the value of one {@link #setBoth} call. */
    private void assertBoth(String name, int value) throws IOException {
        try (Scripted copy = new Scripted(directory(name), "blobs")) {
            assertThat(copy.read(reader -> all(reader) + " " + all(reader.family("blobs"))))
                    .isEqualTo(String.format(Locale.ROOT, "[a=%d] [b=%d]", value, value));
        }
    }

    @Test
    void familySurvivesAVersionThatDoesNotDeclareIt() throws Exception {
        try (Scripted machine = new Scripted(directory("new"), "blobs")) {
            setBoth(machine, 1);
            machine.checkpoint(directory("old")).call();
        }
        try (Scripted machine = new Scripted(directory("old"))) {
            machine.checkpoint(directory("copy")).call();
        }
        assertBoth("copy", 1);
    }

    @Test
    void failedOrAbandonedCheckpointFailsOnlyItsTask() throws Exception {
        Callable<Set<Path>> abandoned;
        try (Scripted machine = new Scripted(directory("live"), "blobs")) {
            setBoth(machine, 1);
            Callable<Set<Path>> failing = machine.checkpoint(dir.resolve("missing"));
            assertThatThrownBy(failing::call).isInstanceOf(IOException.class).hasMessageContaining("missing");
            machine.checkpoint(directory("copy")).call();
            setBoth(machine, 2);
            abandoned = machine.checkpoint(directory("abandoned"));
        }
        assertThatThrownBy(abandoned::call).hasMessageEndingWith("is closed.");
        assertBoth("copy", 1);
    }

    @Test
    void flushWithoutSpaceFailsTheCheckpointAndLaterWrites() throws Exception {
        RocksDB.loadLibrary();
        try (SstFileManager space = new SstFileManager(Env.getDefault());
                Scripted machine = new Scripted(
                        directory("live"), (family, options) -> options.setSstFileManager(space), "blobs")) {
            space.setMaxAllowedSpaceUsage(1);
            setBoth(machine, 1);
            assertThatThrownBy(() -> machine.checkpoint(directory("copy")).call())
                    .hasMessageContaining("space");
            assertThatThrownBy(() -> setBoth(machine, 2)).isInstanceOf(UncheckedIOException.class);
        }
    }

    @Test
    void commandCannotTurnCorruptionIntoARejection() throws Exception {
        Path table;
        try (Scripted machine = new Scripted(directory("live"))) {
            machine.put("a", "1");
            table = machine.checkpoint(directory("copy")).call().iterator().next();
        }
        Files.write(table, bytes("corrupt"), StandardOpenOption.WRITE);
        try (Scripted machine = new Scripted(directory("copy"))) {
            Consumer<RocksBatch> rejectsOnFailure = batch -> {
                try {
                    all(batch);
                } catch (RuntimeException e) {
                    throw new CommandRejectedException("no");
                }
            };

            assertThatThrownBy(() -> machine.run(rejectsOnFailure))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("checksum");
        }
    }

    @Test
    void flushByRocksDbItselfFailsTheCheckpoint() throws Exception {
        try (RocksDB db = RocksDB.open(directory("live").toString());
                FlushOptions options = new FlushOptions()) {
            Callable<Set<Path>> task = flusher(db, new MemtableBudget(/* limitBytes= */ 100))
                    .checkpoint(directory("live"), directory("copy"));
            db.put(bytes("a"), bytes("later"));
            db.flush(options);
            db.compactRange();
            assertThatThrownBy(task::call).hasMessageContaining("flushed later writes");
        }
    }

    @Test
    void budgetFlushesTheLargestMemtableEvenIfItsDatabaseIsIdle() throws Exception {
        MemtableBudget budget = new MemtableBudget(/* limitBytes= */ 100);
        try (RocksDB idle = RocksDB.open(directory("idle").toString());
                RocksDB busy = RocksDB.open(directory("busy").toString())) {
            Flusher large = flusher(idle, budget);
            Flusher small = flusher(busy, budget);
            idle.put(bytes("a"), new byte[90]);
            large.onWritten(90);
            small.onWritten(20); // exceeds the budget
            small.onWritten(20); // fits again
            large.awaitFlush();
            assertThat(idle.getLiveFilesMetaData()).hasSize(1);
            assertThat(List.of(large.activeBytes(), small.activeBytes())).containsExactly(0L, 40L);
        }
    }

    private static Flusher flusher(RocksDB db, MemtableBudget budget) {
        Families families = new Families(db, List.of("default"), List.of(), List.of(db.getDefaultColumnFamily()));
        return new Flusher(db, families, new Writer(db, new Resources(), () -> false), Long.MAX_VALUE, budget);
    }
}
