package dev.pando.testkit.contract;

import dev.pando.storage.CustomLogStore;
import dev.pando.storage.testing.MemoryLogStore;
import java.io.IOException;
import java.nio.file.Path;

final class MemoryLogStoreTest extends CustomLogStoreContract {
    private final MemoryLogStore store = new MemoryLogStore();

    @Override
    protected CustomLogStore openStore(Path folder) throws IOException {
        return store.open(folder);
    }
}
