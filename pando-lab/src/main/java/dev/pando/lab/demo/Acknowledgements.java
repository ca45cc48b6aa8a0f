package dev.pando.lab.demo;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.lab.process.GapTracker;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts and times the demo's acknowledged appends. Each {@link Sender} (an appending client) reports here, and the
 * demo's main thread waits for progress. Thread-safe. Callers supply times from {@link System#nanoTime}.
 */
final class Acknowledgements {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final LongConsumer progress;

    private final GapTracker gaps = new GapTracker();
    private long count;
    private long lastIndex;
    private @Nullable Throwable failure;
    /** True once {@link #mark} has asked to watch for the acknowledgement of an append submitted after that time. */
    private boolean marked;

    private long markNs;
    private boolean isAcknowledgedSinceMark;
    private long firstSinceMarkNs;

    /** @param progress receives the total count after each acknowledgement */
    Acknowledgements(LongConsumer progress) {
        this.progress = progress;
    }

    /** Records that an append is about to be sent. An acknowledgement or a sender failure is now expected. */
    void submitted(long nowNs) {
        lock.lock();
        try {
            gaps.submitted(nowNs);
        } finally {
            lock.unlock();
        }
    }

    void acknowledged(long index, long submittedNs, long nowNs) {
        lock.lock();
        try {
            count++;
            gaps.acknowledged(nowNs);
            lastIndex = Math.max(lastIndex, index);
            progress.accept(count);
            if (marked && !isAcknowledgedSinceMark && submittedNs - markNs >= 0) {
                isAcknowledgedSinceMark = true;
                firstSinceMarkNs = nowNs;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Records that a sender cannot continue. Waiting threads fail with this reason. */
    void failed(Throwable reason) {
        lock.lock();
        try {
            if (failure == null) {
                failure = reason;
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    long count() {
        lock.lock();
        try {
            return count;
        } finally {
            lock.unlock();
        }
    }

    /** The highest acknowledged log index, or 0 before the first acknowledgement. */
    long lastIndex() {
        lock.lock();
        try {
            return lastIndex;
        } finally {
            lock.unlock();
        }
    }

    /** The longest time during which appends were pending and none was acknowledged. */
    Duration longestGap() {
        lock.lock();
        try {
            return gaps.longest();
        } finally {
            lock.unlock();
        }
    }

    /** Starts watching for the first acknowledgement of an append submitted at or after this time. */
    void mark(long nowNs) {
        lock.lock();
        try {
            marked = true;
            markNs = nowNs;
            isAcknowledgedSinceMark = false;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for the acknowledgement that {@link #mark} watches for, and returns its time.
     *
     * @throws CommandException on timeout, or if a sender failed
     */
    long awaitFirstSinceMark(Duration limit) throws InterruptedException {
        lock.lock();
        try {
            long leftNs = limit.toNanos();
            while (!isAcknowledgedSinceMark) {
                check();
                if (leftNs <= 0) {
                    throw stalled(limit);
                }
                leftNs = changed.awaitNanos(leftNs);
            }
            return firstSinceMarkNs;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until {@code target} appends are acknowledged.
     *
     * @param stall the maximum time between two acknowledgements
     * @throws CommandException if that time is exceeded, or a sender failed
     */
    void awaitCount(long target, Duration stall) throws InterruptedException {
        lock.lock();
        try {
            while (count < target) {
                check();
                long before = count;
                if (!changed.await(stall.toMillis(), TimeUnit.MILLISECONDS) && count == before) {
                    throw stalled(stall);
                }
            }
            check();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for a condition, which is rechecked after each acknowledgement.
     *
     * @param what describes the condition; completes "waiting until ..." in the error message
     * @throws CommandException on timeout, or if a sender failed
     */
    void awaitUntil(String what, BooleanSupplier holds, Duration limit) throws InterruptedException {
        lock.lock();
        try {
            long leftNs = limit.toNanos();
            while (!holds.getAsBoolean()) {
                check();
                if (leftNs <= 0) {
                    throw new CommandException(
                            "timed out after %d s waiting until %s".formatted(limit.toSeconds(), what));
                }
                leftNs = changed.awaitNanos(leftNs);
            }
        } finally {
            lock.unlock();
        }
    }

    private void check() {
        if (failure != null) {
            ErrorReport reason = ErrorReport.of(failure);
            throw new CommandException(reason.exitCode(), "a sender failed: " + reason.message(), failure);
        }
    }

    private CommandException stalled(Duration limit) {
        return new CommandException(
                "no append was acknowledged for %d s (%,d acknowledged so far)".formatted(limit.toSeconds(), count));
    }
}
