package dev.pando.jdbc.internal.connection;

import dev.pando.CommandRejectedException;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.service.store.Attempt;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The clock, the random numbers and the limits of a {@link Draft}. A draft that is built again gets the same date and
 * the same random numbers. One thread uses it at a time.
 */
final class DraftAttempt implements Attempt {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** How long a statement may keep the member from applying earlier commits, whose callers wait. */
    private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final int maxChangeBytes;
    private final Duration timeout;

    /** Called often while a statement runs. */
    private final BooleanSupplier shouldStop;

    private final List<Long> generated = new ArrayList<>();

    /** 0 until the first draft begins. */
    private long dateMs;

    private int position;
    private long startNanos;
    private boolean delaysCommits;

    /** Whether the statement was stopped for other commits, and must run again. */
    private boolean hasYielded;

    /** The error for the limit that the transaction has exceeded; null if there is none. */
    private @Nullable SQLException exceeded;

    DraftAttempt(int maxChangeBytes, Duration timeout, BooleanSupplier shouldStop) {
        this.maxChangeBytes = maxChangeBytes;
        this.timeout = timeout;
        this.shouldStop = shouldStop;
    }

    void startStatement() {
        startNanos = System.nanoTime();
        exceeded = null;
        hasYielded = false;
    }

    void setDelaysCommits(boolean delays) {
        delaysCommits = delays;
    }

    boolean hasYielded() {
        return hasYielded;
    }

    /** Stops the transaction's draft, if other commits may be waiting for the connection. */
    void yieldToCommits() {
        if (delaysCommits) {
            hasYielded = true;
            throw new CommandRejectedException("The statement must wait for other commits.");
        }
    }

    void begin() {
        if (dateMs == 0) {
            dateMs = System.currentTimeMillis();
        }
        position = 0;
    }

    @Nullable SQLException exceeded() {
        return exceeded;
    }

    @Override
    public long dateMs() {
        return dateMs;
    }

    @Override
    public int protocolLevel() {
        return FeatureLevel.CHECKED_EFFECTS;
    }

    @Override
    public RandomGenerator random() {
        return () -> {
            if (position == generated.size()) {
                generated.add(RANDOM.nextLong());
            }
            position++;
            return generated.get(position - 1);
        };
    }

    @Override
    public boolean isCancelled() {
        return exceeded != null || hasYielded;
    }

    @Override
    public void checkLimits(long changeBytes) {
        if (exceeded == null) {
            exceeded = findExceeded(changeBytes);
        }
        if (exceeded != null) {
            throw new CommandRejectedException(String.valueOf(exceeded.getMessage()));
        }
        if (System.nanoTime() - startNanos > MAX_DELAY_NANOS) {
            yieldToCommits();
        }
    }

    private @Nullable SQLException findExceeded(long changeBytes) {
        if (changeBytes > maxChangeBytes) {
            return new SQLException(
                    "The transaction's statements and values exceed " + maxChangeBytes + " bytes, so it"
                            + " was rolled back. Commit more often, or raise max-entry-size on all members.",
                    "54000");
        }
        if (System.nanoTime() - startNanos > timeout.toNanos()) {
            return new SQLTimeoutException(
                    "The statement has run for more than " + timeout.toMillis() + " ms, so its"
                            + " transaction was rolled back. Work in smaller steps, or raise statement-timeout.",
                    "57014");
        }
        boolean stops = shouldStop.getAsBoolean();
        return stops
                ? new SQLException("The statement was cancelled, and its transaction was rolled back.", "57014")
                : null;
    }
}
