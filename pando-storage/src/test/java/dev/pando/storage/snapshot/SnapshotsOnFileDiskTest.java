package dev.pando.storage.snapshot;

import dev.pando.storage.FileDisk;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.SnapshotStoreContract;
import dev.pando.storage.wal.SegmentedLog;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-clock")
@Tag("extended")
class SnapshotsOnFileDiskTest extends SnapshotStoreContract {
    private final Path directory;

    SnapshotsOnFileDiskTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Override
    protected LogStore openStore(String member) throws IOException {
        LogOptions options = LogOptions.defaults().withSegmentBytes(64 << 10);
        return SegmentedLog.open(new FileDisk(), directory.resolve(member), LogStoreContract.GROUP, options, false);
    }
}
