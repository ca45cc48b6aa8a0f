package dev.pando.bench;

import dev.pando.storage.Disk;
import dev.pando.storage.testing.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Path;

/** A disk that skips every fsync, to measure the remaining costs. */
final class UnsyncedDisk extends ForwardingDisk {
    UnsyncedDisk(Disk disk) {
        super(disk);
    }

    @Override
    public File open(Path path) throws IOException {
        return unsynced(super.open(path));
    }

    @Override
    public File create(Path path) throws IOException {
        return unsynced(super.create(path));
    }

    @Override
    public void syncDirectory(Path directory) {}

    private static File unsynced(File file) {
        return new ForwardingFile(file) {
            @Override
            public void sync() {}
        };
    }
}
