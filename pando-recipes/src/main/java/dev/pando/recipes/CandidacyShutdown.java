package dev.pando.recipes;

import dev.pando.OutcomeUnknownException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a {@link Candidacy} in two steps, each with a timeout: the listener's calls return, then the lock is released.
 * The steps proceed whether or not a thread waits for them. A waiting thread also enforces the timeouts itself, because
 * an inline listener may block the timer thread. Thread-safe.
 */
final class CandidacyShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(CandidacyShutdown.class);

    private static final long LISTENER_TIMEOUT_SECONDS = 10;
    private static final long RELEASE_TIMEOUT_SECONDS = 5;

    private final String election;
    private final ListenerQueue calls;
    private final LockClaims claims;
    private final CandidacyTimer timer;
    private final Consumer<Throwable> onFailure;

    private final CompletableFuture<Void> notified = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final AtomicBoolean isReleasing = new AtomicBoolean();

    /**
     * The future of a recent request. Waits use futures derived from it, because Pando's futures refuse to block a
     * thread that Pando needs to complete them.
     */
    private volatile CompletableFuture<?> prototype = new CompletableFuture<Void>();

    CandidacyShutdown(
            String election,
            ListenerQueue calls,
            LockClaims claims,
            CandidacyTimer timer,
            Consumer<Throwable> onFailure) {
        this.election = election;
        this.calls = calls;
        this.claims = claims;
        this.timer = timer;
        this.onFailure = onFailure;
    }

    void onRequest(CompletableFuture<?> request) {
        if (!request.isCompletedExceptionally()) { // an immediate failure may be a plain future
            prototype = request;
        }
    }

    /** @param lastCall completes when the listener's last call has returned */
    void begin(CompletableFuture<Void> lastCall) {
        timer.after(TimeUnit.SECONDS.toNanos(LISTENER_TIMEOUT_SECONDS), this::onListenerTimeout);
        CompletableFuture<?> unused = lastCall.thenRun(() -> {
            notified.complete(null);
            release();
        });
    }

    private void onListenerTimeout() {
        if (notified.complete(null)) {
            LOG.warn(
                    "The listener of election '{}' did not finish within {} s of close(), so the lock is released"
                            + " without waiting for it. Check whether the listener or its executor is blocked.",
                    election,
                    LISTENER_TIMEOUT_SECONDS);
        }
        release();
    }

    private void release() {
        if (isReleasing.getAndSet(true)) {
            return;
        }
        timer.after(TimeUnit.SECONDS.toNanos(RELEASE_TIMEOUT_SECONDS), this::onReleaseTimeout);
        CompletableFuture<?> unused = claims.releaseAll().thenRun(() -> {
            timer.end();
            released.complete(null);
        });
    }

    private void onReleaseTimeout() {
        if (!released.isDone()) {
            String message = "The cluster did not confirm the withdrawal from election '" + election + "' within "
                    + RELEASE_TIMEOUT_SECONDS + " s. The next leader may have to wait for the lease to expire."
                    + " Check that a majority of the voters is reachable.";
            LOG.warn(message);
            onFailure.accept(new OutcomeUnknownException(message));
            released.complete(null);
        }
    }

    /** Returns a new future that completes when the release has ended or timed out. */
    CompletableFuture<Void> whenReleased() {
        return derive(released);
    }

    private CompletableFuture<Void> derive(CompletableFuture<Void> step) {
        CompletableFuture<Void> derived = prototype.newIncompleteFuture();
        CompletableFuture<?> unused = step.thenRun(() -> derived.complete(null));
        return derived;
    }

    /** Waits for both steps, even on an interrupted thread. */
    void await() {
        if (!calls.isInsideCall()) { // a call cannot wait for itself or for later calls
            calls.runIfOnExecutor();
            if (!await(notified, LISTENER_TIMEOUT_SECONDS)) {
                onListenerTimeout();
            }
        }
        release();
        if (!await(released, RELEASE_TIMEOUT_SECONDS)) {
            onReleaseTimeout();
        }
    }

    /** Returns false on a timeout. Preserves the interrupt status. */
    private boolean await(CompletableFuture<Void> step, long timeoutSeconds) {
        long deadlineNanos = timer.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        boolean wasInterrupted = false;
        try {
            while (!step.isDone()) {
                try {
                    derive(step).get(deadlineNanos - timer.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        } catch (IllegalStateException e) {
            throw new IllegalStateException(
                    "Candidacy.close() cannot wait on one of Pando's own threads. The candidacy in election '"
                            + election + "' has ended, and its lock is being released. Use closeAsync() here.",
                    e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
