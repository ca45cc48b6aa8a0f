package dev.pando.runtime.snapshot;

import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Connection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps the entries that backups in progress still need from being compacted. A backup loses that protection only if
 * disk space runs out, or if the backup has stalled and the log has outgrown {@code catchUpLogBytes}. Runs on the node's
 * event loop.
 */
public final class BackupRetention {
    private static final long STALL_MINUTES = 10;

    private final NodeContext node;
    private final LongSupplier logBytes;
    private final long maxLogBytes;
    private final Map<Connection, Hold> holds = new LinkedHashMap<>();

    /** The index at which a hold stopped the latest compaction; {@code Long.MAX_VALUE} if none did. */
    private long limitedAt = Long.MAX_VALUE;

    /** @param index the last index that may be compacted */
    private record Hold(long index, long renewedNanos) {}

    BackupRetention(NodeContext node, LongSupplier logBytes) {
        this.node = node;
        this.logBytes = logBytes;
        this.maxLogBytes = node.config().options().catchUpLogBytes();
    }

    /** Keeps the entries after the index for a client, and records that its backup is making progress. */
    void hold(Connection client, long index) {
        holds.put(client, new Hold(index, node.loop().nanoTime()));
    }

    void release(Connection client) {
        holds.remove(client);
    }

    /** Returns how far a compaction up to this index may go now. */
    long limit(long upTo) {
        long lowest = lowestHold();
        limitedAt = lowest < upTo ? lowest : Long.MAX_VALUE;
        return Math.min(lowest, upTo);
    }

    /** Returns whether a hold limited the latest compaction. */
    boolean isLimiting() {
        return limitedAt != Long.MAX_VALUE;
    }

    /** Ends the holds that must give way. Returns whether a compaction that was limited can now go further. */
    boolean tick(boolean isDiskFull) {
        if (!holds.isEmpty() && limitedAt != Long.MAX_VALUE) {
            holds.entrySet().removeIf(hold -> mustEnd(hold.getKey(), hold.getValue(), isDiskFull));
        }
        return limitedAt != Long.MAX_VALUE && lowestHold() > limitedAt;
    }

    private boolean mustEnd(Connection client, Hold hold, boolean isDiskFull) {
        boolean isStalled = node.loop().nanoTime() - hold.renewedNanos() >= TimeUnit.MINUTES.toNanos(STALL_MINUTES);
        if (!isDiskFull && !(isStalled && logBytes.getAsLong() > maxLogBytes)) {
            return false;
        }
        node.log()
                .warn(
                        "The log is no longer kept for the backup of the client at {}, which may fail: {}.",
                        client.remoteAddress(),
                        isDiskFull
                                ? "this member's disk is full or nearly so"
                                : "the client has read nothing for " + STALL_MINUTES
                                        + " minutes, and the log has grown beyond " + maxLogBytes + " bytes");
        return true;
    }

    private long lowestHold() {
        long lowest = Long.MAX_VALUE;
        for (Hold hold : holds.values()) {
            lowest = Math.min(lowest, hold.index());
        }
        return lowest;
    }
}
