package dev.pando.jdbc.internal.connection;

import dev.pando.jdbc.internal.store.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's reads before its first write. They stream from one snapshot, and nothing notes their results. Only if
 * the transaction later writes on another state, this class repeats them on both. One thread uses it at a time.
 */
final class SnapshotReads {
    /** A transaction with more reads fails if the state changes, so that it needs no unbounded list of them. */
    static final int MAX_READS = 10_000;

    private final List<Step<?>> reads = new ArrayList<>();
    private @Nullable Snapshot snapshot;

    @Nullable Snapshot snapshot() {
        return snapshot;
    }

    void begin(Snapshot taken) {
        snapshot = taken;
    }

    void add(Step<?> read) {
        if (reads.size() <= MAX_READS) {
            reads.add(read);
        }
    }

    /**
     * Returns whether all reads have the same results on a state.
     *
     * @param head the number of that state's last commit
     * @param onState runs a read on that state
     */
    boolean holdAt(long head, Function<Step<?>, Outcome<?>> onState) {
        if (snapshot == null || snapshot.head == head) {
            return true;
        }
        if (reads.size() > MAX_READS) {
            return false;
        }
        for (Step<?> read : reads) {
            Outcome<?> then = Outcome.of(read, snapshot.pool(), snapshot);
            if (!then.isRepeatable()
                    || !then.digest().equals(onState.apply(read).digest())) {
                return false;
            }
        }
        return true;
    }

    void end() {
        if (snapshot != null) {
            snapshot.removeUser();
            snapshot = null;
        }
    }
}
