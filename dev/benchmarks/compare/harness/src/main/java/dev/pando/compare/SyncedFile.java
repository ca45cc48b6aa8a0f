package dev.pando.compare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;

/**
 * The cheapest durable log that a library could have: a preallocated file that is overwritten in a ring, with direct
 * I/O where available, so that fdatasync has no metadata to write. Used by one thread at a time.
 */
final class SyncedFile implements AutoCloseable {
    static final int BLOCK = 4096;
    static final int MAX_WRITE = 4 << 20;

    private final Path path;
    private final FileChannel channel;
    private final boolean isDirect;
    private final long size;
    private final ByteBuffer buffer =
            ByteBuffer.allocateDirect(MAX_WRITE + BLOCK).alignedSlice(BLOCK);
    private long position;

    /** @param size a multiple of {@link #MAX_WRITE} */
    SyncedFile(Path path, long size) throws IOException {
        this.path = Files.createFile(path);
        this.size = size;
        FileChannel opened;
        boolean direct = true;
        try {
            // This uses reflection, because javac's warning about that class cannot be suppressed.
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            OpenOption option = (OpenOption) options.getField("DIRECT").get(null);
            opened = FileChannel.open(path, StandardOpenOption.WRITE, option);
        } catch (IOException | ReflectiveOperationException | UnsupportedOperationException e) {
            opened = FileChannel.open(path, StandardOpenOption.WRITE);
            direct = false;
        }
        channel = opened;
        isDirect = direct;
        byte[] noise = new byte[MAX_WRITE];
        new Random(1).nextBytes(noise);
        buffer.put(noise);
        for (long filled = 0; filled < size; filled += MAX_WRITE) {
            append(MAX_WRITE);
        }
    }

    boolean isDirect() {
        return isDirect;
    }

    /** Returns the buffer that {@link #append} writes from, with room for the given number of bytes. */
    ByteBuffer buffer(int bytes) {
        return buffer.clear().limit(bytes);
    }

    /** Writes up to {@link #MAX_WRITE} bytes, rounded up to whole blocks, and syncs them. */
    void append(int bytes) throws IOException {
        ByteBuffer blocks = buffer((bytes + BLOCK - 1) & -BLOCK);
        if (position + blocks.remaining() > size) {
            position = 0;
        }
        while (blocks.hasRemaining()) {
            position += channel.write(blocks, position);
        }
        channel.force(false);
    }

    @Override
    public void close() throws IOException {
        channel.close();
        Files.delete(path);
    }
}
