package dev.pando.archive;

import static java.util.Objects.requireNonNull;

import dev.pando.core.entry.LogEntry;
import java.util.Map;
import java.util.TreeMap;

/**
 * Dates the entries that a member has applied. Replicated time is not the date, but runs at the same rate within one
 * term. This class therefore keeps the offset between the two clocks, which changes only with the term or when the
 * system's clock is set. Thread-safe.
 *
 * <p>A member applies an entry after the leader has stamped it, so the lowest offset that it sees is the best one.
 */
public final class EntryDates {
    /** A leader whose offset changes by more than this has had its clock set, or has stalled. */
    private static final long STEP_MS = 1_000;

    /** A date that falls by less than this is raised, because the members' clocks differ slightly. */
    private static final long SKEW_MS = 5_000;

    private static final int MAX_OFFSETS = 1_024;

    /** By the first index to which each applies. */
    private final TreeMap<Long, Offset> offsets = new TreeMap<>();

    private long termStartIndex;

    /** @param isExact whether this member was the leader. Otherwise it may have applied the entries much later */
    private record Offset(long term, long ms, boolean isExact) {}

    /**
     * Records that an entry was applied now.
     *
     * @param isOwn whether this member leads the entry's term
     */
    public synchronized void onApplied(LogEntry entry, long nowMs, boolean isOwn) {
        Offset seen = new Offset(entry.term(), nowMs - entry.timeMs(), isOwn);
        Map.Entry<Long, Offset> latest = offsets.lastEntry();
        if (latest == null || latest.getValue().term() != seen.term()) {
            termStartIndex = entry.index();
            add(entry.index(), seen);
        } else if (isOwn && Math.abs(seen.ms() - latest.getValue().ms()) > STEP_MS) {
            add(entry.index(), seen);
        } else if (seen.ms() < latest.getValue().ms()) {
            offsets.put(latest.getKey(), seen);
        }
    }

    private void add(long index, Offset offset) {
        offsets.put(index, offset);
        if (offsets.size() > MAX_OFFSETS) {
            offsets.pollFirstEntry();
        }
    }

    /** Returns the first applied index of the latest term. Older entries may be from before the member's start. */
    synchronized long termStartIndex() {
        return termStartIndex;
    }

    /** Returns a date since the epoch. At least one entry must have been applied. */
    synchronized long dateOf(long index, long timeMs) {
        return Math.max(0, timeMs + offsetAt(index).ms());
    }

    /**
     * Dates the entry after one that has a date already. If the member has restarted since they were written, only
     * that date tells when.
     *
     * @param isSameTerm whether both entries have the same term
     */
    synchronized long dateAfter(Piece.Last previous, boolean isSameTerm, LogEntry entry) {
        long dateMs = dateOf(entry.index(), entry.timeMs());
        Offset offset = offsetAt(entry.index());
        if (isSameTerm && !(offset.isExact() && offset.term() == entry.term())) {
            dateMs = previous.dateMs() + entry.timeMs() - previous.timeMs();
        }
        boolean isSkew = dateMs < previous.dateMs() && previous.dateMs() - dateMs < SKEW_MS;
        return isSkew ? previous.dateMs() : dateMs;
    }

    private Offset offsetAt(long index) {
        Map.Entry<Long, Offset> floor = offsets.floorEntry(index);
        return floor != null
                ? floor.getValue()
                : requireNonNull(offsets.firstEntry()).getValue();
    }
}
