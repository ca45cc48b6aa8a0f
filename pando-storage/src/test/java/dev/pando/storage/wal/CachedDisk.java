package dev.pando.storage.wal;

import dev.pando.storage.testing.ForwardingDisk;
import dev.pando.storage.testing.MemoryDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** The system's cache has all of its files as they should be. Below it one bit of one file has rotted, until that is written once more. */
final class CachedDisk extends ForwardingDisk {
    private final Path file;
    private final long offset;
    private boolean isRotten = true;
    private boolean isOutOfHandles;
    private long uncachedBytes;

    CachedDisk(MemoryDisk cache, Path file, long offset) {
        super(cache);
        this.file = file;
        this.offset = offset;
    }

    boolean isRotten() {
        return isRotten;
    }

    /** How much was read past the cache. */
    long uncachedBytes() {
        return uncachedBytes;
    }

    /** No file can be opened for now. */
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
        private final boolean isTheOne;
        private final boolean isUncached;

        Opened(File cached, boolean isTheOne, boolean isUncached) {
            super(cached);
            this.isTheOne = isTheOne;
            this.isUncached = isUncached;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int start = target.position();
            int length = super.read(target, position);
            uncachedBytes += isUncached ? length : 0;
            if (isTheOne && isUncached && isRotten && position <= offset && offset < position + length) {
                int at = start + (int) (offset - position);
                target.put(at, (byte) (target.get(at) ^ 1));
            }
            return length;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            isRotten &= !isTheOne || offset < position || position + source.remaining() <= offset;
            super.write(source, position);
        }
    }
}
