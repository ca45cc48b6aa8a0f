package dev.pando.storage.wal;

import static dev.pando.storage.wal.OfflineLogRepairTest.having;
import static dev.pando.storage.wal.OfflineLogRepairTest.repair;
import static dev.pando.storage.wal.OfflineLogRepairTest.scan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.HardState;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.LostVoteException;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.testsupport.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A lost term and vote are restored from the terms that peers report. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
class LostVoteTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    private static final Path VOTE = TestLog.DIRECTORY.resolve("vote");
    private static final MemberId SELF = new MemberId(7, 7);

    private static MemoryDisk withoutVote(TestLog.Stored stored) throws IOException {
        MemoryDisk disk = stored.disk();
        for (int block = 0; block < 4; block++) {
            disk.flip(VOTE, block * 4096 + 45, 1);
        }
        return disk;
    }

    private static void assertRestored(MemoryDisk disk, long term, List<LogEntry> entries) throws IOException {
        try (LogStore store = TestLog.open(disk)) {
            assertThat(store.recoveredHardState()).isEqualTo(new HardState(term, SELF));
            assertThat(store.read(1, Long.MAX_VALUE, Integer.MAX_VALUE)).isEqualTo(entries);
        }
    }

    @Test
    void vote_file_is_unchanged_until_the_term_of_the_peers_is_known() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        MemoryDisk disk = withoutVote(stored);
        byte[] lost = disk.bytes(VOTE);
        assertThatThrownBy(() -> TestLog.open(disk)).isInstanceOf(LostVoteException.class);

        LogRepair repair = scan(disk);
        assertThat(repair.next()).isNull();
        assertThat(repair.term()).isEqualTo(LogRepair.UNKNOWN);
        assertThat(disk.bytes(VOTE)).isEqualTo(lost);

        repair.restoreVote(1000, SELF);
        assertThat(repair.term()).isEqualTo(1000);
        assertRestored(disk, 1000, stored.entries());
    }

    @Test
    void missing_vote_file_is_recreated_with_at_least_the_last_log_term() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        MemoryDisk disk = stored.disk();
        disk.delete(VOTE);
        disk.syncDirectory(TestLog.DIRECTORY);
        LogRepair repair = scan(disk);
        assertThat(repair.next()).isNull();
        repair.restoreVote(0, SELF);
        List<LogEntry> entries = stored.entries();
        assertRestored(disk, entries.get(entries.size() - 1).term(), entries);
    }

    /** The entries are repaired first, while the term is still unknown. */
    @Test
    void corrupt_entries_are_repaired_before_the_vote_is_restored() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        MemoryDisk disk = withoutVote(stored);
        disk.flip(stored.segments().get(1), 5000, 1);
        LogRepair repair = scan(disk);
        assertThat(repair(repair, having(stored.entries()))).isPositive();
        assertThat(repair.term()).isEqualTo(LogRepair.UNKNOWN);
        repair.restoreVote(1000, SELF);
        assertRestored(disk, 1000, stored.entries());
    }

    /** The tail may be torn or acknowledged. Only the vote file could distinguish the two cases. */
    @Test
    void unreadable_tail_counts_as_lost_without_the_vote_file() throws IOException {
        TestLog.Stored stored = TestLog.log(format, false);
        byte[] bytes = stored.bytes(stored.active());
        int last = bytes.length - 1;
        while (bytes[last] == 0) {
            last--;
        }
        MemoryDisk disk = withoutVote(stored);
        for (int at = last - 600; at <= last; at++) {
            disk.flip(stored.active(), at, 0x55);
        }
        LogRepair repair = scan(disk);
        LogRepair.Missing missing = Objects.requireNonNull(repair.next());
        while (!missing.isForLeader()) { // other entries of the same frames
            long first = missing.firstIndex();
            List<LogEntry> entries = having(stored.entries()).read(first, missing.lastIndex());
            assertThat(repair.put(having(stored.entries()).termAt(first - 1), entries))
                    .isTrue();
            missing = Objects.requireNonNull(repair.next());
        }
    }

    /** The vote file named the newest segment. The loss still shows, because only sealed segments have sidecars. */
    @Test
    void missing_newest_segment_is_detected_without_the_vote_file() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        MemoryDisk whole = stored.disk();
        TestLog.open(whole).close(); // recovery rebuilds the sidecars that a crash lost
        MemoryDisk disk = withoutVote(new TestLog.Stored(whole.files(), stored.entries()));
        disk.delete(stored.active());
        disk.syncDirectory(TestLog.LOG);
        assertThat(Objects.requireNonNull(scan(disk).next()).isForLeader()).isTrue();
    }

    @Test
    void crash_during_restoration_leaves_the_vote_lost_or_restored() throws IOException {
        TestLog.Stored stored = TestLog.log(format, true);
        int lost = 0;
        int restored = 0;
        for (int seed : Sweep.seeds(200)) {
            MemoryDisk disk = withoutVote(stored);
            LogRepair repair = scan(disk);
            assertThat(repair.next()).isNull();
            disk.dieAtOperation(1 + seed % 8);
            try {
                repair.restoreVote(1000, SELF);
            } catch (IOException e) {
                // the disk has died
            }
            disk.crash(seed);
            LogRepair again = scan(disk);
            if (again.term() == LogRepair.UNKNOWN) {
                lost++;
                assertThat(again.next()).isNull();
                again.restoreVote(1000, SELF);
            } else {
                restored++;
            }
            assertRestored(disk, 1000, stored.entries());
        }
        assertThat(lost).isGreaterThan(Sweep.count(20));
        assertThat(restored).isGreaterThan(Sweep.count(20));
    }

    /** Configurations before the latest committed one cannot add a candidate. */
    @Test
    void repair_lists_the_configurations_from_the_last_committed_one() throws IOException {
        List<ConfigurationAt> written = new ArrayList<>();
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = TestLog.create(disk, TestLog.options(), format)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            for (int index = 1; index <= 4; index++) {
                Configuration configuration = Configuration.of(new Server(new MemberId(index, 0), "host:" + index));
                LogEntry entry =
                        LogEntry.encode(LogModel.GROUP, index, 1, 0, Proposal.configuration(configuration.encode()));
                store.write(List.of(new dev.pando.core.Ready.Persist(null, 0, List.of(entry), Math.min(2, index - 1))));
                written.add(0, new ConfigurationAt(index, configuration));
            }
        }
        assertThat(scan(disk).configurations()).isEqualTo(written.subList(0, 3));
    }
}
