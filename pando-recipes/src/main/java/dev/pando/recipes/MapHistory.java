package dev.pando.recipes;

import dev.pando.CommandContext;
import dev.pando.CompactedException;
import dev.pando.StateMachine;
import dev.pando.recipes.table.ExpiringTable;
import dev.pando.recipes.wire.Wire;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A map's version and its recent changes, from which members serve watches and the later pages of a listing. Runs on
 * the state machine thread. The logs are guarded by this, because a {@link HistoryBudget} trims them from any thread.
 *
 * <p>A reader is served from its range's own log. That log starts from the recent changes of all keys. If those do not
 * reach back far enough, the table and a {@link RemovalSummary} may still prove that none of the missing ones matter.
 *
 * <p>Members' histories differ in length, so only queries may read them. After {@link #persist}, snapshots include the
 * version and the latest changes. That takes a command because older members cannot read such snapshots, and a command
 * proves that the cluster has none.
 */
final class MapHistory {
    /** The size of the changes that a snapshot includes. */
    static final long SNAPSHOT_BYTES = 2 << 20;

    private static final long NONE = -1;

    /** Begins the summary that follows the table in a snapshot. Version 0.2 stops reading before it. */
    private static final int SUMMARY_MARK = 1;

    private final ExpiringTable<MapValue> values;
    private final HistoryBudget readBudget;
    private final HistoryBudget unreadBudget;
    private final RangeLogs ranges = new RangeLogs();

    /** The changes of all keys. */
    private ChangeLog recent = new ChangeLog(0, this::onEvicted);

    private RemovalSummary removals = new RemovalSummary(0);

    /** The same from {@link #persist} on, and so equal on all members; null before. */
    private @Nullable RemovalSummary persistentRemovals;

    /** The index of the latest command or expiry; {@link #NONE} between a snapshot of format 1 and the next one. */
    private long version;

    private int changesInVersion;

    /** The last index that a restore skipped, or 0. A reader at an older version may have seen lost changes. */
    private long restoredAt;

    MapHistory(ExpiringTable<MapValue> values, HistoryBudget readBudget, HistoryBudget unreadBudget) {
        this.values = values;
        this.readBudget = readBudget;
        this.unreadBudget = unreadBudget;
        readBudget.register(this);
        unreadBudget.register(this);
    }

    /** Sets the version of the changes that follow. */
    void advanceTo(long index) {
        if (version == NONE) {
            reset(index - 1); // the map has not changed since the snapshot, whose index is lower
        }
        changesInVersion = index == version ? changesInVersion : 0;
        version = index;
    }

    void add(
            CommandContext context, String key, @Nullable MapValue before, @Nullable MapValue after, boolean isExpiry) {
        MapChange change = new MapChange(version, changesInVersion++, key, before, after, isExpiry);
        long rangeBytes;
        synchronized (this) {
            recent.add(change, RangeLogs.MAX_BYTES);
            ranges.expire(context.timeMs());
            rangeBytes = ranges.add(context, change);
        }
        budgetOfRecent().charge(change.bytes());
        readBudget.charge(rangeBytes);
    }

    private void onEvicted(MapChange change) {
        removals.add(change);
        if (persistentRemovals != null) {
            persistentRemovals.add(change);
        }
    }

    /**
     * Passes a range's changes after a version to a reader, and keeps its later changes.
     *
     * @param onLost creates the exception for a history that starts after the given version
     */
    <T> T read(
            KeyRange range, long after, Function<List<MapChange>, T> reader, LongFunction<CompactedException> onLost) {
        long addedBytes = 0;
        T result;
        synchronized (this) {
            ChangeLog own = ranges.read(range, after);
            if (own == null || own.oldestVersion() > after) {
                ChangeLog source =
                        ranges.covering(range, Math.min(after, version)).orElse(recent);
                if (source.oldestVersion() > after && !areEvictedChangesOutside(range, after)) {
                    throw onLost.apply(Math.min(recent.oldestVersion(), (own == null ? recent : own).oldestVersion()));
                }
                addedBytes = ranges.start(range, Math.max(restoredAt, Math.min(after, version)), source);
            }
            result = reader.apply(
                    Objects.requireNonNull(ranges.read(range, after)).after(after));
        }
        readBudget.charge(addedBytes);
        return result;
    }

    /** An evicted change either set a value that the range had at the start of {@link #recent}, or led to a removal. */
    private boolean areEvictedChangesOutside(KeyRange range, long after) {
        long start = recent.oldestVersion();
        LongSummaryStatistics versions = new LongSummaryStatistics();
        Consumer<MapValue> atStart = value -> {
            if (value.version() <= start) {
                versions.accept(value.version());
            }
        };
        values.scan(range.key(), (key, value) -> {
            if (range.contains(key)) {
                atStart.accept(value);
            }
            return range.contains(key);
        });
        for (MapChange change : recent.after(start)) {
            MapValue before = change.before();
            if (before != null && range.contains(change.key())) {
                atStart.accept(before);
            }
        }
        boolean isSinglePresentKey = range.kind() == KeyRange.Kind.KEY_WATCH && versions.getCount() > 0;
        return versions.getMax() <= after
                && (isSinglePresentKey
                        ? versions.getMax() == after || after >= restoredAt
                        : !removals.mayHave(range, after));
    }

    boolean isVersionKnown() {
        return version != NONE;
    }

    long version() {
        return version;
    }

    private HistoryBudget budgetOfRecent() {
        return isPersistent() ? readBudget : unreadBudget;
    }

    /** Returns how much of a budget each watched range needs for the changes that its watch has yet to receive. */
    synchronized long[] neededSizes(HistoryBudget budget) {
        return budget == readBudget ? ranges.neededSizes().toArray() : new long[0];
    }

    /** Returns the sizes of the logs that count against a budget, each without up to this many needed bytes. */
    synchronized long[] sizes(HistoryBudget budget, long reservedBytes) {
        return LongStream.concat(
                        budget == budgetOfRecent() ? LongStream.of(recent.bytes()) : LongStream.empty(),
                        budget == readBudget ? ranges.sizes(reservedBytes) : LongStream.empty())
                .toArray();
    }

    synchronized void trimEachTo(HistoryBudget budget, long reservedBytes, long maxBytes) {
        if (budget == budgetOfRecent()) {
            recent.trimTo(maxBytes);
        }
        if (budget == readBudget) {
            ranges.trimEachTo(reservedBytes, maxBytes);
        }
    }

    /** Starts an empty history that is not persistent. */
    private synchronized void reset(long after) {
        recent = new ChangeLog(after, this::onEvicted);
        ranges.trimEachTo(0, 0);
        removals = new RemovalSummary(after);
        persistentRemovals = null;
        version = after;
        restoredAt = 0;
    }

    /** Clears the history and the version, when a snapshot that has neither replaces the map. */
    void forget() {
        reset(NONE);
    }

    /** Starts an empty, persistent history after the indexes that a restore has skipped. */
    void restartAt(long index) {
        reset(index);
        restoredAt = index;
        persist();
    }

    /** Includes the changes after the current version in all later snapshots. */
    void persist() {
        long bytes;
        synchronized (this) {
            persistentRemovals = new RemovalSummary(version);
            bytes = recent.bytes();
        }
        readBudget.charge(bytes);
    }

    boolean isPersistent() {
        return persistentRemovals != null;
    }

    /** Returns whether a reader at this version needs changes from before {@link #persist}, which no snapshot covers. */
    boolean predatesPersistence(long readerVersion) {
        return persistentRemovals != null && readerVersion < persistentRemovals.floor();
    }

    /** Returns a view of a persistent history and its table. */
    synchronized StateMachine.View view() {
        RemovalSummary summary = Objects.requireNonNull(persistentRemovals).copy();
        ChangeLog kept = new ChangeLog(Math.max(recent.oldestVersion(), summary.floor()), summary::add);

        ExpiringTable.View<MapValue> table = values.view();
        long[] header = {restoredAt, version};
        recent.after(summary.floor()).forEach(change -> kept.add(change, SNAPSHOT_BYTES));
        kept.trimTo(SNAPSHOT_BYTES);
        return out -> {
            DataOutputStream data = new DataOutputStream(out);
            for (long number : header) {
                Wire.writeNumber(data, number);
            }
            Wire.writeNumber(data, kept.oldestVersion());
            Wire.writeList(data, kept.after(NONE), MapChange::write);
            table.writeTo(out);
            if (summary.floor() < kept.oldestVersion()) {
                data.write(SUMMARY_MARK);
                summary.write(data);
            }
        };
    }

    /** Replaces the history and the table with what a view wrote. */
    void restore(DataInputStream in) throws IOException {
        long skippedIndex = Wire.readNumber(in);
        long latest = Wire.readNumber(in);
        ChangeLog restored = new ChangeLog(Wire.readNumber(in), this::onEvicted);
        MapChange last = null;
        for (long left = Wire.readNumber(in); left > 0; left--) {
            last = MapChange.read(in, last);
            restored.add(last, Long.MAX_VALUE);
        }
        values.restore(in);
        RemovalSummary summary =
                in.read() == SUMMARY_MARK ? RemovalSummary.read(in) : new RemovalSummary(restored.oldestVersion());
        long bytes = restored.bytes();
        synchronized (this) {
            reset(latest);
            restoredAt = skippedIndex;
            recent = restored;
            removals = summary.copy();
            persistentRemovals = summary;
        }
        readBudget.charge(bytes);
    }
}
