package dev.pando.storage.directory;

import static dev.pando.storage.directory.DirectoryContents.GROUPS;
import static dev.pando.storage.directory.DirectoryContents.IDENTITY;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.StorageException;
import dev.pando.storage.access.PolicyMarker;
import dev.pando.storage.custom.CustomLogOpener;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.snapshot.format.SnapshotNames;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.wal.format.SegmentNames;
import dev.pando.storage.wal.segment.LogDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a stopped member's data that a recovery or a repair keeps. The caller must hold the directory's lock.
 *
 * <p>Where disk space is short, the copy shares the <em>finished</em> files with the original, through hard links. These
 * are the snapshots, the checkpoint files, and all log segments but the newest. A member only reads, renames and deletes
 * such a file: a truncation is written to the newest segment, and no file is recycled. The one exception is the repair
 * of a corrupt segment, whose corruption both directories share anyway.
 *
 * @param copiesUnfinished whether to include the unfinished files that every start deletes
 */
record AsideCopy(Disk disk, Path directory, boolean copiesUnfinished) {
    /** The disk space that a copy must leave for the change that follows it. */
    static final long RESERVE_BYTES = 256 << 10;

    /** Returns whether copies of this size fit on a disk. The free space is -1 if it is unknown. */
    static boolean fits(long bytes, long usableBytes) {
        return usableBytes < 0 || bytes + RESERVE_BYTES <= usableBytes;
    }

    /** Returns the disk space that the copy needs if the file system has hard links. */
    long leastBytes() throws IOException {
        return bytesWithout(finishedFiles());
    }

    /** Returns an unused path for the copy; see {@link DataDirectory#copyAside}. */
    Path unusedPath(String suffix) throws IOException {
        boolean hasName = !Set.of("", ".", "..").contains(Objects.toString(directory.getFileName(), ""));
        Path named = hasName ? directory : directory.toAbsolutePath().normalize();
        Path first = disk.canCreateSibling(named) && !isReplica()
                ? named.resolveSibling(named.getFileName() + suffix)
                : named.resolve(suffix.replaceFirst("^\\.", ""));
        Path path = first;
        for (int number = 2; disk.exists(path); number++) {
            path = first.resolveSibling(first.getFileName() + "." + number);
        }
        return path;
    }

    Path write(String suffix) throws IOException {
        Path copy = null;
        try {
            copy = unusedPath(suffix);
            Set<Path> linked = isSpaceShort() ? finishedFiles() : Set.of();
            long bytes = bytesWithout(linked);
            long usableBytes = disk.usableBytes(directory);
            if (!fits(bytes, usableBytes)) {
                throw tooLarge(copy, "it needs " + bytes + " bytes, and only " + usableBytes + " are free.", null);
            }
            new FolderCopy(disk, copiesUnfinished, linked).copy(directory, names(), copy);
            return copy;
        } catch (DiskFullException e) {
            throw tooLarge(copy, "the disk has too little free space.", e);
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw new StorageException(directory + " could not be copied to " + copy + ": " + e, e);
        }
    }

    private StorageException tooLarge(@Nullable Path copy, String why, @Nullable DiskFullException cause) {
        String message = directory + " could not be copied to " + copy + ": " + why + " Nothing was changed. Free some"
                + " space, or go on without the copy by adding --no-copy (in Java, Recovery.skipCopy()).";
        return cause == null ? new StorageException(message) : new StorageException(message, cause);
    }

    /** A full copy may take half of the free space. A host's replicas share that space, so they always use links. */
    private boolean isSpaceShort() throws IOException {
        return isReplica() || !fits(2 * bytesWithout(Set.of()), disk.usableBytes(directory));
    }

    private boolean isReplica() throws IOException {
        return HostLayout.hostOf(disk, directory) != null;
    }

    /** Returns the entries to copy. The identity comes last, so that no member starts in an unfinished copy. */
    private List<String> names() throws IOException {
        List<String> names = new ArrayList<>(DivergenceMarkers.names(disk, directory));
        names.addAll(List.of(PolicyMarker.NAME, GROUPS, CustomLogOpener.FOLDER, IDENTITY));
        names.retainAll(disk.list(directory));
        return names;
    }

    private Set<Path> finishedFiles() throws IOException {
        Set<Path> files = new HashSet<>();
        for (long group : DataDirectory.groups(disk, directory)) {
            Path folder = DataDirectory.groupFolder(directory, group);
            Path log = new LogDirectory(disk, folder, group, LogOptions.defaults()).path();
            List<Long> sequences = SegmentNames.sequences(disk.list(log));
            for (int i = 0; i < sequences.size() - 1; i++) {
                files.add(SegmentNames.log(log, sequences.get(i)));
            }
            Path snapshots = SnapshotNames.folder(folder);
            for (String name : disk.list(snapshots)) {
                if (SnapshotNames.isFinished(name)) {
                    files.add(snapshots.resolve(name));
                }
            }
        }
        return files;
    }

    private long bytesWithout(Set<Path> linked) throws IOException {
        return new FolderCopy(disk, copiesUnfinished, linked).bytes(directory, names());
    }
}
