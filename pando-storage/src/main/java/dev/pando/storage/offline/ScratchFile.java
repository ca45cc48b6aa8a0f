package dev.pando.storage.offline;

import dev.pando.storage.Disk;
import dev.pando.storage.internal.DiskCall;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A copy-on-write file of a {@link ScratchDisk}: written blocks are kept in memory and hide those of the underlying
 * file. Thread-safe.
 */
final class ScratchFile {
    private static final int BLOCK_BYTES = Disk.BLOCK_BYTES;

    /** Opens the underlying file each time it is needed; null for a file created in the overlay. */
    private final @Nullable DiskCall<Disk.File> original;

    private final TreeMap<Long, byte[]> blocks = new TreeMap<>(); // guarded by this
    private long size; // guarded by this

    /** The length of the underlying file that is still visible. Truncation lowers it. */
    private long originalBytes; // guarded by this

    ScratchFile(@Nullable DiskCall<Disk.File> original) throws IOException {
        this.original = original;
        if (original != null) {
            try (Disk.File file = original.run()) {
                size = file.size();
            }
        }
        originalBytes = size;
    }

    /** Returns whether the file was modified or created in the overlay. */
    synchronized boolean isChanged() {
        return !blocks.isEmpty() || original == null || size != originalBytes;
    }

    /** Opens a handle to this file. */
    Disk.File open() throws IOException {
        return new Handle(original == null ? null : original.run());
    }

    private synchronized int read(Disk.@Nullable File file, ByteBuffer target, long position) throws IOException {
        int total = (int) Math.max(0, Math.min(target.remaining(), size - position));
        for (int done = 0; done < total; ) {
            long at = position + done;
            int offset = (int) (at % BLOCK_BYTES);
            int length = Math.min(total - done, BLOCK_BYTES - offset);
            byte[] changed = blocks.get(at / BLOCK_BYTES);
            if (changed != null) {
                target.put(changed, offset, length);
            } else {
                Long next = blocks.ceilingKey(at / BLOCK_BYTES);
                long until = next == null ? position + total : Math.min(position + total, next * BLOCK_BYTES);
                length = (int) (until - at);
                readOriginal(file, target, at, length);
            }
            done += length;
        }
        return total;
    }

    /** Reads from the underlying file, padding with zeros beyond its end. */
    private void readOriginal(Disk.@Nullable File file, ByteBuffer target, long at, int length) throws IOException {
        int available = file == null ? 0 : (int) Math.max(0, Math.min(length, originalBytes - at));
        if (file != null && available > 0) {
            ByteBuffer slice = target.slice(target.position(), available);
            available = file.read(slice, at);
        }
        target.position(target.position() + available);
        target.put(new byte[length - available]);
    }

    private synchronized void write(Disk.@Nullable File file, ByteBuffer source, long position) throws IOException {
        long at = position;
        while (source.hasRemaining()) {
            int offset = (int) (at % BLOCK_BYTES);
            int length = Math.min(source.remaining(), BLOCK_BYTES - offset);
            byte[] block = blocks.get(at / BLOCK_BYTES);
            if (block == null) {
                ByteBuffer before = ByteBuffer.allocate(BLOCK_BYTES);
                readOriginal(file, before, at - offset, BLOCK_BYTES);
                block = before.array();
            }
            source.get(block, offset, length);
            blocks.put(at / BLOCK_BYTES, block);
            at += length;
        }
        size = Math.max(size, at);
    }

    private synchronized void truncate(long newSize) {
        size = newSize;
        originalBytes = Math.min(originalBytes, newSize);
        blocks.tailMap((newSize + BLOCK_BYTES - 1) / BLOCK_BYTES, true).clear();
        byte[] last = blocks.get(newSize / BLOCK_BYTES);
        if (last != null) {
            Arrays.fill(last, (int) (newSize % BLOCK_BYTES), BLOCK_BYTES, (byte) 0);
        }
    }

    private synchronized long size() {
        return size;
    }

    /** An open handle to the file. */
    private final class Handle implements Disk.File {
        private final Disk.@Nullable File file;

        Handle(Disk.@Nullable File file) {
            this.file = file;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return ScratchFile.this.read(file, target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            ScratchFile.this.write(file, source, position);
        }

        @Override
        public void sync() {
            // changes are only kept in memory
        }

        @Override
        public long size() {
            return ScratchFile.this.size();
        }

        @Override
        public void truncate(long newSize) {
            ScratchFile.this.truncate(newSize);
        }

        @Override
        public void close() throws IOException {
            if (file != null) {
                file.close();
            }
        }
    }
}
