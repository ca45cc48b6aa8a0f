package dev.pando.runtime.env;

import dev.pando.internal.limit.Permits;
import dev.pando.internal.limit.Permits.Permit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory and background work that the replicas of a host share. A member's own limits still apply to each replica.
 * Thread-safe.
 */
public final class HostBudgets {
    /** How many requests with entries from disk may be unacknowledged by one other host; each has at most 512 KiB. */
    public static final int MAX_CATCH_UP_REQUESTS = 32;

    /** How many snapshots the host fetches at once. */
    public static final int MAX_SNAPSHOT_FETCHES = 4;

    /** How many replicas take checkpoints at once. */
    public static final int MAX_CHECKPOINTS = 4;

    private static final String WHOLE_HOST = "";

    private final MemoryBudgets memory;
    private final Permits catchUps = new Permits(MAX_CATCH_UP_REQUESTS);
    private final Permits fetches = new Permits(MAX_SNAPSHOT_FETCHES);
    private final Permits scrubs = new Permits(1);
    private final Permits checkpoints = new Permits(MAX_CHECKPOINTS);

    /** When the snapshot chunks reserved so far will have been sent; null before the first. Guarded by this. */
    private @Nullable Long snapshotsSentNanos;

    public HostBudgets(MemoryBudgets memory) {
        this.memory = memory;
    }

    /** Returns the shares for one start of a replica. The caller closes them when the replica has stopped. */
    public ReplicaBudgets forReplica() {
        return memory.share(this);
    }

    /** Requests the permit to send entries from disk to a follower on the host with this address. */
    public Permit requestCatchUp(String address, Consumer<Permit> onGranted) {
        return catchUps.request(address, onGranted);
    }

    /** Returns the permit to fetch a snapshot, or null if too many are being fetched. */
    public @Nullable Permit tryStartFetch() {
        return fetches.tryAcquire(WHOLE_HOST);
    }

    public Permit requestCheckpoint(Consumer<Permit> onGranted) {
        return checkpoints.request(WHOLE_HOST, onGranted);
    }

    /** Requests the permit to scrub. One replica at a time has it, so the scrub rate is that of the host. */
    public Permit requestScrub(Consumer<Permit> onGranted) {
        return scrubs.request(WHOLE_HOST, onGranted);
    }

    /**
     * Reserves the time that a snapshot chunk takes at the configured rate, which makes that the rate of the host.
     *
     * @return how long the chunk must wait for those of other replicas
     */
    public synchronized long reserveSnapshotTime(long nowNanos, long durationNanos) {
        long waitNanos = snapshotsSentNanos == null ? 0 : Math.max(0, snapshotsSentNanos - nowNanos);
        snapshotsSentNanos = nowNanos + waitNanos + durationNanos;
        return waitNanos;
    }
}
