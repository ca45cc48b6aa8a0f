package dev.pando.storage.directory;

import dev.pando.storage.Disk;
import dev.pando.storage.JournalBarrier;
import dev.pando.storage.StorageException;
import dev.pando.storage.access.PolicyMarker;
import dev.pando.storage.custom.CustomLogOpener;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.internal.LockFiles;
import dev.pando.storage.internal.Remedies;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The names at the top of a data directory, and the checks that a member may use a directory with such contents. */
final class DirectoryContents {
    static final String IDENTITY = "identity";
    static final String NEW_IDENTITY = "identity.new";
    static final String GROUPS = "groups";

    /**
     * Names allowed in an empty directory: leftovers of an earlier attempt, and what a file system puts in its root.
     */
    private static final Set<String> EMPTY = Set.of(
            LockFiles.LOCK,
            LockFiles.OWNER,
            NEW_IDENTITY,
            JournalBarrier.FILE_NAME,
            PolicyMarker.NAME,
            LocalFiles.FOLDER,
            FolderCopy.LOST_AND_FOUND);

    private DirectoryContents() {}

    static void checkKindOfLog(Path directory, boolean isCustom, boolean isStoreGiven) throws StorageException {
        if (isCustom && !isStoreGiven) {
            throw new StorageException("The member in " + directory + " keeps its log in a custom log store, which only"
                    + " its application can open. Nothing was changed. Resume or recover the member there, with"
                    + " RaftOptions.logStore().");
        }
        if (!isCustom && isStoreGiven) {
            throw new StorageException(
                    "The member in " + directory + " keeps its log in that directory, not in a custom"
                            + " log store. Nothing was changed. Resume it without logStore(). To change stores, join a new"
                            + " member with an empty data directory, then remove this one.");
        }
    }

    static void checkNotForeign(Disk disk, Path directory, List<String> names, boolean isStoreGiven)
            throws StorageException {
        if (names.contains(IDENTITY)) {
            return;
        }
        checkNoLogWithoutIdentity(directory, names);
        List<String> foreign = names.stream()
                .filter(name -> !EMPTY.contains(name) && !(isStoreGiven && name.equals(CustomLogOpener.FOLDER)))
                .toList();
        if (!foreign.isEmpty()) {
            checkNoNestedMember(disk, directory, foreign);
            throw new StorageException(directory + " contains files that do not belong to Pando, such as '"
                    + foreign.get(0) + "'. Specify an empty directory, or a path that does not exist yet.");
        }
    }

    static void checkNoLogWithoutIdentity(Path directory, List<String> names) throws StorageException {
        HostLayout.checkNotHost(directory, names);
        if (names.contains(GROUPS)) {
            throw new StorageException(directory.resolve(IDENTITY)
                    + " is missing, although the directory holds a member's log. " + Remedies.MISSING);
        }
    }

    /** Moving a member's directory to a path that exists puts it inside that directory. */
    static void checkNoNestedMember(Disk disk, Path directory, List<String> names) throws StorageException {
        for (String name : names) {
            if (holdsIdentity(disk, directory.resolve(name))) {
                throw new StorageException("There is no member in " + directory + ", but its subdirectory '" + name
                        + "' holds a member's data. Use that as the data directory, or move it so that it replaces "
                        + directory + ". Nothing was changed.");
            }
        }
    }

    private static boolean holdsIdentity(Disk disk, Path path) {
        try {
            return disk.list(path).contains(IDENTITY);
        } catch (IOException e) {
            return false; // not a readable directory; the caller rejects it with its own message
        }
    }
}
