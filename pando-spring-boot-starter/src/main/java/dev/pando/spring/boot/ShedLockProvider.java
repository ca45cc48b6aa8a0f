package dev.pando.spring.boot;

import dev.pando.RaftException;
import dev.pando.recipes.LockAttempt;
import dev.pando.recipes.ReplicatedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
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

    /** The locks to release on close. Each leaves when it is released or extended, or its lease ends. */
    private final Set<Held> held = ConcurrentHashMap.newKeySet();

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
            return hold(configuration, attempt.holder().token());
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

    /** Tracks a granted lock until it ends. If the provider has closed, releases the lock and returns empty. */
    private Optional<SimpleLock> hold(LockConfiguration configuration, long token) {
        Held lock = new Held(configuration, token);
        held.add(lock);
        long leaseMs = TimeUnit.MILLISECONDS.convert(lease(configuration));
        lock.ended.completeOnTimeout(true, leaseMs, TimeUnit.MILLISECONDS);
        lock.ended.thenRun(() -> held.remove(lock));
        if (isClosed) { // a concurrent close may have missed the lock
            lock.release().join();
            return Optional.empty();
        }
        return Optional.of(lock);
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

    /** Unlocks all locks, which still observe {@code lockAtLeastFor}, and grants no more. */
    @Override
    public void close() {
        isClosed = true;
        List<CompletableFuture<Boolean>> releases = new ArrayList<>();
        for (Held lock : held) {
            CompletableFuture<Boolean> release = lock.release();
            releases.add(release);
        }
        releases.forEach(CompletableFuture::join);
    }

    private final class Held extends AbstractSimpleLock {
        private final long token;
        /** Completes when the provider no longer needs to track this lock. The value has no meaning. */
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        Held(LockConfiguration configuration, long token) {
            super(configuration);
            this.token = token;
        }

        @Override
        protected void doUnlock() {
            if (!isClosed) {
                release().join();
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            String name = extended.getName();
            if (isClosed || isOverdue()) {
                doUnlock();
                return Optional.empty();
            }
            CompletableFuture<Boolean> renewal = locks.renewAsync(name, token, lease(extended));
            boolean isHeld = await(renewal, name);
            ended.complete(true);
            if (!isHeld) {
                return Optional.empty();
            }
            return hold(extended, token);
        }

        /** The cluster's clock can lag, so the lease may still be valid although {@code lockAtMostFor} has passed. */
        private boolean isOverdue() {
            return !ClockProvider.now().isBefore(lockConfiguration.getLockAtMostUntil());
        }

        /**
         * Unlocks, or shortens the lease to the rest of {@code lockAtLeastFor}. A failure is only logged, because it
         * would otherwise replace the result of a task that has run.
         */
        CompletableFuture<Boolean> release() {
            String name = lockConfiguration.getName();
            long remainingMs = TimeUnit.MILLISECONDS.convert(
                    Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil()));
            CompletableFuture<Boolean> request;
            if (remainingMs > 0) {
                request = locks.renewAsync(name, token, remainingMs);
            } else {
                request = locks.unlockAsync(name, token);
            }
            return timed(request).handle((wasHeld, failure) -> {
                if (failure != null) {
                    log.warn(
                            "The release of lock '{}' was not confirmed. It may stay held for lockAtMostFor.",
                            name,
                            failure);
                }
                return ended.complete(true);
            });
        }
    }
}
