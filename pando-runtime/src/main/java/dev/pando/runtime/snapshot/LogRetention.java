package dev.pando.runtime.snapshot;

import dev.pando.core.entry.EntryKind;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.entry.Proposal;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.Timeouts;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.storage.store.LogStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the oldest entries of a raw log by size and by age, through a snapshot without events. That snapshot keeps the
 * client sessions and the configuration, and {@link LogCompactor} keeps what followers and backups need.
 *
 * <p>Age is measured in replicated time, which entries carry, so it needs no clock and no state of its own. Runs on the
 * node's event loop; the log is searched on the snapshot loop.
 */
public final class LogRetention {
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_CHECK_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_CLOCK_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The intervals of age checks and of clock entries are the retained age divided by this, within their limits. */
    private static final int INTERVALS_PER_AGE = 25;

    /** A segment is sealed once its first entry has reached the retained age divided by this. */
    private static final int SEGMENTS_PER_AGE = 4;

    private final NodeContext node;
    private final NodeResources resources;
    private final EventLoop searches;
    private final LogStore store;
    private final LogCompactor compactor;
    private final CorruptionListener corruption;

    /** The limits; 0 for none. */
    private final long retainBytes;

    private final long retainMs;
    private final long checkIntervalNanos;
    private final long clockIntervalNanos;

    /** The index of the last raw entry applied since the start, or 0. */
    private long lastRawIndex;

    /** Whether a command was applied, which shows that this member lacks the cluster's state machines. */
    private boolean hasCommands;

    /** The highest index that is applied and durable, as of the last tick. */
    private long lastIndex;

    /** When {@link #lastIndex} last changed. Its entry is at least that old. */
    private long lastIndexNanos;

    /** The index up to which the last attempt wanted to delete. */
    private long wantedIndex;

    private long checkedIndex;
    private long checkedNanos;
    private long clockEntryNanos;
    private long retryAtNanos;
    private boolean isChecking;

    /** Whether the last attempt failed, which is logged only once. */
    private boolean isFailing;

    public LogRetention(
            NodeContext node, NodeResources resources, LogCompactor compactor, CorruptionListener corruption) {
        this.node = node;
        this.resources = resources;
        this.searches = resources.loops().snapshots;
        this.store = resources.store();
        this.compactor = compactor;
        this.corruption = corruption;
        Duration age = node.config().options().retainAge();
        retainBytes = node.config().options().retainBytes();
        retainMs = age == null ? 0 : Timeouts.toMillis(age);
        long intervalNanos = Math.max(MIN_INTERVAL_NANOS, TimeUnit.MILLISECONDS.toNanos(retainMs / INTERVALS_PER_AGE));
        checkIntervalNanos = Math.min(intervalNanos, MAX_CHECK_INTERVAL_NANOS);
        clockIntervalNanos = Math.min(intervalNanos, MAX_CLOCK_INTERVAL_NANOS);
        lastIndexNanos = node.loop().nanoTime();
        checkedNanos = lastIndexNanos - checkIntervalNanos;
        clockEntryNanos = lastIndexNanos;
        retryAtNanos = lastIndexNanos;
    }

    /** Records the first entry of an applied run, and the run's length. */
    public void applied(LogEntry first, int count) {
        if (first.machine() != 0) {
            hasCommands = true;
        } else if (first.kind() == EntryKind.DATA) {
            lastRawIndex = first.index() + count - 1;
        }
    }

    /** Returns whether the cluster uses its log without state machines, whatever this member has registered. */
    boolean isRaw() {
        return node.configuration().machines().isEmpty()
                && (!hasCommands || node.config().options().acceptsMixedLog());
    }

    public void tick() {
        if ((retainBytes == 0 && retainMs == 0) || node.config().isWitness()) {
            return;
        }
        long nowNanos = node.loop().nanoTime();
        long index = Math.min(node.appliedIndex(), node.core().durableIndex());
        if (index != lastIndex) {
            lastIndex = index;
            lastIndexNanos = nowNanos;
        }
        // A snapshot of an unused log would rule out state machines.
        boolean isUnused = lastRawIndex == 0 && resources.snapshotIndex() == 0;
        if (isUnused || !isRaw()) {
            return;
        }
        // While nothing can be deleted, clock entries and new preallocated segments would only fill the disk.
        boolean isBlocked = store.baseIndex() < wantedIndex && (isFailing || compactor.isHeldBack());
        if (!isBlocked) {
            advanceClock(nowNanos);
        }
        if (isChecking || nowNanos - retryAtNanos < 0) {
            return;
        }
        boolean isDue = nowNanos - checkedNanos >= checkIntervalNanos;
        if (isDue || (retainBytes > 0 && index != checkedIndex && store.logBytes() > retainBytes)) {
            isChecking = true;
            checkedIndex = index;
            checkedNanos = isDue ? nowNanos : checkedNanos;
            long idleMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - lastIndexNanos);
            searches.execute(() -> search(index, idleMs, isDue && retainMs > 0, !isBlocked));
        }
    }

    /**
     * Returns when {@link #tick} must run next if the log does not change; {@code Long.MAX_VALUE} if nothing is left to
     * delete, or a check is running, whose end is a task on the node's event loop.
     */
    public long nanosUntilCheck() {
        long base = store.baseIndex();
        boolean mayExpire = retainMs > 0 && Math.max(lastRawIndex, resources.snapshotIndex()) > base;
        if (isChecking || !(mayExpire || base < wantedIndex) || !isRaw()) {
            return Long.MAX_VALUE;
        }
        long nowNanos = node.loop().nanoTime();
        return Math.max(retryAtNanos - nowNanos, checkedNanos + checkIntervalNanos - nowNanos);
    }

    /**
     * Proposes an empty entry to an idle log that has entries left to expire. Otherwise a restart or an election would
     * lose the time since the last entry.
     */
    private void advanceClock(long nowNanos) {
        if (retainMs > 0
                && node.isLeader()
                && nowNanos - lastIndexNanos >= clockIntervalNanos
                && nowNanos - clockEntryNanos >= clockIntervalNanos
                && lastRawIndex > resources.snapshotIndex()) {
            clockEntryNanos = nowNanos;
            node.propose(Proposal.noop());
        }
    }

    /**
     * Finds the entries to delete. Runs on the snapshot loop.
     *
     * @param last the highest index that may be deleted
     * @param idleMs a lower bound on the age of that entry
     * @param maySeal whether to start a new segment if the active one has aged
     */
    private void search(long last, long idleMs, boolean byAge, boolean maySeal) {
        try {
            long oversize = retainBytes == 0 ? 0 : store.compactableKeeping(retainBytes, last);
            LogEntry newest = byAge && last > store.baseIndex() ? entryAt(last) : null;
            long expired = newest == null ? 0 : lastIndexAt(newest.timeMs() + idleMs - retainMs, last);
            long aging = newest == null ? 0 : lastIndexAt(newest.timeMs() + idleMs - retainMs / SEGMENTS_PER_AGE, last);
            long upTo = Math.max(oversize, expired);
            if (maySeal && aging > 0) {
                compactor.seal(aging, () -> delete(upTo));
            } else {
                node.loop().execute(() -> delete(upTo));
            }
        } catch (IOException e) {
            corruption.found(e, () -> node.loop().execute(() -> isChecking = false));
        }
    }

    /** Returns the highest index up to {@code last} whose entry is no later than a time; 0 if none is stored. */
    private long lastIndexAt(long timeMs, long last) throws IOException {
        long found = 0;
        long low = store.baseIndex() + 1;
        long high = last;
        while (low <= high) {
            long middle = (low + high) >>> 1;
            LogEntry entry = entryAt(middle);
            if (entry == null) {
                return 0; // compacted meanwhile
            } else if (entry.timeMs() <= timeMs) {
                found = middle;
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return found;
    }

    private @Nullable LogEntry entryAt(long index) throws IOException {
        List<LogEntry> entries = store.read(index, index, 1);
        return entries.isEmpty() ? null : entries.get(0);
    }

    /** The snapshot ends where a segment does, so that new members and backups get every retained entry. */
    private void delete(long upTo) {
        long boundary = store.compactableUpTo(upTo);
        if (node.isStopped() || boundary <= store.baseIndex()) {
            isChecking = false;
            return;
        }
        wantedIndex = boundary;
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<?> unused =
                done.whenComplete((nothing, failure) -> node.loop().execute(() -> finished(failure)));
        if (boundary > resources.snapshotIndex()) {
            compactor.discard(boundary, done);
        } else {
            compactor.deleteCovered(done);
        }
    }

    private void finished(@Nullable Throwable failure) {
        isChecking = false;
        if (failure != null) {
            retryAtNanos = node.loop().nanoTime() + RETRY_DELAY_NANOS;
            if (!isFailing && !node.isStopped()) {
                node.log().warn("Retention cannot delete entries, and will retry: {}", Failures.messageOf(failure));
            }
        }
        isFailing = failure != null;
    }
}
