package dev.pando.storage.wal.format;

import dev.pando.storage.Disk;
import dev.pando.storage.store.CorruptLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A segment file that treats unreadable disk blocks as corruption. When {@linkplain #open opened for reading}, such a
 * block causes a {@link CorruptLogException}. When {@linkplain #toRepair opened for repair}, it reads as placeholder
 * bytes that are never valid. Overwriting the block makes it readable again if the disk can remap it.
 *
 * <p>If the first two blocks and the last block are all unreadable, the disk itself has failed, and its error is
 * rethrown.
 */
public final class SegmentFile implements Disk.File {
    /** The placeholder byte. Differs from zero, which ends the log, and from the start of a frame. */
    private static final byte PLACEHOLDER = (byte) 0xeb;

    private static final int CHUNK_BYTES = 1 << 20;

    private final Disk.File file;
    private final Path path;
    private final boolean isForRepair;

    /** The file's original size. The file may since have been truncated. */
    private final long bytes;

    private final Set<Long> unreadableBlocks = new TreeSet<>();

    private SegmentFile(Disk.File file, Path path, boolean isForRepair, long bytes) {
        this.file = file;
        this.path = path;
        this.isForRepair = isForRepair;
        this.bytes = bytes;
    }

    /** Opens a file whose reads throw {@link CorruptLogException} on an unreadable block. */
    public static SegmentFile open(Disk disk, Path path) throws IOException {
        return new SegmentFile(disk.open(path), path, false, 0);
    }

    /**
     * Returns the exception to throw when a segment that is still part of the log is missing or access to it is denied.
     * Either is normal for a segment that has left the log: Windows denies access to a deleted file while it is open.
     */
    public static IOException openFailure(FileSystemException cause, Path path, long index) {
        return cause instanceof NoSuchFileException
                ? new CorruptLogException(path, 0, index, "the file is missing.")
                : cause;
    }

    /** Like {@link #open}, for reading the file once to verify it or to send it to a peer. */
    public static SegmentFile toCheck(Disk disk, Path path) throws IOException {
        return new SegmentFile(disk.openToCheck(path), path, false, 0);
    }

    /** Like {@link #toCheck}, but unreadable blocks read as placeholder bytes. */
    public static SegmentFile toScan(Disk disk, Path path) throws IOException {
        return new SegmentFile(disk.openToCheck(path), path, true, 0);
    }

    /** Opens a file for repair: unreadable blocks read as placeholder bytes. */
    public static SegmentFile toRepair(Disk disk, Path path) throws IOException {
        return toRepair(disk, path, 0);
    }

    /** Opens a file for repair. If it was truncated, the missing part up to {@code bytes} reads as zeros. */
    public static SegmentFile toRepair(Disk disk, Path path, long bytes) throws IOException {
        return new SegmentFile(disk.open(path), path, true, bytes);
    }

    /** Returns a stand-in for a lost file. It reads as zeros and cannot be written. */
    public static SegmentFile lost(Path path, long bytes) {
        return new SegmentFile(new NoFile(path), path, true, bytes);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int start = target.position();
        long end = Math.min(bytes, position + target.remaining());
        readFile(target, position);
        while (position + target.position() - start < end) {
            target.put((byte) 0);
        }
        return target.position() - start;
    }

    private void readFile(ByteBuffer target, long position) throws IOException {
        int start = target.position();
        try {
            file.read(target, position);
        } catch (IOException e) {
            if (isNothingReadable()) {
                throw e;
            }
            if (!isForRepair) {
                throw new CorruptLogException(path, position, 0, "the disk returned a read error: " + e + ".");
            }
            target.position(start);
            readBlocks(target, position);
        }
    }

    private void readBlocks(ByteBuffer target, long position) throws IOException {
        long end = Math.min(file.size(), position + target.remaining());
        for (long at = position; at < end; at = endOfBlock(at)) {
            byte[] chunk = new byte[(int) (Math.min(end, endOfBlock(at)) - at)];
            if (isReadable(at)) {
                file.read(ByteBuffer.wrap(chunk), at);
            } else {
                Arrays.fill(chunk, PLACEHOLDER);
                unreadableBlocks.add(at / Disk.BLOCK_BYTES * Disk.BLOCK_BYTES);
            }
            target.put(chunk);
        }
    }

    /** Rounds up to a multiple of the block size. */
    public static long wholeBlocks(long bytes) {
        return (bytes + Disk.BLOCK_BYTES - 1) & -Disk.BLOCK_BYTES;
    }

    private static long endOfBlock(long at) {
        return (at / Disk.BLOCK_BYTES + 1) * Disk.BLOCK_BYTES;
    }

    private boolean isNothingReadable() throws IOException {
        return !isReadable(0) && !isReadable(Disk.BLOCK_BYTES) && !isReadable(Math.max(0, file.size() - 1));
    }

    /** Returns whether the block that contains an offset is readable. */
    private boolean isReadable(long position) {
        try {
            file.read(ByteBuffer.allocate(1), position);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns whether the disk has lost data in a range: a block is unreadable, or holds placeholder bytes because
     * another part of it was repaired. A crash never causes this.
     */
    public boolean isLost(long from, long to) throws IOException {
        for (long at = from; at < to; at = endOfBlock(at)) {
            if (!isReadable(at)) {
                return true;
            }
        }
        return isPlaceholder(from);
    }

    /** Returns whether a frame offset holds placeholder bytes, which means that the frame has not been repaired yet. */
    private boolean isPlaceholder(long at) throws IOException {
        ByteBuffer first = ByteBuffer.allocate(FrameHeader.ALIGNMENT);
        readFile(first, at);
        boolean isPlaceholder = !first.hasRemaining();
        for (byte value : first.array()) {
            isPlaceholder &= value == PLACEHOLDER;
        }
        return isPlaceholder;
    }

    /** Returns the offset after the last non-zero byte in a range; {@code from} if the range holds only zeros. */
    public long nonZeroEnd(long from, long to) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, to - from));
        long end = from;
        for (long at = from; at < to && chunk.limit() > 0; at += chunk.limit()) {
            read(chunk.clear().limit((int) Math.min(chunk.capacity(), to - at)), at);
            int used = chunk.flip().limit();
            // Comparing the chunk with itself, shifted by a byte, is fast even before this method is compiled.
            if (used > 0 && chunk.get(0) == 0 && Arrays.equals(chunk.array(), 0, used - 1, chunk.array(), 1, used)) {
                continue;
            }
            while (used >= Long.BYTES && chunk.getLong(used - Long.BYTES) == 0) {
                used -= Long.BYTES;
            }
            while (used > 0 && chunk.get(used - 1) == 0) {
                used--;
            }
            end = used > 0 ? at + used : end;
        }
        return end;
    }

    /** Writes data. An unreadable block can only be written as a whole, so a repair pads it with placeholder bytes. */
    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        if (position > file.size()) {
            writeZeros(file, file.size(), position);
        }
        long first = position / Disk.BLOCK_BYTES * Disk.BLOCK_BYTES;
        long end = position + source.remaining();
        long last = Math.min(endOfBlock(end - 1), Math.max(end, file.size()));
        if (!isForRepair || (isReadable(first) && isReadable(last - 1))) {
            file.write(source, position);
            return;
        }
        ByteBuffer whole = ByteBuffer.allocate((int) (last - first));
        readBlocks(whole, first);
        whole.clear().position((int) (position - first));
        whole.put(source).clear();
        file.write(whole, first);
    }

    /** Returns the offsets of the blocks that have been read as placeholder bytes so far. */
    public List<Long> unreadableBlocks() {
        return List.copyOf(unreadableBlocks);
    }

    /**
     * Durably overwrites those of the given blocks that are still unreadable, so that the disk remaps them.
     *
     * @param blocks blocks that were unreadable during the scan but hold no missing data
     */
    public void overwriteUnreadable(List<Long> blocks) throws IOException {
        for (long at : blocks) {
            if (!isReadable(at)) {
                byte[] block = new byte[(int) (Math.min(file.size(), endOfBlock(at)) - at)];
                Arrays.fill(block, PLACEHOLDER);
                file.write(ByteBuffer.wrap(block), at);
            }
        }
        if (!blocks.isEmpty()) {
            file.sync();
        }
    }

    /**
     * Rewrites and fsyncs a range. After a failed fsync, the data may exist only in the page cache, marked as clean.
     */
    public void rewrite(long from, long to) throws IOException {
        for (long at = from; at < to; at = endOfBlock(at)) {
            if (isReadable(at)) {
                ByteBuffer chunk = ByteBuffer.allocate((int) (Math.min(to, endOfBlock(at)) - at));
                file.read(chunk, at);
                file.write(chunk.flip(), at);
            }
        }
        file.sync();
    }

    /** Durably extends a truncated file to its original size. */
    public void restoreSize() throws IOException {
        if (isTruncated()) {
            writeZeros(file, file.size(), bytes);
            file.sync();
        }
    }

    public static void writeZeros(Disk.File file, long from, long end) throws IOException {
        for (long at = from; at < end; at += CHUNK_BYTES) {
            file.write(ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, end - at)), at);
        }
    }

    @Override
    public void sync() throws IOException {
        file.sync();
    }

    @Override
    public long size() throws IOException {
        return Math.max(bytes, file.size());
    }

    public long sizeOnDisk() throws IOException {
        return file.size();
    }

    public boolean isTruncated() throws IOException {
        return file.size() < bytes;
    }

    @Override
    public void truncate(long size) throws IOException {
        file.truncate(size);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** The empty stand-in for a lost file. */
    private record NoFile(Path path) implements Disk.File {
        @Override
        public int read(ByteBuffer target, long position) {
            return 0;
        }

        @Override
        public void write(ByteBuffer source, long position) {
            throw new IllegalStateException(
                    path + " is lost and cannot be written; it must be replaced by a new file.");
        }

        @Override
        public void sync() {
            // there is no file
        }

        @Override
        public long size() {
            return 0;
        }

        @Override
        public void truncate(long size) {
            // there is no file
        }

        @Override
        public void close() {
            // there is no file
        }
    }
}
