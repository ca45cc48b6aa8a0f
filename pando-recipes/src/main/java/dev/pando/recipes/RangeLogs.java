package dev.pando.recipes;

import dev.pando.CommandContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change log for each range of a map that this member has recently served, so that other keys' changes cannot evict
 * what its readers need. Guarded by its {@link MapHistory}.
 */
final class RangeLogs {
    /** The size of the changes kept for one range, besides those of the latest version. */
    static final long MAX_BYTES = 16 << 20;

    /** A log is dropped after a whole period of this length in replicated time without a read. */
    static final long EXPIRY_MS = 300_000;

    private static final int OVERHEAD_BYTES = 256;

    private final Map<String, Entry> keyWatches = new LinkedHashMap<>();
    private final NavigableMap<String, Entry> prefixWatches = new TreeMap<>();
    private final NavigableMap<String, Entry> listings = new TreeMap<>();

    private long periodStartMs;

    /** Whether a log was dropped, so that its waiting watches must run to create another. */
    private boolean hasDropped;

    private static final class Entry {
        final KeyRange range;
        final ChangeLog log;
        boolean wasRead = true;

        /** The version after which the latest reader asked for changes. */
        long readAfter;

        Entry(KeyRange range, long after) {
            this.range = range;
            this.log = new ChangeLog(after, change -> {});
        }

        long overheadBytes() {
            return OVERHEAD_BYTES + 2L * range.key().length();
        }

        long bytes() {
            return overheadBytes() + log.bytes();
        }

        /** Returns the size without the changes that the watch has received, up to a limit; 0 for a listing. */
        long neededBytes(long limit) {
            if (range.kind() == KeyRange.Kind.LISTING) {
                return 0;
            }
            return Math.min(
                    limit,
                    overheadBytes()
                            + log.after(readAfter).stream()
                                    .mapToLong(MapChange::bytes)
                                    .sum());
        }

        /** Returns the bytes added. */
        long add(MapChange change, long maxBytes) {
            MapChange kept = range.kind() == KeyRange.Kind.LISTING ? change : change.withoutOldValue();
            log.add(kept, maxBytes);
            return kept.bytes();
        }
    }

    private Map<String, Entry> indexOf(KeyRange range) {
        return switch (range.kind()) {
            case KEY_WATCH -> keyWatches;
            case PREFIX_WATCH -> prefixWatches;
            case LISTING -> listings;
        };
    }

    /** Returns a range's own log, and notes that it was read. */
    @Nullable ChangeLog read(KeyRange range, long after) {
        Entry entry = indexOf(range).get(range.key());
        if (entry == null) {
            return null;
        }
        entry.wasRead = true;
        entry.readAfter = after;
        return entry.log;
    }

    /** Returns any log that has all of a range's changes after a version. */
    Optional<ChangeLog> covering(KeyRange range, long after) {
        return containing(range.key()).stream()
                .filter(entry -> entry.range.covers(range) && entry.log.oldestVersion() <= after)
                .map(entry -> entry.log)
                .findFirst();
    }

    /** Starts or replaces a range's log with its changes from another. Returns its size. */
    long start(KeyRange range, long after, ChangeLog source) {
        Entry entry = new Entry(range, after);
        source.after(after).stream()
                .filter(change -> range.contains(change.key()))
                .forEach(change -> entry.add(change, Long.MAX_VALUE));
        indexOf(range).put(range.key(), entry);
        return entry.bytes();
    }

    /** Adds a change to the logs that it concerns, and wakes their watches. Returns the bytes added. */
    long add(CommandContext context, MapChange change) {
        if (hasDropped) {
            hasDropped = false;
            context.wakeAll();
        }
        long bytes = 0;
        for (Entry entry : containing(change.key())) {
            bytes += entry.add(change, MAX_BYTES);
            context.wake(entry.range.waitKey());
        }
        return bytes;
    }

    private List<Entry> containing(String key) {
        if (keyWatches.isEmpty() && prefixWatches.isEmpty() && listings.isEmpty()) {
            return List.of();
        }
        List<Entry> found = new ArrayList<>();
        Optional.ofNullable(keyWatches.get(key)).ifPresent(found::add);
        addPrefixes(prefixWatches, key, found);
        addPrefixes(listings, key, found);
        return found;
    }

    /** Any further prefix of the key is also a prefix of what the key shares with its predecessor in the index. */
    private static void addPrefixes(NavigableMap<String, Entry> index, String key, List<Entry> found) {
        for (Map.Entry<String, Entry> next = index.floorEntry(key); next != null; ) {
            String candidate = next.getKey();
            if (key.startsWith(candidate)) {
                found.add(next.getValue());
                next = index.lowerEntry(candidate);
            } else {
                int common = 0;
                while (candidate.charAt(common) == key.charAt(common)) {
                    common++;
                }
                next = index.floorEntry(key.substring(0, common));
            }
        }
    }

    void expire(long nowMs) {
        if (nowMs - periodStartMs >= EXPIRY_MS) {
            periodStartMs = nowMs;
            drop(entry -> !entry.wasRead);
            entries().forEach(entry -> entry.wasRead = false);
        }
    }

    LongStream neededSizes() {
        return entries().mapToLong(entry -> entry.neededBytes(Long.MAX_VALUE));
    }

    LongStream sizes(long reservedBytes) {
        return entries().mapToLong(entry -> entry.bytes() - entry.neededBytes(reservedBytes));
    }

    /** @param reservedBytes how much more a log may keep if its watch needs that */
    void trimEachTo(long reservedBytes, long maxBytes) {
        drop(entry -> entry.overheadBytes() > maxBytes + entry.neededBytes(reservedBytes));
        entries()
                .forEach(
                        entry -> entry.log.trimTo(maxBytes + entry.neededBytes(reservedBytes) - entry.overheadBytes()));
    }

    private Stream<Entry> entries() {
        return Stream.of(keyWatches, prefixWatches, listings).flatMap(index -> index.values().stream());
    }

    private void drop(Predicate<Entry> which) {
        hasDropped |= keyWatches.values().removeIf(which);
        hasDropped |= prefixWatches.values().removeIf(which);
        listings.values().removeIf(which);
    }
}
