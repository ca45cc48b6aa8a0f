package dev.pando.runtime.append;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Counts the application's calls that a member finishes before it stops, apart from those in its {@link MemberSession}:
 * reads, and the requests of client sessions. Thread-safe.
 */
public final class AcceptedCalls {
    private final Executor callbacks;
    private final AtomicInteger count = new AtomicInteger();

    /** The number of callers that are adding a batch of payloads to the member's session. Guarded by this. */
    private int queueingBatches;

    /** Why new requests are rejected; null while they are accepted. Written under this object's lock. */
    private volatile @Nullable String rejection;

    /** @param callbacks the executor that completes the calls' futures */
    public AcceptedCalls(Executor callbacks) {
        this.callbacks = callbacks;
    }

    /** Counts a read. A read that begins while the member is stopping may run, but does not delay the stop. */
    public void addRead(CompletableFuture<?> read) {
        if (rejection == null) {
            count.incrementAndGet();
            CompletableFuture<?> unused = read.whenComplete((result, failure) -> count.decrementAndGet());
        }
    }

    /** Counts a request and returns null, or returns why the request must not be sent. */
    public synchronized @Nullable String tryAdd(CompletableFuture<?> request) {
        if (rejection == null) {
            addStep(request);
        }
        return rejection;
    }

    /** Counts a step of an accepted request, until the step's continuations have had their turn to begin the next. */
    public void addStep(CompletableFuture<?> step) {
        count.incrementAndGet();
        CompletableFuture<?> unused = step.whenComplete((result, failure) -> callbacks.execute(count::decrementAndGet));
    }

    /**
     * Accepts a batch of payloads as a whole, although they reach the member's session one at a time.
     *
     * @return why the batch must not be sent, or null. Then {@link #batchQueued} must follow
     */
    public synchronized @Nullable String tryQueueBatch() {
        if (rejection == null) {
            queueingBatches++;
        }
        return rejection;
    }

    public synchronized void batchQueued() {
        queueingBatches--;
    }

    public synchronized boolean isQueueingBatch() {
        return queueingBatches > 0;
    }

    public synchronized void rejectRequests(String why) {
        rejection = why;
    }

    public synchronized void acceptRequests() {
        rejection = null;
    }

    public boolean isEmpty() {
        return count.get() == 0;
    }
}
