package dev.pando.storage.wal;

import dev.pando.core.SnapshotPoint;
import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.Remedies;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.CorruptLogException;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.store.LostVoteException;
import dev.pando.storage.wal.format.ProtocolLevelCheck;
import dev.pando.storage.wal.format.SealedSegment;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentIndex;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.format.VoteFile;
import dev.pando.storage.wal.recovery.LogRecovery;
import dev.pando.storage.wal.recovery.TornWriteCleaner;
import dev.pando.storage.wal.segment.ActiveSegment;
import dev.pando.storage.wal.segment.LogDirectory;
import dev.pando.storage.wal.segment.RefCountedFile;
import dev.pando.storage.wal.segment.SealedSegmentCache;
import dev.pando.storage.wal.segment.SegmentChain;
import dev.pando.storage.wal.write.BatchWriter;
import dev.pando.storage.wal.write.SegmentCreator;
import dev.pando.storage.wal.write.WriteCounts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Opens a group's log, vote file and snapshots as a {@link SegmentedLog}. Validates everything before changing
 * anything. After a crash at any point, the storage can be opened again. Runs on the calling thread.
 */
final class LogOpener {
    /**
     * The maximum number of rebuilt segment indexes held in memory until validation is done and they can be written.
     */
    private static final int MAX_REBUILT = 256;

    private final LogDirectory directory;
    private final Disk disk;
    private final Path log;
    private final SegmentFormat firstFormat;
    private final Consumer<LogStore> check;

    /** Whether the newest segment was created by this opener, and so is known to be preallocated. */
    private boolean isNewestPreallocated;

    /** Whether this opener created all files, which are then known to be durable. */
    private boolean isNew;

    LogOpener(LogDirectory directory, SegmentFormat firstFormat, Consumer<LogStore> check) {
        this.firstFormat = firstFormat;
        this.check = check;
        this.directory = directory;
        this.disk = directory.disk();
        this.log = directory.path();
    }

    /** See {@link SegmentedLog#open}. */
    SegmentedLog open(boolean mustExist) throws IOException {
        Path groupFolder = directory.groupFolder();
        boolean hasVote = disk.exists(VoteFile.in(groupFolder));
        List<Long> sequences = directory.sequences();
        boolean hasSnapshots = FileSnapshotStore.existIn(disk, groupFolder);
        checkHasVote(hasVote, !sequences.isEmpty() || hasSnapshots, mustExist);
        isNew = !hasVote;
        if (isNew) {
            disk.createDirectories(log);
        } else {
            disk.syncDirectory(groupFolder); // the process that created the file may have died before this fsync
        }
        VoteFile vote = isNew ? VoteFile.create(disk, groupFolder, directory.group()) : directory.openVote();
        try {
            if (sequences.isEmpty()) {
                createFirst(vote, hasSnapshots, mustExist);
            }
            return open(sequences.isEmpty() ? List.of(1L) : sequences, vote);
        } catch (IOException | RuntimeException | Error e) {
            vote.close();
            throw e;
        }
    }

    private SegmentedLog open(List<Long> sequences, VoteFile vote) throws IOException {
        FileSnapshotStore snapshots = directory.findSnapshots();
        Map<SealedSegment, SegmentIndex> rebuilt = new LinkedHashMap<>();
        LogRecovery.Found found = new LogRecovery(directory, snapshots)
                .read(sequences, vote.log(), (segment, index) -> {
                    if (rebuilt.size() < MAX_REBUILT) { // the rest are rebuilt again when first read
                        rebuilt.put(segment, index);
                    }
                });
        ProtocolLevelCheck.check(
                log,
                found.configurations().values(),
                snapshots.point().configuration().configuration(),
                directory.options().highestLevel());
        vote.checkNotBehindLog(
                Math.max(found.end().term(), snapshots.point().term()),
                found.tail().scan().voteVersion());
        boolean restarts = found.lacks(snapshots.point());
        long committed = found.tail().scan().commitIndex();
        if (restarts && snapshots.point().index() <= committed) {
            throw LogRecovery.conflictsWithSnapshot(found.activePath(), committed, snapshots.point());
        }

        // The directory has been validated, so from here on it may be changed.
        if (!isNew) {
            disk.syncDirectory(log);
        }
        snapshots.start();
        if (restarts) {
            return restart(vote, found, snapshots.point());
        }
        if (isEmptyAndTooNew(found)) {
            return reopenAfter(vote, found, snapshots.point());
        }
        deleteLeftovers(found);
        rebuilt.forEach(
                (segment, index) -> SealedSegmentCache.writeIndexFile(disk, segment, index, directory.notices()));
        return start(vote, found, snapshots);
    }

    /** Completes a reset of the log to a snapshot that a crash interrupted, then opens the log again. */
    private SegmentedLog restart(VoteFile vote, LogRecovery.Found found, SnapshotPoint point) throws IOException {
        directory
                .notices()
                .warn(
                        "{}: the log ends at entry {} and does not contain the last entry of the"
                                + " snapshot (entry {}, term {}). Resetting the log to start after the snapshot.",
                        log,
                        found.end().index(),
                        point.index(),
                        point.term());
        return reopenAfter(vote, found, point);
    }

    /**
     * Returns whether the log was created to bootstrap a cluster at a level that the member no longer allows. The
     * member then bootstraps at a lower level, and must remain able to be downgraded.
     */
    private boolean isEmptyAndTooNew(LogRecovery.Found found) {
        return found.end().index() == 0
                && found.active().header().key().format().level()
                        > directory.options().highestLevel();
    }

    /** Replaces all segments with an empty one that follows a snapshot, then opens the log again. */
    private SegmentedLog reopenAfter(VoteFile vote, LogRecovery.Found found, SnapshotPoint point) throws IOException {
        directory.deleteUnfinishedFiles();
        SegmentCreator.createAfter(directory, found.active().header().sequence() + 1, point);
        isNewestPreallocated = true;
        return open(directory.sequences(), vote);
    }

    private void createFirst(VoteFile vote, boolean hasSnapshots, boolean mustExist) throws IOException {
        if (vote.log().sequence() > 0 || hasSnapshots) {
            throw CorruptLogException.missing(log, "the log's files are missing, although this member has run before.");
        }
        if (mustExist) {
            throw missing(log, "the log's files were not found");
        }
        if (!isNew) {
            directory.prepareForNewSegment();
        }
        SegmentCreator.createFirst(directory, firstFormat);
        isNewestPreallocated = true;
    }

    private SegmentedLog start(VoteFile vote, LogRecovery.Found found, FileSnapshotStore snapshots) throws IOException {
        try (Disk.File end = disk.open(found.activePath())) {
            TornWriteCleaner.clean(
                    end, found.activePath(), found.active().header().key(), found.tail(), directory.notices());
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
            SealedSegmentCache sealedSegments = new SealedSegmentCache(disk, directory.notices());
            BatchWriter writer = new BatchWriter(directory, chain, sealedSegments, snapshots, found, counts);
            // A host's restart would otherwise fill the first segment of each of its logs again, with several fsyncs.
            boolean isFirstOfMany = directory.options().firstSegmentBytes() > 0
                    && found.active().header().sequence() == 1;
            if (isNewestPreallocated || isFirstOfMany) {
                writer.markActivePreallocated();
            }
            SegmentedLog opened =
                    new SegmentedLog(directory, vote, chain, sealedSegments, found.terms(), writer, snapshots, counts);
            try {
                check.accept(opened);
            } catch (RuntimeException | Error e) {
                sealedSegments.close();
                snapshots.close();
                throw e;
            }
            // A new log has nothing to lose until its first term is saved, which also records the segment.
            if (!(isNew && isFirstOfMany)) {
                vote.renew(writer.durable());
            }
            return opened;
        } catch (IOException | RuntimeException | Error e) {
            file.release();
            throw e;
        }
    }

    private void checkHasVote(boolean hasVote, boolean hasOther, boolean mustExist) throws StorageException {
        Path votePath = VoteFile.in(directory.groupFolder());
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
                + " without this data. " + Remedies.MISSING);
    }

    /** Deletes the files that a crash left unfinished, and those of segments that are no longer part of the log. */
    private void deleteLeftovers(LogRecovery.Found found) throws IOException {
        Set<String> live = found.sealed().stream()
                .flatMap(segment -> Stream.of(segment.path(), segment.indexFile()))
                .map(path -> String.valueOf(path.getFileName()))
                .collect(Collectors.toSet());
        live.add(String.valueOf(found.activePath().getFileName()));
        for (String name : disk.list(log)) {
            if (SegmentNames.isUnfinished(name) || (SegmentNames.isSegment(name) && !live.contains(name))) {
                disk.delete(log.resolve(name));
            }
        }
    }
}
