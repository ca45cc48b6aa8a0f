package dev.pando.runtime.env;

import dev.pando.storage.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Compacts logs before they fill their disk. A compaction first writes a snapshot, so it is no longer possible once the
 * disk is full. One budget covers all logs of a host, or the log of a single member. Each log has an {@link Account}.
 *
 * <p>The space that the logs could use is their own size plus the free space. There are two thresholds:
 *
 * <ul>
 *   <li>If the logs take more than a quarter of that space, the largest are compacted.
 *   <li>If they take more than half, compaction is <em>urgent</em>. It then keeps no entries for lagging members, and
 *       the logs that await it are <em>paused</em>: they accept no entries.
 * </ul>
 *
 * <p>Thread-safe. Checks read the free space, so they run on threads that may wait for the disk.
 *
 * <p>The free space is that of the whole file system, so these thresholds ignore file system quotas.
 */
public final class DiskBudget {
    private static final int LOG_SPACE_DIVISOR = 4;

    /** A compaction must free its snapshot's size divided by this, and at least {@link #MIN_GAIN_BYTES}. */
    private static final int MIN_GAIN_DIVISOR = 4;

    private static final long MIN_GAIN_BYTES = 64 << 10;

    /**
     * Between two checks, the logs may write the free space divided by this, and at most {@link #CHECK_BYTES_PER_LOG}
     * for each log.
     */
    private static final int CHECK_DIVISOR = 64;

    private static final long CHECK_BYTES_PER_LOG = 1 << 20;

    /** More compactions at once would make the logs' writes queue behind their fsyncs. */
    private static final int MAX_RUNNING = 4;

    /** After this long, a compaction no longer counts as running, so that hung groups do not block the others. */
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long MARGIN_BYTES = 16 << 20;

    /**
     * With less free space, the disk counts as full, because a log may be unable to create its next segment. It stops
     * counting as full at twice as much.
     */
    private static final long FULL_BYTES = 1 << 20;

    /** After this long, an urgent compaction tries again to free what the previous urgent one could not. */
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long UNMEASURED = -1;

    private final Disk disk;
    private final Path directory;
    private final LongSupplier nanoTime;
    private final AtomicLong uncheckedBytes = new AtomicLong();
    private volatile long checkAfterBytes;
    private volatile boolean isFull;

    // Guarded by this.
    private final Set<Account> accounts = new LinkedHashSet<>();

    /** The size of all logs at the last check, or {@link #UNMEASURED} if the next check must measure them. */
    private long logBytes;

    /** A log that a snapshot can replace. Any thread calls these methods, which must not block. */
    public interface Compactable {
        long reclaimableBytes();

        long snapshotBytes();

        boolean canCompact();

        /** Starts a compaction, which ends with {@link Account#finished}. */
        void compact(boolean isUrgent);
    }

    public DiskBudget(Disk disk, Path directory, LongSupplier nanoTime) {
        this.disk = disk;
        this.directory = directory;
        this.nanoTime = nanoTime;
    }

    public synchronized Account open(Compactable log) {
        Account account = new Account(log);
        accounts.add(account);
        logBytes = UNMEASURED;
        return account;
    }

    /** Records a write to any log on the disk, and checks the space if that is due. */
    public void wrote(long bytes) {
        long bytesSinceCheck = uncheckedBytes.addAndGet(bytes);
        if (bytesSinceCheck > checkAfterBytes) {
            check();
        }
    }

    /** Starts the compactions that are needed. Also called periodically, because other files may fill the disk. */
    public void check() {
        long writtenBytes = uncheckedBytes.getAndSet(0);
        long freeBytes = measureFreeSpace();
        synchronized (this) {
            checkAfterBytes = bytesBetweenChecks(freeBytes);
            boolean isSizeOutdated = writtenBytes > 0 || logBytes == UNMEASURED;
            if (isSizeOutdated || logBytes > limitBytes(freeBytes)) {
                measureLogs();
                enforceLimit(freeBytes);
            }
        }
    }

    private long bytesBetweenChecks(long freeBytes) {
        long shareOfFreeBytes = Math.max(MIN_GAIN_BYTES, freeBytes / CHECK_DIVISOR);
        long maxBytes = CHECK_BYTES_PER_LOG * Math.max(1, accounts.size());
        return Math.min(maxBytes, shareOfFreeBytes);
    }

    private void measureLogs() {
        long totalBytes = 0;
        for (Account account : accounts) {
            account.measure();
            totalBytes += account.bytes;
        }
        logBytes = totalBytes;
    }

    private void enforceLimit(long freeBytes) {
        Set<Account> awaited = Set.of();
        if (logBytes > limitBytes(freeBytes)) {
            awaited = compactLargest(freeBytes);
        }
        boolean isUrgent = logBytes > freeBytes;
        for (Account account : accounts) {
            account.isPaused = isUrgent && awaited.contains(account);
        }
        if (isUrgent) {
            logBytes = UNMEASURED; // a paused log writes nothing, but the next check must still be able to resume it
        }
    }

    /** Returns whether the disk was full when it was last measured, even if writes to preallocated files succeed. */
    public boolean isFull() {
        return isFull;
    }

    /** Returns the free bytes, and updates {@link #isFull}. */
    public long measureFreeSpace() {
        long requiredBytes = isFull ? 2 * FULL_BYTES : FULL_BYTES;
        long freeBytes = freeBytes();
        isFull = freeBytes < requiredBytes;
        return freeBytes;
    }

    /** Returns whether the disk lacks the space for the largest snapshot, with a margin for the logs. */
    public boolean needsSpace() {
        long freeBytes = freeBytes();
        synchronized (this) {
            long snapshotBytes =
                    accounts.stream().mapToLong(Account::neededBytes).max().orElse(0);
            return freeBytes < snapshotBytes + MARGIN_BYTES;
        }
    }

    private long freeBytes() {
        try {
            long bytes = disk.usableBytes(directory);
            return bytes < 0 ? Long.MAX_VALUE : bytes;
        } catch (IOException e) {
            return Long.MAX_VALUE; // a broken disk fails the next write
        }
    }

    private long limitBytes(long freeBytes) {
        return logBytes / LOG_SPACE_DIVISOR + freeBytes / LOG_SPACE_DIVISOR;
    }

    /** Starts compactions, largest log first. Returns the logs that are being compacted, or wait for their turn. */
    private Set<Account> compactLargest(long freeBytes) {
        long nowNanos = nanoTime.getAsLong();
        boolean isUrgent = logBytes > freeBytes;
        long equalShareBytes = limitBytes(freeBytes) / accounts.size();
        RunningCompactions running = new RunningCompactions(logBytes - limitBytes(freeBytes), freeBytes);
        Set<Account> awaited = new HashSet<>();
        List<Account> due = new ArrayList<>();
        for (Account account : accounts) {
            if (account.isRunning) {
                awaited.add(account);
                if (nowNanos - account.startedNanos < SLOW_NANOS) {
                    running.add(account);
                }
                continue;
            }
            boolean isWanted = account.bytes >= equalShareBytes && account.isWorthCompacting(isUrgent, nowNanos);
            if (isWanted && account.neededBytes() <= freeBytes) {
                due.add(account);
            }
        }

        due.sort(Comparator.comparingLong(account -> -account.bytes));
        for (Account account : due) {
            if (running.mayAdd(account)) {
                running.add(account);
                account.start(isUrgent, nowNanos);
            }
        }
        awaited.addAll(due);
        return awaited;
    }

    /** Adds up, during one check, what the running compactions will free and what they need meanwhile. */
    private static final class RunningCompactions {
        private int count;

        /** By how much the logs will still exceed their limit after these compactions. */
        private long excessBytes;

        /** The free space that the snapshots of these compactions leave. */
        private long spareBytes;

        RunningCompactions(long excessBytes, long spareBytes) {
            this.excessBytes = excessBytes;
            this.spareBytes = spareBytes;
        }

        boolean mayAdd(Account account) {
            return count < MAX_RUNNING && excessBytes > 0 && account.neededBytes() <= spareBytes;
        }

        void add(Account account) {
            count++;
            excessBytes -= account.bytes;
            spareBytes -= account.neededBytes();
        }
    }

    /** One log's part in the budget. Guarded by the budget. */
    public final class Account {
        private final Compactable log;
        private long bytes;

        /** What the last compaction failed to free. */
        private long keptBytes;

        private long startedNanos;
        private boolean wasUrgent;
        private boolean isRunning;
        private volatile boolean isPaused;

        private Account(Compactable log) {
            this.log = log;
        }

        private void measure() {
            bytes = log.reclaimableBytes();
            if (bytes < keptBytes) {
                keptBytes = 0; // the log has shrunk since, so the old value says nothing about it
            }
        }

        /** Estimates the space for the next snapshot and segment. */
        private long neededBytes() {
            return log.snapshotBytes() + MIN_GAIN_BYTES;
        }

        /**
         * Returns whether a compaction would free enough. What the last one failed to free counts as a gain only for an
         * urgent retry, so that a futile compaction does not repeat at once.
         */
        private boolean isWorthCompacting(boolean isUrgent, long nowNanos) {
            boolean wasRecentlyUrgent = wasUrgent && nowNanos - startedNanos < RETRY_NANOS;
            boolean retriesKeptBytes = isUrgent && !wasRecentlyUrgent;
            long gainBytes = retriesKeptBytes ? bytes : bytes - keptBytes;
            if (gainBytes < MIN_GAIN_BYTES) {
                return false;
            }
            long requiredGainBytes = Math.max(log.snapshotBytes(), keptBytes) / MIN_GAIN_DIVISOR;
            return gainBytes >= requiredGainBytes && log.canCompact();
        }

        private void start(boolean isUrgent, long nowNanos) {
            isRunning = true;
            wasUrgent = isUrgent;
            startedNanos = nowNanos;
            log.compact(isUrgent);
        }

        /** Returns whether the log must accept no entries until it has been compacted. */
        public boolean isPaused() {
            return isPaused;
        }

        /** @param isComplete whether all entries from before the compaction were deleted */
        public void finished(boolean isComplete) {
            synchronized (DiskBudget.this) {
                isRunning = false;
                keptBytes = isComplete ? 0 : log.reclaimableBytes();
                logBytes = UNMEASURED;
            }
            check();
        }

        public void close() {
            synchronized (DiskBudget.this) {
                accounts.remove(this);
            }
        }
    }
}
