package dev.pando.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.CatalogEntry;
import dev.pando.core.configuration.CatalogLimits;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.Disk;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The check with which a member inspects a group's content before it opens the group. */
class OpenGroupCheckTest {
    private static final Path DIRECTORY = Path.of("/data");
    private static final long GROUP = LogStoreContract.GROUP;
    private static final Configuration ALONE =
            Configuration.of(new Server(new MemberId(1, 2), "a:1")).atLevel(2);

    private final MemoryDisk memory = new MemoryDisk();
    private final List<Path> openFiles = new ArrayList<>();
    private final Disk disk = new ForwardingDisk(memory) {
        @Override
        public File open(Path path) throws IOException {
            return tracked(path, super.open(path));
        }

        @Override
        public File create(Path path) throws IOException {
            return tracked(path, super.create(path));
        }
    };

    private Disk.File tracked(Path path, Disk.File file) {
        openFiles.add(path);
        return new ForwardingDisk.ForwardingFile(file) {
            @Override
            public void close() throws IOException {
                openFiles.remove(path);
                super.close();
            }
        };
    }

    private DataDirectory open() throws IOException {
        return DataDirectory.open(
                disk, DIRECTORY, LogOptions.defaults().withSegmentBytes(8 << 10).withRandom(new SplittableRandom(1)));
    }

    /** Writes a configuration, entries that fill several segments, and a snapshot up to index 6. */
    private List<LogEntry> write(Configuration configuration) throws IOException {
        List<LogEntry> entries = new ArrayList<>(List.of(LogStoreContract.entry(1, 1, configuration)));
        entries.addAll(LogStoreContract.entries(2, 12, 1, 2_000));
        try (DataDirectory directory = open()) {
            directory.save(new Identity(
                    new MemberId(1, 2),
                    ClusterId.UNKNOWN,
                    Identity.State.JOINING,
                    "a:1",
                    new Admission(List.of("b:2"), false, null)));
            LogStore store = directory.openGroup(GROUP);
            store.write(List.of(LogStoreContract.term(1, null)));
            for (LogEntry entry : entries) {
                store.write(List.of(LogStoreContract.append(List.of(entry))));
            }
            SnapshotPoint point =
                    new SnapshotPoint(6, 1, entries.get(5).timeMs(), new ConfigurationAt(1, configuration), List.of());
            try (SnapshotStore.Writer writer = store.snapshots().create(point)) {
                writer.write(ByteBuffer.allocate(10));
                assertThat(writer.finish()).isTrue();
            }
        }
        return entries;
    }

    private static void assertHolds(LogStore store, List<LogEntry> entries, Configuration configuration) {
        try (SnapshotStore.Reader snapshot =
                Objects.requireNonNull(store.snapshots().open())) {
            assertThat(snapshot.snapshot().point().configuration()).isEqualTo(new ConfigurationAt(1, configuration));
            assertThat(store.read(1, entries.size(), Integer.MAX_VALUE)).isEqualTo(entries);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aRejectedGroupIsUnchangedAndClosedAndCanBeOpenedAfterwards() throws IOException {
        List<LogEntry> entries = write(ALONE);
        RuntimeException rejection = new IllegalStateException("The content does not fit.");
        try (DataDirectory directory = open()) {
            Map<Path, byte[]> before = new TreeMap<>(memory.files());
            before.keySet().removeIf(path -> path.toString().endsWith(".new")); // every start deletes these

            assertThatThrownBy(() -> directory.openGroup(GROUP, store -> {
                        assertHolds(store, entries, ALONE);
                        assertThat(openFiles).hasSizeGreaterThan(3);
                        throw rejection;
                    }))
                    .isSameAs(rejection);

            assertThat(openFiles).isEmpty();
            assertThat(memory.files()).containsExactlyEntriesOf(before);
            LogStore store = directory.openGroup(GROUP);
            assertHolds(store, entries, ALONE);
            store.write(List.of(LogStoreContract.append(LogStoreContract.entries(13, 13, 1, 10))));
            assertThat(store.lastIndex()).isEqualTo(13);
        }
    }

    /** The configuration is in its entry, in the header of every later segment, and in the snapshot's header. */
    @Test
    void theCheckReadsTheLargestCatalogOnceAndGetsTheStoreThatIsReturned() throws IOException {
        Configuration largest = ALONE.withMachines(IntStream.range(0, CatalogLimits.MAX_MACHINES)
                .mapToObj(i -> new CatalogEntry(String.format(Locale.ROOT, "%0100d", i), "k".repeat(23), false))
                .toList());
        List<LogEntry> entries = write(largest);
        try (DataDirectory directory = open()) {
            List<LogStore> checked = new ArrayList<>();
            LogStore opened = directory.openGroup(GROUP, store -> {
                assertHolds(store, entries, largest);
                checked.add(store);
            });
            assertThat(checked).containsExactly(opened);
        }
    }
}
