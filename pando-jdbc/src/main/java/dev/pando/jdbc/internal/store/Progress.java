package dev.pando.jdbc.internal.store;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Shows the member that long work on a staged commit advances, so that it does not count as stuck. Thread-safe. */
final class Progress {
    private static final long NO_ALLOWANCE = Long.MIN_VALUE;

    private final LongSupplier clockNanos;
    private final AtomicLong steps = new AtomicLong();

    private volatile long allowanceEndNanos = NO_ALLOWANCE;

    Progress(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    /** Returns a number that changes while the work advances. */
    long value() {
        long endNanos = allowanceEndNanos;
        return steps.get() + (endNanos == NO_ALLOWANCE ? 0 : Math.min(clockNanos.getAsLong(), endNanos));
    }

    void step() {
        steps.incrementAndGet();
    }

    /** Lets work that cannot report its steps count as advancing, for a limited time. */
    void allow(long nanos) {
        allowanceEndNanos = clockNanos.getAsLong() + nanos;
    }

    void endAllowance() {
        allowanceEndNanos = NO_ALLOWANCE;
    }
}
