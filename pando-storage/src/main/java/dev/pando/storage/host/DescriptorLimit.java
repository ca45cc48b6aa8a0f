package dev.pando.storage.host;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the descriptors of a {@link ReplicaDisk}'s files, and evicts the least recently used files when there are too
 * many. Files that are in use are never evicted, so the limit can be exceeded briefly. Thread-safe. Its monitor is
 * taken after a file's, and is never held during I/O.
 */
final class DescriptorLimit {
    /**
     * Evicting a file with unsynced writes costs an fsync, so such a file outlasts a clean one by this many times the
     * limit, counted in opened files.
     */
    private static final int UNSYNCED_GRACE = 4;

    private final int limit;

    /** The descriptors of each file that has any, in the order of opening. Guarded by this. */
    private final Map<ReplicaFile, Held> descriptors = new LinkedHashMap<>();

    private volatile int total;

    /** Advances whenever a file is opened, so that using an open file writes to no shared memory. */
    private volatile long clock;

    /** @param since the {@link #clock} when the file was opened */
    private record Held(int count, long since) {}

    DescriptorLimit(int limit) {
        this.limit = limit;
    }

    long now() {
        return clock;
    }

    /** Records how many descriptors a file holds. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // written only under the monitor
    synchronized void set(ReplicaFile file, int count) {
        Held before = descriptors.get(file);
        total += count - (before == null ? 0 : before.count());
        if (count == 0) {
            descriptors.remove(file);
        } else if (before == null) {
            clock++;
            descriptors.put(file, new Held(count, clock));
        } else {
            descriptors.put(file, new Held(count, before.since()));
        }
    }

    /**
     * Evicts files until the limit is met or none can be evicted. The caller must hold no file's monitor.
     *
     * @param maySync whether to evict files with unsynced writes too
     */
    void enforce(boolean maySync) {
        while (total > limit) {
            ReplicaFile victim = takeVictim(maySync);
            if (victim == null) {
                return;
            }
            victim.evict(maySync);
        }
    }

    /** Stops counting the returned file, so that no other thread chooses it or evicts another in its place. */
    private synchronized @Nullable ReplicaFile takeVictim(boolean maySync) {
        if (total <= limit) {
            return null;
        }
        ReplicaFile victim = null;
        long oldest = Long.MAX_VALUE;
        for (Map.Entry<ReplicaFile, Held> entry : descriptors.entrySet()) {
            if (entry.getValue().since() >= oldest) {
                break; // the remaining files were opened after the victim was last used
            }
            ReplicaFile file = entry.getKey();
            boolean isUnsynced = file.hasUnsyncedWrites();
            long usedAt = file.lastUsed() + (isUnsynced ? (long) UNSYNCED_GRACE * limit : 0);
            if (usedAt < oldest && !file.isInUse() && (maySync || !isUnsynced)) {
                victim = file;
                oldest = usedAt;
            }
        }
        if (victim != null) {
            set(victim, 0);
        }
        return victim;
    }
}
