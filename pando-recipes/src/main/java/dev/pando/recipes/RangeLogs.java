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
 * A map keeps only a limited log of recent changes, so heavy writes to some keys could evict changes that a reader of
 * other keys still needs. This class therefore keeps a separate {@link ChangeLog} for each {@link KeyRange} that was
 * recently watched or listed on this member.
 *
 * <p>{@link MapHistory} adds each change, and serves readers from these logs. A log is dropped when it has no more
 * readers, or when the {@link HistoryBudget} is too small for it. The logs are not replicated. Guarded by the monitor
 * of the history.
 */
final class RangeLogs {
    /** The size of the changes kept for one range, besides those of the latest version. */
    static final long MAX_BYTES = 16 << 20;

    /** A log is dropped after a whole period of this length in replicated time without a read. */
    static final long EXPIRY_MS = 300_000;

    /** The memory charged for an empty log, apart from its key. */
    private static final int OVERHEAD_BYTES = 256;

    private final Map<String, Entry> keyWatches = new LinkedHashMap<>();
    private final NavigableMap<String, Entry> prefixWatches = new TreeMap<>();
    private final NavigableMap<String, Entry> listings = new TreeMap<>();

    private long periodStartMs;

    /**
     * Whether a watch's log was dropped since the last change. A change wakes only watches that have a log, so all
     * waiting watches must then run once to create theirs again.
     */
    private boolean hasDroppedWatchLog;

    private static final class Entry {
        final KeyRange range;
        final ChangeLog log;
        boolean wasReadInPeriod = true;

        /** The version after shouldDrop the latest reader asked for changes. */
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

        /**
         * Returns the memory needed for the changes that the watch has yet to receive, up to a limit; 0 for a listing.
         */
        long neededBytes(long limit) {
            if (range.kind() == KeyRange.Kind.LISTING) {
                return 0;
            }
            long undeliveredBytes =
                    log.after(readAfter).stream().mapToLong(MapChange::bytes).sum();
            return Math.min(limit, overheadBytes() + undeliveredBytes);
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

    /**
     * Returns a range's own log, or null if it has none. Records that a reader has asked for the changes after a
     * version.
     */
    @Nullable ChangeLog read(KeyRange range, long after) {
        Entry entry = indexOf(range).get(range.key());
        if (entry == null) {
            return null;
        }
        entry.wasReadInPeriod = true;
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

    /** Creates or replaces a range's log, by copying its changes after a version from another log. Returns its size. */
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
        if (hasDroppedWatchLog) {
            hasDroppedWatchLog = false;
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

    /**
     * Finds the entries of an index that are prefixes of a key, by walking down from the key in sorted order.
     *
     * <p>At an entry that is not a prefix, the walk jumps to what that entry and the key have in common. For the key
     * "abz" and the entry "abc", it jumps to "ab", because no prefix of the key lies between "ab" and "abc".
     */
    private static void addPrefixes(NavigableMap<String, Entry> index, String key, List<Entry> found) {
        Map.Entry<String, Entry> next = index.floorEntry(key);
        while (next != null) {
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

    /** If a period has ended, drops the logs that were not read in it. */
    void expire(long nowMs) {
        if (nowMs - periodStartMs >= EXPIRY_MS) {
            periodStartMs = nowMs;
            drop(entry -> !entry.wasReadInPeriod);
            entries().forEach(entry -> entry.wasReadInPeriod = false);
        }
    }

    /** Returns, for each log, the memory needed for the changes that its watch has yet to receive. */
    LongStream neededSizes() {
        return entries().mapToLong(entry -> entry.neededBytes(Long.MAX_VALUE));
    }

    /** Returns the size of each log, without up to {@code reservedBytes} that its watch still needs. */
    LongStream sizes(long reservedBytes) {
        return entries().mapToLong(entry -> entry.bytes() - entry.neededBytes(reservedBytes));
    }

    /**
     * Trims each log to {@code maxBytes}, plus up to {@code reservedBytes} that its watch still needs. Drops a log that
     * would be too large even if it were empty.
     */
    void trimEachTo(long reservedBytes, long maxBytes) {
        drop(entry -> entry.overheadBytes() > maxBytes + entry.neededBytes(reservedBytes));
        entries().forEach(entry -> {
            long allowedBytes = maxBytes + entry.neededBytes(reservedBytes);
            entry.log.trimTo(allowedBytes - entry.overheadBytes());
        });
    }

    private Stream<Entry> entries() {
        return Stream.of(keyWatches, prefixWatches, listings).flatMap(index -> index.values().stream());
    }

    private void drop(Predicate<Entry> shouldDrop) {
        boolean droppedKeyWatch = keyWatches.values().removeIf(shouldDrop);
        boolean droppedPrefixWatch = prefixWatches.values().removeIf(shouldDrop);
        if (droppedKeyWatch || droppedPrefixWatch) {
            hasDroppedWatchLog = true;
        }
        listings.values().removeIf(shouldDrop);
    }
}
