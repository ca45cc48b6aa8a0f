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
 * Opens a group's storage: reads and checks all of it, and only then changes anything. A crash at any point leaves what
 * can be opened again.
 */
final class LogOpener {
    /** So many indexes that had to be made anew are kept until they may be written. */
    private static final int MAX_REBUILT = 256;

    private final Disk disk;
    private final Path directory;
    private final Path log;
    private final Path votePath;
    private final long group;
    private final LogOptions options;

    /** @param directory of the group */
    LogOpener(Disk disk, Path directory, long group, LogOptions options) {
        this.disk = disk;
        this.directory = directory;
        this.log = directory.resolve("log");
        this.votePath = VoteFile.in(directory);
        this.group = group;
        this.options = options;
    }

    /** Whether the newest segment was made just now, and so filled. */
    private boolean isNewestFilled;

    /** The parts of a store that is open. */
    record Opened(VoteFile vote, BatchWriter writer, FileSnapshotStore snapshots, WriteCounts counts) {}

    /** As {@link SegmentedLog#open} says. */
    Opened open(boolean mustExist) throws IOException {
        boolean hasVote = disk.exists(votePath);
        List<Long> sequences = SegmentNames.sequences(disk.list(log));
        boolean hasSnapshots = FileSnapshotStore.areIn(disk, directory);
        checkHasVote(hasVote, !sequences.isEmpty() || hasSnapshots, mustExist);
        if (!hasVote) {
            disk.createDirectories(log);
            VoteFile.create(disk, directory, group).close();
        }
        disk.syncDirectory(directory); // whoever made the file may have ended before it did so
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
                    if (rebuilt.size() < MAX_REBUILT) { // others are made once more when they are read
                        rebuilt.put(segment, index);
                    }
                });
        ProtocolLevelCheck.check(
                log,
                found.configurations().values(),
                snapshots.point().configuration().configuration(),
                options.highestLevel());
        vote.checkKnows(
                Math.max(found.end().term(), snapshots.point().term()),
                found.tail().scan().voteVersion());
        boolean restarts = found.lacks(snapshots.point());
        if (restarts) {
            checkMayRestart(found, snapshots.point());
        }

        // From here on the directory is known to be sound, and may be changed.
        disk.syncDirectory(log);
        snapshots.start();
        if (restarts) {
            return restart(vote, found, snapshots.point());
        }
        deleteAll(leftovers(disk.list(log), found));
        rebuilt.forEach((segment, index) -> SealedSegmentCache.writeSidecar(disk, segment, index, options.notices()));
        return start(vote, found, snapshots);
    }

    /** The log begins anew after the snapshot, as it was about to when a crash came; then it is opened once more. */
    private Opened restart(VoteFile vote, LogRecovery.Found found, SnapshotPoint point) throws IOException {
        options.notices()
                .warn(
                        "{}: the log ends with entry {} and does not go on from the snapshot of entry {}, term {}; it begins anew"
                                + " after that.",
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

    /** A log that knows more to be committed than the snapshot covers can't be without the snapshot's entry. */
    private static void checkMayRestart(LogRecovery.Found found, SnapshotPoint point) throws CorruptLogException {
        long committed = found.tail().scan().commitIndex();
        if (point.index() <= committed) {
            throw new CorruptLogException(
                    found.activePath(),
                    0,
                    point.index(),
                    "the log is committed up to entry " + committed + ", and entry " + point.index()
                            + " is another one than in the snapshot of term " + point.term() + ".");
        }
    }

    private void createFirst(VoteFile vote, boolean mustExist) throws IOException {
        if (vote.log().sequence() > 0 || FileSnapshotStore.areIn(disk, directory)) {
            throw CorruptLogException.missing(
                    log, "the log's files are missing, although this member has been at work.");
        }
        if (mustExist) {
            throw missing(log, "the log's files are not there");
        }
        disk.createDirectories(log);
        deleteAll(disk.list(log).stream().filter(SegmentNames::isUnfinished).toList());
        BatchWriter.createFirst(disk, log, group, options);
        isNewestFilled = true;
    }

    private Opened start(VoteFile vote, LogRecovery.Found found, FileSnapshotStore snapshots) throws IOException {
        try (Disk.File end = disk.open(found.activePath())) {
            TornWriteCleaner.mend(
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
            BatchWriter writer = new BatchWriter(
                    disk,
                    log,
                    options,
                    chain,
                    new SealedSegmentCache(disk, options.notices()),
                    snapshots,
                    found,
                    counts);
            if (isNewestFilled) {
                writer.beginFilled();
            }
            vote.renew(writer.durable());
            return new Opened(vote, writer, snapshots, counts);
        } catch (IOException | RuntimeException e) {
            file.release();
            throw e;
        }
    }

    private void checkHasVote(boolean hasVote, boolean hasOther, boolean mustExist) throws StorageException {
        if (!hasVote && hasOther) {
            throw new LostVoteException(votePath, "the file with term and vote is missing.");
        }
        if (!hasVote && mustExist) {
            throw missing(votePath, "the file with term and vote is not there");
        }
    }

    private static StorageException missing(Path path, String what) {
        return new StorageException(
                path + " is missing: " + what + ", although this member has been at work. It may not"
                        + " go on under its old identity without them. Mount or restore the directory as it was; or remove the"
                        + " member from the cluster, and let it join again with an empty directory.");
    }

    /** Files that a crash left half made, and those of segments that were cut away. */
    private static List<String> leftovers(List<String> names, LogRecovery.Found found) {
        Set<String> live = found.sealed().stream()
                .flatMap(segment -> Stream.of(segment.path(), segment.sidecar()))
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
