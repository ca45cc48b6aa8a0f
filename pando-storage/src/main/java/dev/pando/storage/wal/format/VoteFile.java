package dev.pando.storage.wal.format;

import dev.pando.core.HardState;
import dev.pando.core.membership.MemberId;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.checksum.Checksum;
import dev.pando.storage.store.LostVoteException;
import dev.pando.storage.store.Notices;
import dev.pando.storage.store.UnknownFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the term and vote (currentTerm and votedFor in figure 3.1) in a separate file, which log truncation cannot
 * affect.
 *
 * <p>Two slots are written alternately, so a crash during a write leaves the other slot intact. Each slot has two
 * copies. With only one, a slot corrupted after its fsync would look like a slot torn before it; the older slot would
 * be used, and the member could vote twice in a term. With two, a single corrupt block loses nothing. The copies are
 * fsynced one after the other, so a crash tears at most one. If both are corrupt, the latest term and vote may be lost.
 *
 * <p>Each write also records how far the log is durable. If that were recorded only in the log, next to the data that
 * it describes, one corrupt block could destroy both.
 *
 * <p>The file never grows, so a full disk cannot stop a member from voting.
 *
 * <p>Written by the log writer; not thread-safe.
 */
public final class VoteFile implements AutoCloseable {
    private static final String NAME = "vote";
    private static final int FORMAT = 1;
    private static final long MAGIC = 0x50414e444f564f54L; // "PANDOVOT"
    private static final int BLOCK_BYTES = 4096;
    private static final int SLOTS = 2;
    private static final int COPIES = 2;
    private static final int BLOCKS = SLOTS * COPIES;

    private static final int FORMAT_AT = 8;
    private static final int CRC_AT = 12;
    private static final int GROUP_AT = 16;
    private static final int BLOCK_AT = 24;
    private static final int VERSION_AT = 32;
    private static final int TERM_AT = 40;
    private static final int VOTED_AT = 48;
    private static final int VOTE_HIGH_AT = 56;
    private static final int VOTE_LOW_AT = 64;
    private static final int LOG_SEQUENCE_AT = 72;
    private static final int LOG_OFFSET_AT = 80;

    private final Disk.File file;
    private final Path path;
    private final long group;
    private Version current;

    /** One version of the file's content. The number grows by one with each write. */
    public record Version(long number, HardState state, LogPosition log) {}

    private VoteFile(Disk.File file, Path path, long group, Version current) {
        this.file = file;
        this.path = path;
        this.group = group;
        this.current = current;
    }

    public static Path in(Path directory) {
        return directory.resolve(NAME);
    }

    /** Durably creates the file with the initial state, and opens it. */
    public static VoteFile create(Disk disk, Path directory, long group) throws IOException {
        return create(disk, directory, group, new Version(0, HardState.INITIAL, LogPosition.NONE));
    }

    /** Durably creates the file with a given state, replacing any unusable one, and opens it. */
    public static VoteFile create(Disk disk, Path directory, long group, Version first) throws IOException {
        Path path = in(directory);
        Path unfinished = directory.resolve(NAME + ".new");
        disk.delete(unfinished);
        try (Disk.File file = disk.create(unfinished)) {
            ByteBuffer blocks = ByteBuffer.allocate(BLOCKS * BLOCK_BYTES);
            for (int block = 0; block < BLOCKS; block++) {
                long number = first.number() + Math.floorMod(block - first.number(), SLOTS);
                blocks.put(encode(group, block, new Version(number, first.state(), first.log())));
            }
            file.write(blocks.flip(), 0);
            file.sync();
        }
        disk.rename(unfinished, path);
        disk.syncDirectory(directory);
        return open(disk, path, group, Notices.LOGGED);
    }

    /**
     * Opens the file and reads the latest state. Call {@link #renew} before relying on that state.
     *
     * @throws LostVoteException if the latest state is or may be lost
     * @throws StorageException if the file has a newer format or belongs to another group
     */
    public static VoteFile open(Disk disk, Path path, long group, Notices notices) throws IOException {
        Disk.File file;
        try {
            file = disk.open(path);
        } catch (NoSuchFileException e) {
            throw new LostVoteException(path, "the vote file, which holds the term and vote, is missing.");
        }
        try {
            return new VoteFile(file, path, group, newest(file, path, group, notices));
        } catch (IOException | RuntimeException | Error e) {
            file.close();
            throw e;
        }
    }

    private static Version newest(Disk.File file, Path path, long group, Notices notices) throws IOException {
        Copies found = copies(file, path, group, notices);
        if (found.corruptBlocks() > 0) {
            notices.warn(
                    "{} of {} copies of the term and vote in {} are corrupt, because of a crash during"
                            + " a write or a disk fault. Continuing with version {}, term {}.",
                    found.corruptBlocks(),
                    BLOCKS,
                    path,
                    found.newest().number(),
                    found.newest().state().term());
        }
        return found.newest();
    }

    /** The file's latest state, and the number of corrupt blocks. */
    public record Copies(Version newest, int corruptBlocks) {}

    /** @throws LostVoteException if both copies of a slot are corrupt, since that slot may have been the latest */
    public static Copies copies(Disk.File file, Path path, long group, Notices notices) throws IOException {
        List<Version> valid = new ArrayList<>();
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        for (int number = 0; number < BLOCKS; number++) {
            Version version = tryRead(file, block.clear(), number, notices) ? decode(block, path, group, number) : null;
            if (version != null) {
                valid.add(version);
            }
        }
        Version newest = valid.stream()
                .max((a, b) -> Long.compare(a.number(), b.number()))
                .orElseThrow(() -> new LostVoteException(path, "no copy of the term and vote is intact."));
        if (valid.stream().allMatch(version -> (version.number() - newest.number()) % SLOTS == 0)) {
            throw new LostVoteException(
                    path,
                    "both copies of one of the vote file's two slots are corrupt, and that slot may"
                            + " have held the latest term and vote.");
        }
        return new Copies(newest, BLOCKS - valid.size());
    }

    /** Reads a block. An unreadable block counts as corrupt. */
    private static boolean tryRead(Disk.File file, ByteBuffer block, int number, Notices notices) {
        try {
            return file.read(block, (long) number * BLOCK_BYTES) == BLOCK_BYTES;
        } catch (IOException e) {
            notices.warn("The disk returned a read error for copy {} of the term and vote: {}", number, e.toString());
            return false;
        }
    }

    public HardState state() {
        return current.state();
    }

    public long version() {
        return current.number();
    }

    /**
     * Checks that the log is not ahead of this file. It never can be, because term and vote are durable before any
     * entry of that term is written.
     *
     * @param term the term of the newest entry
     * @param seen the highest vote file version recorded in the log
     * @throws LostVoteException if the latest version is lost
     */
    public void checkNotBehindLog(long term, long seen) throws LostVoteException {
        if (current.state().term() < term || current.number() < seen) {
            throw new LostVoteException(
                    path,
                    "the vote file holds term " + current.state().term() + " (version " + current.number()
                            + "), but the log was written in term " + term + " (version " + seen
                            + ") or later: the latest term and vote are lost.");
        }
    }

    /** Returns how far the log was known to be durable when the file was last written. */
    public LogPosition log() {
        return current.log();
    }

    /**
     * Rewrites and fsyncs the current term and vote. Needed at start-up, because after a failed fsync or a killed
     * process the content may never have reached the disk. Also overwrites a corrupt copy.
     *
     * @param log how far the log is durable
     */
    public void renew(LogPosition log) throws IOException {
        write(current.state(), log);
    }

    /** Makes a new state durable, using two fsyncs. {@code log} is how far the log is durable. */
    public void save(HardState state, LogPosition log) throws IOException {
        checkMaySave(state);
        write(state, log);
    }

    /** @throws IllegalArgumentException if the state has a lower term, or a different vote in the same term */
    public void checkMaySave(HardState state) {
        checkMayFollow(current.state(), state);
    }

    /** @throws IllegalArgumentException if {@code state} would undo the term or vote in {@code now} */
    public static void checkMayFollow(HardState now, HardState state) {
        boolean changesVote =
                state.term() == now.term() && now.vote() != null && !now.vote().equals(state.vote());
        if (state.term() < now.term() || changesVote) {
            throw new IllegalArgumentException(
                    "The term must not decrease, nor the vote change within a term: from " + now + " to " + state);
        }
    }

    private void write(HardState state, LogPosition log) throws IOException {
        Version next = new Version(current.number() + 1, state, log);
        for (int copy = 0; copy < COPIES; copy++) {
            int block = copy * SLOTS + (int) (next.number() % SLOTS);
            file.write(encode(group, block, next), (long) block * BLOCK_BYTES);
            file.sync();
        }
        current = next;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private static ByteBuffer encode(long group, int block, Version version) {
        ByteBuffer out = ByteBuffer.allocate(BLOCK_BYTES);
        out.putLong(0, MAGIC).putInt(FORMAT_AT, FORMAT);
        out.putLong(GROUP_AT, group).putLong(BLOCK_AT, block);
        out.putLong(VERSION_AT, version.number())
                .putLong(TERM_AT, version.state().term());
        MemberId vote = version.state().vote();
        if (vote != null) {
            out.putInt(VOTED_AT, 1).putLong(VOTE_HIGH_AT, vote.high()).putLong(VOTE_LOW_AT, vote.low());
        }
        out.putLong(LOG_SEQUENCE_AT, version.log().sequence());
        out.putLong(LOG_OFFSET_AT, version.log().offset());
        return out.putInt(CRC_AT, crc(out));
    }

    private static @Nullable Version decode(ByteBuffer in, Path path, long group, int block) throws StorageException {
        if (in.getLong(0) != MAGIC || in.getInt(CRC_AT) != crc(in) || in.getLong(BLOCK_AT) != block) {
            return null;
        }
        if (in.getInt(FORMAT_AT) != FORMAT) {
            throw new UnknownFormatException(path, Integer.toUnsignedString(in.getInt(FORMAT_AT)), FORMAT);
        }
        if (in.getLong(GROUP_AT) != group) {
            throw new StorageException("%s belongs to group %016x, not to group %016x: it was put in the wrong folder."
                    .formatted(path, in.getLong(GROUP_AT), group));
        }
        MemberId vote =
                in.getInt(VOTED_AT) == 0 ? null : new MemberId(in.getLong(VOTE_HIGH_AT), in.getLong(VOTE_LOW_AT));
        LogPosition log = new LogPosition(in.getLong(LOG_SEQUENCE_AT), in.getLong(LOG_OFFSET_AT));
        return new Version(in.getLong(VERSION_AT), new HardState(in.getLong(TERM_AT), vote), log);
    }

    private static int crc(ByteBuffer block) {
        return Checksum.ofBlock(block, CRC_AT, BLOCK_BYTES);
    }
}
