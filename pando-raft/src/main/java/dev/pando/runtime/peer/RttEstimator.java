package dev.pando.runtime.peer;

import dev.pando.internal.EventLoop;

/**
 * How long another member takes to answer requests of the rules: measured of one at a time, and smoothed as TCP does it, by an
 * eighth of each new one. Owned by the node's loop.
 */
final class RttEstimator {
    private static final long NONE = -1;

    private final EventLoop node;

    /** What the answer that is waited for says at least: up to where the request goes. */
    private long awaitedIndex = NONE;

    private long askedNanos;

    /** Not known before the first answer. */
    private long nanos = NONE;

    RttEstimator(EventLoop node) {
        this.node = node;
    }

    /** @param lastIndex up to where the request goes */
    void asked(long lastIndex) {
        if (awaitedIndex == NONE) {
            awaitedIndex = lastIndex;
            askedNanos = node.nanoTime();
        }
    }

    /** @param index up to where the logs agree */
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

    /** What was asked may never be answered. */
    void lost() {
        awaitedIndex = NONE;
    }

    /** -1 where not known. */
    long micros() {
        return nanos == NONE ? -1 : nanos / 1_000;
    }
}
