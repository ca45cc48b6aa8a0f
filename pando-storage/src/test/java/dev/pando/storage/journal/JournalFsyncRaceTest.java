package dev.pando.storage.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pando.storage.Disk;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;

/**
 * Checks that a write survives a power cut although it overlapped an fsync, which therefore did not cover it.
 *
 * <p>A host's replicas write to their own files and to one shared journal. A <i>commit</i> fsyncs the journal, and
 * acknowledges the writes. A <i>checkpoint</i> fsyncs the replicas' files and then the <i>mark</i>, which records how
 * much of the journal needs no replay.
 *
 * <p>The other thread's step runs inside the disk call, so each interleaving is exact. Each repetition ends with a
 * different power cut.
 */
@Tag("extended")
final class JournalFsyncRaceTest {
    private static final int POWER_CUTS = 8;

    private final Map<Path, SharedFile.Step> beforeNextWrite = new HashMap<>();
    private final Map<Path, SharedFile.Step> beforeNextFsyncReturns = new HashMap<>();
    private final MemoryDisk memory = new MemoryDisk();
    private final TestHost host;
    private final Replica replica;

    JournalFsyncRaceTest() throws IOException {
        host = new TestHost(new InterleavingDisk());
        replica = new Replica("a");
    }

    @RepeatedTest(POWER_CUTS)
    void writeDuringACheckpointsFsyncOfItsFileSurvives(RepetitionInfo cut) throws IOException {
        writeDuringCheckpoint(replica.path);
        host.checkpoint();

        assertSurvives("new", cut);
    }

    @RepeatedTest(POWER_CUTS)
    void writeDuringACheckpointsFsyncOfTheMarkSurvives(RepetitionInfo cut) throws IOException {
        writeDuringCheckpoint(MarkFile.in(TestHost.JOURNAL));
        host.checkpoint();

        assertSurvives("new", cut);
    }

    @RepeatedTest(POWER_CUTS)
    void writeDuringTheLastCheckpointIsReplayed(RepetitionInfo cut) throws IOException {
        writeDuringCheckpoint(replica.path);

        assertSurvives("new", cut);
    }

    @RepeatedTest(POWER_CUTS)
    void writeThatACheckpointsFsyncOvertakesSurvives(RepetitionInfo cut) throws IOException {
        replica.write("old");
        host.timers.remove().run(); // starts a checkpoint
        Runnable fsyncOfTheFile = host.checkpoints.remove(); // the checkpoint's first step
        beforeNextWrite.put(replica.path, fsyncOfTheFile::run);
        replica.write("new");
        host.checkpoint();

        assertSurvives("new", cut);
    }

    @RepeatedTest(POWER_CUTS)
    void writeDuringACommitIsAcknowledgedByTheNextCommit(RepetitionInfo cut) throws IOException {
        commitAnotherReplicaWhile(() -> replica.begin("new"));
        assertThat(replica.acknowledged).isNull();
        host.commit();

        assertSurvives("new", cut);
    }

    @RepeatedTest(POWER_CUTS)
    void writeDuringACommitIsDurableAfterABlockingSync(RepetitionInfo cut) throws IOException {
        commitAnotherReplicaWhile(() -> replica.begin("new"));
        replica.disk.syncDirectory(replica.path.getParent()); // waits for the deferred fsync
        TestHost.drain(host.loop);

        assertSurvives("new", cut);
    }

    private void writeDuringCheckpoint(Path synced) throws IOException {
        replica.write("old");
        beforeNextFsyncReturns.put(synced, () -> replica.write("new"));
        host.checkpoint();
    }

    private void commitAnotherReplicaWhile(SharedFile.Step step) throws IOException {
        Replica other = new Replica("b");
        other.begin("any");
        for (int file = 0; file < Generation.FILES; file++) {
            beforeNextFsyncReturns.put(Generation.path(TestHost.JOURNAL, file), step);
        }
        host.commits.remove().run();
        TestHost.drain(host.loop);
        assertThat(other.acknowledged).isEqualTo("any");
    }

    private void assertSurvives(String text, RepetitionInfo cut) throws IOException {
        assertThat(beforeNextWrite).isEmpty();
        assertThat(replica.acknowledged).isEqualTo(text);
        memory.crash(cut.getCurrentRepetition());
        new TestHost(memory).close(); // replays the journal
        assertThat(memory.bytes(replica.path)).asString(US_ASCII).isEqualTo(text);
    }

    /** A replica with one file of three bytes. */
    private final class Replica {
        final JournaledDisk disk;
        final Path path;
        final Disk.File file;

        /** The text of the last acknowledged write; null before the first. */
        @Nullable String acknowledged;

        Replica(String group) throws IOException {
            ReplicaRecord record = host.directory.create(group);
            disk = host.journal.disk(record);
            path = host.directory.pathOf(record).resolve("file");
            disk.createDirectories(path.getParent());
            try (Disk.File created = disk.create(path)) {
                created.write(ByteBuffer.allocate(3), 0);
                created.sync();
            }
            disk.syncDirectory(path.getParent());
            file = disk.open(path);
        }

        /** Overwrites the file. The write is acknowledged only after a commit. */
        void begin(String text) throws IOException {
            disk.defer(
                    () -> {
                        file.write(US_ASCII.encode(text), 0);
                        file.sync();
                    },
                    host.loop::add,
                    () -> acknowledged = text,
                    failure -> {
                        throw new AssertionError(failure);
                    });
        }

        void write(String text) throws IOException {
            begin(text);
            host.commit();
        }
    }

    /** Runs the step that a test has registered for a file, once, inside that file's next write or fsync. */
    private final class InterleavingDisk extends ForwardingDisk {
        InterleavingDisk() {
            super(memory);
        }

        @Override
        public Disk.File open(Path path) throws IOException {
            return new ForwardingFile(super.open(path)) {
                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    run(beforeNextWrite.remove(path));
                    super.write(source, position);
                }

                @Override
                public void sync() throws IOException {
                    super.sync();
                    run(beforeNextFsyncReturns.remove(path));
                }
            };
        }

        private static void run(SharedFile.@Nullable Step step) throws IOException {
            if (step != null) {
                step.run();
            }
        }
    }
}
