package dev.pando.storage.custom;

import dev.pando.core.membership.MemberId;
import dev.pando.storage.store.LogOptions;
import dev.pando.storage.store.LogStore;
import dev.pando.storage.testing.LogStoreContract;
import dev.pando.storage.testing.MemoryDisk;
import dev.pando.storage.testing.MemoryLogStore;
import java.io.IOException;
import java.nio.file.Path;

/** A custom store must behave towards the runtime exactly as the built-in log does. */
class CustomLogContractTest extends LogStoreContract {
    private final CustomLogOpener opener =
            new CustomLogOpener(new MemoryLogStore(), new MemoryDisk(), Path.of("/data"), LogOptions.defaults());

    @Override
    protected LogStore openStore() throws IOException {
        return opener.open(Path.of("/data/group"), GROUP, new MemberId(1, 2), false, store -> {});
    }
}
