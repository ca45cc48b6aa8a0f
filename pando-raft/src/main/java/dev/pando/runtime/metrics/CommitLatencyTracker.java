package dev.pando.runtime.metrics;

import dev.pando.internal.EventLoop;

/**
 * How long entries take from when they come into this leader's log until they are committed. Of entries that come together one
 * time is kept, and of a great many batches under way only some. Owned by the node's loop.
 */
public final class CommitLatencyTracker {
    private static final int MOST = 1_024;

    private final EventLoop node;
    private final LatencyHistogram latencies;
    private final EventRecorder recorder;

    /** The last entry of each batch under way, in a ring. */
    private final long[] indexes = new long[MOST];

    /** When it came. */
    private final long[] nanos = new long[MOST];

    private int first;
    private int size;

    /** The last entry whose time was recorded, or that came before those under way. */
    private long reached;

    CommitLatencyTracker(EventLoop node, LatencyHistogram latencies, EventRecorder recorder) {
        this.node = node;
        this.latencies = latencies;
        this.recorder = recorder;
    }

    /** Entries up to {@code lastIndex} have come into the log, from {@code firstIndex} on. */
    public void appended(long firstIndex, long lastIndex) {
        if (size == MOST) {
            return; // they are counted with those that come next
        }
        if (size == 0) {
            reached = firstIndex - 1;
        }
        int place = (first + size++) % MOST;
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
            latencies.record(now - nanos[first], entries, now);
            recorder.committed(indexes[first], entries, now - nanos[first]);
            reached = indexes[first];
            first = (first + 1) % MOST;
            size--;
        }
    }

    /** This member does not lead any more, or only just: what was under way may never be committed. */
    void clear() {
        size = 0;
    }
}
