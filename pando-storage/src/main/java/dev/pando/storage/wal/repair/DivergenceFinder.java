package dev.pando.storage.wal.repair;

import dev.pando.core.entry.LogEntry;
import dev.pando.storage.store.LogRepair;
import dev.pando.storage.wal.format.LogEnd;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the entries to request from another member for the next corrupt range of a log under offline repair, and
 * finds the point at which that member's log diverges from this one. After a mismatch it moves the request back, or
 * widens it. Each repair step needs a new instance. Not thread-safe.
 */
final class DivergenceFinder {
    /**
     * The initial number of entries to step back when searching for the point where two logs match. Doubles each time.
     */
    private static final int FIRST_STEP_BACK = 64;

    private final CorruptionMap log;

    /** Whether other members have compacted the entries that this member's snapshot covers. */
    private final boolean isCoveredCompacted;

    /** The first index to request for the current range. Stepping back can move it before the range. */
    private long requestFrom = Long.MAX_VALUE;

    private int stepBack = FIRST_STEP_BACK;

    /** Whether the current range has been extended to include later corrupt ranges. */
    private boolean isWidened;

    /** A range of another member's log. */
    record OtherLog(long firstIndex, long termBefore, List<LogEntry> entries) {
        long lastIndex() {
            return firstIndex + entries.size() - 1;
        }

        /** Returns the term of an entry in the range, or of the entry just before it. */
        long termAt(long index) {
            return index == firstIndex - 1
                    ? termBefore
                    : entries.get((int) (index - firstIndex)).term();
        }

        List<LogEntry> after(long index) {
            return entries.subList((int) (index + 1 - firstIndex), entries.size());
        }
    }

    DivergenceFinder(CorruptionMap log, boolean isCoveredCompacted) {
        this.log = log;
        this.isCoveredCompacted = isCoveredCompacted;
    }

    /** Returns the range to repair next; null if nothing is corrupt. */
    CorruptionMap.@Nullable Corruption current() {
        CorruptionMap.Corruption corruption = log.next(isCoveredCompacted);
        CorruptionMap.Corruption wider = corruption == null || !isWidened ? null : log.widened(corruption);
        return wider == null ? corruption : wider;
    }

    /**
     * Returns whether only a leader's log can fill a range: its contents are unknown, or no member has them any more.
     */
    boolean isForLeader(CorruptRange range) {
        return range.lastIndex() == LogRepair.UNKNOWN
                || (isCoveredCompacted && range.lastIndex() <= log.snapshot().index());
    }

    /** Returns whether other members have only the part of a range that follows the snapshot. */
    boolean isPartlyCompacted(CorruptRange range) {
        return isCoveredCompacted && range.isAcross(log.snapshot().index());
    }

    /**
     * Returns the first index to request. At least one entry is requested: the range's last, if the missing entries
     * were truncated and replaced. A request to a leader also includes the last intact entry, to check that the logs
     * match.
     */
    long firstRequested(CorruptRange range) {
        if (isPartlyCompacted(range)) {
            return log.snapshot().index() + 1;
        }
        long first = isForLeader(range)
                ? Math.max(log.base().index() + 1, range.firstIndex() - 1)
                : Math.min(range.firstIndex(), range.lastIndex());
        return Math.min(requestFrom, first);
    }

    /** Moves the request back to find a point where the logs match. Returns false if it cannot go further. */
    boolean stepBack(long limit, long first) {
        long earlier = Math.max(limit, first - stepBack);
        if (earlier >= first) {
            return false;
        }
        requestFrom = earlier;
        stepBack *= 2;
        return true;
    }

    /**
     * Widens the range after a mismatch with the other log. This log may have matched after all, if the corrupt entries
     * were truncated by a later frame that is also corrupt. Returns false if there is nothing more to try.
     */
    boolean widen(CorruptionMap.Corruption corruption) {
        boolean isWider = !isWidened && requestFrom == Long.MAX_VALUE && log.widened(corruption) != null;
        if (isWider || isWidened) {
            requestFrom = Long.MAX_VALUE;
            stepBack = FIRST_STEP_BACK;
        }
        isWidened = isWider;
        return isWider;
    }

    /**
     * Returns the last entry before the corrupt range at which both logs match; null if the match is further back.
     *
     * @param lowest the lowest index to consider
     */
    @Nullable LogEnd lastCommon(int at, CorruptRange.LostFrames range, OtherLog other, long lowest) throws IOException {
        return SegmentPatcher.lastCommon(
                Math.min(Math.max(range.before().index(), lowest), other.lastIndex()),
                Math.max(other.firstIndex() - 1, lowest),
                index -> termBefore(at, range, index),
                other::termAt,
                List.of(log.base(), range.before()),
                log::readOne);
    }

    /** Returns the term that an entry had before the corrupt range was written. */
    long termBefore(int at, CorruptRange.LostFrames range, long index) {
        if (index == log.base().index()) {
            return log.base().term();
        }
        return index < log.segment(at).firstIndex() ? log.termAt(index) : range.termBefore(index);
    }
}
