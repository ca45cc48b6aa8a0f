package dev.pando.jdbc.internal.store;

import dev.pando.sqlite.internal.changes.ChangesReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The {@link PendingCommit}s that follow the applied state, each building on the one before. Immutable.
 *
 * @param tip the state after the last commit, or the applied state if there is none
 */
public record Chain(List<PendingCommit> commits, Head tip) {
    /** The member reruns the chain's SQL after each applied batch, so a costly chain would slow every transaction. */
    private static final long MAX_WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int MAX_BYTES = 1 << 20;

    /** Leaves out the commits that are applied already, and those that can no longer be accepted. */
    public static Chain of(Head applied, Collection<PendingCommit> inSendingOrder) {
        List<PendingCommit> commits = new ArrayList<>();
        Head tip = applied;
        for (PendingCommit pending : inSendingOrder) {
            if (pending.hasChanges() && pending.commit().base().equals(tip)) {
                commits.add(pending);
                tip = pending.commit().head();
            }
        }
        return new Chain(commits, tip);
    }

    public boolean isEmpty() {
        return commits.isEmpty();
    }

    /** Returns whether a further transaction may build on this chain. SQLite switches foreign keys only outside one. */
    public boolean mayGrow(boolean hasForeignKeys) {
        long workNanos = 0;
        long bytes = 0;
        for (PendingCommit pending : commits) {
            if (pending.commit().publishes()) {
                return false;
            }
            workNanos += pending.workNanos();
            bytes += pending.commit().changes().length;
        }
        boolean hasSameKeys =
                isEmpty() || new ChangesReader(commits.get(0).commit().changes()).hasForeignKeys() == hasForeignKeys;
        return hasSameKeys && workNanos <= MAX_WORK_NANOS && bytes <= MAX_BYTES;
    }

    /** Returns how long the leader and then this member may need to repeat the commits. */
    public long replayNanos() {
        long replayMs = 0;
        for (PendingCommit pending : commits) {
            replayMs += pending.commit().replayMs();
        }
        return TimeUnit.MILLISECONDS.toNanos(replayMs);
    }

    public PendingCommit last() {
        return commits.get(commits.size() - 1);
    }

    /** Returns the decision on the whole chain. The leader accepts the last commit only after the others. */
    public PendingCommit.Decision decision() {
        return isEmpty() ? PendingCommit.Decision.ACCEPTED : last().decision();
    }

    public boolean isDurable() {
        return decision() == PendingCommit.Decision.ACCEPTED;
    }
}
