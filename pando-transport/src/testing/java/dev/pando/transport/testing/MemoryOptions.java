package dev.pando.transport.testing;

/**
 * Settings of a {@link MemoryNetwork}.
 *
 * @param minDelayNanos the minimum packet delay
 * @param maxDelayNanos the maximum packet delay
 * @param connectTimeoutNanos how long a connection attempt waits for a response
 * @param peerTimeoutNanos how long a side may receive nothing before it closes the connection
 * @param maxEntryBytes limits the frame size, as in production
 * @param sendQueueBytes the most bytes in flight in one direction of a connection
 */
public record MemoryOptions(
        long minDelayNanos,
        long maxDelayNanos,
        long connectTimeoutNanos,
        long peerTimeoutNanos,
        int maxEntryBytes,
        long sendQueueBytes) {

    /** Returns the production defaults, with delays of 0.1 to 1 ms. */
    public static MemoryOptions defaults() {
        return new MemoryOptions(100_000, 1_000_000, 3_000_000_000L, 10_000_000_000L, 1 << 20, 64L << 20);
    }

    public MemoryOptions withDelays(long minNanos, long maxNanos) {
        return new MemoryOptions(
                minNanos, maxNanos, connectTimeoutNanos, peerTimeoutNanos, maxEntryBytes, sendQueueBytes);
    }

    public MemoryOptions withMaxEntryBytes(int bytes) {
        return new MemoryOptions(
                minDelayNanos, maxDelayNanos, connectTimeoutNanos, peerTimeoutNanos, bytes, sendQueueBytes);
    }

    public MemoryOptions withSendQueueBytes(long bytes) {
        return new MemoryOptions(
                minDelayNanos, maxDelayNanos, connectTimeoutNanos, peerTimeoutNanos, maxEntryBytes, bytes);
    }
}
