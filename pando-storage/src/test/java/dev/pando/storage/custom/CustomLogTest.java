package dev.pando.storage.custom;

import static dev.pando.storage.testing.LogStoreContract.GROUP;
import static dev.pando.storage.testing.LogStoreContract.append;
import static dev.pando.storage.testing.LogStoreContract.entries;
import static dev.pando.storage.testing.LogStoreContract.replace;
import static dev.pando.storage.testing.LogStoreContract.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.CustomLogStore;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.directory.Admission;
import dev.pando.storage.directory.DataDirectory;
import dev.pando.storage.directory.Identity;
import dev.pando.storage.snapshot.TestSnapshot;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.Scrub;
import dev.pando.storage.store.StorageFullException;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.MemoryLogStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Crashes, corruption and a full or failing store. */
class CustomLogTest {
    private static final Path DATA = Path.of("/data");
    private static final Path FOLDER = DataDirectory.groupFolder(DATA, GROUP);
    private static final MemberId SELF = new MemberId(1, 2);
    private static final MemberId OTHER = new MemberId(3, 4);

    private MemoryDisk disk = new MemoryDisk();
    private MemoryLogStore store = new MemoryLogStore();

    private LogStore open() throws IOException {
        return new CustomLogOpener(store, disk, DATA, LogOptions.defaults())
                .open(FOLDER, GROUP, SELF, false, log -> {});
    }

    private LogStore openWithTenEntries() throws IOException {
        LogStore log = open();
        log.write(List.of(term(1, null), append(entries(1, 10, 1, 20))));
        return log;
    }

    private void crash(long seed) {
        disk.crash(seed);
        store = store.copy();
    }

    private static List<LogEntry> all(LogStore log) throws IOException {
        return log.read(log.baseIndex() + 1, Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    /** Receives a snapshot of term 2, and returns the batch that installs it and appends two entries. */
    private static List<Ready.Persist> receiveSnapshot(LogStore log, long index) throws IOException {
        TestSnapshot.of(TestSnapshot.point(index, 2), new byte[100], 1).giveAll(log.snapshots());
        return List.of(new Ready.Persist(
                new HardState(2, OTHER), TestSnapshot.point(index, 2), 0, entries(index + 1, index + 2, 2, 20), index));
    }

    @Test
    void onlyCommittedEntriesCountTowardsTheSizeToKeep() throws IOException {
        try (LogStore log = openWithTenEntries()) {
            long fourEntries = Entries.bytesOf(log.read(7, 10, Integer.MAX_VALUE));

            assertThat(log.compactableKeeping(fourEntries, 10)).isEqualTo(6);
            assertThat(log.compactableKeeping(fourEntries, 7)).isEqualTo(3);
            assertThat(log.compactableKeeping(fourEntries, 4)).isZero();
        }
    }

    @Test
    void theStoredFormatsStayAsReleased() throws IOException {
        try (DataDirectory directory = DataDirectory.open(disk, DATA, LogOptions.defaults(), store)) {
            directory.save(new Identity(SELF, new ClusterId(5, 6), Identity.State.FOUNDING, "a:1", Admission.NONE));
            directory
                    .openGroup(GROUP)
                    .write(List.of(new Ready.Persist(new HardState(7, OTHER), 0, entries(1, 9, 7, 1), 8)));
        }
        assertThat(new String(disk.bytes(DATA.resolve("identity")), StandardCharsets.UTF_8))
                .startsWith("pando-identity 1-custom-log\nmember " + SELF + "\n");
        assertThat(HexFormat.of().formatHex(store.metadata()))
                .isEqualTo("00000001" + "0000000000000001" + "0000000000000002" + "0000000000000002"
                        + "0000000000000007" + "01" + "0000000000000003" + "0000000000000004" + "0000000000000000"
                        + "0000000000000009" + "0000000000000008" + "320eb45f");
        byte[] versions = disk.bytes(FOLDER.resolve("store-version"));
        assertThat(versions).hasSize(8192);
        assertThat(HexFormat.of().formatHex(versions, 4096, 4108)).isEqualTo("0000000000000002" + "6d13c27d");
    }

    @Test
    void aCopyFromBeforeAVoteIsRejectedEvenAfterACrash() throws IOException {
        LogStore log = openWithTenEntries();
        MemoryLogStore older = store.copy();
        log.write(List.of(term(1, OTHER)));
        crash(1);
        store = older;

        assertThatThrownBy(this::open)
                .hasMessageContaining("is an older copy or has lost writes: it has 2 of at least 3");
        assertThat(store.isOpen()).isFalse();
    }

    @Test
    void anEmptyStoreIsRejectedOnceAJoiningMemberHasVoted() throws IOException {
        open().write(List.of(term(1, OTHER)));
        crash(1);
        store = new MemoryLogStore();

        assertThatThrownBy(this::open).hasMessageContaining("is empty, although the member has run before");
        assertThat(store.metadata()).isNull();
    }

    @Test
    void aCrashAtAnyDiskOperationLeavesAStoreThatOpens() throws IOException {
        boolean isDone = false;
        for (int operation = 1; !isDone; operation++) {
            disk = new MemoryDisk();
            store = new MemoryLogStore();
            disk.dieAtOperation(operation);
            try {
                LogStore log = openWithTenEntries();
                log.write(receiveSnapshot(log, 7));
                log.close();
                isDone = !disk.isDead();
            } catch (IOException e) {
                assertThat(disk.isDead()).as("%s", e).isTrue();
            }
            crash(operation);
            try (LogStore log = open()) {
                assertThat(all(log)).isIn(List.of(), entries(1, 10, 1, 20), entries(8, 9, 2, 20));
            }
        }
    }

    @Test
    void anInterruptedInstallationIsCompletedAtTheNextStart() throws IOException {
        for (long index : new long[] {7, 30}) {
            disk = new MemoryDisk();
            store = new MemoryLogStore();
            LogStore log = openWithTenEntries();
            List<Ready.Persist> install = receiveSnapshot(log, index);
            store.setFull(true);
            assertThatThrownBy(() -> log.write(install)).isInstanceOf(StorageFullException.class);
            crash(1);

            try (LogStore resumed = open()) {
                assertThat(resumed.recoveredHardState()).isEqualTo(new HardState(2, OTHER));
                assertThat(resumed.lastIndex()).isEqualTo(index);
                resumed.write(List.of(append(entries(index + 1, index + 1, 2, 5))));
                assertThat(all(resumed)).isEqualTo(entries(index + 1, index + 1, 2, 5));
                assertThat(store.indexes()).containsExactly(index + 1);
            }
        }
    }

    @Test
    void aFullStoreTakesVotesAndTheSameBatchLater() throws IOException {
        LogStore log = openWithTenEntries();
        List<Ready.Persist> batch = List.of(replace(9, entries(9, 9, 1, 5)));
        store.setFull(true);
        assertThatThrownBy(() -> log.write(batch)).isInstanceOf(StorageFullException.class);
        log.write(List.of(term(1, OTHER)));
        assertThat(all(log)).isEqualTo(entries(1, 10, 1, 20));

        store.setFull(false);
        log.write(batch);
        assertThat(log.read(9, 10, 1000)).isEqualTo(entries(9, 9, 1, 5));
        assertThat(log.logBytes()).isEqualTo(Entries.bytesOf(all(log)));
    }

    @Test
    void anInstallationIsRetriedOnAFullStore() throws IOException {
        LogStore log = openWithTenEntries();
        List<Ready.Persist> install = receiveSnapshot(log, 30);
        store.setFull(true);
        assertThatThrownBy(() -> log.write(install)).isInstanceOf(StorageFullException.class);
        assertThat(log.compact(30)).isZero();

        store.setFull(false);
        log.write(install);
        assertThat(all(log)).isEqualTo(entries(31, 32, 2, 20));
        assertThat(store.indexes()).containsExactly(31L, 32L);
    }

    @Test
    void aPrefixOfABatchWithAnInstallationIsRetriedOnAFullStore() throws IOException {
        LogStore log = openWithTenEntries();
        List<Ready.Persist> install = receiveSnapshot(log, 30);
        store.setFull(true);
        assertThatThrownBy(() -> log.write(List.of(install.get(0), term(3, null))))
                .isInstanceOf(StorageFullException.class);

        store.setFull(false);
        log.write(install);
        log.write(List.of(term(3, null)));
        assertThat(all(log)).isEqualTo(entries(31, 32, 2, 20));
    }

    @Test
    void aStoreThatCannotTakeAVoteFailsPermanently() throws IOException {
        LogStore log = openWithTenEntries();
        store.failWrites(new DiskFullException("no space at all"));
        assertThatThrownBy(() -> log.write(List.of(term(2, null))))
                .isExactlyInstanceOf(StorageException.class)
                .hasMessageContaining("no space at all");
        store.failWrites(null);
        assertThatThrownBy(() -> log.write(List.of(term(2, null)))).hasMessageContaining("after an earlier failure");
    }

    @Test
    void compactionIsSkippedWhileTheStoreIsFullAndKeepsTheSizeExact() throws IOException {
        LogStore log = openWithTenEntries();
        TestSnapshot.take(log.snapshots(), TestSnapshot.point(9, 1), new byte[10]);
        store.failWrites(new DiskFullException("full"));
        assertThat(log.compact(9)).isZero();

        store.failWrites(null);
        for (long upTo : new long[] {2, 9}) {
            assertThat(log.compact(upTo)).isEqualTo(upTo);
            assertThat(log.logBytes()).isEqualTo(Entries.bytesOf(entries(upTo + 1, 10, 1, 20)));
        }
        assertThat(store.indexes()).containsExactly(10L);
    }

    @Test
    void aCompactedStoreNeedsItsSnapshot() throws IOException {
        try (LogStore log = openWithTenEntries()) {
            TestSnapshot.take(log.snapshots(), TestSnapshot.point(9, 1), new byte[10]);
            log.compact(9);
        }
        disk = new MemoryDisk();
        assertThatThrownBy(this::open).hasMessageContaining("is compacted up to entry 9");
    }

    @Test
    void aCorruptEntryIsFoundByReadsScrubsAndStarts() throws IOException {
        try (LogStore log = openWithTenEntries();
                Scrub scrub = log.scrub()) {
            TestSnapshot.take(log.snapshots(), TestSnapshot.point(2, 1), new byte[77]);
            assertThat(List.of(scrub.next(), scrub.next(), scrub.next())).containsExactly(720L, 77L, 0L);
            store.corrupt(4);

            assertThatThrownBy(() -> all(log)).isInstanceOf(CorruptLogException.class);
            assertThatThrownBy(scrub::next).hasMessageContaining("(entry 4)");
            assertThat(List.of(scrub.next(), scrub.next())).containsExactly(77L, 0L);
        }
        assertThatThrownBy(this::open)
                .isExactlyInstanceOf(StorageException.class)
                .hasMessageContainingAll("(entry 4)", "replace the member");
    }

    @Test
    void lostEntriesAndForeignMetadataAreRejected() throws IOException {
        openWithTenEntries().close();
        store.write(new CustomLogStore.Transaction(0, 9, 9, List.of(), store.metadata()));
        assertThatThrownBy(this::open).hasMessageContaining("(entry 9): the entry is missing.");

        store.write(new CustomLogStore.Transaction(0, 9, 9, List.of(), new byte[3]));
        assertThatThrownBy(this::open).hasMessageContaining("is corrupt, or was not written by Pando");
    }
}
