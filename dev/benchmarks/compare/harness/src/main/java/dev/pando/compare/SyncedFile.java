package dev.pando.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.HdrHistogram.Histogram;

/** A file that is written block by block, each of them synced; deleted when it is closed. */
record SyncedFile(Path path, FileChannel channel) implements AutoCloseable {
    private static final int FILL = 1 << 20;

    static SyncedFile empty(Path path) {
        try {
            return new SyncedFile(path, FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static SyncedFile filled(Path path, long size) {
        SyncedFile file = empty(path);
        try {
            ByteBuffer zeros = ByteBuffer.allocateDirect(FILL);
            for (long at = 0; at < size; at += FILL) {
                file.channel.write(zeros.duplicate(), at);
            }
            file.channel.force(true);
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void write(int count, int size, Histogram nanos) {
        for (int i = 0; i < count; i++) {
            nanos.recordValue(writeOne(i, size));
        }
    }

    /** How long it took, in nanoseconds. */
    long writeOne(int number, int size) {
        try {
            ByteBuffer block = ByteBuffer.allocateDirect(size).putInt(0, number);
            long began = System.nanoTime();
            channel.write(block, (long) number * size);
            channel.force(false);
            return System.nanoTime() - began;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        Files.delete(path);
    }
}
