package dev.pando.jdbc.internal.connection;

import dev.pando.CommandRejectedException;
import dev.pando.service.store.Attempt;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the clock, the random numbers and the limits for the statements of a {@link Draft}. If they must run again,
 * they get the same dates and the same random numbers. One thread uses it at a time.
 */
final class DraftAttempt implements Attempt {
    /** How long a statement may keep the member from applying earlier commits, whose callers wait. */
    private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final MemberDatabase database;
    private final DriverEnvironment environment;
    private final Duration timeout;

    /** Called often while a statement runs. Returns the error with which it must stop, or null. */
    private final Supplier<@Nullable SQLException> stopError;

    private final List<Long> generated = new ArrayList<>();

    /** The index in {@link #generated} of the next random number. */
    private int position;

    /** Whether the first draft has begun, which fixes {@link #dateMs} and {@link #protocolLevel}. */
    private boolean hasBegun;

    private long dateMs;
    private int protocolLevel;

    private long statementDateMs;
    private long startNanos;
    private boolean delaysCommits;

    /** Whether the statement was stopped for other commits, and must run again. */
    private boolean hasYielded;

    /** The error for the limit that the transaction has exceeded; null if there is none. */
    private @Nullable SQLException exceeded;

    DraftAttempt(MemberDatabase database, Duration timeout, Supplier<@Nullable SQLException> stopError) {
        this.database = database;
        this.environment = database.environment;
        this.timeout = timeout;
        this.stopError = stopError;
    }

    /** @param readDateMs what the statement's time functions return */
    void startStatement(long readDateMs) {
        statementDateMs = readDateMs;
        startNanos = environment.nowNanos();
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

    /** @param level the protocol level that the cluster has committed */
    void begin(int level) {
        if (!hasBegun) {
            hasBegun = true;
            dateMs = statementDateMs;
            protocolLevel = level;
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
    public long statementDateMs() {
        return statementDateMs;
    }

    @Override
    public int protocolLevel() {
        return protocolLevel;
    }

    @Override
    public RandomGenerator random() {
        return () -> {
            if (position == generated.size()) {
                generated.add(environment.randomLong());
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
        long runningNanos = environment.nowNanos() - startNanos;
        if (exceeded == null) {
            exceeded = findExceeded(changeBytes, runningNanos);
        }
        if (exceeded != null) {
            throw new CommandRejectedException(String.valueOf(exceeded.getMessage()));
        }
        if (runningNanos > MAX_DELAY_NANOS) {
            yieldToCommits();
        }
    }

    private @Nullable SQLException findExceeded(long changeBytes, long runningNanos) {
        if (changeBytes > database.maxChangeBytes) {
            return new SQLException(
                    "The transaction's statements and values exceed " + database.maxChangeBytes + " bytes, so it"
                            + " was rolled back. Commit more often, or raise max-entry-size on all members.",
                    "54000");
        }
        if (runningNanos > CallLimits.nanosOf(timeout)) {
            return Errors.statementTimeout(timeout.toMillis());
        }
        return stopError.get();
    }
}
