package dev.pando.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pando.testsupport.SmallDisk;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Env;
import org.rocksdb.RocksDB;
import org.rocksdb.SstFileManager;

/**
 * RocksDB delays and then stops writes when too many level-0 files wait for compaction. These tests cause that by
 * leaving disk space for flushes, but not for a compaction.
 */
@Tag("slow")
@Tag("real-clock")
final class WriteStallTest {
    private static final int STALL_AT_FILES = 4;

    @TempDir
    Path dir;

    @Test
    void stoppedWriteIsReportedAndCanBeInterrupted() throws Exception {
        RocksDB.loadLibrary();
        try (SstFileManager space = new SstFileManager(Env.getDefault());
                Scripted machine = new Scripted(
                        dir.resolve("live"),
                        (family, options) -> options.setSstFileManager(space)
                                .setLevel0SlowdownWritesTrigger(STALL_AT_FILES)
                                .setLevel0StopWritesTrigger(STALL_AT_FILES))) {
            preventCompaction(space);
            for (int i = 0; i < STALL_AT_FILES; i++) { // each checkpoint flushes one file
                assertThat(machine.writeStall()).isEmpty();
                machine.put("a", "" + i);
                machine.checkpointTo(dir.resolve("copy" + i));
            }
            assertThat(machine.writeStall().orElseThrow()).startsWith("RocksDB has stopped writes, with 4 level-0");
            assertThat(machine.storeMetrics().orElseThrow().isStalled()).isTrue();

            machine.put("a", "blocked");
            Thread.currentThread().interrupt();
            Throwable thrown = catchThrowable(machine::endBatch);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(thrown).isInstanceOf(CancellationException.class);
        }
    }

    @Test
    void delayedWriteCompletesOrIsInterrupted() throws Exception {
        RocksDB.loadLibrary();
        try (SstFileManager space = new SstFileManager(Env.getDefault());
                Scripted machine = new Scripted(
                        dir.resolve("live"),
                        (family, options) -> options.setSstFileManager(space)
                                .setLevel0SlowdownWritesTrigger(STALL_AT_FILES)
                                .setDelayedWriteRate(32 << 10))) {
            preventCompaction(space);
            for (int i = 0; i < STALL_AT_FILES; i++) { // each checkpoint flushes one file
                machine.put("a", "" + i);
                machine.checkpointTo(dir.resolve("copy" + i));
            }
            // At the delayed rate of 32 KiB/s, small writes complete soon.
            int smallWrites = 4;
            for (int i = 0; i < smallWrites; i++) {
                machine.put("b" + i, "x".repeat(2_000));
                machine.endBatch();
            }
            assertThat(machine.contents()).hasSize(1 + smallWrites);

            // Large writes would wait for seconds, so they notice the interrupt.
            Thread.currentThread().interrupt();
            Throwable thrown = catchThrowable(() -> {
                for (int i = 0; i < 4; i++) {
                    machine.put("c", "x".repeat(200_000));
                    machine.endBatch();
                }
            });
            assertThat(Thread.interrupted()).isTrue();
            assertThat(thrown).isInstanceOf(CancellationException.class);
        }
    }

    @Test
    void clusterKeepsCommittingWhenTheLeadersDiskAllowsFlushesButNoCompaction() throws Exception {
        SmallDisk disk = new SmallDisk(dir);
        assumeTrue(disk.canMount(), "A small disk needs a mount namespace, which requires root and unshare.");
        disk.runJvm(FullLeaderDisk.class, dir.toString());
    }

    /** Makes compactions leave all of the allowed space free. Flushes may still use it. */
    private static void preventCompaction(SstFileManager space) {
        long allowedBytes = 1 << 20;
        space.setMaxAllowedSpaceUsage(allowedBytes);
        space.setCompactionBufferSize(allowedBytes);
    }
}
