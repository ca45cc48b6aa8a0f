package dev.pando.storage.access;

import dev.pando.storage.Disk;
import dev.pando.storage.files.HostLayout;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The empty file that says that a member or host last enforced an access policy. It needs no data block, a crash cannot
 * tear it, and earlier releases ignore it. The caller must hold the directory's lock to change it.
 *
 * @param directory the server's data directory
 */
public record PolicyMarker(Disk disk, Path directory) {
    public static final String NAME = "policy-enforced";

    public boolean exists() throws IOException {
        return disk.exists(directory.resolve(NAME));
    }

    /** Also looks on the host, if the directory is a replica's and is opened outside that host. */
    public boolean existsHereOrOnHost() throws IOException {
        if (exists()) {
            return true;
        }
        Path host = HostLayout.hostIncludingTrashOf(disk, directory);
        return host != null && new PolicyMarker(disk, host).exists();
    }

    /** Durably creates the marker. */
    public void create() throws IOException {
        if (!exists()) {
            try (Disk.File file = disk.create(directory.resolve(NAME))) {
                file.sync();
            }
        }
        disk.syncDirectory(directory); // an earlier process may have died before this fsync
    }

    /** Durably deletes the marker, if it exists. */
    public void delete() throws IOException {
        if (exists()) {
            disk.delete(directory.resolve(NAME));
            disk.syncDirectory(directory);
        }
    }
}
