package dev.pando.storage.host;

import static dev.pando.storage.host.Replicas.HOST;
import static dev.pando.storage.testing.LogStoreContract.GROUP;
import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.entry;
import static dev.pando.storage.testing.LogStoreContract.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.Finding;
import dev.pando.storage.StorageFullException;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.files.SharedFile;
import dev.pando.storage.host.ReplicaRecord.State;
import dev.pando.storage.journal.TestHost;
import dev.pando.storage.offline.OfflineHost;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PackedReplicaTest {
    private static final List<Path> COPIES = SlotFiles.pathsIn(HOST.resolve("catalog"));

    private final MemoryDisk disk = new MemoryDisk();

    private static RunningReplica withThreeEntries(TestHost host, String group) throws IOException {
        RunningReplica replica = RunningReplica.createPacked(host, group);
        replica.write(term(1, null));
        replica.write(append(entries(1, 3, 1, 10)));
        replica.activate();
        return replica;
    }

    private void storeOne() throws IOException {
        try (TestHost host = new TestHost(disk)) {
            withThreeEntries(host, "a").close();
        }
    }

    private static long lastIndexAfterRestart(Disk on) throws IOException {
        try (TestHost host = new TestHost(on);
                RunningReplica replica = new RunningReplica(host, host.directory.records().get(0))) {
            return replica.store.lastIndex();
        }
    }

    @Test
    void quietReplicaHasNoFilesEvenAfterARestart() throws IOException {
        storeOne();
        assertThat(lastIndexAfterRestart(disk)).isEqualTo(3);
        assertThat(disk.list(HOST.resolve("replicas"))).isEmpty();
        assertThat(disk.list(HOST.resolve("catalog"))).containsExactly("0.packed", "1.packed");
        assertThat(Replicas.contents(disk).get(HOST.resolve("host-identity"))).startsWith("pando-host 3\n");
    }

    @Test
    void checkpointSyncsAllPackedReplicasTogether() throws IOException {
        TestHost host = new TestHost(disk);
        List<RunningReplica> replicas = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            replicas.add(withThreeEntries(host, "group-" + i));
        }
        int syncs = disk.syncs(COPIES.get(0));
        for (RunningReplica replica : replicas) {
            replica.write(append(entries(4, 4, 1, 10)));
        }
        host.checkpoint();
        assertThat(disk.syncs(COPIES.get(0))).isEqualTo(syncs + 1);
    }

    @Test
    void eitherCopyRepairsTheOther() throws IOException {
        storeOne();
        for (Path copy : List.of(COPIES.get(0), COPIES.get(1), COPIES.get(0))) {
            List<SharedFile.Step> faults = List.of(
                    () -> disk.flip(copy, SlotFormat.BYTES + 100, 1),
                    () -> disk.loseBlock(copy, SlotFormat.BYTES),
                    () -> disk.cutFile(copy, SlotFormat.BYTES),
                    () -> disk.delete(copy));
            for (SharedFile.Step fault : faults) {
                fault.run();
                assertThat(OfflineHost.verify(disk, HOST).findings()).anyMatch(Finding::isDamage);
                new TestHost(disk).close();
                assertThat(OfflineHost.verify(disk, HOST).findings()).noneMatch(Finding::isDamage);
                assertThat(lastIndexAfterRestart(disk)).isEqualTo(3);
            }
        }
    }

    @Test
    void lossOfBothCopiesIsNotTakenForAnEmptyHost() throws IOException {
        storeOne();
        for (Path copy : COPIES) {
            disk.cutFile(copy, SlotFormat.BYTES);
        }
        assertThatThrownBy(() -> new TestHost(disk)).hasMessageContaining("both missing or corrupt at offset 8192");
        for (Path copy : COPIES) {
            disk.delete(copy);
        }
        assertThatThrownBy(() -> new TestHost(disk)).hasMessageContaining("both missing or corrupt at offset 0");
    }

    @Test
    void lostDirectoryOfAnUnpackedReplicaIsNotCreatedAgain() throws IOException {
        storeOne();
        Map<Path, byte[]> whilePacked = disk.files();
        try (TestHost host = new TestHost(disk)) {
            host.directory.unpack(host.directory.records().get(0));
        }
        DataDirectory.delete(disk, HOST.resolve("replicas/1-a"));
        for (Path copy : COPIES) {
            Replicas.put(disk, copy, whilePacked.get(copy)); // as if the slot had not been freed yet
        }
        try (TestHost host = new TestHost(disk)) {
            ReplicaRecord record = host.directory.records().get(0);
            assertThat(record.state()).isEqualTo(State.ACTIVE);
            assertThat(host.directory.identityOf(record)).isEmpty();
        }
    }

    @Test
    void fullDiskRejectsEntriesButNotElections() throws IOException {
        try (TestHost host = new TestHost(disk);
                RunningReplica replica = withThreeEntries(host, "a")) {
            disk.setCapacity(disk.used() + 20_000);
            assertThatThrownBy(() -> {
                        while (true) {
                            replica.write(append(List.of(entry(replica.store.lastIndex() + 1, 1, 100))));
                        }
                    })
                    .isInstanceOf(StorageFullException.class);
            for (int term = 2; term <= 10; term++) {
                long index = replica.store.lastIndex() + 1;
                replica.write(term(term, null));
                replica.write(append(List.of(LogEntry.encode(GROUP, index, term, 10 * index, Proposal.noop()))));
            }
            host.checkpoint();
            assertThat(disk.list(HOST.resolve("replicas"))).isEmpty();
            disk.recover();
            replica.write(append(entries(replica.store.lastIndex() + 1, 100, 10, 100)));
        }
        assertThat(lastIndexAfterRestart(disk)).isEqualTo(100);
    }

    @Test
    void deletionNeedsNoSpaceAndKeepsTheNumber() throws IOException {
        storeOne();
        try (TestHost host = new TestHost(disk)) {
            disk.setCapacity(disk.used());
            host.directory.forget(host.directory.records().get(0), host.directory.replicaDisk());
            disk.recover();
        }
        try (TestHost host = new TestHost(disk)) {
            assertThat(host.directory.records()).isEmpty();
            assertThat(host.directory.createPacked("a").number()).isEqualTo(2);
        }
    }

    @Test
    void replicaThatIsTrashedOnAFullDiskGetsItsFilesLater() throws IOException {
        storeOne();
        try (TestHost host = new TestHost(disk)) {
            disk.setCapacity(disk.used());
            host.directory.trash().add(host.directory.records().get(0), "A test.", 1);
            disk.recover();
        }
        try (TestHost host = new TestHost(disk)) {
            assertThat(host.directory.records()).isEmpty();
            host.directory.trash().tidy();
            assertThat(disk.exists(HOST.resolve("trash/1-a/identity"))).isTrue();
            host.directory.trash().restore(1);
        }
        assertThat(lastIndexAfterRestart(disk)).isEqualTo(3);
    }

    @Test
    void failedFsyncStopsTheHost() throws IOException {
        TestHost host = new TestHost(disk);
        RunningReplica replica = withThreeEntries(host, "a");
        disk.failSync(1);
        assertThatThrownBy(replica::activate).hasMessageContaining("is not retried");
        assertThatThrownBy(replica::activate).hasMessageContaining("is not retried");
        assertThatThrownBy(host.directory::checkNotFailed).hasMessageContaining("is not retried");
    }

    @Test
    void offlineToolsReadPackedAndUnpackedReplicasOnARealDisk(@TempDir Path path) throws IOException {
        try (TestHost host = new TestHost(new FileDisk(), path, 256 << 10, new SplittableRandom(1));
                RunningReplica quiet = withThreeEntries(host, "quiet");
                RunningReplica busy = withThreeEntries(host, "busy")) {
            busy.directory.checkInPlace();
            busy.write(append(entries(4, 9, 1, 2_000)));
            busy.directory.checkInPlace();
            assertThat(busy.path).isDirectory();
            assertThat(quiet.path).doesNotExist();
        }
        assertThat(OfflineHost.verify(path).replicas()).hasSize(2);
        assertThat(OfflineHost.verify(path).findings()).noneMatch(Finding::isDamage);
        assertThat(OfflineHost.replicasOf(path, "quiet")).map(OfflineHost::clusterOf).containsExactly(new ClusterId(2, 3));
    }

    @Test
    void slotHasTheDocumentedLayout() {
        ReplicaImage image = new ReplicaImage(new ReplicaRecord(7, "a", State.ACTIVE, new MemberId(1, 2)));
        FileImage file = new FileImage();
        file.tryWrite(ByteBuffer.wrap(new byte[] {9, 0}), Disk.BLOCK_BYTES, Integer.MAX_VALUE);
        image.addDirectories("");
        image.files.put("/f", file);
        byte[] slot = SlotFormat.encode(1, new SlotFormat.Copy(5, image.encode()), false).array();
        assertThat(HexFormat.of().formatHex(slot, 0, 61))
                .isEqualTo("ada86b8f" + "0000002d" + "0000000000000005" + "0000000000000007" + "01" + "00"
                        + "00000000000000010000000000000002" + "0161" + "0001" + "00" + "0001" + "022f66"
                        + "00001002" + "0000" + "000109");
    }
}
