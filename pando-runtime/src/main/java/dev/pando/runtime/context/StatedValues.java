package dev.pando.runtime.context;

import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;

/**
 * Tracks the highest value of an option that is in use in the cluster, from the handshakes of other members. A value is
 * in use while a connection that stated it is open, and for some time afterwards. Thread-safe.
 */
final class StatedValues {
    private final int own;
    private final LongSupplier clock;
    private final IntToLongFunction retentionNanos;

    /** The values above {@link #own}. Guarded by the monitor. */
    private final TreeMap<Integer, Usage> higher = new TreeMap<>();

    /** The connections that stated one value. */
    private static final class Usage {
        private int openConnections;

        /** When the value ceases to be in use, if no connection is open. */
        private long expiryNanos;
    }

    /**
     * @param own this member's value
     * @param clock returns monotonic nanoseconds
     * @param retentionNanos returns how long a value stays in use after its last connection has closed
     */
    StatedValues(int own, LongSupplier clock, IntToLongFunction retentionNanos) {
        this.own = own;
        this.clock = clock;
        this.retentionNanos = retentionNanos;
    }

    synchronized void opened(int stated) {
        if (stated > own) {
            Usage usage = higher.computeIfAbsent(stated, unused -> new Usage());
            usage.openConnections++;
        }
    }

    /** Records the end of a connection that was passed to {@link #opened}. */
    synchronized void closed(int stated) {
        Usage usage = higher.get(stated);
        if (usage != null) {
            usage.openConnections--;
            usage.expiryNanos = clock.getAsLong() + retentionNanos.applyAsLong(stated);
        }
    }

    synchronized int highest() {
        if (!higher.isEmpty()) {
            long nowNanos = clock.getAsLong();
            higher.values().removeIf(usage -> usage.openConnections == 0 && nowNanos - usage.expiryNanos > 0);
        }
        return higher.isEmpty() ? own : higher.lastKey();
    }
}
