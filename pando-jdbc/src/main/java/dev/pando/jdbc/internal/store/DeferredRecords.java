package dev.pando.jdbc.internal.store;

import dev.pando.service.store.Records;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps changed records in memory until the store needs its writing connection anyway. Otherwise each renewal of the
 * lock would roll back the holder's uncommitted statements on the {@link SharedWriter}. For the state machine thread.
 */
final class DeferredRecords implements Records {
    private static final int MAX_UNSAVED = 1_000;

    private final Records stored;
    private final SharedWriter writer;

    /** A null value stands for a deletion. */
    private final Map<String, byte @Nullable []> unsaved = new HashMap<>();

    DeferredRecords(Records stored, SharedWriter writer) {
        this.writer = writer;
        this.stored = stored;
    }

    @Override
    public byte @Nullable [] read(String name) {
        return unsaved.containsKey(name)
                ? unsaved.get(name)
                : writer.<byte @Nullable []>locked(() -> stored.read(name));
    }

    @Override
    public List<String> list(String from, int limit) {
        save();
        return writer.locked(() -> stored.list(from, limit));
    }

    @Override
    public void write(Map<String, byte[]> written, List<String> deleted) {
        unsaved.putAll(written);
        deleted.forEach(name -> unsaved.put(name, null));
    }

    boolean hasUnsaved() {
        return !unsaved.isEmpty();
    }

    boolean isFull() {
        return unsaved.size() >= MAX_UNSAVED;
    }

    /** Call before {@link #save}. Returns a task that marks the records of that save as unsaved again. */
    Runnable undoOfSave() {
        Map<String, byte @Nullable []> before = new HashMap<>(unsaved);
        return () -> unsaved.putAll(before);
    }

    /** Reserves the writer, which the store releases at the end of the batch. */
    void save() {
        if (!hasUnsaved()) {
            return;
        }
        Map<String, byte[]> written = new HashMap<>();
        List<String> deleted = new ArrayList<>();
        for (String name : unsaved.keySet()) {
            byte[] value = unsaved.get(name);
            if (value == null) {
                deleted.add(name);
            } else {
                written.put(name, value);
            }
        }
        writer.reserve().records().write(written, deleted);
        unsaved.clear();
    }
}
