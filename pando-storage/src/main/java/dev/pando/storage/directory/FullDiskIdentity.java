package dev.pando.storage.directory;

import dev.pando.storage.Disk;
import dev.pando.storage.DiskFullException;
import dev.pando.storage.files.ChecksummedText;
import dev.pando.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Saves the changes of a member's {@link Identity} that cannot wait for disk space.
 *
 * <p>{@link DataDirectory} normally writes a new identity file and renames it. If the disk is full, it calls this
 * class, because a restart must not forget two changes: that the member may never run again, and that a state machine
 * has {@linkplain DivergenceMarkers diverged}. The caller must hold the directory's lock.
 */
final class FullDiskIdentity {
    private FullDiskIdentity() {}

    /**
     * Saves the urgent part of the change from {@code saved} to {@code next}. Returns whether the whole change is
     * durable.
     */
    static boolean save(Disk disk, Path directory, Identity saved, Identity next, boolean hasCustomLog)
            throws IOException {
        Path path = directory.resolve(DirectoryContents.IDENTITY);
        if (next.isOver() || next.isQuarantined()) {
            // The member must never start again, which a half-written identity also ensures. The permission to rejoin
            // is left out, because the file cannot grow.
            Identity shortest = next.mayRejoin() ? next.asRemoved(/* mayJoinAgain= */ false) : next;
            DurableFiles.overwrite(disk, path, IdentityFile.encode(shortest, hasCustomLog));
            return true;
        }
        if (next.wrongSnapshots().equals(saved.wrongSnapshots())) {
            return next.equals(saved); // any other change can wait
        }
        byte[] current = ChecksummedText.read(disk, path);
        if (Arrays.equals(current, IdentityFile.encodeAsDiverged(next, hasCustomLog))) {
            // An earlier attempt left the file that prevents a start. A marker would not restore the identity.
            return saveDivergenceInPlace(disk, path, next, hasCustomLog);
        }
        try {
            Identity marked = DivergenceMarkers.write(disk, directory, saved, next);
            return marked.equals(next);
        } catch (DiskFullException e) {
            return saveDivergenceInPlace(disk, path, next, hasCustomLog);
        }
    }

    /**
     * Overwrites the identity file, whose last block usually has space for the line about the divergence. Otherwise
     * writes a shorter file that keeps the member from starting, and returns false. A file that a crash has torn also
     * prevents a start, so the divergence is never forgotten.
     */
    private static boolean saveDivergenceInPlace(Disk disk, Path path, Identity next, boolean hasCustomLog)
            throws IOException {
        try {
            DurableFiles.overwrite(disk, path, IdentityFile.encode(next, hasCustomLog));
            return true;
        } catch (DiskFullException e) {
            DurableFiles.overwrite(disk, path, IdentityFile.encodeAsDiverged(next, hasCustomLog));
            return false;
        }
    }
}
