package dev.pando.spring.boot;

import dev.pando.RaftException;
import dev.pando.recipes.LockAttempt;
import dev.pando.recipes.ReplicatedLock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ShedLock runs a scheduled task on only one instance of an application, by taking a lock first. This class provides
 * those locks from a {@link ReplicatedLock}.
 *
 * <p>A task's {@code lockAtMostFor} becomes the lease, which is not renewed. If the task ends before its
 * {@code lockAtLeastFor} has passed, unlocking only shortens the lease to the rest of that time.
 *
 * <p>Thread-safe. The methods block their caller, and ignore interrupts.
 */
final class ShedLockProvider implements ExtensibleLockProvider, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ShedLockProvider.class);
    private static final long TIMEOUT_SECONDS = 10;
    private static final Duration MIN_LEASE = Duration.ofMillis(1);

    private final ReplicatedLock locks;
    private final String owner;

    private volatile boolean isClosed;

    ShedLockProvider(ReplicatedLock locks, String owner) {
        this.locks = locks;
        this.owner = owner;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        if (isClosed) {
            return Optional.empty();
        }
        String name = configuration.getName();
        CompletableFuture<LockAttempt> request = locks.tryLockAsync(name, owner, lease(configuration));
        try {
            LockAttempt attempt = await(request, name);
            if (!attempt.acquired()) {
                return Optional.empty();
            }
            return Optional.of(new Held(configuration, attempt.holder().token()));
        } catch (RuntimeException e) {
            // The task will not run, so a late grant must not block the other instances.
            request.thenAccept(late -> {
                if (late.acquired()) {
                    locks.unlockAsync(name, late.holder().token());
                }
            });
            throw e;
        }
    }

    private static Duration lease(LockConfiguration configuration) {
        return Collections.max(List.of(MIN_LEASE, configuration.getLockAtMostFor()));
    }

    /** Returns a copy with a timeout. The request itself continues. */
    private static <T> CompletableFuture<T> timed(CompletableFuture<T> request) {
        return request.copy().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static <T> T await(CompletableFuture<T> request, String name) {
        try {
            return timed(request).join();
        } catch (CompletionException e) {
            String reason = e.getCause() instanceof RaftException cause
                    ? cause.getMessage()
                    : "The cluster did not respond within " + TIMEOUT_SECONDS
                            + " s. Check that a majority of the voters is reachable.";
            throw new LockException("The request for lock '" + name + "' failed. " + reason, e);
        }
    }

    /** Grants no more locks. Releasing those that are held would let their tasks run on two instances at once. */
    @Override
    public void close() {
        isClosed = true;
    }

    private final class Held extends AbstractSimpleLock {
        private final long token;

        Held(LockConfiguration configuration, long token) {
            super(configuration);
            this.token = token;
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            String name = extended.getName();
            if (isOverdue()) {
                doUnlock();
                return Optional.empty();
            }
            CompletableFuture<Boolean> renewal = locks.renewAsync(name, token, lease(extended));
            boolean isHeld = await(renewal, name);
            if (!isHeld) {
                return Optional.empty();
            }
            return Optional.of(new Held(extended, token));
        }

        /** The cluster's clock can lag, so the lease may still be valid although {@code lockAtMostFor} has passed. */
        private boolean isOverdue() {
            return !ClockProvider.now().isBefore(lockConfiguration.getLockAtMostUntil());
        }

        /**
         * Unlocks, or shortens the lease to the rest of {@code lockAtLeastFor}. A failure is only logged, because it
         * would otherwise replace the result of a task that has run.
         */
        @Override
        protected void doUnlock() {
            String name = lockConfiguration.getName();
            long remainingMs = TimeUnit.MILLISECONDS.convert(
                    Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil()));
            CompletableFuture<Boolean> request;
            if (remainingMs > 0) {
                request = locks.renewAsync(name, token, remainingMs);
            } else {
                request = locks.unlockAsync(name, token);
            }
            try {
                timed(request).join();
            } catch (CompletionException e) {
                log.warn("The release of lock '{}' was not confirmed. It may stay held for lockAtMostFor.", name, e);
            }
        }
    }
}
