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
 * Limits the logs of a host, or the log of a single member, to a quarter of the space that they could use: their own
 * and the free space. Beyond that, the largest are compacted. Beyond half, compaction is <i>urgent</i>: it keeps no
 * entries for others, and the logs that await it accept no entries, because a full disk has no space for a snapshot.
 *
 * <p>Thread-safe. Checks read the free space, so they run on threads that may wait for the disk.
 */
public final class DiskBudget {
    private static final int LOG_SPACE_DIVISOR = 4;

    /** A compaction must free this fraction of the snapshot that it writes, and at least the size below. */
    private static final int MIN_GAIN_DIVISOR = 4;

    private static final long MIN_GAIN_BYTES = 64 << 10;

    /** The logs may write this fraction of the free space between two checks, and at most the size below. */
    private static final int CHECK_DIVISOR = 64;

    private static final long CHECK_BYTES_PER_LOG = 1 << 20;

    /** More compactions at once would make the logs' writes queue behind their fsyncs. */
    private static final int MAX_RUNNING = 4;

    /** After this long, a compaction no longer counts as running, so that hung groups do not block the others. */
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long MARGIN_BYTES = 16 << 20;

    /** With less free space, a log may be unable to create its next segment. A full disk needs twice as much to recover. */
    private static final long FULL_BYTES = 1 << 20;

    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Disk disk;
    private final Path directory;
    private final LongSupplier nanoTime;
    private final AtomicLong uncheckedBytes = new AtomicLong();
    private volatile long checkAfterBytes;
    private volatile boolean isFull;

    // Guarded by this.
    private final Set<Account> accounts = new LinkedHashSet<>();

    /** The size of all logs at the last check; -1 if it must be measured again. */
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
        logBytes = -1;
        return account;
    }

    /** Records a write to any log on the disk, and checks the space if that is due. */
    public void wrote(long bytes) {
        if (uncheckedBytes.addAndGet(bytes) > checkAfterBytes) {
            check();
        }
    }

    /** Starts the compactions that are needed. Also called periodically, because other files may fill the disk. */
    public void check() {
        boolean hasWritten = uncheckedBytes.getAndSet(0) > 0;
        long freeBytes = measureFreeSpace();
        synchronized (this) {
            checkAfterBytes = Math.min(
                    CHECK_BYTES_PER_LOG * Math.max(1, accounts.size()),
                    Math.max(MIN_GAIN_BYTES, freeBytes / CHECK_DIVISOR));
            if (hasWritten || logBytes < 0 || logBytes > limitBytes(freeBytes)) {
                logBytes = accounts.stream().mapToLong(Account::measure).sum();
                Set<Account> awaited = logBytes > limitBytes(freeBytes) ? compactLargest(freeBytes) : Set.of();
                boolean isUrgent = logBytes > freeBytes;
                accounts.forEach(account -> account.isPaused = isUrgent && awaited.contains(account));
                logBytes = isUrgent ? -1 : logBytes;
            }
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

    /** Returns the logs that are being compacted, or wait for their turn. */
    private Set<Account> compactLargest(long freeBytes) {
        long nowNanos = nanoTime.getAsLong();
        boolean isUrgent = logBytes > freeBytes;
        long fairBytes = limitBytes(freeBytes) / accounts.size();
        long excessBytes = logBytes - limitBytes(freeBytes);
        long spareBytes = freeBytes;
        int running = 0;
        Set<Account> awaited = new HashSet<>();
        List<Account> due = new ArrayList<>();
        for (Account account : accounts) {
            if (account.isRunning) {
                awaited.add(account);
                if (nowNanos - account.startedNanos < SLOW_NANOS) {
                    running++;
                    excessBytes -= account.bytes;
                    spareBytes -= account.neededBytes();
                }
            } else if (account.bytes >= fairBytes
                    && account.isWorthCompacting(isUrgent, nowNanos)
                    && account.neededBytes() <= freeBytes) {
                due.add(account);
            }
        }
        due.sort(Comparator.comparingLong(account -> -account.bytes));
        for (Account account : due) {
            if (running < MAX_RUNNING && excessBytes > 0 && account.neededBytes() <= spareBytes) {
                running++;
                excessBytes -= account.bytes;
                spareBytes -= account.neededBytes();
                account.start(isUrgent, nowNanos);
            }
        }
        awaited.addAll(due);
        return awaited;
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

        private long measure() {
            bytes = log.reclaimableBytes();
            keptBytes = bytes < keptBytes ? 0 : keptBytes;
            return bytes;
        }

        /** Estimates the space for the next snapshot and segment. */
        private long neededBytes() {
            return log.snapshotBytes() + MIN_GAIN_BYTES;
        }

        private boolean isWorthCompacting(boolean isUrgent, long nowNanos) {
            boolean retries = isUrgent && (!wasUrgent || nowNanos - startedNanos >= RETRY_NANOS);
            long gainBytes = retries ? bytes : bytes - keptBytes;
            return gainBytes >= MIN_GAIN_BYTES
                    && gainBytes >= Math.max(log.snapshotBytes(), keptBytes) / MIN_GAIN_DIVISOR
                    && log.canCompact();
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
                logBytes = -1;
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
