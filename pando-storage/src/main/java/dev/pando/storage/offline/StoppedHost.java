package dev.pando.storage.offline;

import dev.pando.storage.Disk;
import dev.pando.storage.files.HostLayout;
import dev.pando.storage.host.HostDirectory;
import dev.pando.storage.journal.Journal;
import dev.pando.storage.store.Notices;
import java.io.IOException;
import java.nio.file.Path;

/** The locked directory of a stopped host, after the host's own start-up code has replayed its journal. */
record StoppedHost(HostDirectory directory, Journal.Replayed replayed, Disk.Lock lock) implements AutoCloseable {

    /** Keeps all changes in memory. */
    static StoppedHost inMemory(Disk disk, Path path, Notices notices) throws IOException {
        Disk.Lock lock = HostLayout.lock(disk, path);
        try {
            return open(new ScratchDisk(disk), path, notices, lock);
        } catch (IOException | RuntimeException | Error e) {
            lock.close();
            throw e;
        }
    }

    static StoppedHost onDisk(Disk disk, Path path) throws IOException {
        return open(disk, path, Notices.LOGGED, () -> {});
    }

    private static StoppedHost open(Disk disk, Path path, Notices notices, Disk.Lock lock) throws IOException {
        HostDirectory directory = HostDirectory.openExisting(disk, path, notices);
        try {
            return new StoppedHost(directory, Journal.replay(disk, directory), lock);
        } catch (IOException | RuntimeException | Error e) {
            directory.close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            directory.close();
        }
    }
}
