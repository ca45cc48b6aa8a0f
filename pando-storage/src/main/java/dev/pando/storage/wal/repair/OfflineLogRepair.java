package dev.pando.storage.wal.repair;

import dev.pando.core.SnapshotPoint;
import dev.pando.core.StoredLog.ConfigurationAt;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.store.SnapshotStore;
import dev.pando.storage.wal.format.LogEnd;
import dev.pando.storage.wal.format.LogPosition;
import dev.pando.storage.wal.format.SegmentFile;
import dev.pando.storage.wal.segment.LogDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a log's segments in place before the log is opened, one range at a time. A crash at any point keeps the
 * progress made. See {@code docs/reference/storage-format.md}.
 *
 * <p>Entries from another member are accepted only if they are provably the original ones. A single corrupt entry is
 * matched by its checksum. Whole frames are matched by the terms of their last entry and of the entry before them,
 * since logs with the same entry at an index are identical up to that index (the Log Matching Property, §3.5).
 *
 * <p>Not thread-safe.
 */
public final class OfflineLogRepair implements LogRepair {
    private final LogDirectory directory;
    private final VoteRepair vote;
    private CorruptionMap log;
    private DivergenceFinder finder;

    /** Whether other members have compacted the entries that this member's snapshot covers. */
    private boolean isCoveredCompacted;

    private long progress;

    /** Open only while a snapshot is being received. */
    private @Nullable FileSnapshotStore snapshots;

    private OfflineLogRepair(LogDirectory directory) throws IOException {
        this.directory = directory;
        this.vote = new VoteRepair(directory);
        this.log = vote.loadAndScanLog();
        this.finder = new DivergenceFinder(log, false);
    }

    /**
     * Scans and verifies a whole log. Changes nothing.
     *
     * @throws CorruptLogException if the corruption cannot be repaired from other members
     */
    public static OfflineLogRepair scan(Disk disk, Path groupFolder, long group, LogOptions options)
            throws IOException {
        return new OfflineLogRepair(new LogDirectory(disk, groupFolder, group, options));
    }

    private void rescan() throws IOException {
        progress++;
        log = vote.loadAndScanLog();
        restart();
    }

    private void restart() {
        finder = new DivergenceFinder(log, isCoveredCompacted);
    }

    /** Scans the log again if a step replaced or deleted segments. */
    private boolean rescanIf(boolean isChanged) throws IOException {
        if (isChanged) {
            rescan();
        }
        return isChanged;
    }

    @Override
    public @Nullable Missing next() throws IOException {
        while (true) {
            CorruptionMap.Corruption corruption = finder.current();
            if (corruption == null) {
                log.restore();
                return null;
            }
            CorruptRange range = corruption.range();
            boolean isRepaired =
                    (range instanceof CorruptRange.LostFrames frames && repairLocally(corruption.at(), frames))
                            || (range.lastIndex() <= log.snapshot().index()
                                    && rescanIf(new CorruptPrefixDropper(directory, log).drop()));
            if (!isRepaired) {
                return new Missing(
                        finder.firstRequested(range),
                        finder.isForLeader(range) ? UNKNOWN : range.lastIndex(),
                        range.firstIndex(),
                        log.endIndex(),
                        log.bytesFrom(corruption.at(), range.frames().offset()));
            }
        }
    }

    private CorruptionMap.Corruption requireCurrent() {
        return Objects.requireNonNull(finder.current(), "there is nothing left to repair");
    }

    @Override
    public boolean put(long termBefore, List<LogEntry> entries) throws IOException {
        CorruptionMap.Corruption corruption = requireCurrent();
        CorruptRange range = corruption.range();
        long from = finder.firstRequested(range);
        boolean isComplete = !entries.isEmpty()
                && entries.get(0).index() == from
                && entries.get(entries.size() - 1).index() == range.lastIndex()
                && entries.size() == range.lastIndex() + 1 - from;
        return isComplete
                && (put(corruption, new DivergenceFinder.OtherLog(from, termBefore, entries))
                        || finder.widen(corruption));
    }

    private boolean put(CorruptionMap.Corruption corruption, DivergenceFinder.OtherLog other) throws IOException {
        CorruptRange range = corruption.range();
        if (range instanceof CorruptRange.LostRecord) {
            List<LogEntry> last = other.after(other.lastIndex() - 1);
            return rescanSegmentIf(patcher(corruption.at()).writeRecords(List.of(range), last), corruption.at(), range);
        }
        return finder.isPartlyCompacted(range)
                ? putAfterSnapshot(corruption.at(), range, other)
                : putFrames(corruption.at(), (CorruptRange.LostFrames) range, other);
    }

    /** Rewrites the segment without the entries that the snapshot covers. */
    private boolean putAfterSnapshot(int at, CorruptRange range, DivergenceFinder.OtherLog other) throws IOException {
        boolean isSameLog = other.termBefore() == log.snapshot().term()
                && other.termAt(range.lastIndex()) == range.frames().after().term();
        return isSameLog && rescanIf(new CorruptPrefixDropper(directory, log).dropAndRestore(at, other.entries()));
    }

    private boolean putFrames(int at, CorruptRange.LostFrames range, DivergenceFinder.OtherLog other)
            throws IOException {
        if (other.termAt(range.lastIndex()) != range.after().term()) {
            return false;
        }
        // Do not search back past the committed base, where the logs match: other members may have compacted earlier
        // entries.
        long committed = Math.min(log.base().index(), range.before().index());
        boolean isAllLost = log.isAllLost(at, range);
        long lowest = isAllLost ? committed : Math.max(log.segment(at).firstIndex() - 1, committed);
        LogEnd common = finder.lastCommon(at, range, other, lowest);
        if (common == null) { // the corrupt frames also truncated and replaced earlier entries
            return finder.stepBack(lowest + 1, other.firstIndex());
        }
        List<LogEntry> entries = other.after(common.index());
        if (!isAllLost) {
            return rewriteFrames(at, range, common, entries);
        }
        new LostSegmentRebuilder(directory, log).put(at, common, entries);
        rescan();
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
        if (requireCurrent().range().lastIndex() != UNKNOWN) {
            throw new IllegalStateException(
                    "A partial replacement is not allowed here: the entries after the corrupt range would be"
                            + " lost.");
        }
        return replace(firstIndex, termBefore, entries, true);
    }

    private boolean replace(long firstIndex, long termBefore, List<LogEntry> entries, boolean isPartial)
            throws IOException {
        CorruptionMap.Corruption corruption = requireCurrent();
        if (firstIndex > finder.firstRequested(corruption.range())) {
            return false;
        }
        DivergenceFinder.OtherLog other = new DivergenceFinder.OtherLog(firstIndex, termBefore, entries);
        LogEnd base = log.base();
        LogEnd common = finder.lastCommon(corruption.at(), corruption.range().frames(), other, base.index());
        if (common == null) {
            return finder.stepBack(base.index() + 1, firstIndex);
        }
        new SuffixReplacer(directory, log, vote).replace(corruption, common, other.after(common.index()), isPartial);
        rescan();
        return true;
    }

    @Override
    public long term() {
        return vote.term();
    }

    @Override
    public List<ConfigurationAt> configurations() throws IOException {
        return new SalvageReader(log).configurations();
    }

    @Override
    public void restoreVote(long latest, MemberId self) throws IOException {
        vote.restore(log, latest, self);
        progress++;
    }

    /** Repairs a range without other members, which works if only a truncation or a single frame header was lost. */
    private boolean repairLocally(int at, CorruptRange.LostFrames range) throws IOException {
        LogEnd after = range.after();
        if (after.index() <= range.before().index() && finder.termBefore(at, range, after.index()) == after.term()) {
            return rewriteFrames(at, range, after, List.of());
        }
        List<LogEntry> entries = patcher(at).salvageSingleFrame(range);
        return !entries.isEmpty() && rewriteFrames(at, range, range.before(), entries);
    }

    private boolean rewriteFrames(int at, CorruptRange.LostFrames range, LogEnd before, List<LogEntry> entries)
            throws IOException {
        return rescanSegmentIf(patcher(at).writeFrames(range, before, entries), at, range);
    }

    private SegmentPatcher patcher(int at) {
        CorruptionMap.Segment segment = log.segment(at);
        Disk disk = directory.disk();
        return new SegmentPatcher(
                disk,
                segment.path(),
                segment.header().key(),
                () -> segment.salvaged().open(disk),
                () -> openToWrite(at));
    }

    /**
     * First makes the newest segment durable and records that, or a partly repaired range could look like a torn write.
     */
    private SegmentFile openToWrite(int at) throws IOException {
        CorruptionMap.Segment segment = log.segment(at);
        if (segment.isNewest() && segment.usedUpTo() > segment.durableUpTo()) {
            try (SegmentFile file = segment.salvaged().open(directory.disk())) {
                file.rewrite(Math.max(segment.salvaged().found().length(), segment.durableUpTo()), segment.usedUpTo());
            }
            vote.recordDurable(new LogPosition(segment.header().sequence(), segment.usedUpTo()));
            log.markDurable(at, segment.usedUpTo());
        }
        return segment.salvaged().open(directory.disk());
    }

    /** Scans a segment again if a range in it was overwritten. */
    private boolean rescanSegmentIf(boolean isWritten, int at, CorruptRange range) throws IOException {
        if (isWritten) {
            directory
                    .notices()
                    .info(
                            "{}: repaired entries {} to {}, which were corrupt at offset {}.",
                            log.segment(at).path(),
                            range.firstIndex(),
                            range.lastIndex(),
                            range.offset());
            log.rescan(at);
            progress++;
            restart();
        }
        return isWritten;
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

    @Override
    public SnapshotStore.Transfer receive(SnapshotStore.Snapshot snapshot) throws IOException {
        FileSnapshotStore receiving = snapshots;
        if (receiving == null) {
            receiving = directory.findSnapshots();
            snapshots = receiving;
            receiving.start();
        }
        return receiving.receive(snapshot);
    }

    @Override
    public void install(SnapshotPoint point) throws IOException {
        vote.raiseTerm(point.term());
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
        return new SalvageReader(log).read(from, to, maxBytes);
    }

    @Override
    public long termAt(long index) throws IOException {
        return new SalvageReader(log).termAt(index);
    }

    @Override
    public List<Server> acquaintances() throws IOException {
        return new SalvageReader(log).knownServers();
    }

    @Override
    public int level() throws IOException {
        return new SalvageReader(log).level();
    }
}
