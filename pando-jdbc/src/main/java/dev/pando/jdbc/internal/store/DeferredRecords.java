package dev.pando.jdbc.internal.store;

import dev.pando.service.store.Records;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps changed records in memory until the store needs its writing connection anyway. Otherwise each renewal of the
 * lock would roll back the holder's uncommitted statements on the {@link SharedWriter}. Only {@link #save} waits for
 * that connection. For the state machine thread.
 */
final class DeferredRecords implements Records {
    /** The number of unsaved records at which the store saves them, once no draft is in the way. */
    static final int MAX_UNSAVED = 1_000;

    private final Records onWriter;
    private final Records committed;
    private final SharedWriter writer;

    /** A null value stands for a deletion. */
    private final NavigableMap<String, byte @Nullable []> unsaved = new TreeMap<>();

    /** @param committed reads the stored records on a connection of its own */
    DeferredRecords(Records onWriter, Records committed, SharedWriter writer) {
        this.onWriter = onWriter;
        this.committed = committed;
        this.writer = writer;
    }

    private Records stored() {
        return writer.isReserved() ? onWriter : committed;
    }

    @Override
    public byte @Nullable [] read(String name) {
        return unsaved.containsKey(name) ? unsaved.get(name) : stored().read(name);
    }

    @Override
    public List<String> list(String from, int limit) {
        Set<String> names = new TreeSet<>(listUnchanged(from, limit));
        unsaved.tailMap(from).entrySet().stream()
                .filter(entry -> entry.getValue() != null)
                .limit(limit)
                .forEach(entry -> names.add(entry.getKey()));
        return names.stream().limit(limit).toList();
    }

    /** Returns the first stored names that have no unsaved change: at least {@code limit}, if there are that many. */
    private List<String> listUnchanged(String from, int limit) {
        List<String> names = new ArrayList<>();
        String next = from;
        while (names.size() < limit) {
            List<String> page = stored().list(next, limit);
            page.stream().filter(name -> !unsaved.containsKey(name)).forEach(names::add);
            if (page.size() < limit) {
                break;
            }
            next = page.getLast() + '\0'; // the least name after this page
        }
        return names;
    }

    @Override
    public void write(Map<String, byte[]> written, List<String> deleted) {
        unsaved.putAll(written);
        deleted.forEach(this::delete);
    }

    /** Forgets a record that was never stored, so that deletions do not pile up while a save is postponed. */
    private void delete(String name) {
        if (unsaved.containsKey(name) && stored().read(name) == null) {
            unsaved.remove(name);
        } else {
            unsaved.put(name, null);
        }
    }

    boolean hasUnsaved() {
        return !unsaved.isEmpty();
    }

    boolean isFull() {
        return unsaved.size() >= MAX_UNSAVED;
    }

    /** Returns a task that makes the changes which are unsaved now. Any thread may run it. */
    Consumer<Records> unsavedChanges() {
        Map<String, byte[]> written = new HashMap<>();
        List<String> deleted = new ArrayList<>();
        unsaved.forEach((name, value) -> {
            if (value == null) {
                deleted.add(name);
            } else {
                written.put(name, value);
            }
        });
        return target -> target.write(written, deleted);
    }

    /** Reserves the writer, which the store releases at the end of the batch. */
    void save() {
        if (!hasUnsaved()) {
            return;
        }
        unsavedChanges().accept(writer.reserve().records());
        unsaved.clear();
    }
}
