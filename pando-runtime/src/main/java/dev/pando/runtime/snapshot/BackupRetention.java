package dev.pando.runtime.snapshot;

import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Connection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the entries that the archive and backups in progress still need from being compacted. They lose that protection
 * only if disk space runs out, or if they have stalled and the log has outgrown {@code catchUpLogBytes}. Runs on the
 * node's event loop.
 */
public final class BackupRetention {
    private static final long STALL_MINUTES = 10;

    private final NodeContext node;
    private final LongSupplier logBytes;
    private final long maxLogBytes;
    private final Map<Connection, Hold> holds = new LinkedHashMap<>();

    /** Null if the member has no archive, or has stopped keeping the log for it. */
    private @Nullable Hold archive;

    /** The index of the archive's last hold that had to end. It begins again once the archive has moved on. */
    private long endedArchiveIndex = -1;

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

    /**
     * Keeps the entries after the index for the archive.
     *
     * @param renewedNanos when the archive was last up to date
     */
    public void holdForArchive(long index, long renewedNanos) {
        archive = index == endedArchiveIndex ? null : new Hold(index, renewedNanos);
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
            holds.entrySet()
                    .removeIf(hold -> mustEnd(
                            "the backup of " + hold.getKey().remoteAddress() + ", which may fail",
                            hold.getValue(),
                            isDiskFull));
        }
        if (archive != null && archive.index() <= limitedAt && limitedAt != Long.MAX_VALUE) {
            endIfNeeded(archive, isDiskFull);
        }
        return limitedAt != Long.MAX_VALUE && lowestHold() > limitedAt;
    }

    private void endIfNeeded(Hold ofArchive, boolean isDiskFull) {
        boolean mustEnd = mustEnd("the archive, which will have a gap", ofArchive, isDiskFull);
        if (mustEnd) {
            endedArchiveIndex = ofArchive.index();
            archive = null;
        }
    }

    /** Stops keeping a raw log for the archive once the log is larger than the disk's free space. */
    public void yieldDiskSpace(LongSupplier freeBytes) {
        if (archive != null && archive.index() == limitedAt) {
            endIfNeeded(archive, logBytes.getAsLong() > freeBytes.getAsLong());
        }
    }

    private boolean mustEnd(String holder, Hold hold, boolean isDiskFull) {
        boolean isStalled = node.loop().nanoTime() - hold.renewedNanos() >= TimeUnit.MINUTES.toNanos(STALL_MINUTES);
        if (!isDiskFull && !(isStalled && logBytes.getAsLong() > maxLogBytes)) {
            return false;
        }
        node.log()
                .warn(
                        "The log is no longer kept for {}: {}.",
                        holder,
                        isDiskFull
                                ? "this member's disk is full or nearly so"
                                : "it has stalled for " + STALL_MINUTES + " minutes, and the log has grown beyond "
                                        + maxLogBytes + " bytes");
        return true;
    }

    private long lowestHold() {
        long lowest = archive == null ? Long.MAX_VALUE : archive.index();
        for (Hold hold : holds.values()) {
            lowest = Math.min(lowest, hold.index());
        }
        return lowest;
    }
}
