package dev.pando.jdbc.internal.connection;

import dev.pando.internal.command.AppendBurst;
import dev.pando.jdbc.internal.store.Chain;
import dev.pando.jdbc.internal.store.DriverService;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.jdbc.internal.store.Head;
import dev.pando.jdbc.internal.store.PendingCommit;
import dev.pando.service.ServiceClient;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commits of this member that the leader has not decided yet, in the order of their drafts. Thread-safe. */
final class PendingCommits {
    private final ServiceClient client;

    // Guarded by this.
    private final Deque<PendingCommit> undecided = new ArrayDeque<>();
    private final Queue<Runnable> unsent = new ArrayDeque<>();

    /** The state after the last commit that this member has made; null before the first. */
    private @Nullable Head last;

    PendingCommits(ServiceClient client) {
        this.client = client;
    }

    /** Reads the head under the monitor, so that each accepted commit is either in the head or in the chain. */
    synchronized Chain on(DriverStore store) {
        return Chain.of(store.head(), undecided);
    }

    /** Returns whether no other member, and no handler, has written since this member did. */
    synchronized boolean areLatest(DriverStore store) {
        return on(store).tip().equals(last);
    }

    /**
     * Adds a commit, which the next {@link #flush} sends. Later transactions build on it until the leader has decided.
     *
     * @param onDecision learns whether the commit is accepted, before any caller does
     * @return the leader's decision. Cancelling it keeps the leader from starting the commit
     */
    synchronized CompletableFuture<Boolean> add(
            DriverService.Commit commit, long workNanos, Consumer<Boolean> onDecision) {
        PendingCommit pending = new PendingCommit(commit, workNanos, new CompletableFuture<>());
        if (commit.changes().length > 0) {
            undecided.add(pending);
            last = commit.head();
        }
        unsent.add(() -> send(pending, onDecision));
        return pending.isAccepted();
    }

    /** Sends the waiting commits as one batch. Never blocks. */
    synchronized void flush() {
        if (!unsent.isEmpty()) {
            AppendBurst.run(() -> {
                while (!unsent.isEmpty()) {
                    unsent.remove().run();
                }
            });
        }
    }

    private void send(PendingCommit pending, Consumer<Boolean> onDecision) {
        CompletableFuture<Boolean> call = client.submitAsync(pending.commit());
        CompletableFuture<?> unused = call.whenComplete((isAccepted, failure) -> {
            remove(pending);
            onDecision.accept(failure == null && isAccepted);
            if (failure == null) {
                pending.isAccepted().complete(isAccepted);
            } else {
                pending.isAccepted().completeExceptionally(failure);
            }
        });
        unused = pending.isAccepted().whenComplete((isAccepted, failure) -> call.cancel(false));
    }

    private synchronized void remove(PendingCommit decided) {
        undecided.remove(decided);
    }
}
