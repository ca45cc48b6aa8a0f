package dev.pando.storage.files;

import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.StorageException;
import dev.pando.storage.internal.LockFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The names in a host's data directory, and the checks that recognize one. Stateless. */
public final class HostLayout {
    /** The file that holds the directory's format and the host's ID. */
    public static final String IDENTITY = "host-identity";

    public static final String CATALOG = "catalog";
    public static final String REPLICAS = "replicas";
    public static final String JOURNAL = "journal";
    public static final String TRASH = "trash";

    /** The file in {@link #JOURNAL} that exists while the replicas' files may lack changes that the journal holds. */
    public static final String UNREPLAYED = "unreplayed";

    private HostLayout() {}

    /** Returns the directory of the host that a replica's directory belongs to; null for any other directory. */
    public static @Nullable Path hostOf(Disk disk, Path directory) throws IOException {
        return hostOf(disk, directory, REPLICAS);
    }

    /** Like {@link #hostOf(Disk, Path)}, and also for a replica in the trash. */
    public static @Nullable Path hostIncludingTrashOf(Disk disk, Path directory) throws IOException {
        Path host = hostOf(disk, directory);
        return host != null ? host : hostOf(disk, directory, TRASH);
    }

    private static @Nullable Path hostOf(Disk disk, Path directory, String folder) throws IOException {
        Path host = hostAbove(disk, directory.normalize(), folder);
        if (host != null || !FileDisk.isFileSystem(disk)) {
            return host;
        }
        // The path may be relative, or lead through a symbolic link.
        return hostAbove(
                disk,
                disk.exists(directory)
                        ? directory.toRealPath()
                        : directory.toAbsolutePath().normalize(),
                folder);
    }

    private static @Nullable Path hostAbove(Disk disk, Path directory, String folder) throws IOException {
        Path parent = directory.getParent();
        Path host = parent != null && parent.endsWith(folder) ? parent.getParent() : null;
        return host != null && disk.exists(host.resolve(IDENTITY)) ? host : null;
    }

    /** @throws DataDirectoryInUseException if the host is running, or an offline tool has locked its directory */
    public static Disk.Lock lock(Disk disk, Path host) throws IOException {
        Path file = host.resolve(LockFiles.LOCK);
        try {
            return disk.lock(file);
        } catch (DataDirectoryInUseException e) {
            throw DataDirectoryInUseException.ofHost(file);
        }
    }

    /** Returns whether a host's journal must be replayed before its replicas' files are used. */
    public static boolean hasUnreplayedJournal(Disk disk, Path host) throws IOException {
        return disk.exists(host.resolve(JOURNAL).resolve(UNREPLAYED));
    }

    /** @throws StorageException if a directory that holds these names is a host's */
    public static void checkNotHost(Path directory, List<String> names) throws StorageException {
        if (names.contains(IDENTITY)) {
            throw new StorageException(directory + " is the data directory of a host, not of a single member. Nothing"
                    + " was changed. Start a host there, or specify another directory. The data of each of its groups"
                    + " is under " + directory.resolve(REPLICAS) + ".");
        }
    }
}
