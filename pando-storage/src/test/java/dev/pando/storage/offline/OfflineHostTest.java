package dev.pando.storage.offline;

import static dev.pando.storage.journal.TestHost.JOURNAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.host.ReplicaRecord;
import dev.pando.storage.journal.JournaledDisk;
import dev.pando.storage.journal.TestHost;
import dev.pando.storage.store.Finding;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.LogVisitor;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The offline tools on a host that lost power while only its journal held entries 1 to 3 of groups a and b. */
class OfflineHostTest {
    private static final long GROUP = LogStoreContract.GROUP;
    private static final Path A = TestHost.PATH.resolve("replicas/1-a");
    private static final Path B = TestHost.PATH.resolve("replicas/2-b");

    private MemoryDisk disk;

    @BeforeEach
    void cutPower() throws IOException {
        MemoryDisk running = new MemoryDisk();
        TestHost host = new TestHost(running);
        List<Runnable> writes = new ArrayList<>();
        for (String group : List.of("a", "b")) {
            ReplicaRecord record = host.directory.create(group);
            host.directory.save(record.withState(ReplicaRecord.State.ACTIVE));
            JournaledDisk replica = host.journal.disk(record);
            DataDirectory directory = DataDirectory.open(
                    replica,
                    host.directory.pathOf(record),
                    LogOptions.defaults().withSegmentBytes(64 << 10));
            Identity identity = new Identity(
                    new MemberId(1, record.number()),
                    new ClusterId(1, record.number()),
                    Identity.State.FOUNDING,
                    "a:1",
                    Admission.NONE);
            directory.save(identity);
            LogStore store = directory.openGroup(GROUP);
            store.write(List.of(new Ready.Persist(new HardState(1, null), 0, List.of(), 0)));
            directory.save(identity.withState(Identity.State.ESTABLISHED));
            writes.add(() -> write(host, replica, store));
        }
        Map<Path, byte[]> files = new TreeMap<>(running.files());
        writes.forEach(Runnable::run);
        files.putAll(running.files().subMap(JOURNAL, JOURNAL.resolve("z")));
        disk = MemoryDisk.holding(files);
    }

    private static void write(TestHost host, JournaledDisk replica, LogStore store) {
        Ready.Persist entries = new Ready.Persist(null, 0, LogStoreContract.entries(1, 3, 1, 200), 0);
        try {
            replica.defer(() -> store.write(List.of(entries)), host.loop::add, () -> {}, host.failures::add);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        host.commit();
    }

    private List<String> dump(Path replica) throws IOException {
        List<String> lines = new ArrayList<>();
        try (OfflineDirectory directory = OfflineDirectory.open(disk, replica)) {
            directory.read(1, Long.MAX_VALUE, new LogVisitor() {
                @Override
                public void entry(LogEntry entry) {
                    lines.add("entry " + entry.index());
                }

                @Override
                public void lost(long from, long to, Optional<Finding> why) {
                    lines.add("lost from " + from);
                }
            });
        }
        return lines;
    }

    private void corruptTheRecordOfA() throws IOException {
        disk.flip(JOURNAL.resolve("0.journal"), 400, 1);
    }

    @Test
    void readOnlyToolsReplayInMemory() throws IOException {
        Map<Path, byte[]> before = disk.files();
        try (OfflineDirectory directory = OfflineDirectory.open(disk, A)) {
            Verification verification = directory.verify();
            assertThat(verification.problem()).isNull();
            assertThat(verification.start().lastIndex()).isEqualTo(3);
        }
        assertThat(dump(B)).containsExactly("entry 1", "entry 2", "entry 3");
        assertThat(OfflineDirectory.repair(disk, A, true).lastIndex()).isEqualTo(3);
        assertThat(OfflineHost.verify(disk, TestHost.PATH).findings()).isEmpty();
        assertThat(disk.files().keySet()).isEqualTo(before.keySet());
        disk.files().forEach((path, bytes) -> assertThat(bytes).as("%s", path).isEqualTo(before.get(path)));
    }

    @Test
    void repairReplaysOnDisk() throws IOException {
        assertThatThrownBy(() -> DataDirectory.openExisting(disk, B, LogOptions.defaults()))
                .hasMessageContaining("has not been replayed");
        assertThat(OfflineDirectory.repair(disk, A, false).lastIndex()).isEqualTo(3);
        disk.crash(1);
        try (DataDirectory directory = DataDirectory.openExisting(disk, B, LogOptions.defaults())) {
            assertThat(directory.openGroup(GROUP).lastIndex()).isEqualTo(3);
        }
    }

    @Test
    void aReplicaThatLostRecordsIsReportedByEveryTool() throws IOException {
        corruptTheRecordOfA();
        try (OfflineDirectory directory = OfflineDirectory.open(disk, A)) {
            Verification verification = directory.verify();
            assertThat(verification.isDamaged()).isTrue();
            assertThat(verification.problem()).contains("must be replaced");
        }
        assertThat(dump(A)).containsExactly("lost from 1");
        assertThatThrownBy(() -> OfflineDirectory.repair(disk, A, false))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("must be replaced");
        assertThat(OfflineDirectory.repair(disk, B, false).lastIndex()).isEqualTo(3);
        assertThatThrownBy(() -> DataDirectory.openExisting(disk, A, LogOptions.defaults()))
                .isInstanceOf(StorageException.class);
    }

    @Test
    void aHostsCatalogJournalAndReplicasAreVerified() throws IOException {
        corruptTheRecordOfA();
        disk.flip(TestHost.PATH.resolve("catalog/2-b.replica"), 20, 1);
        HostVerification host = OfflineHost.verify(disk, TestHost.PATH);
        assertThat(host.findings())
                .extracting(Finding::file, Finding::isDamage)
                .containsExactly(
                        tuple(TestHost.PATH.resolve("catalog"), true), tuple(JOURNAL.resolve("0.journal"), true));
        assertThat(host.replicas())
                .extracting(
                        HostVerification.Replica::group,
                        replica -> replica.verification().isDamaged(),
                        replica -> replica.verification().start().lastIndex())
                .containsExactly(tuple("a", true, 0L), tuple("b", false, 3L));
    }

    @Test
    void aHostWithoutItsJournalIsReported() throws IOException {
        disk.delete(JOURNAL.resolve("mark"));
        assertThat(OfflineHost.verify(disk, TestHost.PATH).findings())
                .singleElement()
                .matches(finding -> finding.isDamage() && finding.what().contains("mark is missing"));
        assertThatThrownBy(() -> dump(A)).hasMessageContaining("mark is missing");
    }

    @Test
    void theHostAndTheToolsExcludeEachOther() throws IOException {
        OfflineDirectory directory = OfflineDirectory.open(disk, A);
        assertThatThrownBy(() -> new TestHost(disk)).isInstanceOf(DataDirectoryInUseException.class);
        directory.close();
        TestHost host = new TestHost(disk);
        assertThatThrownBy(() -> dump(A)).isInstanceOf(DataDirectoryInUseException.class);
        assertThatThrownBy(() -> OfflineHost.verify(disk, TestHost.PATH))
                .isInstanceOf(DataDirectoryInUseException.class);
        host.close();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS) // creating a link needs a privilege
    void aReplicaIsReplayedUnderAnyNameOfItsDirectory(@TempDir Path temporary) throws IOException {
        Disk real = new FileDisk();
        for (Map.Entry<Path, byte[]> file : disk.files().entrySet()) {
            Path copy =
                    temporary.resolve(TestHost.PATH.relativize(file.getKey()).toString());
            real.createDirectories(copy.getParent());
            Files.write(copy, file.getValue());
        }
        Path replica = temporary.resolve("replicas/1-a");
        Path relative = Path.of("").toAbsolutePath().relativize(replica);
        Path link = Files.createSymbolicLink(temporary.resolve("link"), replica);
        for (Path path : List.of(replica, replica.resolve("groups/.."), relative, link)) {
            try (OfflineDirectory directory = OfflineDirectory.open(path)) {
                assertThat(directory.verify().start().lastIndex())
                        .as("%s", path)
                        .isEqualTo(3);
            }
        }
    }
}
