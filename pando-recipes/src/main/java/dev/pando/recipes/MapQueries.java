package dev.pando.recipes;

import dev.pando.CompactedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Serves a map's listings and watches from its table and history. Runs on the state machine thread. */
final class MapQueries {
    static final int MAX_PAGE_KEYS = 10_000;

    /** The size limit of a response. A single larger item is returned alone. */
    static final int MAX_BATCH_BYTES = 1 << 20;

    /**
     * A waiting watch is told its new position after this many bytes of other keys' changes, so that it stays within
     * {@link MapHistory#SNAPSHOT_BYTES}.
     */
    private static final int PROGRESS_BYTES = 128 << 10;

    /** The same limit as a number of changes. Each waiting watch scans that many again after every batch of commands. */
    private static final int PROGRESS_CHANGES = 128;

    private final ExpiringTable<MapValue> values;
    private final MapHistory history;

    MapQueries(ExpiringTable<MapValue> values, MapHistory history) {
        this.values = values;
        this.history = history;
    }

    MapBatch page(MapCommand.Page query) {
        long version = query.version() == MapCommand.ANY ? history.version() : query.version();
        if (version > history.version()) {
            throw new IllegalArgumentException("The cursor is for version " + version + ", but the map is at version "
                    + history.version() + ". Pass the cursor of a page of this map.");
        }
        if (version < history.oldestVersion()) {
            throw compacted("The listing shows version " + version, "Start the listing again.");
        }
        return pageOf(query, version, version);
    }

    /** Returns a page of the current keys, with version 0 if the map's version is unknown. */
    MapBatch latestPage(MapCommand.Page query) {
        return pageOf(query, MapCommand.LATEST, history.isVersionKnown() ? history.version() : 0);
    }

    private MapBatch pageOf(MapCommand.Page query, long readVersion, long version) {
        int limit = Math.max(1, Math.min(query.limit(), MAX_PAGE_KEYS));
        List<MapBatch.Item> items = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<String, MapValue> entry :
                valuesAt(readVersion, query, limit + 1).entrySet()) {
            MapBatch.Item item = new MapBatch.Item(0, entry.getKey(), entry.getValue(), false);
            bytes += item.maxBytes();
            if (items.size() == limit || (bytes > MAX_BATCH_BYTES && !items.isEmpty())) {
                return new MapBatch(version, 1, history.isPersistent(), items);
            }
            items.add(item);
        }
        return new MapBatch(version, 0, history.isPersistent(), items);
    }

    /**
     * Returns the first {@code count} keys of a range as they were at a version. Keys that have not changed since come
     * from the table, and the others from the change that replaced their value.
     */
    private NavigableMap<String, MapValue> valuesAt(long version, MapCommand.Page range, int count) {
        NavigableMap<String, MapValue> found = new TreeMap<>();
        values.scan(range.first(), (key, value) -> {
            if (!key.startsWith(range.prefix())) {
                return false;
            }
            if (value.version() <= version) {
                found.put(key, value);
            }
            return found.size() < count;
        });
        for (int i = history.firstAfter(version); i < history.size(); i++) {
            String key = history.get(i).key();
            MapValue before = history.get(i).before();
            if (before != null
                    && before.version() <= version
                    && key.startsWith(range.prefix())
                    && key.compareTo(range.first()) >= 0
                    && (found.size() < count || key.compareTo(found.lastKey()) < 0)) {
                found.put(key, before);
                if (found.size() > count) {
                    found.pollLastEntry();
                }
            }
        }
        return found;
    }

    /** Returns the next changes, or null if the query waits and there is nothing to report. */
    @Nullable MapBatch changes(MapCommand.Changes query) {
        if (query.after() < history.oldestVersion()) {
            MapValue value = query.isPrefix() ? null : values.find(query.key());
            boolean mayHaveSeenLostChanges =
                    value != null && value.version() < query.after() && query.after() < history.restoredAt();
            if (value == null || value.version() > query.after() || mayHaveSeenLostChanges) {
                throw compacted(
                        "The watch needs the changes after version " + query.after(),
                        "List the keys again, and watch from the listing's version.");
            }
            return new MapBatch(history.version(), 0, history.isPersistent(), List.of()); // the key is unchanged
        }
        List<MapBatch.Item> items = new ArrayList<>();
        long itemBytes = 0;
        long scannedBytes = 0;
        int start = history.firstAfter(query.after());
        for (int i = start + (int) Math.max(0, Math.min(query.skip(), history.size())); i < history.size(); i++) {
            MapHistory.Change change = history.get(i);
            scannedBytes += change.bytes();
            if (query.isPrefix()
                    ? change.key().startsWith(query.key())
                    : change.key().equals(query.key())) {
                MapBatch.Item item =
                        new MapBatch.Item(change.version(), change.key(), change.after(), change.isExpiry());
                itemBytes += item.maxBytes();
                if (itemBytes > MAX_BATCH_BYTES && !items.isEmpty()) {
                    long complete = change.version() - 1;
                    return new MapBatch(complete, i - history.firstAfter(complete), history.isPersistent(), items);
                }
                items.add(item);
            }
        }
        if (query.isWaiting()
                && items.isEmpty()
                && scannedBytes < PROGRESS_BYTES
                && history.size() - start < PROGRESS_CHANGES
                && !history.predatesPersistence(query.after())) {
            return null;
        }
        // A member that lags behind the previous response must not move the watch back.
        return history.version() > query.after()
                ? new MapBatch(history.version(), 0, history.isPersistent(), items)
                : new MapBatch(query.after(), query.skip(), history.isPersistent(), items);
    }

    private CompactedException compacted(String need, String remedy) {
        return new CompactedException(
                need + ", but this member's history of the map starts after version " + history.oldestVersion() + ". "
                        + remedy,
                history.oldestVersion());
    }
}
