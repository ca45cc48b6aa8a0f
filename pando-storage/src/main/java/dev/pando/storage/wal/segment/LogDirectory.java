package dev.pando.storage.wal.segment;

import dev.pando.storage.Disk;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.Notices;
import dev.pando.storage.wal.format.SegmentFormat;
import dev.pando.storage.wal.format.SegmentKey;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.format.VoteFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Locates a group's log, vote file and snapshots. Holds no open files. */
public record LogDirectory(Disk disk, Path groupFolder, long group, LogOptions options) {
    /** Returns the directory that holds the segments. */
    public Path path() {
        return groupFolder.resolve("log");
    }

    public Path segment(long sequence) {
        return SegmentNames.log(path(), sequence);
    }

    /** Returns the sequence numbers of the segment files, ascending. */
    public List<Long> sequences() throws IOException {
        return SegmentNames.sequences(disk.list(path()));
    }

    /** Returns a key with a new random salt, for a new segment. */
    public SegmentKey newKey(SegmentFormat format) {
        return new SegmentKey(group, options.random().nextLong(), format);
    }

    /** Creates the directory if it is missing, and frees the space that unfinished files take. */
    public void prepareForNewSegment() throws IOException {
        disk.createDirectories(path());
        deleteUnfinishedFiles();
    }

    /** Deletes the files that a crash left unfinished. */
    public void deleteUnfinishedFiles() throws IOException {
        for (String name : disk.list(path())) {
            if (SegmentNames.isUnfinished(name)) {
                disk.delete(path().resolve(name));
            }
        }
    }

    /** See {@link VoteFile#open}. */
    public VoteFile openVote() throws IOException {
        return VoteFile.open(disk, VoteFile.in(groupFolder), group, notices());
    }

    /** See {@link FileSnapshotStore#find}. */
    public FileSnapshotStore findSnapshots() throws IOException {
        return FileSnapshotStore.find(disk, groupFolder, group, options);
    }

    public Notices notices() {
        return options.notices();
    }
}
