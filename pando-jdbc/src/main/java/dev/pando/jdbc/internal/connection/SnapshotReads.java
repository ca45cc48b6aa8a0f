package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.Snapshot;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's reads before its first write. They stream from one snapshot, and their results are not kept. If the
 * transaction later writes on a newer state, this class repeats the reads on both states and compares the results. One
 * thread uses it at a time.
 */
final class SnapshotReads {
    private final History<Step<?>> reads = new History<>();
    private @Nullable Snapshot snapshot;

    /** The state that the snapshot shows, kept after the snapshot is released; null before the first read. */
    private @Nullable Head seen;

    private boolean hasUnrepeatable;

    @Nullable Snapshot snapshot() {
        return snapshot;
    }

    /** Returns the state that the reads have seen; null if there are none. */
    @Nullable Head seen() {
        return seen;
    }

    /** Releases the snapshot and discards the reads, so that {@link #holdAt} accepts any state. */
    void forget() {
        end();
        seen = null;
        hasUnrepeatable = false;
        reads.clear();
    }

    void begin(Snapshot taken) {
        snapshot = taken;
        seen = taken.head;
    }

    void add(Step<?> read) {
        reads.add(read.forComparison(), read);
    }

    /** Notes a statement on the same state that cannot run again, so that {@link #holdAt} accepts only that state. */
    void addUnrepeatable() {
        hasUnrepeatable = true;
    }

    /**
     * Returns whether all reads have the same results on a state.
     *
     * @param onState runs a read on that state
     */
    boolean holdAt(Head head, Function<Step<?>, StepResult<?>> onState) {
        if (seen == null || seen.equals(head)) {
            return true;
        }
        if (snapshot == null || hasUnrepeatable || !reads.isComplete()) {
            return false;
        }
        for (Step<?> read : reads.entries()) {
            StepResult<?> then = StepResult.of(read, snapshot.pool(), snapshot);
            if (!then.isRepeatable()
                    || !then.digest().equals(onState.apply(read).digest())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Releases the snapshot. The reads can then no longer be compared, so {@link #holdAt} accepts only their own state.
     */
    void end() {
        if (snapshot != null) {
            snapshot.removeUser();
            snapshot = null;
        }
    }
}
