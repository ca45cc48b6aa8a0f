package dev.pando.jdbc.internal.connection;

import dev.pando.CommandRejectedException;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.jdbc.internal.store.DriverStore;
import dev.pando.service.store.Attempt;
import dev.pando.sqlite.internal.changes.Inputs;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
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

    private static final long BYTES_PER_SPACE_CHECK = 1 << 20;

    /** A draft has its changes on disk twice. Staging them needs three further copies. */
    private static final int FURTHER_COPIES = 3;

    private final MemberDatabase database;
    private final DriverEnvironment environment;
    private final Duration timeout;

    /** Called often while a statement runs. Returns the error with which it must stop, or null. */
    private final Supplier<@Nullable SQLException> stopError;

    /** The seed of all random numbers. Empty until one is needed. */
    private final List<Long> seed = new ArrayList<>();

    /** The random bytes of the current draft; null until one is needed. */
    private @Nullable Inputs randomBytes;

    /** The store of the current draft; null before the first. */
    private @Nullable DriverStore store;

    /** The size of the changes at which the free disk space is measured again. */
    private long nextSpaceCheckBytes = BYTES_PER_SPACE_CHECK;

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
        if (delaysCommits || (store != null && store.writer.isWanted())) {
            hasYielded = true;
            throw new CommandRejectedException("The statement must wait for other commits.");
        }
    }

    void begin(DriverStore current) {
        if (!hasBegun) {
            hasBegun = true;
            dateMs = statementDateMs;
            protocolLevel = current.protocolLevel();
        }
        store = current;
        randomBytes = null;
    }

    boolean mayStage() {
        return protocolLevel >= FeatureLevel.STAGED_COMMITS;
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
            if (randomBytes == null) {
                randomBytes = new Inputs(this::seed);
            }
            return ByteBuffer.wrap(randomBytes.randomBytes(Long.BYTES)).getLong();
        };
    }

    private RandomGenerator seed() {
        if (seed.isEmpty()) {
            seed.add(environment.randomLong());
            seed.add(environment.randomLong());
        }
        Iterator<Long> numbers = seed.iterator();
        return numbers::next;
    }

    @Override
    public void keepAlive() {
        database.heartbeat.noteProgress();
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
        if (changeBytes > database.maxChangeBytes && !mayStage()) {
            return new SQLException(
                    "The transaction's statements and values exceed " + database.maxChangeBytes + " bytes, so it was"
                            + " rolled back. That limit ends at protocol level " + FeatureLevel.STAGED_COMMITS
                            + ": upgrade all members, and remove max-protocol-level.",
                    "54000");
        }
        if (changeBytes >= nextSpaceCheckBytes) {
            nextSpaceCheckBytes = changeBytes + BYTES_PER_SPACE_CHECK;
            if (Objects.requireNonNull(store).freeBytes() / FURTHER_COPIES < changeBytes) {
                return new SQLException(
                        "The disk is too full for a transaction of " + changeBytes + " bytes, so it was rolled back. It"
                                + " needs five times that space.",
                        "53100");
            }
        }
        if (runningNanos > CallLimits.nanosOf(timeout)) {
            return Errors.statementTimeout(timeout.toMillis());
        }
        return stopError.get();
    }
}
