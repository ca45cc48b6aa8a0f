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

    /** How a member has seen the entries of a term, from the least to the most telling. */
    public enum Seen {
        /** After the term's end, as after a restart. The entries may be much older than they seem. */
        LATER,
        AS_FOLLOWER,
        AS_LEADER
    }

    private record Offset(long term, long ms, Seen how) {}

    /** Records that an entry, or a snapshot that ends with it, was applied now. */
    public synchronized void onApplied(long index, long term, long timeMs, long nowMs, Seen how) {
        Offset current = new Offset(term, nowMs - timeMs, how);
        Map.Entry<Long, Offset> latest = offsets.lastEntry();
        if (latest == null || latest.getValue().term() != term) {
            termStartIndex = index;
            add(index, current);
            return;
        }
        Offset known = latest.getValue();
        if (how == Seen.AS_LEADER && Math.abs(current.ms() - known.ms()) > STEP_MS) {
            add(index, current);
            return;
        }
        Seen best = how.compareTo(known.how()) > 0 ? how : known.how();
        offsets.put(latest.getKey(), new Offset(term, Math.min(current.ms(), known.ms()), best));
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
     * @param isAnchor whether the previous entry has the same term, and an exact date
     */
    synchronized RunFormat.Dated date(LogEntry entry, Piece.Last previous, boolean isAnchor) {
        Offset offset = offsetAt(entry.index());
        Seen how = offset.term() == entry.term() ? offset.how() : Seen.LATER;
        long dateMs = isAnchor && how != Seen.AS_LEADER
                ? previous.dateMs() + entry.timeMs() - previous.timeMs()
                : dateOf(entry.index(), entry.timeMs());
        boolean isSkew = dateMs < previous.dateMs() && previous.dateMs() - dateMs < SKEW_MS;
        return new RunFormat.Dated(entry, isSkew ? previous.dateMs() : dateMs, isAnchor || how != Seen.LATER);
    }

    private Offset offsetAt(long index) {
        Map.Entry<Long, Offset> floor = offsets.floorEntry(index);
        return floor != null
                ? floor.getValue()
                : requireNonNull(offsets.firstEntry()).getValue();
    }
}
