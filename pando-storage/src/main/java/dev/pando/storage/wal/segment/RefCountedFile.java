package dev.pando.storage.wal.segment;

import dev.pando.storage.Disk;
import dev.pando.storage.StorageException;
import java.io.IOException;

/** A reference-counted open file, shared between threads and closed when the last reference is released. */
public final class RefCountedFile {
    private final Disk.File file;
    private int references = 1; // guarded by this

    /** The caller holds the first reference. */
    public RefCountedFile(Disk.File file) {
        this.file = file;
    }

    public Disk.File file() {
        return file;
    }

    /** Adds a reference. Fails if the file is already closed. */
    synchronized RefCountedFile retain() throws IOException {
        if (references == 0) {
            throw new StorageException("The log is closed.");
        }
        references++;
        return this;
    }

    public void release() throws IOException {
        boolean last;
        synchronized (this) {
            last = --references == 0;
        }
        if (last) {
            file.close();
        }
    }
}
