package dev.pando.service.store;

import dev.pando.service.Store;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The records of a {@link Store}. */
public record StoreRecords(Store<?, ?> store) implements Records {
    @Override
    public byte @Nullable [] read(String name) {
        return store.readRecord(name);
    }

    @Override
    public List<String> list(String from, int limit) {
        return store.listRecords(from, limit);
    }

    @Override
    public void write(Map<String, byte[]> written, List<String> deleted) {
        store.writeRecords(written, deleted);
    }
}
