package dev.pando.storage.wal;

import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.Disk;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What each of a host's logs costs. */
class ManyLogsTest {
    private static final LogOptions OPTIONS =
            LogOptions.defaults().withFirstSegmentBytes(64 << 10).withRandom(new SplittableRandom(1));

    private final Set<ByteBuffer> writeBuffers = Collections.newSetFromMap(new IdentityHashMap<>());
    private long bytesRead;
    private int fsyncs;

    private final Disk disk = new ForwardingDisk(new MemoryDisk(new SplittableRandom(0), Platform.POSIX)) {
        @Override
        public File open(Path path) throws IOException {
            return new ForwardingFile(super.open(path)) {
                @Override
                public int read(ByteBuffer target, long position) throws IOException {
                    bytesRead += target.remaining();
                    return super.read(target, position);
                }

                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    if (source.isDirect() && path.toString().endsWith(".log")) {
                        writeBuffers.add(source);
                    }
                    super.write(source, position);
                }

                @Override
                public void sync() throws IOException {
                    fsyncs++;
                    super.sync();
                }
            };
        }

        @Override
        public void syncDirectory(Path directory) throws IOException {
            fsyncs++;
            super.syncDirectory(directory);
        }
    };

    private LogStore open(int number) throws IOException {
        return SegmentedLog.open(disk, Path.of("/log-" + number), LogStoreContract.GROUP, OPTIONS, false);
    }

    @Test
    void creating_and_deleting_groups_leaks_no_off_heap_memory() throws IOException {
        List<LogStore> logs = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            logs.add(open(i));
            logs.get(i).write(List.of(LogStoreContract.term(1, null)));
        }
        for (int index = 1; index <= 10; index++) {
            for (int i = 0; i < logs.size(); i++) {
                logs.get(i).write(List.of(append(entries(index, index, 1, 100 * i))));
            }
        }
        assertThat(writeBuffers.size()).isEqualTo(1);
        for (int i = 0; i < logs.size(); i++) {
            logs.get(i).close();
            List<LogEntry> found = LogModel.readAll(open(i));
            assertThat(found).isEqualTo(entries(1, 10, 1, 100 * i));
        }
    }

    @Test
    void creatingALogFsyncsOnlyItsNewFilesAndTheirNames() throws IOException {
        LogStore log = open(0);
        assertThat(fsyncs).isEqualTo(4);
        log.close();
    }

    @Test
    void reopening_a_small_log_reads_little_and_takes_four_fsyncs() throws IOException {
        try (LogStore log = open(0)) {
            log.write(List.of(LogStoreContract.term(1, null), append(entries(1, 10, 1, 100))));
        }
        bytesRead = 0;
        fsyncs = 0;
        open(0).close();
        assertThat(bytesRead).isLessThan(150 << 10);
        assertThat(fsyncs).isEqualTo(4);
    }
}
