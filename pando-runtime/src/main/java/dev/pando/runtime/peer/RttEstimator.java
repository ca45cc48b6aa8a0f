package dev.pando.runtime.peer;

import dev.pando.internal.loop.EventLoop;

/**
 * Estimates the round-trip time of append requests to one member. It times one request at a time and smooths like TCP,
 * giving each new sample a weight of 1/8. Runs on the node's loop.
 */
final class RttEstimator {
    private static final long NONE = -1;

    private final EventLoop loop;

    /** The last index of the timed request, which its response must acknowledge. */
    private long awaitedIndex = NONE;

    private long sentNanos;

    /** The estimate; unknown before the first response. */
    private long estimateNanos = NONE;

    RttEstimator(EventLoop loop) {
        this.loop = loop;
    }

    /** @param lastIndex the request's last index */
    void sent(long lastIndex) {
        if (awaitedIndex == NONE) {
            awaitedIndex = lastIndex;
            sentNanos = loop.nanoTime();
        }
    }

    /** @param index the match index in the response */
    void received(boolean success, long index) {
        if (awaitedIndex == NONE || (success && index < awaitedIndex)) {
            return;
        }
        awaitedIndex = NONE;
        if (success) {
            long sampleNanos = loop.nanoTime() - sentNanos;
            estimateNanos = estimateNanos == NONE ? sampleNanos : estimateNanos + (sampleNanos - estimateNanos) / 8;
        }
    }

    /** Returns how long the timed request has been waiting for its response, or 0 if there is none. */
    long waitingNanos() {
        return awaitedIndex == NONE ? 0 : loop.nanoTime() - sentNanos;
    }

    void abandon() {
        awaitedIndex = NONE;
    }

    /** Returns the estimate, or -1 if it is unknown. */
    long micros() {
        return estimateNanos == NONE ? -1 : estimateNanos / 1_000;
    }
}
