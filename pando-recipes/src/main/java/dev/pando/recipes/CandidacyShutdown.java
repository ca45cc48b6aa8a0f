package dev.pando.recipes;

import dev.pando.recipes.thread.LeaseTimer;
import dev.pando.recipes.thread.ListenerQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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

    private final String election;
    private final ListenerQueue calls;
    private final LeaseTimer timer;
    private final LockRelease release;

    private final CompletableFuture<Void> notified = new CompletableFuture<>();

    CandidacyShutdown(
            String election, ListenerQueue calls, LockClaims claims, LeaseTimer timer, Consumer<Throwable> onFailure) {
        this.election = election;
        this.calls = calls;
        this.timer = timer;
        LockRelease.Wording wording = new LockRelease.Wording(
                "the withdrawal from election '" + election + "'",
                "leader",
                "Candidacy.close() cannot wait on one of Pando's own threads. The candidacy in election '" + election
                        + "' has ended, and its lock is being released. Use closeAsync() here.");
        this.release = new LockRelease(wording, claims, timer, onFailure);
    }

    void onRequest(CompletableFuture<?> request) {
        release.onRequest(request);
    }

    /** @param lastCall completes when the listener's last call has returned */
    void begin(CompletableFuture<Void> lastCall) {
        timer.after(TimeUnit.SECONDS.toNanos(LISTENER_TIMEOUT_SECONDS), this::onListenerTimeout);
        CompletableFuture<?> unused = lastCall.thenRun(() -> {
            notified.complete(null);
            release.begin();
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
        release.begin();
    }

    /** Returns a new future that completes when the release has ended or timed out. */
    CompletableFuture<Void> whenReleased() {
        return release.whenReleased();
    }

    /** Waits for both steps, even on an interrupted thread. */
    void await() {
        if (!calls.isInsideCall()) { // a call cannot wait for itself or for later calls
            calls.runIfOnExecutor();
            if (!release.await(notified, LISTENER_TIMEOUT_SECONDS)) {
                onListenerTimeout();
            }
        }
        release.await();
    }
}
