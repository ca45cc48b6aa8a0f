package dev.pando.storage.testing;

import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules of Windows for open files to a {@link MemoryDisk}. Guarded by the disk's monitor.
 *
 * <ul>
 *   <li>The JDK opens files with {@code FILE_SHARE_READ}, {@code FILE_SHARE_WRITE} and {@code FILE_SHARE_DELETE}
 *       ({@code WindowsChannelFactory}), so an open file can be opened again, renamed and deleted.
 *   <li>The JDK renames with {@code MoveFileEx} ({@code WindowsFileCopy}), which cannot replace an open file, or rename
 *       a directory that holds one (Microsoft's documentation of {@code FILE_RENAME_INFORMATION}).
 *   <li>A deleted file keeps its name until its last handle is closed, and access to the name is denied until then
 *       (Microsoft's documentation of {@code DeleteFile}).
 * </ul>
 */
final class WindowsHandles {
    private final IdentityHashMap<MemoryFile, Integer> counts = new IdentityHashMap<>();

    /** The names of the deleted files that are still open, in order of deletion. */
    private final Map<MemoryFile, Path> deletePending = new LinkedHashMap<>();

    void opened(MemoryFile file) {
        counts.merge(file, 1, Integer::sum);
    }

    /** Returns the name to remove, if this was the last handle of a deleted file. */
    @Nullable Path closed(MemoryFile file) {
        if (counts.computeIfPresent(file, (key, count) -> count == 1 ? null : count - 1) == null) {
            return deletePending.remove(file);
        }
        return null;
    }

    /** Closes all handles, and returns the names whose deletion was pending. */
    List<Path> closeAll() {
        List<Path> deleted = new ArrayList<>(deletePending.values());
        deletePending.clear();
        counts.clear();
        return deleted;
    }

    /** Postpones the deletion of a file if it is open, and returns whether it is. */
    boolean postponeDeletion(Path path, @Nullable MemoryFile file) {
        if (file == null || !counts.containsKey(file)) {
            return false;
        }
        deletePending.put(file, path);
        return true;
    }

    boolean isDeletePending(Path path) {
        return deletePending.containsValue(path);
    }

    void checkNotDeletePending(Path path) throws AccessDeniedException {
        if (isDeletePending(path)) {
            throw new AccessDeniedException(path.toString(), null, "the file is deleted but still open");
        }
    }

    /** Checks that no open file is replaced by a rename, or lies inside a renamed directory. */
    void checkRename(Path from, Path to, Map<Path, MemoryFile> names) throws AccessDeniedException {
        checkNotDeletePending(from);
        for (Map.Entry<Path, MemoryFile> name : names.entrySet()) {
            Path path = name.getKey();
            if (counts.containsKey(name.getValue())
                    && !path.equals(from)
                    && (path.equals(to) || path.startsWith(from))) {
                throw new AccessDeniedException(from.toString(), to.toString(), path + " is open");
            }
        }
    }
}
