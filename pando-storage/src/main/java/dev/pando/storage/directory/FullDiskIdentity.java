package dev.pando.storage.directory;

import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Saves the changes of an identity that cannot wait for disk space. The caller must hold the directory's lock. */
final class FullDiskIdentity {
    private FullDiskIdentity() {}

    /** Returns whether the whole change is durable. */
    static boolean save(Disk disk, Path directory, Identity saved, Identity next, boolean hasCustomLog)
            throws IOException {
        if (!next.isOver()) {
            Identity marked = DivergenceMarkers.write(disk, directory, saved, next);
            return marked.equals(next);
        }
        // The member must never start again, which a half-written identity also ensures. The permission to rejoin is
        // left out, because the file cannot grow.
        Identity shortest = next.mayRejoin() ? next.asRemoved(false) : next;
        byte[] text = IdentityFile.encode(shortest, hasCustomLog);
        try (Disk.File file = disk.open(directory.resolve(DirectoryContents.IDENTITY))) {
            file.write(ByteBuffer.wrap(text), 0);
            file.truncate(text.length);
            file.sync();
        }
        return true;
    }
}
