package dev.pando.storage;

import dev.pando.storage.internal.Failures;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An open file of a {@link FileDisk}.
 *
 * <p>A {@link FileChannel} closes itself when a thread is interrupted during a call. Reads may run on application
 * threads, so they use a separate channel that is reopened after an interrupt. Writes and syncs cannot recover that
 * way: an interrupted sync hides whether it failed, and a failed sync must not be retried. An interrupt that is already
 * pending is cleared for the call and restored afterwards; one that arrives during a write or sync fails the call.
 * Pando never interrupts its log writer.
 */
final class FileDiskFile implements Disk.File {
    /**
     * Limits heap buffer transfers, because the JDK keeps a direct buffer per thread as large as its largest transfer.
     */
    private static final int TRANSFER_BYTES = 1 << 20;

    private final Path path;
    private final FileChannel writer;
    private @Nullable FileChannel reader; // guarded by this; null until it is opened on demand
    private boolean closed; // guarded by this

    FileDiskFile(Path path, FileChannel writer, boolean opensReaderOnDemand) throws IOException {
        this.path = path;
        this.writer = writer;
        try {
            this.reader = opensReaderOnDemand ? null : FileChannel.open(path, StandardOpenOption.READ);
        } catch (IOException e) {
            writer.close();
            throw e;
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int total = 0;
        while (target.hasRemaining()) {
            long at = position + total;
            int count = withReader(channel -> channel.read(nextChunk(target), at));
            if (count < 0) {
                break;
            }
            target.position(target.position() + count);
            total += count;
        }
        return total;
    }

    /** A call on the read channel that is safe to repeat. */
    private interface ReaderCall<T> {
        T on(FileChannel channel) throws IOException;
    }

    /** Runs a call, and repeats it on a new channel whenever an interrupt has closed the current one. */
    private <T> T withReader(ReaderCall<T> call) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                FileChannel channel = reader();
                try {
                    return call.on(channel);
                } catch (ClosedChannelException e) {
                    interrupted |= Thread.interrupted();
                    reopen(channel, e);
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static ByteBuffer nextChunk(ByteBuffer buffer) {
        int length = buffer.isDirect() ? buffer.remaining() : Math.min(buffer.remaining(), TRANSFER_BYTES);
        return buffer.slice(buffer.position(), length);
    }

    private synchronized FileChannel reader() throws IOException {
        if (reader == null) {
            if (closed) {
                throw new ClosedChannelException();
            }
            reader = FileChannel.open(path, StandardOpenOption.READ);
        }
        return reader;
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized void reopen(FileChannel channel, ClosedChannelException cause) throws IOException {
        if (closed) {
            throw cause;
        }
        if (reader == channel) { // otherwise another thread has reopened it
            // If the file was renamed or deleted, this fails, and the caller must look the file up again.
            reader = FileChannel.open(path, StandardOpenOption.READ);
        }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        boolean interrupted = Thread.interrupted();
        int neededBytes = source.remaining();
        try {
            long at = position;
            while (source.hasRemaining()) {
                int count = writer.write(nextChunk(source), at);
                source.position(source.position() + count);
                at += count;
            }
        } catch (IOException e) {
            throw detectDiskFull(e, path, neededBytes);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void sync() throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            writer.force(false);
        } catch (IOException e) {
            throw detectDiskFull(e, path, 1);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public long size() throws IOException {
        return withReader(FileChannel::size);
    }

    @Override
    public void truncate(long size) throws IOException {
        writer.truncate(size);
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        try {
            if (reader != null) {
                reader.close();
            }
        } finally {
            writer.close();
        }
    }

    /**
     * Converts an exception to {@link DiskFullException} if the disk is full. Java has no exception type for this and
     * the system's message may be localized, so the free space decides when the message is not recognized.
     */
    static IOException detectDiskFull(IOException e, Path path, long neededBytes) {
        String message = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
        boolean full = message.contains("no space left")
                || message.contains("quota exceeded")
                || message.contains("not enough space")
                || (!(e instanceof ClosedChannelException) && usableBytes(path) < neededBytes);
        return full ? new DiskFullException(path + ": " + Failures.messageOf(e), e) : e;
    }

    private static long usableBytes(Path path) {
        try {
            return Files.getFileStore(path.toAbsolutePath().getParent()).getUsableSpace();
        } catch (IOException e) {
            return Long.MAX_VALUE; // unknown: treat the error as a disk failure, which is the safer assumption
        }
    }
}
