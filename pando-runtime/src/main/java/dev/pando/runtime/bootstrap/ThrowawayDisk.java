package dev.pando.runtime.bootstrap;

import dev.pando.storage.Disk;
import dev.pando.storage.FileDisk;
import dev.pando.storage.permissions.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a member that no other joins, and whose data no later process reads. It is the real file system without
 * fsync and direct I/O, so the heap does not limit the data. Thread-safe.
 */
public final class ThrowawayDisk implements Disk {
    private final FileDisk real = new FileDisk();
    private final Consumer<Path> onNewPath;

    /** @param onNewPath receives the path of each file or directory once it is created */
    public ThrowawayDisk(Consumer<Path> onNewPath) {
        this.onNewPath = onNewPath;
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && !real.exists(parent)) {
            createDirectories(parent);
        }
        PrivateFiles.createDirectories(directory);
        onNewPath.accept(directory);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return real.list(directory);
    }

    @Override
    public boolean exists(Path path) {
        return real.exists(path);
    }

    @Override
    public File open(Path path) throws IOException {
        return new UnsyncedFile(real.open(path));
    }

    @Override
    public File create(Path path) throws IOException {
        File created = real.create(path);
        onNewPath.accept(path);
        return new UnsyncedFile(created);
    }

    @Override
    public boolean link(Path existing, Path link) {
        boolean isLinked = real.link(existing, link);
        onNewPath.accept(link);
        return isLinked;
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        real.rename(from, to);
        onNewPath.accept(to);
    }

    @Override
    public void delete(Path path) throws IOException {
        real.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) {}

    @Override
    public long usableBytes(Path directory) throws IOException {
        return real.usableBytes(directory);
    }

    @Override
    public @Nullable Object fileKey(Path path) throws IOException {
        return real.fileKey(path);
    }

    @Override
    public Lock lock(Path file) throws IOException {
        return real.lock(file);
    }

    private record UnsyncedFile(File real) implements File {
        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return real.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            real.write(source, position);
        }

        @Override
        public void sync() {}

        @Override
        public long size() throws IOException {
            return real.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            real.truncate(size);
        }

        @Override
        public void close() throws IOException {
            real.close();
        }
    }
}
