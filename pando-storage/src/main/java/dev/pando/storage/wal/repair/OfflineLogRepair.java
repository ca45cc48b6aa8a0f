package dev.pando.storage.wal.repair;

import dev.pando.core.HardState;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.TermRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.LogOptions;
import dev.pando.storage.LogRepair;
import dev.pando.storage.LostVoteException;
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.wal.format.IndexFile;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.ProtocolLevelCheck;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.format.SegmentHeader;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.format.SegmentScanner;
import dev.pando.storage.wal.format.VoteFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a closed log's segments in place, one range at a time. A crash at any point keeps the progress made. See
 * {@code docs/reference/storage-format.md}.
 *
 * <p>Entries from another member are accepted only if they are provably the original ones. A single record is matched
 * by its checksum. Whole frames are matched by the terms of their last entry and of the entry before them, since logs
 * with the same entry at an index are identical up to that index (the Log Matching Property, §3.5).
 */
public final class OfflineLogRepair implements LogRepair {
    /**
     * The initial number of entries to step back when searching for the point where two logs match. Doubles each time.
     */
    private static final int FIRST_STEP_BACK = 64;

    private final Disk disk;
    private final Path groupFolder;
    private final Path directory;
    private final long group;
    private final LogOptions options;
    private CorruptionMap log;

    /** This member's term; {@link #UNKNOWN} if the term and vote are lost, in which case no leader qualifies. */
    private long term;

    /** The first index to request for the current range. Stepping back can move it before the range. */
    private long requestFrom = Long.MAX_VALUE;

    private int stepBack = FIRST_STEP_BACK;

    /** Whether the current range has been extended to include later corrupt ranges. */
    private boolean isWidened;

    /** Whether other members have compacted the entries that this member's snapshot covers. */
    private boolean isCoveredCompacted;

    private long progress;

    /** Open only while a snapshot is being received. */
    private @Nullable FileSnapshotStore snapshots;

    private OfflineLogRepair(Disk disk, Path groupFolder, long group, LogOptions options) throws IOException {
        this.disk = disk;
        this.groupFolder = groupFolder;
        this.directory = groupFolder.resolve("log");
        this.group = group;
        this.options = options;
        this.log = examined();
    }

    /**
     * Scans and verifies a whole log. Changes nothing.
     *
     * @param groupFolder the group's directory
     * @throws CorruptLogException if the corruption cannot be repaired from other members
     */
    public static OfflineLogRepair examine(Disk disk, Path groupFolder, long group, LogOptions options)
            throws IOException {
        return new OfflineLogRepair(disk, groupFolder, group, options);
    }

    private CorruptionMap examined() throws IOException {
        try (VoteFile vote = VoteFile.open(disk, VoteFile.in(groupFolder), group, options.notices())) {
            CorruptionMap examined = examined(vote.log());
            for (CorruptionMap.Part part :
                    examined.parts()) { // entries acknowledged in a later term must not be replaced
                vote.checkNotBehindLog(
                        part.result().index().end().term(), part.result().voteVersion());
            }
            vote.checkNotBehindLog(examined.snapshot().term(), 0);
            term = vote.state().term();
            return examined;
        } catch (LostVoteException e) {
            term = UNKNOWN;
            return examined(null);
        }
    }

    private CorruptionMap examined(@Nullable LogPosition durable) throws IOException {
        try (FileSnapshotStore found = FileSnapshotStore.find(disk, groupFolder, group, options)) {
            ChainReconstructor.Found chain = ChainReconstructor.find(disk, directory, group, options, durable, found);
            CorruptionMap examined = CorruptionMap.of(disk, directory, group, chain, found);
            ProtocolLevelCheck.check(
                    directory,
                    examined.configurations(),
                    examined.snapshot().configuration().configuration(),
                    options.highestLevel());
            return examined;
        }
    }

    private void rescan() throws IOException {
        progress++;
        log = examined();
        restart();
    }

    private void restart() {
        requestFrom = Long.MAX_VALUE;
        stepBack = FIRST_STEP_BACK;
        isWidened = false;
    }

    @Override
    public @Nullable Missing next() throws IOException {
        while (true) {
            CorruptionMap.Damaged damaged = current();
            if (damaged == null) {
                log.restore(options.notices());
                return null;
            }
            CorruptRange range = damaged.range();
            boolean isRepaired =
                    (range instanceof CorruptRange.LostFrames frames && repairLocally(damaged.at(), frames))
                            || (range.lastIndex() <= log.snapshot().index() && beginAfterSnapshot());
            if (!isRepaired) {
                return new Missing(
                        firstRequested(range),
                        isForLeader(range) ? UNKNOWN : range.lastIndex(),
                        range.firstIndex(),
                        log.endIndex(),
                        log.bytesFrom(damaged.at(), range.frames().offset()));
            }
        }
    }

    /**
     * Returns whether only a leader's log can fill a range: its contents are unknown, or no member has them any more.
     */
    private boolean isForLeader(CorruptRange range) {
        return range.lastIndex() == UNKNOWN
                || (isCoveredCompacted && range.lastIndex() <= log.snapshot().index());
    }

    /** Returns whether other members have only the part of a range that follows the snapshot. */
    private boolean isPartlyCompacted(CorruptRange range) {
        return isCoveredCompacted && range.isAcross(log.snapshot().index());
    }

    /**
     * Returns the first index to request. At least one entry is requested: the range's last, if the missing entries
     * were truncated and replaced. A request to a leader also includes the last intact entry, to check that the logs
     * match.
     */
    private long firstRequested(CorruptRange range) {
        if (isPartlyCompacted(range)) {
            return log.snapshot().index() + 1;
        }
        long first = isForLeader(range)
                ? Math.max(log.base().index() + 1, range.firstIndex() - 1)
                : Math.min(range.firstIndex(), range.lastIndex());
        return Math.min(requestFrom, first);
    }

    private CorruptionMap.@Nullable Damaged current() {
        CorruptionMap.Damaged damaged = log.next(isCoveredCompacted);
        CorruptionMap.Damaged wider = damaged == null || !isWidened ? null : log.widened(damaged);
        return wider == null ? damaged : wider;
    }

    private CorruptionMap.Damaged damaged() {
        return Objects.requireNonNull(current(), "there is nothing left to repair");
    }

    @Override
    public boolean put(long termBefore, List<LogEntry> entries) throws IOException {
        CorruptionMap.Damaged damaged = damaged();
        CorruptRange range = damaged.range();
        long from = firstRequested(range);
        boolean isComplete = !entries.isEmpty()
                && entries.get(0).index() == from
                && entries.get(entries.size() - 1).index() == range.lastIndex()
                && entries.size() == range.lastIndex() + 1 - from;
        return isComplete && (put(damaged, new OtherLog(from, termBefore, entries)) || widen(damaged));
    }

    private boolean put(CorruptionMap.Damaged damaged, OtherLog other) throws IOException {
        CorruptRange range = damaged.range();
        if (range instanceof CorruptRange.LostRecord record) {
            return putRecord(
                    damaged.at(), record, other.entries().get(other.entries().size() - 1));
        }
        return isPartlyCompacted(range)
                ? putAfterSnapshot(damaged.at(), range, other)
                : putFrames(damaged.at(), (CorruptRange.LostFrames) range, other);
    }

    /**
     * Widens the range after a mismatch with the other log. This log may have matched after all, if the corrupt entries
     * were truncated by a later frame that is also corrupt. Returns false if there is nothing more to try.
     */
    private boolean widen(CorruptionMap.Damaged damaged) {
        boolean isWider = !isWidened && requestFrom == Long.MAX_VALUE && log.widened(damaged) != null;
        if (isWider || isWidened) {
            restart();
        }
        isWidened = isWider;
        return isWider;
    }

    /** Rewrites the segment without the entries that the snapshot covers. */
    private boolean putAfterSnapshot(int at, CorruptRange range, OtherLog other) throws IOException {
        boolean isSameLog = other.termBefore() == log.snapshot().term()
                && other.termAt(range.lastIndex()) == range.frames().after().term();
        if (!isSameLog) {
            return false;
        }
        deleteUnfinishedFiles();
        if (!new CorruptPrefixDropper(disk, directory, group, options, log).dropBut(at, other.entries())) {
            return false;
        }
        rescan();
        return true;
    }

    private boolean putRecord(int at, CorruptRange.LostRecord range, LogEntry entry) throws IOException {
        if (entry.crc() != range.crc() || entry.length() != range.length()) {
            return false;
        }
        write(at, range, entry.record());
        return true;
    }

    private boolean putFrames(int at, CorruptRange.LostFrames range, OtherLog other) throws IOException {
        if (other.termAt(range.lastIndex()) != range.after().term()) {
            return false;
        }
        // Do not search back past the committed base, where the logs match: other members may have compacted earlier
        // entries.
        long committed = Math.min(log.base().index(), range.before().index());
        boolean isAllLost = log.isAllLost(at, range);
        long lowest = isAllLost ? committed : Math.max(log.part(at).firstIndex() - 1, committed);
        LogEnd common = lastCommon(at, range, other, lowest);
        if (common == null) { // the corrupt frames also truncated and replaced earlier entries
            return stepBack(lowest + 1, other.firstIndex());
        }
        List<LogEntry> entries = other.after(common.index());
        return isAllLost ? putSegments(at, common, entries) : rewriteFrames(at, range, common, entries);
    }

    /** Rebuilds a completely lost segment, which also replaces any lost segments just before it. */
    private boolean putSegments(int at, LogEnd before, List<LogEntry> entries) throws IOException {
        deleteUnfinishedFiles();
        new LostSegmentRebuilder(disk, directory, group, options, log).put(at, before, entries);
        rescan();
        return true;
    }

    /** Moves the request back to find a point where the logs match. Returns false if it cannot go further. */
    private boolean stepBack(long limit, long first) {
        long earlier = Math.max(limit, first - stepBack);
        if (earlier >= first) {
            return false;
        }
        requestFrom = earlier;
        stepBack *= 2;
        return true;
    }

    @Override
    public long progress() {
        return progress;
    }

    @Override
    public boolean replace(long firstIndex, long termBefore, List<LogEntry> entries) throws IOException {
        return replace(firstIndex, termBefore, entries, false);
    }

    @Override
    public boolean replaceInPart(long firstIndex, long termBefore, List<LogEntry> entries) throws IOException {
        if (damaged().range().lastIndex() != UNKNOWN) {
            throw new IllegalStateException(
                    "A partial replacement is not allowed here: the entries after the corrupt range would be"
                            + " lost.");
        }
        return replace(firstIndex, termBefore, entries, true);
    }

    private boolean replace(long firstIndex, long termBefore, List<LogEntry> entries, boolean isPart)
            throws IOException {
        CorruptionMap.Damaged damaged = damaged();
        if (firstIndex > firstRequested(damaged.range())) {
            return false;
        }
        OtherLog other = new OtherLog(firstIndex, termBefore, entries);
        LogEnd base = log.base();
        LogEnd common = lastCommon(damaged.at(), damaged.range().frames(), other, base.index());
        if (common == null) {
            return stepBack(base.index() + 1, firstIndex);
        }
        if (isPart) { // Record a segment after the next one. It does not exist,
            // so the end of the log still counts as lost.
            recordDurable(new LogPosition(log.newest().header().sequence() + 2, 0));
        }
        SegmentHeader.Predecessor written = continueInNewSegment(damaged, common, other.after(common.index()));
        if (!isPart) {
            recordDurable(new LogPosition(written.sequence(), written.end()));
        }
        rescan();
        return true;
    }

    /**
     * Records in the vote file that the log is durable up to a position, so invalid data before it is corruption. This
     * must precede a partial repair, after which the rest could look like a torn write. Not needed if the vote file is
     * lost: all invalid data in the newest segment then counts as corruption.
     */
    private void recordDurable(LogPosition durable) throws IOException {
        if (term != UNKNOWN) {
            try (VoteFile vote = VoteFile.open(disk, VoteFile.in(groupFolder), group, options.notices())) {
                vote.renew(durable);
            }
        }
    }

    /**
     * Truncates the log after {@code end} by writing a new segment that continues from there with the given entries.
     */
    private SegmentHeader.Predecessor continueInNewSegment(
            CorruptionMap.Damaged damaged, LogEnd end, List<LogEntry> entries) throws IOException {
        CorruptionMap.Part part = log.part(damaged.at());
        CorruptRange.LostFrames range = damaged.range().frames();
        raiseTerm(
                entries.isEmpty() ? end.term() : entries.get(entries.size() - 1).term());
        deleteUnfinishedFiles();
        SegmentHeader header = new SegmentHeader(
                new SegmentKey(group, options.random().nextLong()),
                log.newest().header().sequence() + 1,
                0,
                end,
                predecessor(damaged.at(), range, end),
                Math.max(log.base().index(), Math.min(part.header().commitIndex(), end.index())),
                log.configurationAt(end.index()));
        SegmentHeader.Predecessor written = new RepairSegmentWriter(header, entries).write(disk, directory, options);
        options.notices()
                .info(
                        "{}: replaced the corrupt data at offset {} and everything after it with"
                                + " another member's log, starting at entry {}.",
                        part.path(),
                        range.offset(),
                        end.index() + 1);
        return written;
    }

    private void deleteUnfinishedFiles() throws IOException {
        disk.createDirectories(directory);
        for (String name : disk.list(directory)) {
            if (SegmentNames.isUnfinished(name)) {
                disk.delete(directory.resolve(name));
            }
        }
    }

    /** Raises the term, with no vote, because a log must not hold entries of a later term than its member's. */
    private void raiseTerm(long newest) throws IOException {
        if (newest > term) {
            try (VoteFile vote = VoteFile.open(disk, VoteFile.in(groupFolder), group, options.notices())) {
                vote.save(new HardState(newest, null), vote.log());
            }
        }
    }

    /** Returns the newest segment with an entry up to the given one; none if the log starts after it. */
    private SegmentHeader.Predecessor predecessor(int damagedAt, CorruptRange.LostFrames range, LogEnd end) {
        int at = Math.min(damagedAt, log.partOf(end.index()));
        CorruptionMap.Part part = log.part(at);
        if (end.index() == log.base().index()) {
            return SegmentHeader.Predecessor.NONE;
        }
        SealedSegment sealed = part.sealed();
        return at == damagedAt || sealed == null
                ? new SegmentHeader.Predecessor(part.header().sequence(), range.offset(), range.previousCrc())
                : sealed.asPredecessor();
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public List<ConfigurationAt> configurations() throws IOException {
        ConfigurationAt covered = log.snapshot().configuration();
        List<ConfigurationAt> found = new ArrayList<>();
        for (LogEntry entry : log.configurations()) {
            if (entry.index() <= covered.index()) {
                break;
            }
            found.add(new ConfigurationAt(entry.index(), Configuration.decode(entry.payload())));
            if (entry.index() <= log.commitIndex()) {
                return found;
            }
        }
        found.add(covered);
        return found;
    }

    @Override
    public void restoreVote(long latest, MemberId self) throws IOException {
        LogEnd end = log.newest().result().index().end();
        long restored = Math.max(latest, Math.max(end.term(), log.snapshot().term()));
        long seen = log.parts().stream()
                .mapToLong(part -> part.result().voteVersion())
                .max()
                .orElse(0);
        LogPosition durable = new LogPosition(log.newest().header().sequence(), 0);
        VoteFile.Version version = new VoteFile.Version(seen + 1, new HardState(restored, self), durable);
        VoteFile.create(disk, groupFolder, group, version).close();
        options.notices()
                .info(
                        "{}: recreated the lost vote file. This member will grant no votes up to and including"
                                + " term {}.",
                        groupFolder,
                        restored);
        term = restored;
        progress++;
    }

    /** A range of another member's log. */
    private record OtherLog(long firstIndex, long termBefore, List<LogEntry> entries) {
        long lastIndex() {
            return firstIndex + entries.size() - 1;
        }

        /** Returns the term of an entry in the range, or of the entry just before it. */
        long termAt(long index) {
            return index == firstIndex - 1
                    ? termBefore
                    : entries.get((int) (index - firstIndex)).term();
        }

        List<LogEntry> after(long index) {
            return entries.subList((int) (index + 1 - firstIndex), entries.size());
        }
    }

    /**
     * Returns the last entry before the corrupt range at which both logs match; null if the match is further back.
     *
     * @param lowest the lowest index to consider
     */
    private @Nullable LogEnd lastCommon(int at, CorruptRange.LostFrames range, OtherLog other, long lowest)
            throws IOException {
        long first = Math.max(other.firstIndex() - 1, lowest);
        for (long index = Math.min(Math.max(range.before().index(), lowest), other.lastIndex());
                index >= first;
                index--) {
            LogEnd common = other.termAt(index) == termBefore(at, range, index) ? endAt(range, index) : null;
            if (common != null) {
                return common;
            }
        }
        return null;
    }

    /** Returns the term that an entry had before the corrupt range was written. */
    private long termBefore(int at, CorruptRange.LostFrames range, long index) {
        if (index == log.base().index()) {
            return log.base().term();
        }
        if (index < log.part(at).firstIndex()) {
            return log.termAt(index);
        }
        long found = 0;
        for (TermRun run : range.termsBefore()) {
            if (run.firstIndex() <= index) {
                found = run.term();
            }
        }
        return found;
    }

    /** Returns the end that the log would have if truncated after an entry; null if that entry is unreadable. */
    private @Nullable LogEnd endAt(CorruptRange.LostFrames range, long index) throws IOException {
        for (LogEnd known : List.of(log.base(), range.before())) {
            if (known.index() == index) {
                return known;
            }
        }
        LogEntry entry = log.readOne(index);
        return entry == null ? null : SegmentScanner.endOf(entry);
    }

    /** Repairs a range without other members, which works if only a truncation or a single frame header was lost. */
    private boolean repairLocally(int at, CorruptRange.LostFrames range) throws IOException {
        LogEnd after = range.after();
        if (after.index() <= range.before().index() && termBefore(at, range, after.index()) == after.term()) {
            return rewriteFrames(at, range, after, List.of());
        }
        List<LogEntry> entries;
        try (SegmentFile file = log.part(at).salvaged().open(disk)) {
            entries = FrameReconstructor.in(file, group, range);
        }
        return !entries.isEmpty() && rewriteFrames(at, range, range.before(), entries);
    }

    private boolean rewriteFrames(int at, CorruptRange.LostFrames range, LogEnd before, List<LogEntry> entries)
            throws IOException {
        CorruptionMap.Part part = log.part(at);
        ByteBuffer frames = RepairFrameEncoder.encode(part.header().key(), range, before, entries);
        if (frames == null) {
            return false;
        }
        IndexFile.empty(disk, SegmentNames.indexFileOf(part.path())); // it would point to replaced frames
        write(at, range, frames);
        return true;
    }

    private void write(int at, CorruptRange range, ByteBuffer bytes) throws IOException {
        CorruptionMap.Part part = log.part(at);
        if (part.isNewest() && part.usedUpTo() > part.durableUpTo()) {
            try (SegmentFile file = part.salvaged().open(disk)) {
                file.writeAgain(Math.max(part.salvaged().found().length(), part.durableUpTo()), part.usedUpTo());
            }
            recordDurable(new LogPosition(part.header().sequence(), part.usedUpTo()));
            log.isDurable(at, part.usedUpTo());
        }
        try (SegmentFile file = part.salvaged().open(disk)) {
            file.write(bytes, range.offset());
            file.sync();
        }
        options.notices()
                .info(
                        "{}: repaired entries {} to {}, which were corrupt at offset {}.",
                        part.path(),
                        range.firstIndex(),
                        range.lastIndex(),
                        range.offset());
        log.examineAgain(at);
        progress++;
        restart();
    }

    // ---- snapshots ----

    @Override
    public boolean isGone(long index) {
        boolean isCovered = index <= log.snapshot().index();
        if (isCovered) {
            isCoveredCompacted = true;
            restart();
        }
        return isCovered;
    }

    /** Discards corrupt entries once the snapshot covers all of them. Returns false if they cannot be discarded. */
    private boolean beginAfterSnapshot() throws IOException {
        deleteUnfinishedFiles();
        if (!new CorruptPrefixDropper(disk, directory, group, options, log).drop()) {
            return false;
        }
        rescan();
        return true;
    }

    @Override
    public SnapshotStore.Transfer receive(SnapshotStore.Snapshot snapshot) throws IOException {
        FileSnapshotStore receiving = snapshots;
        if (receiving == null) {
            receiving = FileSnapshotStore.find(disk, groupFolder, group, options);
            snapshots = receiving;
            receiving.start();
        }
        return receiving.receive(snapshot);
    }

    @Override
    public void install(SnapshotPoint point) throws IOException {
        raiseTerm(point.term());
        Objects.requireNonNull(snapshots, "no snapshot was received").install(point);
        close();
        rescan();
    }

    @Override
    public void close() throws IOException {
        if (snapshots != null) {
            snapshots.close();
            snapshots = null;
        }
    }

    // ---- serving other members ----

    @Override
    public List<LogEntry> read(long from, long to, int maxBytes) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        while (from + entries.size() <= to) {
            List<LogEntry> some = log.readSome(from + entries.size(), to);
            if (some.isEmpty()) {
                break;
            }
            for (LogEntry entry : some) {
                bytes += entry.length();
                if (bytes > maxBytes && !entries.isEmpty()) {
                    return entries;
                }
                entries.add(entry);
            }
        }
        return entries;
    }

    @Override
    public long termAt(long index) throws IOException {
        LogEnd base = log.part(0).header().before();
        if (index == base.index()) {
            return base.term();
        }
        LogEntry entry = log.readOne(index);
        return entry == null ? log.termAt(index) : entry.term();
    }

    @Override
    public List<Server> acquaintances() throws IOException {
        return log.acquaintances();
    }

    @Override
    public int level() throws IOException {
        return log.level();
    }
}
