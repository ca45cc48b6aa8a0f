package dev.pando.recipes;

import dev.pando.OutcomeUnknownException;
import dev.pando.recipes.thread.LeaseTimer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases all claims on a lock, with a timeout, and then ends their timer. The release proceeds whether or not a
 * thread waits for it. A waiting thread also enforces the timeout itself, because a callback may block the timer thread.
 * Thread-safe.
 */
final class LockRelease {
    private static final Logger LOG = LoggerFactory.getLogger(LockRelease.class);

    private static final long TIMEOUT_SECONDS = 5;

    private final Wording wording;
    private final LockClaims claims;
    private final LeaseTimer timer;
    private final Consumer<Throwable> onFailure;

    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final AtomicBoolean isReleasing = new AtomicBoolean();

    /** Guarded by this, so that a waiting thread returns only after the warning is logged. */
    private boolean hasWarned;

    /**
     * The future of a recent request. Waits use futures derived from it, because Pando's futures refuse to block a
     * thread that Pando needs to complete them.
     */
    private volatile CompletableFuture<?> prototype = new CompletableFuture<Void>();

    /**
     * The parts of the error messages that differ between locks and elections.
     *
     * @param operation what the cluster must confirm
     * @param successor who waits for the lock
     * @param cannotWait the message for a wait on one of Pando's own threads
     */
    record Wording(String operation, String successor, String cannotWait) {}

    LockRelease(Wording wording, LockClaims claims, LeaseTimer timer, Consumer<Throwable> onFailure) {
        this.wording = wording;
        this.claims = claims;
        this.timer = timer;
        this.onFailure = onFailure;
    }

    void onRequest(CompletableFuture<?> request) {
        if (!request.isCompletedExceptionally()) { // an immediate failure may be a plain future
            prototype = request;
        }
    }

    /** Starts the release, unless it has started. */
    void begin() {
        if (isReleasing.getAndSet(true)) {
            return;
        }
        CompletableFuture<?> unused = claims.releaseAll().thenRun(() -> {
            timer.end();
            released.complete(null);
        });
        timer.after(
                TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS),
                () -> timer.log(() -> {
                    warnOfTimeout();
                    timer.after(0, this::onTimeout); // dependent actions may block
                }));
    }

    private synchronized void warnOfTimeout() {
        if (!hasWarned && !released.isDone()) {
            hasWarned = true;
            LOG.warn(timeoutMessage());
        }
    }

    private void onTimeout() {
        if (!released.isDone()) {
            onFailure.accept(new OutcomeUnknownException(timeoutMessage()));
            released.complete(null);
        }
    }

    private String timeoutMessage() {
        return "The cluster did not confirm " + wording.operation + " within " + TIMEOUT_SECONDS
                + " s. The next " + wording.successor + " may have to wait for the lease to expire."
                + " Check that a majority of the voters is reachable, and that no slow call holds up the state machines.";
    }

    /** Returns a new future that completes when the release has ended or timed out. */
    CompletableFuture<Void> whenReleased() {
        return derive(released);
    }

    /** Returns a new future that completes with a step, and that Pando's own threads cannot wait for. */
    CompletableFuture<Void> derive(CompletableFuture<Void> step) {
        CompletableFuture<Void> derived = prototype.newIncompleteFuture();
        CompletableFuture<?> unused = step.thenRun(() -> derived.complete(null));
        return derived;
    }

    /** Starts the release and waits for it, even on an interrupted thread. */
    void await() {
        begin();
        if (!await(released, TIMEOUT_SECONDS)) {
            warnOfTimeout();
            onTimeout();
        }
    }

    /** Returns false on a timeout. Preserves the interrupt status. */
    boolean await(CompletableFuture<Void> step, long timeoutSeconds) {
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
            throw new IllegalStateException(wording.cannotWait, e);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
