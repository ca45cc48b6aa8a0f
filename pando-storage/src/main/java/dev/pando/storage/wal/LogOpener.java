package dev.pando.storage.wal;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import dev.pando.storage.LogOptions;
import dev.pando.storage.LostVoteException;
import dev.pando.storage.StorageException;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.wal.format.ProtocolLevelCheck;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.format.TermIndex;
import dev.pando.storage.wal.format.VoteFile;
import dev.pando.storage.wal.recovery.LogRecovery;
import dev.pando.storage.wal.recovery.TornWriteCleaner;
import dev.pando.storage.wal.segment.ActiveSegment;
import dev.pando.storage.wal.segment.RefCountedFile;
import dev.pando.storage.wal.segment.SealedSegmentCache;
import dev.pando.storage.wal.segment.SegmentChain;
import dev.pando.storage.wal.write.BatchWriter;
import dev.pando.storage.wal.write.WriteCounts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Opens a group's storage. Validates everything before changing anything. After a crash at any point, the storage can
 * be opened again.
 */
final class LogOpener {
    /**
     * The maximum number of rebuilt segment indexes held in memory until validation is done and they can be written.
     */
    private static final int MAX_REBUILT = 256;

    private final Disk disk;
    private final Path directory;
    private final Path log;
    private final Path votePath;
    private final long group;
    private final LogOptions options;

    /** @param directory the group's directory */
    LogOpener(Disk disk, Path directory, long group, LogOptions options) {
        this.disk = disk;
        this.directory = directory;
        this.log = directory.resolve("log");
        this.votePath = VoteFile.in(directory);
        this.group = group;
        this.options = options;
    }

    /** Whether the newest segment was created by this opener, and so is known to be preallocated. */
    private boolean isNewestFilled;

    /** The components of an open store. */
    record Opened(
            Disk disk,
            Path logDirectory,
            VoteFile vote,
            SegmentChain chain,
            SealedSegmentCache sealedSegments,
            TermIndex terms,
            BatchWriter writer,
            FileSnapshotStore snapshots,
            WriteCounts counts) {}

    /** See {@link SegmentedLog#open}. */
    Opened open(boolean mustExist) throws IOException {
        boolean hasVote = disk.exists(votePath);
        List<Long> sequences = SegmentNames.sequences(disk.list(log));
        boolean hasSnapshots = FileSnapshotStore.areIn(disk, directory);
        checkHasVote(hasVote, !sequences.isEmpty() || hasSnapshots, mustExist);
        if (!hasVote) {
            disk.createDirectories(log);
            VoteFile.create(disk, directory, group).close();
        }
        disk.syncDirectory(directory); // the process that created the file may have died before this fsync
        VoteFile vote = VoteFile.open(disk, votePath, group, options.notices());
        try {
            if (sequences.isEmpty()) {
                createFirst(vote, mustExist);
            }
            return open(sequences.isEmpty() ? List.of(1L) : sequences, vote);
        } catch (IOException | RuntimeException e) {
            vote.close();
            throw e;
        }
    }

    private Opened open(List<Long> sequences, VoteFile vote) throws IOException {
        FileSnapshotStore snapshots = FileSnapshotStore.find(disk, directory, group, options);
        Map<SealedSegment, SegmentIndex> rebuilt = new LinkedHashMap<>();
        LogRecovery.Found found =
                LogRecovery.read(disk, log, group, sequences, vote.log(), snapshots, (segment, index) -> {
                    if (rebuilt.size() < MAX_REBUILT) { // the rest are rebuilt again when first read
                        rebuilt.put(segment, index);
                    }
                });
        ProtocolLevelCheck.check(
                log,
                found.configurations().values(),
                snapshots.point().configuration().configuration(),
                options.highestLevel());
        vote.checkNotBehindLog(
                Math.max(found.end().term(), snapshots.point().term()),
                found.tail().scan().voteVersion());
        boolean restarts = found.lacks(snapshots.point());
        if (restarts) {
            checkMayRestart(found, snapshots.point());
        }

        // The directory has been validated, so from here on it may be changed.
        disk.syncDirectory(log);
        snapshots.start();
        if (restarts) {
            return restart(vote, found, snapshots.point());
        }
        deleteAll(leftovers(disk.list(log), found));
        rebuilt.forEach((segment, index) -> SealedSegmentCache.writeIndexFile(disk, segment, index, options.notices()));
        return start(vote, found, snapshots);
    }

    /** Completes a reset of the log to a snapshot that a crash interrupted, then opens the log again. */
    private Opened restart(VoteFile vote, LogRecovery.Found found, SnapshotPoint point) throws IOException {
        options.notices()
                .warn(
                        "{}: the log ends at entry {} and does not contain the last entry of the"
                                + " snapshot (entry {}, term {}). Resetting the log to start after the snapshot.",
                        log,
                        found.end().index(),
                        point.index(),
                        point.term());
        deleteAll(disk.list(log).stream().filter(SegmentNames::isUnfinished).toList());
        BatchWriter.createAfter(
                disk, log, group, options, found.active().header().sequence() + 1, point);
        isNewestFilled = true;
        return open(SegmentNames.sequences(disk.list(log)), vote);
    }

    /** Rejects a reset if the log is committed up to the snapshot's index, since it must then contain that entry. */
    private static void checkMayRestart(LogRecovery.Found found, SnapshotPoint point) throws CorruptLogException {
        long committed = found.tail().scan().commitIndex();
        if (point.index() <= committed) {
            throw new CorruptLogException(
                    found.activePath(),
                    0,
                    point.index(),
                    "the log is committed up to entry " + committed + ", but its entry " + point.index()
                            + " conflicts with the snapshot, where that entry has term " + point.term() + ".");
        }
    }

    private void createFirst(VoteFile vote, boolean mustExist) throws IOException {
        if (vote.log().sequence() > 0 || FileSnapshotStore.areIn(disk, directory)) {
            throw CorruptLogException.missing(log, "the log's files are missing, although this member has run before.");
        }
        if (mustExist) {
            throw missing(log, "the log's files were not found");
        }
        disk.createDirectories(log);
        deleteAll(disk.list(log).stream().filter(SegmentNames::isUnfinished).toList());
        BatchWriter.createFirst(disk, log, group, options);
        isNewestFilled = true;
    }

    private Opened start(VoteFile vote, LogRecovery.Found found, FileSnapshotStore snapshots) throws IOException {
        try (Disk.File end = disk.open(found.activePath())) {
            TornWriteCleaner.clean(
                    end, found.activePath(), found.active().header().key(), found.tail(), options.notices());
        }
        RefCountedFile file = new RefCountedFile(disk.openBlocks(found.activePath()));
        try {
            ActiveSegment active = new ActiveSegment(
                    found.activePath(),
                    file,
                    found.active().header(),
                    found.active().length(),
                    found.tail().index());
            WriteCounts counts = new WriteCounts();
            SegmentChain chain = new SegmentChain(found.sealed(), active);
            SealedSegmentCache sealedSegments = new SealedSegmentCache(disk, options.notices());
            BatchWriter writer = new BatchWriter(disk, log, options, chain, sealedSegments, snapshots, found, counts);
            if (isNewestFilled) {
                writer.beginFilled();
            }
            vote.renew(writer.durable());
            return new Opened(disk, log, vote, chain, sealedSegments, found.runs(), writer, snapshots, counts);
        } catch (IOException | RuntimeException e) {
            file.release();
            throw e;
        }
    }

    private void checkHasVote(boolean hasVote, boolean hasOther, boolean mustExist) throws StorageException {
        if (!hasVote && hasOther) {
            throw new LostVoteException(votePath, "the vote file, which holds the term and vote, is missing.");
        }
        if (!hasVote && mustExist) {
            throw missing(votePath, "the vote file, which holds the term and vote, was not found");
        }
    }

    private static StorageException missing(Path path, String what) {
        return new StorageException(path + " is missing: " + what
                + ", although this member has run before. The member cannot safely keep its identity"
                + " without this data. Either mount or restore the data directory, or remove the member"
                + " from the cluster and let it join again with an empty directory.");
    }

    /** Returns the files that a crash left unfinished, and those of segments that are no longer part of the log. */
    private static List<String> leftovers(List<String> names, LogRecovery.Found found) {
        Set<String> live = found.sealed().stream()
                .flatMap(segment -> Stream.of(segment.path(), segment.indexFile()))
                .map(path -> String.valueOf(path.getFileName()))
                .collect(Collectors.toSet());
        live.add(String.valueOf(found.activePath().getFileName()));
        return names.stream().filter(name -> isLeftover(name, live)).toList();
    }

    private static boolean isLeftover(String name, Set<String> live) {
        return SegmentNames.isUnfinished(name) || (SegmentNames.isSegment(name) && !live.contains(name));
    }

    private void deleteAll(List<String> names) throws IOException {
        for (String name : names) {
            disk.delete(log.resolve(name));
        }
    }
}
