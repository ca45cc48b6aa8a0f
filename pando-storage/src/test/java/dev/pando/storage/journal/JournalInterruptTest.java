package dev.pando.storage.journal;

import static dev.pando.storage.journal.JournalTest.append;
import static dev.pando.storage.journal.JournalTest.inFirstTerm;
import static dev.pando.storage.journal.TestHost.JOURNAL;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.wal.LogModel.readAll;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any thread that changes a replica's files may write the journal, including one that the application interrupts. */
@Tag("real-clock")
@Tag("extended")
class JournalInterruptTest {
    /** The number of operations on the journal's files until one is interrupted; negative if none will be. */
    private int untilInterrupt = -1;

    @Test
    void anInterruptAtAnyStepFailsNothingAndStaysSet() throws IOException {
        int step = 0;
        for (boolean wasInterrupted = true; wasInterrupted; step++) {
            MemoryDisk disk = new MemoryDisk(new SplittableRandom(step));
            TestHost host = new TestHost(new InterruptedDisk(disk), TestHost.PATH, 512 << 10, new SplittableRandom(1));
            TestHost.Log log = inFirstTerm(host.log("g", 512 << 10));
            TestHost.Log deleted = host.log("deleted");
            deleted.close();
            disk.create(JOURNAL.resolve("2.lost")).close();

            untilInterrupt = step;
            for (int index = 1; index <= 6; index++) { // fills a file, which then grows
                log.write(append(index, index, 45_000));
                TestHost.drain(host.checkpoints);
            }
            host.journal.deleteFiles(deleted.record);
            wasInterrupted = untilInterrupt < 0;
            untilInterrupt = -1;

            assertThat(Thread.interrupted()).isEqualTo(wasInterrupted);
            assertThat(host.failures).isEmpty();
            assertThat(disk.bytes(JOURNAL.resolve("0.journal"))).hasSize(512 << 10);
            disk.crash(step);
            assertThat(readAll(new TestHost(disk).log("g").store)).isEqualTo(entries(1, 6, 1, 45_000));
        }
        assertThat(step).isGreaterThan(18);
    }

    @Test
    void commitsOnRealFilesSurviveInterrupts(@TempDir Path path) throws IOException {
        Thread committer = Thread.currentThread();
        try (TestHost host = new TestHost(new FileDisk(), path, 256 << 10, new SplittableRandom(1));
                TestHost.Log log = inFirstTerm(host.log("g"))) {
            for (int index = 1; index <= 100; index++) {
                log.begin(append(index, index, 10));
                CompletableFuture<Void> interrupt = CompletableFuture.runAsync(committer::interrupt);
                // Only the journal's tasks may be interrupted. A log's own writer, which preallocates segments, never
                // is.
                TestHost.drain(host.commits);
                interrupt.join();
                assertThat(Thread.interrupted()).isTrue();
                host.commit();
                assertThat(host.failures).isEmpty();
                assertThat(log.isInFlight).isFalse();
                TestHost.drain(host.checkpoints);
            }
        }
    }

    /** Acts like an interrupted channel: it closes the file. An interrupted fsync also hides a failure. */
    private final class InterruptedDisk extends ForwardingDisk {
        private final MemoryDisk memory;

        InterruptedDisk(MemoryDisk memory) {
            super(memory);
            this.memory = memory;
        }

        private boolean isDue(Path path) {
            return path.startsWith(JOURNAL) && untilInterrupt >= 0 && untilInterrupt-- == 0;
        }

        private IOException interrupt() {
            Thread.currentThread().interrupt();
            return new ClosedByInterruptException();
        }

        @Override
        public void syncDirectory(Path path) throws IOException {
            if (isDue(path)) {
                throw interrupt();
            }
            super.syncDirectory(path);
        }

        @Override
        public Disk.File open(Path path) throws IOException {
            return new ForwardingFile(super.open(path)) {
                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    super.write(source, position);
                    if (isDue(path)) {
                        close();
                        throw interrupt();
                    }
                }

                @Override
                public void sync() throws IOException {
                    if (isDue(path)) {
                        memory.failSync(1);
                    }
                    try {
                        super.sync();
                    } catch (IOException hidden) {
                        close();
                        throw interrupt();
                    }
                }
            };
        }
    }
}
