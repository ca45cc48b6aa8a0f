package dev.pando;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Provides linearizable reads of state that the application builds from the log itself. The application reports its
 * progress with {@link #ack}. Before a read, it obtains a {@link #barrier} index and {@linkplain #await(long) waits}
 * until it has applied that index. A {@link Projection} does all three itself. If it fails, waiting for an index that
 * it has not reached fails with {@link ClosedException}.
 *
 * @apiNote Application API.
 */
public interface Sync {

    /**
     * Reports that the application has applied the log up to and including this index. An index lower than an earlier
     * one is ignored.
     */
    void ack(long index);

    /**
     * Returns an index that covers every entry committed in the cluster before this call (ReadIndex, §6.4). State that
     * has applied the log up to that index is not stale.
     *
     * @throws NoLeaderException if no leader confirms the index within {@link RaftOptions#appendTimeout}
     */
    long barrier();

    /** Asynchronous form of {@link #barrier()}. */
    CompletableFuture<Long> barrierAsync();

    /**
     * Waits until {@link #ack} has reached an index.
     *
     * @throws NotDoneException if the index is not reached within {@link RaftOptions#appendTimeout}
     */
    void await(long index);

    /** Like {@link #await(long)}, with the given timeout. */
    void await(long index, Duration timeout);

    /** Asynchronous form of {@link #await(long)}, with no timeout. */
    CompletableFuture<Void> awaitAsync(long index);
}
