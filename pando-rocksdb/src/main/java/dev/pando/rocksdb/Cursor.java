package dev.pando.rocksdb;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/**
 * Iterates over a range of keys in one {@link Version} of the database.
 *
 * <p>RocksDB's iterator steps over each tombstone, which is slow after many deletions. A cursor therefore limits how
 * many entries one step may skip. If a step reaches that limit, the cursor searches again: it seeks past the empty
 * ranges that {@link Gaps} knows, and records the new ones that it finds.
 *
 * <p>Closing a cursor only frees its native iterator. The next step opens another at the same position. Guarded by the
 * monitor of its {@link Scope}.
 */
final class Cursor implements AutoCloseable {
    private static final long NO_LIMIT = 0;
    private static final long MAX_SKIP_LIMIT = 1 << 20;

    /** A scan records a gap before this many of its keys, if it needs them. */
    private static final int RECORDED_CROSSINGS = 1_024;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final Gaps gaps;
    private final Version version;
    private final boolean isAscending;
    private final Resources resources = new Resources();

    /** The part of the range that the cursor has not passed yet. */
    private KeyRange remaining;

    private @Nullable RocksIterator iterator;

    /**
     * The most entries that a step may skip. After {@link #RECORDED_CROSSINGS}, it doubles whenever it is reached, so
     * that a long scan repeats few steps.
     */
    private long skipLimit = 64;

    private int crossings;

    Cursor(RocksDB db, ColumnFamilyHandle family, Gaps gaps, Version version, KeyRange range, boolean isAscending) {
        this.db = db;
        this.family = family;
        this.gaps = gaps;
        this.version = version;
        this.remaining = range;
        this.isAscending = isAscending;
    }

    /** Returns the next entry, or null at the end. */
    Map.@Nullable Entry<byte[], byte[]> next() throws RocksDBException {
        Map.Entry<byte[], byte[]> entry;
        try {
            entry = step();
        } catch (RocksDBException e) {
            close();
            boolean reachedSkipLimit = RocksErrors.hasCode(e, Status.Code.Incomplete);
            if (!reachedSkipLimit) {
                throw e;
            }
            crossings++;
            if (crossings > RECORDED_CROSSINGS) {
                skipLimit = Math.min(2 * skipLimit, MAX_SKIP_LIMIT);
            }
            entry = crossTombstones();
        }
        if (entry == null) {
            remaining = KeyRange.NONE;
            close();
        } else {
            remaining = remaining.after(entry.getKey(), isAscending);
        }
        return entry;
    }

    private Map.@Nullable Entry<byte[], byte[]> step() throws RocksDBException {
        RocksIterator open = iterator;
        if (open == null) {
            skipGaps();
            if (remaining.isEmpty()) {
                return null;
            }
            boolean isBetweenGaps = gaps.untilNext(remaining, isAscending).isOneKey();
            return isBetweenGaps ? crossTombstones() : seek(remaining, skipLimit);
        }
        if (isAscending) {
            open.next();
        } else {
            open.prev();
        }
        return entryOf(open);
    }

    /** Searches between the known gaps for the next entry, and records what it passes as further gaps. */
    private Map.@Nullable Entry<byte[], byte[]> crossTombstones() throws RocksDBException {
        skipGaps();
        while (!remaining.isEmpty()) {
            KeyRange unknown = gaps.untilNext(remaining, isAscending);
            Map.Entry<byte[], byte[]> entry;
            try {
                entry = unknown.isOneKey() ? get(unknown.from) : seek(unknown, NO_LIMIT);
            } finally {
                close();
            }
            if (entry != null) {
                KeyRange passed = unknown.before(entry.getKey(), isAscending);
                gaps.onEmpty(passed, version.number());
                return entry;
            }
            gaps.onEmpty(unknown, version.number());
            remaining = remaining.after(unknown, isAscending);
            skipGaps();
        }
        return null;
    }

    private Map.@Nullable Entry<byte[], byte[]> get(byte[] key) throws RocksDBException {
        byte[] value = db.get(family, resources.add(new ReadOptions()).setSnapshot(version.snapshot()), key);
        return value == null ? null : Map.entry(key.clone(), value);
    }

    private void skipGaps() {
        remaining = gaps.skip(remaining, isAscending, version.number());
    }

    /** Opens an iterator and returns its first entry, or null if the range has none. */
    private Map.@Nullable Entry<byte[], byte[]> seek(KeyRange range, long limit) throws RocksDBException {
        ReadOptions options = resources
                .add(new ReadOptions())
                .setSnapshot(version.snapshot())
                .setTotalOrderSeek(true) // so that a prefix extractor changes no result
                .setMaxSkippableInternalKeys(limit);
        if (range.from.length > 0) {
            options.setIterateLowerBound(resources.add(new Slice(range.from)));
        }
        if (range.to != null) {
            options.setIterateUpperBound(resources.add(new Slice(range.to)));
        }
        RocksIterator opened = resources.add(db.newIterator(family, options));
        iterator = opened;
        if (isAscending) {
            opened.seekToFirst();
        } else {
            opened.seekToLast();
        }
        return entryOf(opened);
    }

    private static Map.@Nullable Entry<byte[], byte[]> entryOf(RocksIterator iterator) throws RocksDBException {
        if (iterator.isValid()) {
            return Map.entry(iterator.key(), iterator.value());
        }
        iterator.status(); // throws if the iterator stopped for another reason than the end of the range
        return null;
    }

    @Override
    public void close() {
        iterator = null;
        resources.close();
    }
}
