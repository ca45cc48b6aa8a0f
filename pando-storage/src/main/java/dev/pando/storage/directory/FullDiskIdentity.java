package dev.pando.storage.directory;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.files.ChecksummedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/** Saves the changes of an identity that cannot wait for disk space. The caller must hold the directory's lock. */
final class FullDiskIdentity {
    private FullDiskIdentity() {}

    /** Returns whether the whole change is durable. */
    static boolean save(Disk disk, Path directory, Identity saved, Identity next, boolean hasCustomLog)
            throws IOException {
        Path path = directory.resolve(DirectoryContents.IDENTITY);
        if (next.isOver()) {
            // The member must never start again, which a half-written identity also ensures. The permission to rejoin
            // is left out, because the file cannot grow.
            Identity shortest = next.mayRejoin() ? next.asRemoved(false) : next;
            overwrite(disk, path, IdentityFile.encode(shortest, hasCustomLog));
            return true;
        }
        if (next.wrongSnapshots().equals(saved.wrongSnapshots())) {
            return next.equals(saved);
        }
        byte[] current = ChecksummedText.read(disk, path);
        if (Arrays.equals(current, IdentityFile.encodeAsDiverged(next, hasCustomLog))) {
            return saveDivergenceInPlace(disk, path, next, hasCustomLog); // a marker would not restore the identity
        }
        try {
            Identity marked = DivergenceMarkers.write(disk, directory, saved, next);
            return marked.equals(next);
        } catch (DiskFullException e) {
            return saveDivergenceInPlace(disk, path, next, hasCustomLog);
        }
    }

    /**
     * The new line usually fits into the file's last block. Otherwise a shorter file keeps the member from starting, as
     * does a file that a crash has torn.
     */
    private static boolean saveDivergenceInPlace(Disk disk, Path path, Identity next, boolean hasCustomLog)
            throws IOException {
        try {
            overwrite(disk, path, IdentityFile.encode(next, hasCustomLog));
            return true;
        } catch (DiskFullException e) {
            overwrite(disk, path, IdentityFile.encodeAsDiverged(next, hasCustomLog));
            return false;
        }
    }

    private static void overwrite(Disk disk, Path path, byte[] text) throws IOException {
        try (Disk.File file = disk.open(path)) {
            file.write(ByteBuffer.wrap(text), 0);
            file.truncate(text.length);
            file.sync();
        }
    }
}
