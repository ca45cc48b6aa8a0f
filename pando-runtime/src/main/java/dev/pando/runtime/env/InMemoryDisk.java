package dev.pando.runtime.env;

import dev.pando.storage.DataDirectoryInUseException;
import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An in-memory disk for an ephemeral member, whose data is lost when it stops. Runs of zeros take no memory.
 * Thread-safe.
 */
public final class InMemoryDisk implements Disk {
    // All guarded by this.
    private final TreeMap<Path, HeapFile> files = new TreeMap<>();
    private final Set<Path> locks = new HashSet<>();

    @Override
    public void createDirectories(Path directory) {
        // Directories exist only as prefixes of file paths.
    }

    @Override
    public synchronized List<String> list(Path directory) {
        return filesAtOrUnder(directory)
                .filter(path -> !path.equals(directory))
                .map(path -> directory.relativize(path).getName(0).toString())
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    public synchronized boolean exists(Path path) {
        return files.containsKey(path) || filesAtOrUnder(path).findAny().isPresent();
    }

    /** Visits only the paths whose text starts with this path's, which are adjacent. A host has thousands of others. */
    private Stream<Path> filesAtOrUnder(Path path) {
        String prefix = path.toString();
        return files.tailMap(path).keySet().stream()
                .takeWhile(file -> file.toString().regionMatches(true, 0, prefix, 0, prefix.length()))
                .filter(file -> file.startsWith(path));
    }

    @Override
    public synchronized File open(Path path) throws IOException {
        HeapFile file = files.get(path);
        if (file == null) {
            throw new NoSuchFileException(path.toString());
        }
        return file;
    }

    @Override
    public synchronized File create(Path path) throws IOException {
        if (files.containsKey(path)) {
            throw new FileAlreadyExistsException(path.toString());
        }
        HeapFile file = new HeapFile();
        files.put(path, file);
        return file;
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        HeapFile file = files.remove(from);
        if (file == null) {
            throw new NoSuchFileException(from.toString());
        }
        files.put(to, file);
    }

    @Override
    public synchronized void delete(Path path) {
        files.remove(path);
    }

    @Override
    public void syncDirectory(Path directory) {
        // Memory cannot be made durable.
    }

    @Override
    public synchronized Lock lock(Path file) throws IOException {
        if (!locks.add(file)) {
            throw new DataDirectoryInUseException(file);
        }
        return () -> {
            synchronized (this) {
                locks.remove(file);
            }
        };
    }

    /** A file stored in chunks. A chunk may end early, and the rest of it reads as zeros. */
    private static final class HeapFile implements File {
        private static final int CHUNK_BYTES = 64 << 10;
        private static final byte[] ZEROS = new byte[CHUNK_BYTES];
        private static final byte[] EMPTY = {};

        private final List<byte[]> chunks = new ArrayList<>();
        private long size;

        @Override
        public synchronized int read(ByteBuffer target, long position) {
            int count = (int) Math.max(0, Math.min(target.remaining(), size - position));
            for (int done = 0; done < count; ) {
                long at = position + done;
                int offset = (int) (at % CHUNK_BYTES);
                int length = Math.min(count - done, CHUNK_BYTES - offset);
                byte[] chunk = chunks.get((int) (at / CHUNK_BYTES));
                int stored = Math.clamp(chunk.length - offset, 0, length);
                target.put(chunk, Math.min(offset, chunk.length), stored);
                target.put(ZEROS, 0, length - stored);
                done += length;
            }
            return count;
        }

        @Override
        public synchronized void write(ByteBuffer source, long position) {
            size = Math.max(size, position + source.remaining());
            while ((long) chunks.size() * CHUNK_BYTES < size) {
                chunks.add(EMPTY);
            }
            while (source.hasRemaining()) {
                int offset = (int) (position % CHUNK_BYTES);
                int length = Math.min(source.remaining(), CHUNK_BYTES - offset);
                put(source, (int) (position / CHUNK_BYTES), offset, length);
                position += length;
            }
        }

        private void put(ByteBuffer source, int number, int offset, int length) {
            byte[] chunk = chunks.get(number);
            if (offset >= chunk.length && isZero(source, length)) {
                source.position(source.position() + length);
                return;
            }
            if (offset + length > chunk.length) {
                chunk = Arrays.copyOf(chunk, Math.clamp(2L * chunk.length, offset + length, CHUNK_BYTES));
                chunks.set(number, chunk);
            }
            source.get(chunk, offset, length);
        }

        private static boolean isZero(ByteBuffer source, int length) {
            return source.slice(source.position(), length).equals(ByteBuffer.wrap(ZEROS, 0, length));
        }

        @Override
        public void sync() {
            // Memory cannot be made durable.
        }

        @Override
        public synchronized long size() {
            return size;
        }

        @Override
        public synchronized void truncate(long newSize) {
            size = Math.min(size, newSize);
            while ((long) (chunks.size() - 1) * CHUNK_BYTES >= size && !chunks.isEmpty()) {
                chunks.remove(chunks.size() - 1);
            }
            int used = (int) (size % CHUNK_BYTES);
            if (used != 0) {
                byte[] last = chunks.getLast();
                Arrays.fill(last, Math.min(used, last.length), last.length, (byte) 0);
            }
        }

        @Override
        public void close() {
            // The file holds no resources.
        }
    }
}
