package dev.pando;

/**
 * The metrics of a state machine's store on one member. A store reports 0 for what it does not have.
 *
 * @param diskBytes the size of the data files
 * @param estimatedKeys the approximate number of keys
 * @param memtableBytes the memory of writes that are not flushed yet
 * @param cacheBytes the memory of the block cache, which stores may share
 * @param pendingCompactionBytes approximately how much data waits for compaction
 * @param level0Files the highest number of flushed files that wait for compaction in one column family
 * @param runningCompactions the number of compactions in flight
 * @param backgroundErrors the flushes and compactions that have failed since the store was opened
 * @param isStalled whether the store delays or stops writes
 * @apiNote Application API.
 */
public record StoreMetrics(
        long diskBytes,
        long estimatedKeys,
        long memtableBytes,
        long cacheBytes,
        long pendingCompactionBytes,
        long level0Files,
        long runningCompactions,
        long backgroundErrors,
        boolean isStalled) {}
