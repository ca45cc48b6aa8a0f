package dev.pando.rocksdb;

import static dev.pando.rocksdb.Scripted.all;
import static dev.pando.rocksdb.Scripted.putKeys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pando.Codec;
import dev.pando.MachineType;
import dev.pando.Raft;
import dev.pando.RaftOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ChecksumType;
import org.rocksdb.CompactionStyle;
import org.rocksdb.Env;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.PlainTableConfig;
import org.rocksdb.RemoveEmptyValueCompactionFilter;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksMemEnv;
import org.rocksdb.VectorMemTableConfig;

/** An application's mistake must cause an exception, and must neither crash the JVM nor silently change the state. */
@Tag("real-clock")
@Tag("extended")
final class RocksMisuseTest {
    @TempDir
    Path dir;

    @Test
    @SuppressWarnings("try") // closing is one of the misuses
    void misuseInAQueryFailsOnlyThatQuery() {
        try (Scripted machine = new Scripted(dir)) {
            List<Consumer<RocksReader>> misuses = List.of(
                    reader -> reader.family("undeclared"),
                    reader -> reader.get(null),
                    reader -> reader.multiGet(Collections.singletonList(null)),
                    reader -> machine.contents(),
                    reader -> machine.read(Scripted::all),
                    reader -> machine.put("a", "query"),
                    reader -> machine.close());
            for (Consumer<RocksReader> misuse : misuses) {
                assertThatThrownBy(() -> machine.read(reader -> {
                            misuse.accept(reader);
                            return "done";
                        }))
                        .isInstanceOf(RuntimeException.class);
            }
            machine.put("b", "command");
            assertThat(machine.contents()).containsExactly("b=command");
        }
    }

    @Test
    void queryCannotWriteThroughTheBatchOfARunningCommand() {
        CompletableFuture<RocksBatch> escaped = new CompletableFuture<>();
        try (Scripted machine = new Scripted(dir);
                var read = machine.beginRead(reader -> {
                    putKeys(escaped.join(), 0, 1);
                    return "done";
                })) {
            machine.run(batch -> {
                escaped.complete(batch);
                Throwable queryFailure = CompletableFuture.supplyAsync(() -> catchThrowable(read::run))
                        .join();
                assertThat(queryFailure).hasMessageContaining("use only the reader");
            });
            assertThat(machine.contents()).isEmpty();
        }
    }

    @Test
    void inspectOnAnotherThreadFailsNoCommand() throws Exception {
        try (Scripted machine = new Scripted(dir)) {
            FutureTask<String> command = new FutureTask<>(() -> machine.put("a", "1"), "applied");
            machine.inspect(reader -> {
                Thread thread = new Thread(command);
                thread.start();
                // Stays in inspect() until the command waits for it, or has failed.
                while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
                    Thread.onSpinWait();
                }
                return all(reader);
            });
            assertThat(command.get()).isEqualTo("applied");
        }
    }

    @Test
    void commandCannotHideThatItsScanWasInterrupted() {
        try (Scripted machine = new Scripted(dir)) {
            Throwable thrown = catchThrowable(() -> machine.run(batch -> {
                putKeys(batch, 0, 2);
                Thread.currentThread().interrupt();
                assertThatThrownBy(() -> all(batch)).isInstanceOf(CancellationException.class);
            }));
            assertThat(Thread.interrupted()).isTrue();
            assertThat(thrown).isInstanceOf(CancellationException.class);
            assertThatThrownBy(machine::contents).hasMessageContaining("a part of a command");
        }
    }

    @Test
    void memberClosesTheDatabaseOfAFailedFactory() {
        List<Scripted> opened = new ArrayList<>();
        RaftOptions options = Raft.options()
                .dataDir(dir)
                .segmentBytes(256 << 10)
                .machineInDirectory(new MachineType<>("store", Codec.longs(), Codec.longs()), context -> {
                    opened.add(new Scripted(context, (family, tuned) -> {}));
                    throw new IllegalStateException("broken constructor");
                });
        assertThatThrownBy(() -> options.start("127.0.0.1:0").close()).hasStackTraceContaining("broken constructor");
        assertThatThrownBy(opened.get(0)::contents).hasMessageEndingWith("is closed.");
    }

    @Test
    void unsafeTuningIsRejectedWithItsRemedy() {
        RocksDB.loadLibrary();
        try (var filter = new RemoveEmptyValueCompactionFilter();
                var cache = new LRUCache(1);
                var memory = new RocksMemEnv(Env.getDefault())) {
            assertRejected("in commands", options -> options.setCompactionFilter(filter));
            assertRejected("setRowCache", options -> options.setRowCache(cache));
            assertRejected("setEnv", options -> options.setEnv(memory));
        }
        assertRejected("universal", options -> options.setCompactionStyle(CompactionStyle.NONE));
        assertRejected("setTableFormatConfig", options -> options.setTableFormatConfig(new PlainTableConfig()));
        assertRejected("setMemTableConfig", options -> options.setMemTableConfig(new VectorMemTableConfig()));
        assertRejected("setRecycleLogFileNum", options -> options.setRecycleLogFileNum(2));
        assertRejected("setPersistStatsToDisk", options -> options.setPersistStatsToDisk(true));
        assertRejected("setWalDir", options -> options.setWalDir(dir.toString()));
        assertRejected("Mempurge", options -> options.setExperimentalMempurgeThreshold(1));
        assertRejected("setParanoidChecks", options -> options.setParanoidChecks(false));
        assertRejected("setForceConsistencyChecks", options -> options.setForceConsistencyChecks(false));
        assertRejected("setBestEffortsRecovery", options -> options.setBestEffortsRecovery(true));
        assertRejected("closed", Options::close);
        var unchecked = new BlockBasedTableConfig().setChecksumType(ChecksumType.kNoChecksum);
        assertRejected("setChecksumType", options -> options.setTableFormatConfig(unchecked));
    }

    private void assertRejected(String remedy, Consumer<Options> tuning) {
        assertThatThrownBy(() -> new Scripted(dir, (family, options) -> tuning.accept(options)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(remedy);
    }
}
