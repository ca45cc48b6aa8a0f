package dev.pando.storage.wal.write;

import dev.pando.core.HardState;
import dev.pando.core.Ready;
import dev.pando.core.SnapshotPoint;
import dev.pando.core.entry.Entries;
import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.EntryRun;
import dev.pando.core.entry.LogEntry;
import dev.pando.storage.wal.format.LogEnd;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The net effect of a batch of {@link Ready.Persist} steps: the latest term and vote, a reset of the log to a snapshot
 * or one truncation, and the entries after it. Entries that the same batch truncates again are never written.
 *
 * @param hardState the term and vote; null if the batch has none
 * @param restart the snapshot that replaces the log; null for none
 * @param truncateFrom the index from which the log is truncated; 0 for none
 * @param entries the consecutive entries to append afterwards
 * @param commitIndex the highest commit index in the batch
 */
public record BatchPlan(
        @Nullable HardState hardState,
        @Nullable SnapshotPoint restart,
        long truncateFrom,
        List<LogEntry> entries,
        long commitIndex) {

    /**
     * Merges the steps of a batch.
     *
     * @param end the end of the log before the batch
     * @param term the durable term before the batch
     * @param commitIndex the commit index before the batch
     * @param termAt returns the term of an entry in the log before the batch
     * @throws IllegalArgumentException if the batch does not continue the log, or removes committed entries
     */
    public static BatchPlan of(
            List<Ready.Persist> batch, LogEnd end, long term, long commitIndex, LongUnaryOperator termAt) {
        Accumulator merged = new Accumulator(end, term, commitIndex, termAt);
        batch.forEach(merged::add);
        return new BatchPlan(
                merged.hardState, merged.restart, merged.truncateFrom, merged.entries.build(), merged.commitIndex);
    }

    public boolean changesLog() {
        return restart != null || truncateFrom > 0 || !entries.isEmpty();
    }

    /**
     * Returns whether the batch may use the reserved space: it has only entries that a cluster needs in order to
     * recover, and no application entries.
     */
    boolean mayUseReserve() {
        return entries.stream()
                .allMatch(entry ->
                        entry.kind() == EntryKind.CONFIG || (entry.kind() == EntryKind.NOOP && entry.session() == 0));
    }

    private static final class Accumulator {
        private final LogEnd durable;
        private final LongUnaryOperator termAt;
        private long term;
        private @Nullable HardState hardState;
        private @Nullable SnapshotPoint restart;
        private long truncateFrom;
        private long lastIndex;
        private long lastTerm; // 0 after a truncation: unknown here, and checked when the entry was proposed
        private Entries.Builder entries = new Entries.Builder();
        private long commitIndex;

        Accumulator(LogEnd durable, long term, long commitIndex, LongUnaryOperator termAt) {
            this.durable = durable;
            this.termAt = termAt;
            this.term = term;
            this.lastIndex = durable.index();
            this.lastTerm = durable.term();
            this.commitIndex = commitIndex;
        }

        void add(Ready.Persist step) {
            if (step.hardState() != null) {
                hardState = step.hardState();
                term = hardState.term();
            }
            if (step.restart() != null) {
                restart(step.restart());
            }
            if (step.truncateFrom() > 0 && step.truncateFrom() <= lastIndex) {
                truncate(step.truncateFrom());
            }
            append(step.entries());
            commitIndex = Math.max(commitIndex, step.commitIndex());
        }

        private void restart(SnapshotPoint point) {
            if (point.index() <= commitIndex) {
                throw new IllegalArgumentException("Cannot reset the log to start after entry " + point.index()
                        + ": the log is committed up to " + commitIndex + ".");
            }
            if (point.term() > term) {
                throw new IllegalArgumentException("Cannot reset the log to start after an entry of term "
                        + point.term() + ": the term must be no higher than the durable term (" + term + ").");
            }
            if (has(point)) {
                throw new IllegalArgumentException("Cannot reset the log to start after entry " + point.index()
                        + ", term " + point.term()
                        + ": the log contains that entry, and the entries after it may have been acknowledged.");
            }
            restart = point;
            truncateFrom = 0;
            entries = new Entries.Builder();
            lastIndex = point.index();
            lastTerm = point.term();
            commitIndex = point.index();
        }

        private boolean has(SnapshotPoint point) {
            if (point.index() > lastIndex) {
                return false;
            }
            long pending = point.index() - firstPending();
            long found = pending < 0
                    ? termAt.applyAsLong(point.index())
                    : entries.build().get((int) pending).term();
            return found == point.term();
        }

        private void truncate(long from) {
            if (from <= commitIndex) {
                throw new IllegalArgumentException("Cannot truncate the log from entry " + from
                        + ": the log is committed up to " + commitIndex + ".");
            }
            long kept = from - 1 - firstPending() + 1;
            List<LogEntry> before = entries.build();
            entries = new Entries.Builder();
            if (kept >= 0) {
                entries.addAll(before.subList(0, (int) kept));
            } else { // never after a restart, since all later entries are then pending
                truncateFrom = from;
            }
            lastIndex = from - 1;
            lastTerm = 0;
        }

        /** Returns the index of the first entry that is not yet durable. */
        private long firstPending() {
            if (restart != null) {
                return restart.index() + 1;
            }
            return truncateFrom > 0 ? truncateFrom : durable.index() + 1;
        }

        private void append(List<LogEntry> more) {
            for (EntryRun run : Entries.runsOf(more)) {
                follow(run);
            }
            entries.addAll(more);
        }

        private void follow(EntryRun run) {
            LogEntry entry = run.first();
            if (entry.index() != lastIndex + 1) {
                throw new IllegalArgumentException(
                        "Entry " + entry.index() + " does not directly follow the last entry, " + lastIndex + ".");
            }
            if (entry.term() < lastTerm || entry.term() > term) {
                throw new IllegalArgumentException("Entry " + entry.index() + " has term " + entry.term()
                        + ", which must be no lower than the previous entry's term (" + lastTerm
                        + ") and no higher than the durable term (" + term + ").");
            }
            lastIndex = run.last().index();
            lastTerm = entry.term();
        }
    }
}
