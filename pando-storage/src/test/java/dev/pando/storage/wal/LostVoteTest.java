package dev.pando.storage.wal;

import static dev.pando.storage.wal.OfflineLogRepairTest.examine;
import static dev.pando.storage.wal.OfflineLogRepairTest.having;
import static dev.pando.storage.wal.OfflineLogRepairTest.repair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.HardState;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.LogRepair;
import dev.pando.storage.LogStore;
import dev.pando.storage.LostVoteException;
import dev.pando.storage.Sweep;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.format.SegmentFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Term and vote are lost, and made anew from what others say. */
@ParameterizedClass
@EnumSource(SegmentFormat.class)
class LostVoteTest {
    @Parameter
    private SegmentFormat format = SegmentFormat.PLAIN;

    private static final Path VOTE = Damage.DIRECTORY.resolve("vote");
    private static final MemberId SELF = new MemberId(7, 7);

    private static MemoryDisk withoutVote(Damage.Stored stored) throws IOException {
        MemoryDisk disk = stored.disk();
        for (int block = 0; block < 4; block++) {
            disk.flip(VOTE, block * 4096 + 45, 1);
        }
        return disk;
    }

    private static void isRestored(MemoryDisk disk, long term, List<LogEntry> entries) throws IOException {
        try (LogStore store = Damage.open(disk)) {
            assertThat(store.recoveredHardState()).isEqualTo(new HardState(term, SELF));
            assertThat(store.read(1, Long.MAX_VALUE, Integer.MAX_VALUE)).isEqualTo(entries);
        }
    }

    @Test
    void nothing_is_written_before_the_others_have_said_their_term() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        MemoryDisk disk = withoutVote(stored);
        byte[] lost = disk.bytes(VOTE);
        assertThatThrownBy(() -> Damage.open(disk)).isInstanceOf(LostVoteException.class);

        LogRepair repair = examine(disk);
        assertThat(repair.next()).isNull();
        assertThat(repair.term()).isEqualTo(LogRepair.UNKNOWN);
        assertThat(disk.bytes(VOTE)).isEqualTo(lost);

        repair.restoreVote(1000, SELF);
        assertThat(repair.term()).isEqualTo(1000);
        isRestored(disk, 1000, stored.entries());
    }

    @Test
    void a_missing_file_is_made_anew_too_and_no_log_is_ahead_of_it() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        MemoryDisk disk = stored.disk();
        disk.delete(VOTE);
        disk.syncDirectory(Damage.DIRECTORY);
        LogRepair repair = examine(disk);
        assertThat(repair.next()).isNull();
        repair.restoreVote(0, SELF);
        List<LogEntry> entries = stored.entries();
        isRestored(disk, entries.get(entries.size() - 1).term(), entries);
    }

    /** Whatever else is damaged is mended first; but nobody can say any more where a leader's log may take its place. */
    @Test
    void entries_that_are_damaged_too_are_got_from_others() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        MemoryDisk disk = withoutVote(stored);
        disk.flip(stored.segments().get(1), 5000, 1);
        LogRepair repair = examine(disk);
        assertThat(repair(repair, having(stored.entries()))).isPositive();
        assertThat(repair.term()).isEqualTo(LogRepair.UNKNOWN);
        repair.restoreVote(1000, SELF);
        isRestored(disk, 1000, stored.entries());
    }

    /** A crash may have torn it, and it may have been acknowledged: only term and vote could have told. */
    @Test
    void what_cannot_be_read_at_the_end_counts_as_lost() throws IOException {
        Damage.Stored stored = Damage.log(format, false);
        byte[] bytes = stored.bytes(stored.active());
        int last = bytes.length - 1;
        while (bytes[last] == 0) {
            last--;
        }
        MemoryDisk disk = withoutVote(stored);
        for (int at = last - 600; at <= last; at++) {
            disk.flip(stored.active(), at, 0x55);
        }
        LogRepair repair = examine(disk);
        LogRepair.Missing missing = Objects.requireNonNull(repair.next());
        while (!missing.isForLeader()) { // something else of the same frames
            long first = missing.firstIndex();
            List<LogEntry> entries = having(stored.entries()).read(first, missing.lastIndex());
            assertThat(repair.put(having(stored.entries()).termAt(first - 1), entries))
                    .isTrue();
            missing = Objects.requireNonNull(repair.next());
        }
    }

    /** Only term and vote say that there was another segment; but who was written to last has no sidecar. */
    @Test
    void a_newest_segment_that_is_missing_too_is_missed() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        MemoryDisk whole = stored.disk();
        Damage.open(whole).close(); // a start makes sidecars that a crash has taken
        MemoryDisk disk = withoutVote(new Damage.Stored(whole.files(), stored.entries()));
        disk.delete(stored.active());
        disk.syncDirectory(Damage.LOG);
        assertThat(Objects.requireNonNull(examine(disk).next()).isForLeader()).isTrue();
    }

    @Test
    void a_crash_in_the_middle_leaves_it_lost_or_restored() throws IOException {
        Damage.Stored stored = Damage.log(format, true);
        int lost = 0;
        int restored = 0;
        for (int seed = 0; seed < Sweep.count(200); seed++) {
            MemoryDisk disk = withoutVote(stored);
            LogRepair repair = examine(disk);
            assertThat(repair.next()).isNull();
            disk.dieAtOperation(1 + seed % 8);
            try {
                repair.restoreVote(1000, SELF);
            } catch (IOException e) {
                // the disk has died
            }
            disk.crash(seed);
            LogRepair again = examine(disk);
            if (again.term() == LogRepair.UNKNOWN) {
                lost++;
                assertThat(again.next()).isNull();
                again.restoreVote(1000, SELF);
            } else {
                restored++;
            }
            isRestored(disk, 1000, stored.entries());
        }
        assertThat(lost).isGreaterThan(Sweep.count(20));
        assertThat(restored).isGreaterThan(Sweep.count(20));
    }

    /** Those before the latest that is known to be committed are of no interest. */
    @Test
    void the_log_says_who_may_be_a_candidate() throws IOException {
        List<ConfigurationAt> written = new ArrayList<>();
        MemoryDisk disk = new MemoryDisk();
        try (LogStore store = Damage.create(disk, Damage.options(), format)) {
            store.write(List.of(LogStoreContract.term(1, null)));
            for (int index = 1; index <= 4; index++) {
                Configuration configuration = Configuration.of(new Server(new MemberId(index, 0), "host:" + index));
                LogEntry entry =
                        LogEntry.encode(LogModel.GROUP, index, 1, 0, Proposal.configuration(configuration.encode()));
                store.write(List.of(new dev.pando.core.Ready.Persist(null, 0, List.of(entry), Math.min(2, index - 1))));
                written.add(0, new ConfigurationAt(index, configuration));
            }
        }
        assertThat(examine(disk).configurations()).isEqualTo(written.subList(0, 3));
    }
}
