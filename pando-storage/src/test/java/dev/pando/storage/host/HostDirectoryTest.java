package dev.pando.storage.host;

import static dev.pando.storage.host.Replicas.HOST;
import static dev.pando.storage.host.Replicas.HOST_ID;
import static dev.pando.storage.host.Replicas.add;
import static dev.pando.storage.host.Replicas.contents;
import static dev.pando.storage.host.Replicas.openHost;
import static dev.pando.storage.host.Replicas.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.host.ReplicaRecord.State;
import dev.pando.storage.store.Notices;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.store.UnknownFormatException;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.helpers.MessageFormatter;

@Tag("real-clock")
@Tag("extended")
class HostDirectoryTest {
    private static final Path CATALOG = HOST.resolve("catalog");
    private static final Path IDENTITY = HOST.resolve("host-identity");

    private final MemoryDisk disk = new MemoryDisk();
    private final List<String> warnings = new ArrayList<>();

    private HostDirectory open() throws IOException {
        return HostDirectory.open(disk, HOST, () -> HOST_ID, new Notices() {
            @Override
            public void info(String message, Object... arguments) {}

            @Override
            public void warn(String message, Object... arguments) {
                warnings.add(MessageFormatter.arrayFormat(message, arguments).getMessage());
            }
        });
    }

    private List<ReplicaRecord> recordsAfterRestart() throws IOException {
        try (HostDirectory host = open()) {
            return host.records();
        }
    }

    private List<ReplicaRecord> twoReplicas() throws IOException {
        try (HostDirectory host = open()) {
            return List.of(add(host, "a"), add(host, "b"));
        }
    }

    private void assertRejected(Class<? extends IOException> type, String message) {
        Map<Path, String> before = contents(disk);
        assertThatThrownBy(this::open).isInstanceOf(type).hasMessageContaining(message);
        assertThat(contents(disk)).isEqualTo(before);
    }

    @Test
    void the_files_have_the_documented_format() throws IOException {
        twoReplicas();
        assertThat(new String(disk.bytes(IDENTITY), UTF_8))
                .isEqualTo("pando-host 1\nid 000000000000000a000000000000000b\ncrc 34574c61\n");
        assertThat(new String(disk.bytes(CATALOG.resolve("2-b.replica")), UTF_8))
                .isEqualTo("""
                        pando-replica 1
                        number 2
                        group b
                        state ACTIVE \s
                        member 00000000000000010000000000000002
                        crc 44578d04
                        """);
    }

    @Test
    void replicas_are_created_kept_and_deleted_on_the_real_disk(@TempDir Path path) throws IOException {
        Disk real = new FileDisk();
        List<ReplicaRecord> kept = new ArrayList<>();
        assertThat(HostDirectory.isHost(real, path)).isFalse();
        try (HostDirectory host = openHost(real, path)) {
            kept.add(add(host, "nul"));
            kept.add(add(host, "NUL").withState(State.REMOVED));
            kept.add(add(host, "dot."));
            host.save(kept.get(1));
            host.deleteFiles(kept.get(1), host.replicaDisk());
            host.deleteFiles(kept.get(1), host.replicaDisk());
            ReplicaRecord forgotten = add(host, "x.new");
            host.forget(forgotten, host.replicaDisk());
            host.forget(forgotten, host.replicaDisk());
            assertThatThrownBy(() -> host.save(forgotten)).hasMessageContaining("has no replica 4-x.new");
            assertThatThrownBy(() -> openHost(real, path)).isInstanceOf(DataDirectoryInUseException.class);
            host.checkInPlace();
        }
        try (HostDirectory host = HostDirectory.open(real, path, () -> new MemberId(5, 5))) {
            assertThat(host.id()).isEqualTo(HOST_ID);
            assertThat(host.records()).isEqualTo(kept);
            assertThat(host.identityOf(kept.get(0))).contains(Replicas.identityFor(kept.get(0)));
            assertThat(host.identityOf(kept.get(1))).isEmpty();
            assertThat(real.list(path.resolve("replicas"))).containsExactly("1-nul", "3-dot.+");
        }
        assertThat(HostDirectory.isHost(real, path)).isTrue();
    }

    @Test
    void a_successor_never_gets_the_directory_of_a_forgotten_replica() throws IOException {
        try (HostDirectory host = open()) {
            List<ReplicaRecord> all = List.of(add(host, "a"), add(host, "a"), add(host, "a"));
            for (int i : new int[] {0, 2, 1}) {
                host.forget(all.get(i), host.replicaDisk());
            }
            assertThat(disk.list(CATALOG)).containsExactly("3.forgotten");
        }
        try (HostDirectory host = open()) {
            assertThat(host.create("a")).isEqualTo(new ReplicaRecord(4, "a", State.CREATING, null));
        }
    }

    @Test
    void other_directories_are_rejected_unchanged() throws IOException {
        put(disk, HOST.resolve("notes.txt"), new byte[1]);
        assertRejected(StorageException.class, "files that do not belong to a host, such as 'notes.txt'");
        put(disk, HOST.resolve("identity"), new byte[1]);
        assertRejected(StorageException.class, "is the data directory of a single member");
    }

    @Test
    void a_newer_corrupt_or_missing_identity_is_rejected_unchanged() throws IOException {
        twoReplicas();
        disk.flip(IDENTITY, 20, 1);
        assertRejected(StorageException.class, "host-identity is corrupt");
        put(disk, IDENTITY, ChecksummedText.encode("pando-host 3\n"));
        assertRejected(UnknownFormatException.class, "host-identity has format version 3");
        disk.delete(IDENTITY);
        assertRejected(StorageException.class, "host-identity is missing");
    }

    @Test
    void a_newer_record_is_not_mistaken_for_a_corrupt_one() throws IOException {
        twoReplicas();
        put(disk, CATALOG.resolve("1-a.replica"), new byte[0]);
        put(disk, CATALOG.resolve("2-b.replica"), ChecksummedText.encode("pando-replica 2\n"));
        assertRejected(UnknownFormatException.class, "2-b.replica has format version 2");
    }

    @Test
    void a_record_with_any_corrupt_byte_is_rebuilt() throws IOException {
        List<ReplicaRecord> records = twoReplicas();
        Path file = CATALOG.resolve("1-a.replica");
        byte[] intact = disk.bytes(file);
        for (int at = 0; at < intact.length; at++) {
            disk.flip(file, at, 1 << (at % 8));
            assertThat(recordsAfterRestart()).isEqualTo(records);
            assertThat(disk.bytes(file)).isEqualTo(intact);
        }
        assertThat(warnings).hasSize(intact.length).allMatch(text -> text.contains("1-a.replica was corrupt"));
    }

    @Test
    void an_empty_unreadable_or_misplaced_record_is_rebuilt() throws IOException {
        List<ReplicaRecord> records = twoReplicas();
        Path file = CATALOG.resolve("1-a.replica");
        put(disk, file, new byte[0]);
        assertThat(recordsAfterRestart()).isEqualTo(records);
        disk.loseBlock(file, 0);
        assertThat(recordsAfterRestart()).isEqualTo(records);
        put(disk, file, disk.bytes(CATALOG.resolve("2-b.replica")));
        assertThat(recordsAfterRestart()).isEqualTo(records);
        assertThat(warnings).hasSize(3);
    }

    @Test
    void a_corrupt_tombstone_is_neither_forgotten_nor_open_to_creation() throws IOException {
        List<ReplicaRecord> records = twoReplicas();
        try (HostDirectory host = open()) {
            host.save(records.get(0).withState(State.REMOVED));
            host.deleteFiles(records.get(0), host.replicaDisk());
        }
        disk.flip(CATALOG.resolve("1-a.replica"), 30, 1);
        for (int restart = 0; restart < 2; restart++) {
            assertThat(recordsAfterRestart())
                    .containsExactly(new ReplicaRecord(1, "a", State.ACTIVE, null), records.get(1));
        }
        assertThat(warnings).hasSize(2).allMatch(text -> text.contains("replace or discard"));
    }

    @Test
    void a_removed_replica_does_not_return_after_a_transient_read_error() throws IOException {
        ReplicaRecord removed;
        try (HostDirectory host = open()) {
            removed = add(host, "a").withState(State.REMOVED);
            host.save(removed);
        }
        disk.flipRead(3); // after the two reads of the host's identity
        assertThat(recordsAfterRestart()).containsExactly(removed);
    }

    @Test
    void a_copy_is_reported_and_neither_becomes_a_replica_nor_is_reused() throws IOException {
        List<ReplicaRecord> records = twoReplicas();
        byte[] identity = disk.bytes(HOST.resolve("replicas/1-a/identity"));
        List<String> copies = List.of("1-a.bak", "2-b.old", "3-b", "999999999999999999-b");
        for (String copy : copies) {
            put(disk, HOST.resolve("replicas").resolve(copy).resolve("identity"), identity);
        }
        try (HostDirectory host = open()) {
            host.forget(records.get(0), host.replicaDisk());
        }
        warnings.clear();

        try (HostDirectory host = open()) {
            assertThat(host.records()).containsExactly(records.get(1));
            put(disk, HOST.resolve("replicas/4-c/identity"), identity);
            assertThat(host.create("c").number()).isEqualTo(5);
        }
        assertThat(disk.list(HOST.resolve("replicas"))).containsAll(copies);
        assertThat(warnings).hasSize(3).allMatch(text -> text.contains("is not in the catalog, and is ignored"));
        assertThat(warnings.get(0)).contains("create the empty file " + CATALOG.resolve("1-a.bak.replica"));
    }

    @Test
    void a_full_disk_can_be_freed_by_deleting_a_replica() throws IOException {
        List<ReplicaRecord> records = twoReplicas();
        ReplicaRecord deleted = records.get(0).withState(State.DELETED);
        disk.setCapacity(disk.used());
        try (HostDirectory host = open()) {
            assertThatThrownBy(() -> host.create("c")).isInstanceOf(StorageFullException.class);
            assertThat(disk.list(CATALOG)).containsExactly("1-a.replica", "2-b.replica");
            host.save(deleted);
            host.deleteFiles(deleted, host.replicaDisk());
            assertThat(host.create("c").number()).isEqualTo(4);
        }
        disk.crash(1);
        assertThat(recordsAfterRestart())
                .containsExactly(deleted, records.get(1), new ReplicaRecord(4, "c", State.CREATING, null));
    }

    @Test
    void a_name_cannot_lead_out_of_the_directory() throws IOException {
        try (HostDirectory host = open()) {
            assertThatThrownBy(() -> host.create("a/../../b")).isInstanceOf(IllegalArgumentException.class);
            assertThat(host.records()).isEmpty();
        }
    }

    @Test
    void a_closed_directory_is_not_changed() throws IOException {
        HostDirectory host = open();
        ReplicaRecord record = add(host, "a");
        host.close();
        host.close();
        Map<Path, String> before = contents(disk);
        assertThatThrownBy(() -> host.create("b")).hasMessageContaining("is closed");
        assertThatThrownBy(() -> host.forget(record, disk)).hasMessageContaining("is closed");
        assertThat(contents(disk)).isEqualTo(before);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS) // it has no file keys
    void a_moved_directory_is_noticed(@TempDir Path path) throws IOException {
        try (HostDirectory host = openHost(new FileDisk(), path)) {
            Files.move(path.resolve("replicas"), path.resolve("moved"));
            assertThatThrownBy(host::checkInPlace).hasMessageContaining("replicas is missing");
            Files.createDirectory(path.resolve("replicas"));
            assertThatThrownBy(host::checkInPlace).hasMessageContaining("replicas was replaced");
        }
    }

    @Test
    void threads_change_the_catalog_concurrently() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        List<ReplicaRecord> kept = new ArrayList<>();
        try (HostDirectory host = open()) {
            List<Future<ReplicaRecord>> results = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                results.add(threads.submit(() -> {
                    host.forget(add(host, "gone"), host.replicaDisk());
                    return add(host, "kept");
                }));
            }
            for (Future<ReplicaRecord> result : results) {
                kept.add(result.get());
            }
        } finally {
            threads.shutdown();
        }
        assertThat(recordsAfterRestart()).containsExactlyInAnyOrderElementsOf(kept);
        assertThat(disk.list(HOST.resolve("replicas"))).hasSize(40);
    }

    @Test
    void opening_2000_records_takes_one_read_each_and_no_more_writes_than_opening_none() throws IOException {
        open().close();
        long before = disk.operations();
        open().close();
        long withoutRecords = disk.operations() - before;
        try (HostDirectory host = open()) {
            for (int i = 0; i < 2_000; i++) {
                host.create("g" + i);
            }
        }
        long operations = disk.operations();
        long reads = disk.reads();
        assertThat(recordsAfterRestart()).hasSize(2_000);
        assertThat(disk.operations() - operations).isEqualTo(withoutRecords);
        assertThat(disk.reads() - reads).isEqualTo(2_002);
    }

    @Test
    void fleetIsRecordedInFormat2WithoutDisturbingTheDirectoryCheck(@TempDir Path real) throws IOException {
        FleetMembership fleet = new FleetMembership(new ClusterId(1, 2), "a:1", List.of("a:1", "[::1]:2"), "b:1");
        try (HostDirectory host = HostDirectory.open(new FileDisk(), real, () -> new MemberId(3, 4))) {
            assertThat(Files.readString(real.resolve("host-identity"))).startsWith("pando-host 1\n");
            host.saveFleet(fleet);
            host.checkInPlace();
        }

        assertThat(Files.readString(real.resolve("host-identity"))).startsWith("pando-host 2\n");
        try (HostDirectory host = HostDirectory.open(new FileDisk(), real, () -> new MemberId(5, 6))) {
            assertThat(host.fleet()).isEqualTo(fleet);
            assertThat(host.id()).isEqualTo(new MemberId(3, 4));
        }
    }
}
