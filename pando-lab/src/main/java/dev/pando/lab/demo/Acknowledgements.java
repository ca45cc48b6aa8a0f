package dev.pando.lab.demo;

import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ErrorReport;
import dev.pando.lab.process.GapTracker;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts and times the demo's acknowledged appends. Each {@link Sender} (an appending client) reports here, and the
 * demo's main thread waits for progress. Thread-safe. Callers supply times from {@link System#nanoTime}.
 */
final class Acknowledgements {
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
    synchronized void submitted(long nowNs) {
        gaps.submitted(nowNs);
    }

    synchronized void acknowledged(long index, long submittedNs, long nowNs) {
        count++;
        gaps.acknowledged(nowNs);
        lastIndex = Math.max(lastIndex, index);
        progress.accept(count);
        boolean isSubmittedSinceMark = marked && submittedNs - markNs >= 0;
        if (isSubmittedSinceMark && !isAcknowledgedSinceMark) {
            isAcknowledgedSinceMark = true;
            firstSinceMarkNs = nowNs;
        }
        notifyAll();
    }

    /** Records that a sender cannot continue. Waiting threads fail with this reason. */
    synchronized void failed(Throwable reason) {
        if (failure == null) {
            failure = reason;
        }
        notifyAll();
    }

    synchronized long count() {
        return count;
    }

    /** The highest acknowledged log index, or 0 before the first acknowledgement. */
    synchronized long lastIndex() {
        return lastIndex;
    }

    /** The longest time during which appends were pending and none was acknowledged. */
    synchronized Duration longestGap() {
        return gaps.longest();
    }

    /** Starts watching for the first acknowledgement of an append submitted at or after this time. */
    synchronized void mark(long nowNs) {
        marked = true;
        markNs = nowNs;
        isAcknowledgedSinceMark = false;
    }

    /**
     * Waits for the acknowledgement that {@link #mark} watches for, and returns its time.
     *
     * @throws CommandException on timeout, or if a sender failed
     */
    synchronized long awaitFirstSinceMark(Duration limit) throws InterruptedException {
        boolean isInTime = await(() -> isAcknowledgedSinceMark, limit);
        if (!isInTime) {
            throw stalled(limit);
        }
        return firstSinceMarkNs;
    }

    /**
     * Waits until {@code target} appends are acknowledged.
     *
     * @param stall the maximum time between two acknowledgements
     * @throws CommandException if that time is exceeded, or a sender failed
     */
    synchronized void awaitCount(long target, Duration stall) throws InterruptedException {
        while (count < target) {
            long before = count;
            boolean isInTime = await(() -> count > before, stall);
            if (!isInTime) {
                throw stalled(stall);
            }
        }
        throwIfSenderFailed();
    }

    /**
     * Waits for a condition, which is rechecked after each acknowledgement.
     *
     * @param what describes the condition; completes "waiting until ..." in the error message
     * @throws CommandException on timeout, or if a sender failed
     */
    synchronized void awaitUntil(String what, BooleanSupplier holds, Duration limit) throws InterruptedException {
        boolean isInTime = await(holds, limit);
        if (!isInTime) {
            throw new CommandException(
                    String.format(Locale.ROOT, "timed out after %d s waiting until %s", limit.toSeconds(), what));
        }
    }

    /** Returns false on timeout. */
    private synchronized boolean await(BooleanSupplier holds, Duration limit) throws InterruptedException {
        long deadlineNs = System.nanoTime() + limit.toNanos();
        while (!holds.getAsBoolean()) {
            throwIfSenderFailed();
            long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
        }
        return true;
    }

    private void throwIfSenderFailed() {
        if (failure != null) {
            ErrorReport reason = ErrorReport.of(failure);
            throw new CommandException(reason.exitCode(), "a sender failed: " + reason.message(), failure);
        }
    }

    private CommandException stalled(Duration limit) {
        return new CommandException(String.format(
                Locale.ROOT,
                "no append was acknowledged for %d s (%,d acknowledged so far)",
                limit.toSeconds(),
                count));
    }
}
