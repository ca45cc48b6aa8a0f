package dev.pando.storage.custom;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.MemoryLogStore;
import dev.pando.storage.testing.SnapshotStoreContract;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

class CustomLogSnapshotsTest extends SnapshotStoreContract {
    private final MemoryDisk disk = new MemoryDisk();
    private final Map<String, MemoryLogStore> stores = new HashMap<>();

    @Override
    protected boolean keepsCoveredEntries() {
        return false;
    }

    @Override
    protected LogStore openStore(String member) throws IOException {
        Path directory = Path.of("/" + member);
        MemoryLogStore store = stores.computeIfAbsent(member, name -> new MemoryLogStore());
        return new CustomLogOpener(store, disk, directory, LogOptions.defaults().withSegmentBytes(64 << 10))
                .open(directory.resolve("group"), LogStoreContract.GROUP, new MemberId(1, 2), false, log -> {});
    }
}
