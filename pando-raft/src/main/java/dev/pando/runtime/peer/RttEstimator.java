package dev.pando.runtime.peer;

import dev.pando.internal.EventLoop;

/**
 * Estimates the round-trip time of append requests to one member. It times one request at a time and smooths like TCP,
 * giving each new sample a weight of 1/8. Runs on the node's loop.
 */
final class RttEstimator {
    private static final long NONE = -1;

    private final EventLoop node;

    /** The last index of the timed request, which its response must acknowledge. */
    private long awaitedIndex = NONE;

    private long askedNanos;

    /** The estimate; unknown before the first response. */
    private long nanos = NONE;

    RttEstimator(EventLoop node) {
        this.node = node;
    }

    /** @param lastIndex the request's last index */
    void asked(long lastIndex) {
        if (awaitedIndex == NONE) {
            awaitedIndex = lastIndex;
            askedNanos = node.nanoTime();
        }
    }

    /** @param index the match index in the response */
    void answered(boolean success, long index) {
        if (awaitedIndex == NONE || (success && index < awaitedIndex)) {
            return;
        }
        awaitedIndex = NONE;
        if (success) {
            long taken = node.nanoTime() - askedNanos;
            nanos = nanos == NONE ? taken : nanos + (taken - nanos) / 8;
        }
    }

    /** Abandons the timed request, which may never get a response. */
    void lost() {
        awaitedIndex = NONE;
    }

    /** Returns the estimate, or -1 if it is unknown. */
    long micros() {
        return nanos == NONE ? -1 : nanos / 1_000;
    }
}
