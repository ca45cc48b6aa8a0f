package dev.pando.storage.wal.format;

import dev.pando.storage.CorruptLogException;
import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A segment's file, some blocks of which the disk may not be able to read any more. That is damage like any other: whoever {@linkplain #open reads
 * the log} is told so, and whoever {@linkplain #toRepair repairs} it finds bytes there that are sure to be wrong. What is written there makes good
 * blocks of them, if the disk has others to put in their place.
 *
 * <p>Where neither of the file's first two blocks can be read either, it is the disk that has failed, and says so itself.
 */
public final class SegmentFile implements Disk.File {
    /** Neither zeros, which the log ends with, nor anything that a frame begins with. */
    private static final byte MADE_UP = (byte) 0xeb;

    private static final int PIECE_BYTES = 1 << 20;

    private final Disk.File file;
    private final Path path;
    private final boolean isRepaired;

    /** What the file had; it may be cut off. */
    private final long bytes;

    private final Set<Long> madeUp = new TreeSet<>();

    private SegmentFile(Disk.File file, Path path, boolean isRepaired, long bytes) {
        this.file = file;
        this.path = path;
        this.isRepaired = isRepaired;
        this.bytes = bytes;
    }

    /** Reads throw a {@link CorruptLogException} where the disk can't read. */
    public static SegmentFile open(Disk disk, Path path) throws IOException {
        return new SegmentFile(disk.open(path), path, false, 0);
    }

    /** As {@link #open}, for whoever reads all of it once, to check it or to pass it on. */
    public static SegmentFile toCheck(Disk disk, Path path) throws IOException {
        return new SegmentFile(disk.openToCheck(path), path, false, 0);
    }

    /** As {@link #toCheck}, and what the disk can't read is made up. */
    public static SegmentFile toExamine(Disk disk, Path path) throws IOException {
        return new SegmentFile(disk.openToCheck(path), path, true, 0);
    }

    /** What the disk can't read is made up. */
    public static SegmentFile toRepair(Disk disk, Path path) throws IOException {
        return toRepair(disk, path, 0);
    }

    /** The same, and what was cut off reads as zeros. */
    public static SegmentFile toRepair(Disk disk, Path path, long bytes) throws IOException {
        return new SegmentFile(disk.open(path), path, true, bytes);
    }

    /** Reads as zeros, in the place of a file that is lost. Can't be written. */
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
            if (!isRepaired) {
                throw new CorruptLogException(path, position, 0, "the disk can't read what is there: " + e + ".");
            }
            target.position(start);
            readBlocks(target, position);
        }
    }

    private void readBlocks(ByteBuffer target, long position) throws IOException {
        long end = Math.min(file.size(), position + target.remaining());
        for (long at = position; at < end; at = endOfBlock(at)) {
            byte[] piece = new byte[(int) (Math.min(end, endOfBlock(at)) - at)];
            if (isReadable(at)) {
                file.read(ByteBuffer.wrap(piece), at);
            } else {
                Arrays.fill(piece, MADE_UP);
                madeUp.add(at / Disk.BLOCK_BYTES * Disk.BLOCK_BYTES);
            }
            target.put(piece);
        }
    }

    private static long endOfBlock(long at) {
        return (at / Disk.BLOCK_BYTES + 1) * Disk.BLOCK_BYTES;
    }

    private boolean isNothingReadable() throws IOException {
        return !isReadable(0) && !isReadable(Disk.BLOCK_BYTES) && !isReadable(Math.max(0, file.size() - 1));
    }

    /** Whether the block can be read that a byte is in. */
    private boolean isReadable(long position) {
        try {
            file.read(ByteBuffer.allocate(1), position);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Whether the disk has lost something between these: it can't read it, or could not before something else was put back into the same block. No
     * crash does that.
     */
    public boolean isLost(long from, long to) throws IOException {
        for (long at = from; at < to; at = endOfBlock(at)) {
            if (!isReadable(at)) {
                return true;
            }
        }
        return isMadeUp(file, from);
    }

    /** Whether what a frame would begin with is made up, and what was there has still to be put back. */
    public static boolean isMadeUp(Disk.File file, long at) throws IOException {
        ByteBuffer first = ByteBuffer.allocate(FrameHeader.ALIGNMENT);
        file.read(first, at);
        boolean isMadeUp = !first.hasRemaining();
        for (byte value : first.array()) {
            isMadeUp &= value == MADE_UP;
        }
        return isMadeUp;
    }

    /** Of a block that can't be read no part can be written, only all of it: that is what a repair does. */
    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        if (position > file.size()) {
            fillUpTo(position);
        }
        long first = position / Disk.BLOCK_BYTES * Disk.BLOCK_BYTES;
        long end = position + source.remaining();
        long last = Math.min(endOfBlock(end - 1), Math.max(end, file.size()));
        if (!isRepaired || (isReadable(first) && isReadable(last - 1))) {
            file.write(source, position);
            return;
        }
        ByteBuffer whole = ByteBuffer.allocate((int) (last - first));
        readBlocks(whole, first);
        whole.clear().position((int) (position - first));
        whole.put(source).clear();
        file.write(whole, first);
    }

    /** Where blocks begin that had to be made up so far. */
    public List<Long> madeUp() {
        return List.copyOf(madeUp);
    }

    /**
     * Has the disk put good blocks in the place of these, durably, if it still can't read them.
     *
     * @param blocks that were made up while the file was examined, and nothing was missing
     */
    public void makeGood(List<Long> blocks) throws IOException {
        for (long at : blocks) {
            if (!isReadable(at)) {
                byte[] block = new byte[(int) (Math.min(file.size(), endOfBlock(at)) - at)];
                Arrays.fill(block, MADE_UP);
                file.write(ByteBuffer.wrap(block), at);
            }
        }
        if (!blocks.isEmpty()) {
            file.sync();
        }
    }

    /** Writes what stands there once more, durably: it may be nowhere but in the system's cache, which calls it clean if the sync for it had failed. */
    public void writeAgain(long from, long to) throws IOException {
        for (long at = from; at < to; at = endOfBlock(at)) {
            if (isReadable(at)) {
                ByteBuffer piece = ByteBuffer.allocate((int) (Math.min(to, endOfBlock(at)) - at));
                file.read(piece, at);
                file.write(piece.flip(), at);
            }
        }
        file.sync();
    }

    /** Makes a file that is cut off as large as it was, durably. */
    public void lengthen() throws IOException {
        if (isCutOff()) {
            fillUpTo(bytes);
            file.sync();
        }
    }

    private void fillUpTo(long end) throws IOException {
        for (long at = file.size(); at < end; at += PIECE_BYTES) {
            file.write(ByteBuffer.allocate((int) Math.min(PIECE_BYTES, end - at)), at);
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

    public boolean isCutOff() throws IOException {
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

    /** Where a file would be. */
    private record NoFile(Path path) implements Disk.File {
        @Override
        public int read(ByteBuffer target, long position) {
            return 0;
        }

        @Override
        public void write(ByteBuffer source, long position) {
            throw new IllegalStateException(path + " is lost: another file has to take its place.");
        }

        @Override
        public void sync() {
            // there is nothing
        }

        @Override
        public long size() {
            return 0;
        }

        @Override
        public void truncate(long size) {
            // there is nothing
        }

        @Override
        public void close() {
            // there is nothing
        }
    }
}
