package dev.pando.storage.directory;

import static dev.pando.storage.directory.DirectoryContents.GROUPS;
import static dev.pando.storage.directory.DirectoryContents.IDENTITY;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Moves the data of a member that has left into a subdirectory of its data directory, which the caller has locked. */
final class LeftMemberData {
    private static final String FOLDER = "before-rejoin";

    private LeftMemberData() {}

    /**
     * Copies the groups and the identity, and then deletes the groups. A {@link Disk} cannot rename a directory.
     * Continues an earlier call that a crash interrupted.
     *
     * @return the path of the copy
     */
    static Path moveAside(Disk disk, Path directory) throws StorageException {
        Path copy = directory.resolve(FOLDER);
        try {
            if (isComplete(disk, directory, copy)) {
                // Keep the copy, because the groups may be partly deleted. Its writer may have died before these
                // fsyncs.
                try (Disk.File identity = disk.open(copy.resolve(IDENTITY))) {
                    identity.sync();
                }
                disk.syncDirectory(copy);
            } else {
                DurableFiles.delete(disk, copy);
                disk.syncDirectory(directory);
                new FolderCopy(disk, false, Set.of()).copy(directory, List.of(GROUPS, IDENTITY), copy);
            }
            DurableFiles.delete(disk, directory.resolve(GROUPS));
            disk.syncDirectory(directory);
            return copy;
        } catch (IOException e) {
            throw new StorageException(
                    "The data in " + directory + " could not be moved to " + copy + " to make way for a new member: "
                            + e + ". Nothing is lost. Check the disk and its free space, then join again.",
                    e);
        }
    }

    /** Returns whether the copy has this member's identity, which is copied last. */
    private static boolean isComplete(Disk disk, Path directory, Path copy) throws IOException {
        return disk.exists(copy.resolve(IDENTITY))
                && Arrays.equals(
                        ChecksummedText.read(disk, copy.resolve(IDENTITY)),
                        ChecksummedText.read(disk, directory.resolve(IDENTITY)));
    }
}
