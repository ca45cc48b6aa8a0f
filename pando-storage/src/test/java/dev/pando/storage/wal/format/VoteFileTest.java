package dev.pando.storage.wal.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.core.HardState;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LostVoteException;
import dev.pando.storage.store.Notices;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.wal.SegmentedLog;
import dev.pando.storage.wal.TestLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class VoteFileTest {
    private static final Path DIRECTORY = Path.of("/group");
    private static final Path VOTE = DIRECTORY.resolve("vote");
    private static final int BLOCK_BYTES = 4096;
    private static final HardState OLDER = new HardState(4, new MemberId(1, 1));
    private static final HardState NEWER = new HardState(5, new MemberId(2, 2));

    private static MemoryDisk disk() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        disk.createDirectories(DIRECTORY);
        try (VoteFile file = VoteFile.create(disk, DIRECTORY, 7)) {
            file.save(OLDER, LogPosition.NONE);
            file.save(NEWER, new LogPosition(1, 4096));
        }
        return disk;
    }

    private static void corrupt(MemoryDisk disk, int block) throws IOException {
        disk.flip(VOTE, (long) block * BLOCK_BYTES + 41, 0xff);
    }

    @Test
    void s12_single_corrupt_block_never_restores_an_older_vote() throws IOException {
        for (int block = 0; block < 4; block++) {
            MemoryDisk disk = disk();
            corrupt(disk, block);
            try (VoteFile file = VoteFile.open(disk, VOTE, 7, Notices.LOGGED)) {
                assertThat(file.state()).isEqualTo(NEWER);
                assertThat(file.log()).isEqualTo(new LogPosition(1, 4096));
            }
        }
    }

    @Test
    void unreadable_block_counts_as_corrupt_and_is_rewritten() throws IOException {
        for (int block = 0; block < 4; block++) {
            MemoryDisk disk = disk();
            disk.loseBlock(VOTE, (long) block * BLOCK_BYTES);
            try (VoteFile file = VoteFile.open(disk, VOTE, 7, Notices.LOGGED)) {
                assertThat(file.state()).isEqualTo(NEWER);
                file.renew(LogPosition.NONE);
                file.renew(LogPosition.NONE);
            }
            try (Disk.File file = disk.open(VOTE)) {
                assertThat(VoteFile.copies(file, VOTE, 7, Notices.LOGGED).corruptBlocks())
                        .isZero();
            }
        }
        MemoryDisk disk = disk();
        for (int block = 0; block < 4; block++) {
            disk.loseBlock(VOTE, (long) block * BLOCK_BYTES);
        }
        assertThatThrownBy(() -> VoteFile.open(disk, VOTE, 7, Notices.LOGGED)).isInstanceOf(LostVoteException.class);
    }

    @Test
    void renewing_rewrites_corrupt_blocks() throws IOException {
        for (int block = 0; block < 4; block++) {
            MemoryDisk disk = disk();
            corrupt(disk, block);
            try (VoteFile file = VoteFile.open(disk, VOTE, 7, Notices.LOGGED)) {
                file.renew(LogPosition.NONE);
                file.renew(LogPosition.NONE);
            }
            corrupt(disk, (block + 1) % 4);
            corrupt(disk, (block + 2) % 4);
            try (VoteFile file = VoteFile.open(disk, VOTE, 7, Notices.LOGGED)) {
                assertThat(file.state()).isEqualTo(NEWER);
            }
        }
    }

    /** The other state may be an older one: the member could vote twice in a term. */
    @Test
    void vote_is_lost_if_both_copies_of_either_state_are_corrupt() throws IOException {
        for (int state = 0; state < 2; state++) {
            MemoryDisk disk = disk();
            corrupt(disk, state);
            corrupt(disk, state + 2);
            assertThatThrownBy(() -> VoteFile.open(disk, VOTE, 7, Notices.LOGGED))
                    .isInstanceOf(LostVoteException.class)
                    .hasMessageContaining("may have held the latest term and vote");
        }
    }

    @Test
    void no_crash_corrupts_both_copies_of_a_state() throws IOException {
        int older = 0;
        int torn = 0;
        for (int seed = 0; seed < 3000; seed++) {
            MemoryDisk disk = new MemoryDisk();
            disk.createDirectories(DIRECTORY);
            try (VoteFile file = VoteFile.create(disk, DIRECTORY, 7)) {
                file.save(OLDER, LogPosition.NONE);
                disk.dieAtOperation(1 + seed % 4);
                file.save(NEWER, LogPosition.NONE);
            } catch (IOException e) {
                // the disk has died
            }
            disk.crash(seed);
            try (Disk.File file = disk.open(VOTE)) {
                torn += VoteFile.copies(file, VOTE, 7, Notices.LOGGED).corruptBlocks();
            }
            try (VoteFile file = VoteFile.open(disk, VOTE, 7, Notices.LOGGED)) {
                assertThat(file.state()).isIn(OLDER, NEWER);
                older += file.state().equals(OLDER) ? 1 : 0;
            }
        }
        assertThat(older).isBetween(600, 2400);
        assertThat(torn).isGreaterThan(15);
    }

    @Test
    void vote_file_without_an_intact_block_is_rejected() throws IOException {
        MemoryDisk disk = disk();
        for (int block = 0; block < 4; block++) {
            corrupt(disk, block);
        }
        assertThatThrownBy(() -> VoteFile.open(disk, VOTE, 7, Notices.LOGGED))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining("/group/vote")
                .hasMessageContaining("no copy of the term and vote is intact");
    }

    @Test
    void vote_file_of_another_group_is_rejected() throws IOException {
        MemoryDisk disk = disk();
        assertThatThrownBy(() -> VoteFile.open(disk, VOTE, 8, Notices.LOGGED))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("belongs to group 0000000000000007, not to group 0000000000000008");
    }

    @Test
    void s21_log_ahead_of_the_vote_file_is_rejected() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        SegmentedLog.open(disk, DIRECTORY, 7, TestLog.options(), false).close();
        byte[] old = disk.bytes(VOTE);
        try (SegmentedLog log = SegmentedLog.open(disk, DIRECTORY, 7, TestLog.options(), true)) {
            log.write(List.of(LogStoreContract.term(2, null)));
            log.write(List.of(LogStoreContract.append(LogStoreContract.entries(1, 3, 2, 10))));
        }
        try (var file = disk.open(VOTE)) {
            file.write(ByteBuffer.wrap(old), 0); // an old copy of the file, put back
        }
        assertThatThrownBy(() -> SegmentedLog.open(disk, DIRECTORY, 7, TestLog.options(), true))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining("/group/vote")
                .hasMessageContaining("the latest term and vote are lost");
    }
}
