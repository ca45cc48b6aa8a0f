package dev.pando.rocksdb;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Remembers ranges of one column family that hold only deleted keys, so that scans can seek past them. Thread-safe.
 *
 * <p>RocksDB steps over each tombstone until a compaction removes it, so finding the head of a queue costs as much as
 * all earlier entries. A scan that has passed many tombstones therefore records a <i>gap</i>, and a put into a gap
 * splits it. Gaps never overlap. They are only a cache: forgetting one changes no result.
 *
 * <p>Versions are {@link Version} numbers. A query may scan an older version than the latest, which has two
 * consequences. It can use only the gaps that were already empty in its version. And a range that it finds empty may
 * have received puts since, so this class keeps the recent puts and applies them to a new gap.
 */
final class Gaps {
    // The memory limits for gaps and for recent puts, and what one of each costs apart from its keys.
    private static final int MAX_BYTES = 2 << 20;
    private static final int GAP_BYTES = 200;
    private static final int MAX_RECENT_BYTES = 512 << 10;
    private static final int PUT_BYTES = 48;

    /**
     * After this many splits since a scan has used a gap, a put keeps only the wider part. Otherwise a bulk load into one
     * gap would create so many parts that they evict all other gaps.
     */
    private static final int MAX_SPLITS = 4_096;

    /**
     * Adjacent gaps are merged only when a scan passes more than this many. A merged gap is as new as its newest part,
     * so queries on older versions cannot use it.
     */
    private static final int MAX_ADJACENT = 16;

    private final NavigableMap<byte[], Gap> byStart = new TreeMap<>(Arrays::compareUnsigned);
    private final Set<Gap> leastRecentFirst = new LinkedHashSet<>();
    private long bytes;

    /** All puts with a version above {@link #recentAfter}, oldest first. */
    private final Deque<Put> recent = new ArrayDeque<>();

    private long recentAfter;
    private long recentBytes;

    /** Whether puts are kept. That starts only when a scan's gap had to be ignored for lack of them. */
    private boolean keepsRecentPuts;

    /** A range without a key in any version from {@code since} on. */
    private static final class Gap {
        final KeyRange range;
        final long since;

        /** Counts the splits since the last use. The parts of a gap share it. */
        AtomicInteger splits;

        Gap(KeyRange range, long since) {
            this(range, since, new AtomicInteger());
        }

        Gap(KeyRange range, long since, AtomicInteger splits) {
            this.range = range;
            this.since = since;
            this.splits = splits;
        }
    }

    private record Put(WriteSet.Key key, long version) {}

    /** Called before the first version with this put can be read. */
    synchronized void onPut(WriteSet.Key key, long version) {
        split(key.bytes);
        if (!keepsRecentPuts) {
            recentAfter = version;
            return;
        }
        recent.add(new Put(key, version));
        recentBytes += key.bytes.length + PUT_BYTES;
        while (recentBytes > MAX_RECENT_BYTES) {
            Put oldest = recent.remove();
            recentBytes -= oldest.key.bytes.length + PUT_BYTES;
            recentAfter = oldest.version;
        }
    }

    /** Records that a range is empty in a version. */
    synchronized void onEmpty(KeyRange range, long version) {
        if (version < recentAfter) { // unknown puts may have filled the range since
            keepsRecentPuts = true;
            return;
        }
        Gap last = lastBelow(range.to);
        if (range.isEmpty() || (last != null && last.range.endsAfter(range.from))) {
            return; // another scan was faster
        }
        add(new Gap(absorbNeighbours(range, last, version), version));
        splitByPutsAfter(version);
    }

    /**
     * Removes the adjacent gaps of the same version, and returns a range that includes them. Otherwise a scan over more
     * gaps than the memory holds would evict each one just before the next scan needs it.
     */
    private KeyRange absorbNeighbours(KeyRange range, @Nullable Gap below, long version) {
        Gap above = range.to == null ? null : byStart.get(range.to);
        KeyRange joined = range;
        if (below != null && below.since == version && Arrays.equals(below.range.to, range.from)) {
            remove(below);
            joined = new KeyRange(below.range.from, joined.to);
        }
        if (above != null && above.since == version) {
            remove(above);
            joined = new KeyRange(joined.from, above.range.to);
        }
        return joined;
    }

    private void splitByPutsAfter(long version) {
        for (Iterator<Put> puts = recent.descendingIterator(); puts.hasNext(); ) {
            Put put = puts.next();
            if (put.version <= version) {
                break;
            }
            split(put.key.bytes);
        }
    }

    /**
     * Records that the latest version has deleted a range, by adding gaps between the known ones. A scan would not
     * record them, because it cannot tell that it passes a range tombstone.
     */
    synchronized void onDeleted(KeyRange range, long version) {
        boolean isAscending = true;
        KeyRange rest = skip(range, isAscending, version);
        while (!rest.isEmpty()) {
            KeyRange unknown = untilNext(rest, isAscending);
            add(new Gap(unknown, version));
            rest = rest.after(unknown, isAscending);
            rest = skip(rest, isAscending, version);
        }
    }

    /**
     * Moves the start of a scan past the gaps that lie there, and returns the rest of its range. Also marks those gaps
     * as recently used, and merges them if they are many.
     */
    synchronized KeyRange skip(KeyRange range, boolean isAscending, long version) {
        List<Gap> passed = new ArrayList<>();
        KeyRange rest = range;
        while (!rest.isEmpty()) {
            Gap gap = isAscending ? containing(rest.from) : containingEndOf(rest);
            if (gap == null || gap.since > version) {
                break;
            }
            leastRecentFirst.remove(gap);
            leastRecentFirst.add(gap);
            gap.splits = new AtomicInteger();
            passed.add(gap);
            rest = rest.after(gap.range, isAscending);
        }
        if (passed.size() > MAX_ADJACENT) {
            merge(passed.subList(0, passed.size() - MAX_ADJACENT / 2), isAscending);
        }
        return rest;
    }

    /** Returns the part of a range that its scan passes before it enters another gap. */
    synchronized KeyRange untilNext(KeyRange range, boolean isAscending) {
        if (isAscending) {
            byte[] start = byStart.higherKey(range.from);
            return start != null && range.contains(start) ? new KeyRange(range.from, start) : range;
        }
        Gap current = containingEndOf(range);
        Gap next = lastBelow(current == null ? range.to : current.range.from);
        byte[] end = next == null ? null : next.range.to;
        return end != null && range.contains(end) ? new KeyRange(end, range.to) : range;
    }

    private void merge(List<Gap> adjacent, boolean isAscending) {
        KeyRange first = adjacent.get(0).range;
        KeyRange last = adjacent.get(adjacent.size() - 1).range;
        long since = adjacent.stream().mapToLong(gap -> gap.since).max().orElseThrow();
        adjacent.forEach(this::remove);
        KeyRange merged = isAscending ? new KeyRange(first.from, last.to) : new KeyRange(last.from, first.to);
        add(new Gap(merged, since));
    }

    /** Removes a key from the gap that contains it, if there is one. */
    private void split(byte[] key) {
        Gap gap = containing(key);
        if (gap == null) {
            return;
        }
        remove(gap);
        KeyRange below = gap.range.below(key);
        KeyRange above = gap.range.above(key);
        if (gap.splits.get() < MAX_SPLITS || below.isEmpty() || above.isEmpty()) {
            gap.splits.updateAndGet(count -> Math.min(count + 1, MAX_SPLITS));
            add(new Gap(below, gap.since, gap.splits));
            add(new Gap(above, gap.since, gap.splits));
        } else {
            // The shorter the prefix that its bounds share, the more keys a range can hold.
            KeyRange wider = below.commonPrefixLength() <= above.commonPrefixLength() ? below : above;
            add(new Gap(wider, gap.since, gap.splits));
        }
    }

    private @Nullable Gap containing(byte[] key) {
        Map.Entry<byte[], Gap> floor = byStart.floorEntry(key);
        return floor != null && floor.getValue().range.endsAfter(key) ? floor.getValue() : null;
    }

    private @Nullable Gap containingEndOf(KeyRange range) {
        Gap gap = lastBelow(range.to);
        if (gap == null) {
            return null;
        }
        boolean reachesEnd = gap.range.to == null || !range.endsAfter(gap.range.to);
        return reachesEnd ? gap : null;
    }

    /** Returns the last gap that starts below a {@link KeyRange#to} bound, or null if there is none. */
    private @Nullable Gap lastBelow(byte @Nullable [] bound) {
        Map.Entry<byte[], Gap> last = bound == null ? byStart.lastEntry() : byStart.lowerEntry(bound);
        return last == null ? null : last.getValue();
    }

    private void add(Gap gap) {
        if (gap.range.isEmpty()) {
            return;
        }
        byStart.put(gap.range.from, gap);
        leastRecentFirst.add(gap);
        bytes += gap.range.bytes() + GAP_BYTES;
        while (bytes > MAX_BYTES) {
            remove(leastRecentFirst.iterator().next());
        }
    }

    private void remove(Gap gap) {
        byStart.remove(gap.range.from);
        leastRecentFirst.remove(gap);
        bytes -= gap.range.bytes() + GAP_BYTES;
    }
}
