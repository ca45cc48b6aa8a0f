package dev.pando.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Env;
import org.rocksdb.RocksDB;
import org.rocksdb.SstFileManager;

@Tag("slow")
@Tag("real-clock")
final class WriteStallTest {
    @TempDir
    Path dir;

    @Test
    void stoppedWriteIsReportedAndCanBeInterrupted() throws Exception {
        RocksDB.loadLibrary();
        try (SstFileManager space = new SstFileManager(Env.getDefault());
                Scripted machine =
                        new Scripted(dir.resolve("live"), (family, options) -> options.setSstFileManager(space)
                                .setLevel0SlowdownWritesTrigger(4)
                                .setLevel0StopWritesTrigger(4))) {
            space.setMaxAllowedSpaceUsage(1 << 20);
            space.setCompactionBufferSize(1 << 20); // leaves space for flushes alone
            for (int i = 0; i < 4; i++) {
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
                Scripted machine =
                        new Scripted(dir.resolve("live"), (family, options) -> options.setSstFileManager(space)
                                .setLevel0SlowdownWritesTrigger(4)
                                .setDelayedWriteRate(32 << 10))) {
            space.setMaxAllowedSpaceUsage(1 << 20);
            space.setCompactionBufferSize(1 << 20);
            for (int i = 0; i < 4; i++) {
                machine.put("a", "" + i);
                machine.checkpointTo(dir.resolve("copy" + i));
            }
            for (int i = 0; i < 4; i++) {
                machine.put("b" + i, "x".repeat(2_000));
                machine.endBatch();
            }
            assertThat(machine.contents()).hasSize(5);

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
        Files.createDirectory(dir.resolve("small"));
        assumeTrue(canMount(), "A small disk needs a mount namespace, which requires root and unshare.");
        int exitCode = runWithSmallDisk(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path") + ":" + System.getProperty("jdk.module.path", ""),
                FullLeaderDisk.class.getName(),
                dir.toString());
        assertThat(exitCode).as("%s", Files.readString(dir.resolve("output"))).isZero();
    }

    private boolean canMount() throws InterruptedException {
        try {
            return runWithSmallDisk("true") == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Runs a process that alone sees a tmpfs in the directory {@code small}. */
    private int runWithSmallDisk(String... command) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("unshare", "--mount", "--propagation", "private", "sh", "-c"));
        all.add("mount -t tmpfs -o size=64m tmpfs \"$0\" && exec \"$@\"");
        all.add(dir.resolve("small").toString());
        all.addAll(List.of(command));
        Process process = new ProcessBuilder(all)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("output").toFile())
                .start();
        try {
            return process.waitFor();
        } finally {
            process.destroyForcibly();
        }
    }
}
