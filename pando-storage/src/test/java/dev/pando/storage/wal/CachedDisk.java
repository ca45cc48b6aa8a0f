package dev.pando.storage.wal;

import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** A disk whose page cache is intact while one bit on the device is corrupt, until that byte is rewritten. */
final class CachedDisk extends ForwardingDisk {
    private final Path file;
    private final long offset;
    private boolean isCorrupt = true;
    private boolean isOutOfHandles;
    private long uncachedBytes;

    CachedDisk(MemoryDisk cache, Path file, long offset) {
        super(cache);
        this.file = file;
        this.offset = offset;
    }

    boolean isCorrupt() {
        return isCorrupt;
    }

    /** Returns the number of bytes read with direct I/O. */
    long uncachedBytes() {
        return uncachedBytes;
    }

    /** Makes {@link #open} fail as if the process had no file descriptors left. */
    void setOutOfHandles(boolean isOut) {
        isOutOfHandles = isOut;
    }

    @Override
    public File open(Path path) throws IOException {
        if (isOutOfHandles) {
            throw new FileSystemException(path.toString(), null, "Too many open files");
        }
        return new Opened(super.open(path), path.equals(file), false);
    }

    @Override
    public File openToCheck(Path path) throws IOException {
        return new Opened(super.open(path), path.equals(file), true);
    }

    private final class Opened extends ForwardingFile {
        private final boolean isAffected;
        private final boolean isUncached;

        Opened(File cached, boolean isAffected, boolean isUncached) {
            super(cached);
            this.isAffected = isAffected;
            this.isUncached = isUncached;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int start = target.position();
            int length = super.read(target, position);
            uncachedBytes += isUncached ? length : 0;
            if (isAffected && isUncached && isCorrupt && position <= offset && offset < position + length) {
                int at = start + (int) (offset - position);
                target.put(at, (byte) (target.get(at) ^ 1));
            }
            return length;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            isCorrupt &= !isAffected || offset < position || position + source.remaining() <= offset;
            super.write(source, position);
        }
    }
}
