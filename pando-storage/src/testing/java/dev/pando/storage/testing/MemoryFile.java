package dev.pando.storage.testing;

import dev.pando.storage.Disk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * A file of a {@link MemoryDisk}. Keeps two versions of its content: the page cache's and the durable one. Guarded by
 * the disk's monitor.
 */
final class MemoryFile {
    private static final int SECTOR_BYTES = 512;

    private Content cached = new Content();
    private Content durable = new Content();
    private final List<Change> pending = new ArrayList<>();

    /** The blocks that were never written, and so use no disk space. */
    private final BitSet holes = new BitSet();

    private int writes;
    private int syncs;

    /** The blocks that cannot be read until they are completely overwritten. */
    private final Set<Long> unreadable = new HashSet<>();

    private sealed interface Change {}

    private static final class Write implements Change {
        private final long position;
        private final byte[] bytes;

        Write(long position, byte[] bytes) {
            this.position = position;
            this.bytes = bytes;
        }
    }

    private record Truncate(long size) implements Change {}

    static MemoryFile durable(byte[] bytes) {
        MemoryFile file = new MemoryFile();
        file.cached.write(0, bytes, 0, bytes.length);
        file.durable.write(0, bytes, 0, bytes.length);
        return file;
    }

    int read(ByteBuffer target, long position) {
        if (position >= cached.size) {
            return 0;
        }
        int length = (int) Math.min(target.remaining(), cached.size - position);
        target.put(cached.bytes, (int) position, length);
        return length;
    }

    /** Returns the additional disk space that a write would use. */
    long growth(long position, int length) {
        long end = position + length;
        long gap = Math.max(0, position / Disk.BLOCK_BYTES - wholeBlocks(size()));
        long filled = length == 0
                ? 0
                : holes.get((int) (position / Disk.BLOCK_BYTES), (int) wholeBlocks(end))
                        .cardinality();
        return Math.max(0, end - size()) + (filled - gap) * Disk.BLOCK_BYTES;
    }

    private static long wholeBlocks(long bytes) {
        return (bytes + Disk.BLOCK_BYTES - 1) / Disk.BLOCK_BYTES;
    }

    /** Returns the disk space that the file uses. */
    long used() {
        return size() - (long) holes.cardinality() * Disk.BLOCK_BYTES;
    }

    void write(long position, byte[] bytes) {
        writes++;
        if (position > size()) {
            holes.set((int) wholeBlocks(size()), (int) Math.max(wholeBlocks(size()), position / Disk.BLOCK_BYTES));
        }
        if (bytes.length > 0) {
            holes.clear((int) (position / Disk.BLOCK_BYTES), (int) wholeBlocks(position + bytes.length));
        }
        cached.write(position, bytes, 0, bytes.length);
        pending.add(new Write(position, bytes));
    }

    void truncate(long size) {
        holes.clear((int) (size / Disk.BLOCK_BYTES), Math.max((int) (size / Disk.BLOCK_BYTES), holes.length()));
        cached.truncate(size);
        pending.add(new Truncate(size));
    }

    void sync() {
        syncs++;
        for (Change change : pending) {
            if (change instanceof Write write) {
                durable.write(write.position, write.bytes, 0, write.bytes.length);
            } else if (change instanceof Truncate truncate) {
                durable.truncate(truncate.size());
            }
        }
        pending.clear();
    }

    /**
     * Simulates a failed fsync: data that was not written is marked clean, so it stays readable but never becomes
     * durable.
     */
    void failSync(RandomGenerator random) {
        keepSome(random);
    }

    /**
     * Simulates a power failure: the cache is lost, and each sector written since the last sync is kept, lost or torn.
     */
    void crash(RandomGenerator random) {
        keepSome(random);
        cached = durable.copy();
    }

    private void keepSome(RandomGenerator random) {
        int chance = random.nextInt(4);
        if (chance == 0) {
            sync();
        }
        for (Change change : pending) {
            if (chance > 1 && change instanceof Write write) {
                keepSectors(write, random);
            } else if (chance > 1 && change instanceof Truncate truncate && random.nextBoolean()) {
                durable.truncate(truncate.size());
            }
        }
        pending.clear();
    }

    private void keepSectors(Write write, RandomGenerator random) {
        int length = write.bytes.length;
        int from = 0;
        while (from < length) {
            long position = write.position + from;
            int to = (int) Math.min(length, from + SECTOR_BYTES - position % SECTOR_BYTES);
            switch (random.nextInt(4)) {
                case 0 -> {}
                case 1 -> {
                    int torn = from + random.nextInt(to - from);
                    durable.write(write.position + from, write.bytes, from, torn - from);
                }
                case 2 -> {
                    int torn = from + random.nextInt(to - from);
                    durable.write(write.position + torn, write.bytes, torn, to - torn);
                }
                default -> durable.write(position, write.bytes, from, to - from);
            }
            from = to;
        }
    }

    void loseBlock(long offset) {
        unreadable.add(offset / Disk.BLOCK_BYTES);
    }

    /** Returns whether a byte range overlaps an unreadable block. */
    boolean isUnreadable(long from, long to) {
        return unreadable.stream()
                .anyMatch(block -> from < (block + 1) * Disk.BLOCK_BYTES && to > block * Disk.BLOCK_BYTES);
    }

    /** Makes the blocks that a write completely covers readable again. */
    void replaceBlocks(long from, long to) {
        unreadable.removeIf(block -> from <= block * Disk.BLOCK_BYTES && to >= (block + 1) * Disk.BLOCK_BYTES);
    }

    void flip(long offset, int mask) {
        cached.bytes[(int) offset] ^= (byte) mask;
        durable.bytes[(int) offset] ^= (byte) mask;
    }

    long size() {
        return cached.size;
    }

    byte[] bytes() {
        return Arrays.copyOf(cached.bytes, cached.size);
    }

    int writes() {
        return writes;
    }

    int syncs() {
        return syncs;
    }

    private static final class Content {
        private byte[] bytes = {};
        private int size;

        void write(long position, byte[] source, int from, int length) {
            int end = Math.toIntExact(position) + length;
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
            }
            System.arraycopy(source, from, bytes, (int) position, length);
            size = Math.max(size, end);
        }

        void truncate(long newSize) {
            if (newSize < size) {
                Arrays.fill(bytes, (int) newSize, size, (byte) 0);
                size = (int) newSize;
            }
        }

        Content copy() {
            Content copy = new Content();
            copy.bytes = Arrays.copyOf(bytes, size);
            copy.size = size;
            return copy;
        }
    }
}
