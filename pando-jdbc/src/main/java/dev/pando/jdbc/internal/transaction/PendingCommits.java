package dev.pando.jdbc.internal.transaction;

import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.PendingCommit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The commits of this member that the leader has not decided yet, and the transactions that wait for each. */
final class PendingCommits {
    /** Each commit with its waiters, in the order in which the commits were added. */
    private final Map<PendingCommit, List<TrackedTransaction>> undecided = new LinkedHashMap<>();
    /** The state that this member's latest turn has left or proposed; null before the first. */
    private @Nullable Head last;

    void add(PendingCommit pending) {
        undecided.put(pending, new ArrayList<>());
        last = pending.commit().head();
    }

    /** Notes a turn that has ended without a commit. */
    void noteSeen(Head applied) {
        last = on(applied).tip();
    }

    void addWaiter(PendingCommit pending, TrackedTransaction waiter) {
        Objects.requireNonNull(undecided.get(pending)).add(waiter);
        waiter.awaited = pending;
    }

    void removeWaiter(TrackedTransaction waiter) {
        List<TrackedTransaction> waiters = undecided.get(waiter.awaited);
        if (waiters != null) {
            waiters.remove(waiter);
        }
        waiter.awaited = null;
    }

    /** Removes a commit, and returns the transactions that wait for it. Its own is the first, if it still waits. */
    List<TrackedTransaction> decided(PendingCommit pending) {
        List<TrackedTransaction> waiters = Objects.requireNonNull(undecided.remove(pending));
        waiters.forEach(waiter -> waiter.awaited = null);
        return waiters;
    }

    Chain on(Head applied) {
        return Chain.of(applied, undecided.keySet());
    }

    /** Returns whether no other member, and no handler, has written since this member's latest turn. */
    boolean areLatest(Head applied) {
        return on(applied).tip().equals(last);
    }

    /** Returns whether an undecided commit produces this state. The member applies a commit before its response. */
    boolean leadTo(Head state) {
        return undecided.keySet().stream()
                .anyMatch(pending ->
                        pending.hasChanges() && pending.commit().head().equals(state));
    }
}
