package dev.pando.runtime.metrics;

import dev.pando.internal.loop.EventLoop;

/**
 * Measures the time from an entry's append on this leader to its commit. It keeps one timestamp per batch, for a
 * bounded number of batches in flight. Runs on the node's loop.
 */
public final class CommitLatencyTracker {
    private static final int MAX_BATCHES = 1_024;
    private static final int INITIAL_BATCHES = 4;

    private final EventLoop node;
    private final LatencyHistogram latencies;
    private final EventRecorder recorder;

    /** The last index of each batch in flight, as a ring that grows on demand. */
    private long[] indexes = new long[INITIAL_BATCHES];

    /** When each batch was appended. */
    private long[] nanos = new long[INITIAL_BATCHES];

    private int first;
    private int size;

    /** The last index that was measured, or that precedes the batches in flight. */
    private long reached;

    private long latestNanos;

    CommitLatencyTracker(EventLoop node, LatencyHistogram latencies, EventRecorder recorder) {
        this.node = node;
        this.latencies = latencies;
        this.recorder = recorder;
    }

    public void appended(long firstIndex, long lastIndex) {
        if (size == MAX_BATCHES) {
            return; // these entries are counted with the next batch
        }
        if (size == 0) {
            reached = firstIndex - 1;
        }
        if (size == indexes.length) {
            resize(2 * size);
        }
        int place = (first + size++) % indexes.length;
        indexes[place] = lastIndex;
        nanos[place] = node.nanoTime();
    }

    public void committed(long commitIndex) {
        if (size == 0 || indexes[first] > commitIndex) {
            return;
        }
        long now = node.nanoTime();
        while (size > 0 && indexes[first] <= commitIndex) {
            long entries = indexes[first] - reached;
            latestNanos = now - nanos[first];
            latencies.record(latestNanos, entries, now);
            recorder.committed(indexes[first], entries, latestNanos);
            reached = indexes[first];
            first = (first + 1) % indexes.length;
            size--;
        }
    }

    /** Returns how long the latest batch took to commit. */
    public long latestNanos() {
        return latestNanos;
    }

    /** Returns an empty ring to its initial size. */
    public void trim() {
        if (size == 0 && indexes.length > INITIAL_BATCHES) {
            resize(INITIAL_BATCHES);
        }
    }

    private void resize(int length) {
        indexes = inOrder(indexes, length);
        nanos = inOrder(nanos, length);
        first = 0;
    }

    private long[] inOrder(long[] ring, int length) {
        long[] copy = new long[length];
        for (int i = 0; i < size; i++) {
            copy[i] = ring[(first + i) % ring.length];
        }
        return copy;
    }

    /** Forgets the batches in flight after a change of leadership, since they may never commit. */
    void clear() {
        size = 0;
    }
}
