package dev.pando.testkit;

import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a {@link TestCluster} crash a member without killing the JVM. The member's threads keep running for a moment,
 * and must not tidy up its files.
 *
 * <p>This class forwards every call to another disk. After {@link #crash}, it rejects every further change, so the
 * files stay as a killed process would leave them. Files and locks can still be closed. Called by any thread.
 */
final class CrashableDisk implements Disk {
    private final Disk disk;
    private volatile boolean hasCrashed;

    CrashableDisk(Disk disk) {
        this.disk = disk;
    }

    void crash() {
        hasCrashed = true;
    }

    private void checkRunning() throws IOException {
        if (hasCrashed) {
            throw new IOException("TestCluster.crash() has stopped this member's writes.");
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        checkRunning();
        disk.createDirectories(directory);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return disk.exists(path);
    }

    @Override
    public File open(Path path) throws IOException {
        return new CrashableFile(disk.open(path));
    }

    @Override
    public File openBlocks(Path path) throws IOException {
        return new CrashableFile(disk.openBlocks(path));
    }

    @Override
    public File openToCheck(Path path) throws IOException {
        return new CrashableFile(disk.openToCheck(path));
    }

    @Override
    public File create(Path path) throws IOException {
        checkRunning();
        return new CrashableFile(disk.create(path));
    }

    @Override
    public boolean link(Path existing, Path link) throws IOException {
        checkRunning();
        return disk.link(existing, link);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        checkRunning();
        disk.rename(from, to);
    }

    @Override
    public boolean moveDirectory(Path from, Path to) throws IOException {
        checkRunning();
        return disk.moveDirectory(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        checkRunning();
        disk.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        checkRunning();
        disk.syncDirectory(directory);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return disk.usableBytes(directory);
    }

    @Override
    public @Nullable Object fileKey(Path path) throws IOException {
        return disk.fileKey(path);
    }

    @Override
    public boolean canCreateSibling(Path directory) throws IOException {
        return disk.canCreateSibling(directory);
    }

    @Override
    public Lock lock(Path file) throws IOException {
        return disk.lock(file);
    }

    private final class CrashableFile implements File {
        private final File file;

        CrashableFile(File file) {
            this.file = file;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            checkRunning();
            file.write(source, position);
        }

        @Override
        public void sync() throws IOException {
            checkRunning();
            file.sync();
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            checkRunning();
            file.truncate(size);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
