package dev.pando.storage.files;

import dev.pando.storage.Disk;
import java.io.IOException;

/** A file that may lack disk space even where it was zero-filled, because its host has not created it yet. */
public interface LazyFile {
    /**
     * Secures the disk space for appending to a file, and for a reserve after that.
     *
     * @param from the offset at which the file's data ends
     * @param bytes how much the caller wants to append
     * @return {@link Long#MAX_VALUE}, or on a full disk the offset at which the reserve ends
     */
    static long allocate(Disk.File file, long from, long bytes) throws IOException {
        return file instanceof LazyFile lazy ? lazy.allocate(from, bytes) : Long.MAX_VALUE;
    }

    /** See {@link #allocate(Disk.File, long, long)}. */
    long allocate(long from, long bytes) throws IOException;
}
