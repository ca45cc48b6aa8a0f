package dev.pando.storage.journal;

import dev.pando.storage.Disk;
import dev.pando.storage.internal.DiskCall;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;

/**
 * One of the journal's own files, on which all replicas depend. Any replica's thread may write it, so an interrupt must
 * not fail it. An interrupt closes the file and hides the result of an fsync; the file is then reopened, and the same
 * bytes are written again before the next fsync. One thread at a time may use it.
 */
final class SharedFile implements AutoCloseable {
    private final DiskCall<Disk.File> opener;
    private volatile Disk.File file;

    /** I/O that is safe to repeat. */
    interface Step {
        void run() throws IOException;
    }

    SharedFile(DiskCall<Disk.File> opener) throws IOException {
        this.opener = opener;
        this.file = opener.run();
    }

    /** Returns the open file, whose reads survive an interrupt by themselves. */
    Disk.File forReading() {
        return file;
    }

    /** Writes and fsyncs. Leaves the buffer's position unchanged. */
    void writeDurably(ByteBuffer source, long position) throws IOException {
        uninterruptibly(
                () -> {
                    file.write(source.duplicate(), position);
                    file.sync();
                },
                this::reopen);
    }

    void truncate(long size) throws IOException {
        uninterruptibly(() -> file.truncate(size), this::reopen);
    }

    private void reopen() throws IOException {
        file.close();
        file = opener.run();
    }

    /** Repeats a step until no interrupt cuts it short, and then restores the thread's interrupt status. */
    static void uninterruptibly(Step step, Step beforeRetry) throws IOException {
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    step.run();
                    return;
                } catch (ClosedByInterruptException e) {
                    wasInterrupted |= Thread.interrupted();
                    beforeRetry.run();
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
