package dev.pando.spring.boot;

import dev.pando.RaftException;
import dev.pando.recipes.LockAttempt;
import dev.pando.recipes.ReplicatedLock;
import java.time.Duration;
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
 * ShedLock's locks on a {@link ReplicatedLock}. The lease is {@code lockAtMostFor}, and is not renewed. Unlocking shortens
 * it to what remains of {@code lockAtLeastFor}. Thread-safe; waits ignore interrupts.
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
            return attempt.acquired() ? hold(configuration, attempt.holder().token()) : Optional.empty();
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

    private Optional<SimpleLock> hold(LockConfiguration configuration, long token) {
        Held lock = new Held(configuration, token);
        held.add(lock);
        lock.ended
                .completeOnTimeout(true, TimeUnit.MILLISECONDS.convert(lease(configuration)), TimeUnit.MILLISECONDS)
                .thenRun(() -> held.remove(lock));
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
        held.stream().map(Held::release).toList().forEach(CompletableFuture::join);
    }

    private final class Held extends AbstractSimpleLock {
        private final long token;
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
            // Replicated time can lag, so the lease may outlast lockAtMostFor.
            if (isClosed || !ClockProvider.now().isBefore(lockConfiguration.getLockAtMostUntil())) {
                doUnlock();
                return Optional.empty();
            }
            boolean isHeld = await(locks.renewAsync(name, token, lease(extended)), name);
            ended.complete(true);
            return isHeld ? hold(extended, token) : Optional.empty();
        }

        /** Logs a failure, which would otherwise replace the result of a task that has run. */
        CompletableFuture<Boolean> release() {
            String name = lockConfiguration.getName();
            long remainingMs = TimeUnit.MILLISECONDS.convert(
                    Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil()));
            CompletableFuture<Boolean> request =
                    remainingMs > 0 ? locks.renewAsync(name, token, remainingMs) : locks.unlockAsync(name, token);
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
