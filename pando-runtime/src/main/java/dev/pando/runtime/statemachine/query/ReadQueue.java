package dev.pando.runtime.statemachine.query;

import dev.pando.internal.limit.LeavingCallers;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads that wait for their turn, in arrival order unless {@link LeavingCallers} demands another. Not thread-safe. */
final class ReadQueue<T> {

    private final LeavingCallers leaving;
    private final TreeMap<Arrival, T> reads = new TreeMap<>(Comparator.comparingLong(Arrival::number));

    /**
     * When a read arrived. A read keeps this as it moves between queues.
     *
     * @param number unique, and higher for a later read
     */
    record Arrival(long number, long nanos) {}

    ReadQueue(LeavingCallers leaving) {
        this.leaving = leaving;
    }

    void add(Arrival arrival, T read) {
        reads.put(arrival, read);
    }

    /** Returns whether the read was still queued. */
    boolean remove(Arrival arrival) {
        return reads.remove(arrival) != null;
    }

    @Nullable T poll(long nowNanos) {
        if (reads.isEmpty()) {
            return null;
        }
        boolean isNewestFirst = leaving.areLeaving(nowNanos)
                && !leaving.areOutwaitedBy(nowNanos - reads.firstKey().nanos());
        Map.Entry<Arrival, T> next = isNewestFirst ? reads.pollLastEntry() : reads.pollFirstEntry();
        return next.getValue();
    }

    int size() {
        return reads.size();
    }

    boolean isEmpty() {
        return reads.isEmpty();
    }
}
