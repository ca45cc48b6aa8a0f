package dev.pando.recipes;

import dev.pando.CompactedException;
import dev.pando.recipes.table.ExpiringTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves a map's listings and watches from its table and history. Runs on the state machine thread. */
final class MapQueries {
    static final int MAX_PAGE_KEYS = 10_000;

    /** The size limit of a response. A single larger item is returned alone. */
    static final int MAX_BATCH_BYTES = 1 << 20;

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
        return history.read(
                new KeyRange(KeyRange.Kind.LISTING, query.prefix()),
                version,
                later -> pageOf(query, version, version, later),
                oldest -> compacted("The listing shows version " + version, oldest, "Start the listing again."));
    }

    /** Returns a page of the current keys, with version 0 if the map's version is unknown. */
    MapBatch latestPage(MapCommand.Page query) {
        return pageOf(query, MapCommand.LATEST, history.isVersionKnown() ? history.version() : 0, List.of());
    }

    private MapBatch pageOf(MapCommand.Page query, long readVersion, long version, List<MapChange> later) {
        int limit = Math.max(1, Math.min(query.limit(), MAX_PAGE_KEYS));
        List<MapBatch.Item> items = new ArrayList<>();
        long bytes = 0;
        for (MapBatch.Item item : valuesAt(readVersion, query, limit + 1, later)) {
            bytes += item.maxBytes();
            if (items.size() == limit || (bytes > MAX_BATCH_BYTES && !items.isEmpty())) {
                return new MapBatch(version, 1, history.isPersistent(), items);
            }
            items.add(item);
        }
        return new MapBatch(version, 0, history.isPersistent(), items);
    }

    /**
     * Returns at least the first {@code count} keys of a range as they were at a version. Keys that have not changed since come
     * from the table, and the others from the change that replaced their value.
     */
    private List<MapBatch.Item> valuesAt(long version, MapCommand.Page range, int count, List<MapChange> later) {
        List<MapBatch.Item> found = new ArrayList<>();
        values.scan(range.first(), (key, value) -> {
            if (!key.startsWith(range.prefix())) {
                return false;
            }
            if (value.version() <= version) {
                found.add(new MapBatch.Item(0, key, value, false));
            }
            return found.size() < count;
        });
        String lastKey = found.size() < count ? null : found.get(count - 1).key();
        for (MapChange change : later) {
            String key = change.key();
            MapValue before = change.before();
            if (before != null
                    && before.version() <= version
                    && key.compareTo(range.first()) >= 0
                    && (lastKey == null || key.compareTo(lastKey) < 0)) {
                found.add(new MapBatch.Item(0, key, before, false));
            }
        }
        found.sort(Comparator.comparing(MapBatch.Item::key));
        return found;
    }

    /** Returns the next changes, or null if the query waits and there is nothing to report. */
    @Nullable MapBatch changes(MapCommand.Changes query) {
        MapBatch batch = history.read(
                KeyRange.of(query),
                query.after(),
                later -> batchOf(query, later),
                oldest -> compacted(
                        "The watch needs the changes after version " + query.after(),
                        oldest,
                        "List the keys again, and watch from the listing's version."));
        return query.isWaiting() && batch.items().isEmpty() && !history.predatesPersistence(query.after())
                ? null
                : batch;
    }

    private MapBatch batchOf(MapCommand.Changes query, List<MapChange> later) {
        List<MapBatch.Item> items = new ArrayList<>();
        long bytes = 0;
        for (MapChange change : later) {
            if (change.version() > query.after() + 1 || change.ordinal() >= query.skip()) {
                MapBatch.Item item =
                        new MapBatch.Item(change.version(), change.key(), change.after(), change.isExpiry());
                bytes += item.maxBytes();
                if (bytes > MAX_BATCH_BYTES && !items.isEmpty()) {
                    return new MapBatch(change.version() - 1, change.ordinal(), history.isPersistent(), items);
                }
                items.add(item);
            }
        }
        // A member that lags behind the previous response must not move the watch back.
        return history.version() > query.after()
                ? new MapBatch(history.version(), 0, history.isPersistent(), items)
                : new MapBatch(query.after(), query.skip(), history.isPersistent(), items);
    }

    private static CompactedException compacted(String need, long oldestVersion, String remedy) {
        return new CompactedException(
                need + ", but this member's history of the map starts after version " + oldestVersion + ". " + remedy,
                oldestVersion);
    }
}
