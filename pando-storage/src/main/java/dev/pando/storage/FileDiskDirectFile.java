package dev.pando.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.ReadOnlyFileSystemException;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/** A read-only file of a {@link FileDisk} that is read in whole blocks with direct I/O. Thread-safe. */
final class FileDiskDirectFile implements Disk.File {
    private static final int BUFFER_BYTES = 512 << 10;

    /** A buffer pool, because off-heap memory is freed late. Large enough for concurrent readers of several members. */
    private static final Queue<ByteBuffer> POOL = new ArrayBlockingQueue<>(8);

    private final FileChannel channel;

    FileDiskDirectFile(FileChannel channel) {
        this.channel = channel;
    }

    /** Holds a buffer only during the call, so that off-heap memory does not grow with the number of open files. */
    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        ByteBuffer pooled = POOL.poll();
        ByteBuffer blocks = pooled == null
                ? ByteBuffer.allocateDirect(BUFFER_BYTES + Disk.BLOCK_BYTES).alignedSlice(Disk.BLOCK_BYTES)
                : pooled;
        try {
            return read(target, position, blocks);
        } finally {
            POOL.offer(blocks);
        }
    }

    /** @param blocks aligned to a block boundary */
    private int read(ByteBuffer target, long position, ByteBuffer blocks) throws IOException {
        int start = target.position();
        while (target.hasRemaining()) {
            long at = position + target.position() - start;
            int skipped = (int) (at % Disk.BLOCK_BYTES);
            long wanted = skipped + (long) target.remaining();
            blocks.clear().limit((int) Math.min(BUFFER_BYTES, (wanted + Disk.BLOCK_BYTES - 1) & -Disk.BLOCK_BYTES));
            if (channel.read(blocks, at - skipped) <= skipped) {
                break; // end of file
            }
            blocks.flip().position(skipped);
            target.put(blocks.limit(Math.min(blocks.limit(), skipped + target.remaining())));
        }
        return target.position() - start;
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    @Override
    public void write(ByteBuffer source, long position) {
        throw new ReadOnlyFileSystemException();
    }

    @Override
    public void sync() {
        throw new ReadOnlyFileSystemException();
    }

    @Override
    public void truncate(long size) {
        throw new ReadOnlyFileSystemException();
    }
}
