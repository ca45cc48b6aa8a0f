package dev.pando.client.append;

import dev.pando.client.connection.ClientTimeout;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet.Refusal;
import dev.pando.transport.retry.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a client's appends are retried and when the client fails over: it owns the back-off and the response
 * timeout. Runs on the client's event loop.
 */
final class RetryPacer {
    private static final long INITIAL_RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final EventLoop loop;
    private final FailoverConnection link;
    private final Backoff backoff;
    private final Runnable rewind;
    private final Runnable proceed;

    /** Set while sending is paused after a rejection or a failed send. */
    private EventLoop.@Nullable Timer backoffTimer;

    /** Runs while a response is due. When it fires, unacknowledged appends are retried. */
    private EventLoop.@Nullable Timer responseTimer;

    private long responseTimeoutNanos = INITIAL_RESPONSE_TIMEOUT_NANOS;

    /** Set after a failure: only one packet may be in flight until it is acknowledged. */
    private boolean isProbing;

    /** The time of the last progress: an acknowledgement, a new connection, or the end of an idle period. */
    private long progressNanos;

    /**
     * @param rewind marks all unacknowledged appends for sending again
     * @param proceed sends as much as the limits allow
     */
    RetryPacer(EventLoop loop, FailoverConnection link, RandomGenerator random, Runnable rewind, Runnable proceed) {
        this.loop = loop;
        this.link = link;
        this.backoff = new Backoff(Duration.ofMillis(10), Duration.ofMillis(100), random);
        this.rewind = rewind;
        this.proceed = proceed;
    }

    boolean isBackingOff() {
        return backoffTimer != null;
    }

    boolean isResponseDue() {
        return responseTimer != null;
    }

    boolean isProbing() {
        return isProbing;
    }

    /** Returns whether a response has been overdue since the last progress. */
    boolean hasTimedOut() {
        return responseTimeoutNanos > INITIAL_RESPONSE_TIMEOUT_NANOS;
    }

    boolean isStalled() {
        return !link.shouldStayForQuery()
                && link.isOverdue(progressNanos, link.timeoutNanos(ClientTimeout.APPEND_FAILOVER));
    }

    /** Records the end of an idle period, which does not count as a stall. */
    void becameBusy() {
        progressNanos = loop.nanoTime();
    }

    /** Retries at once on a new connection. */
    void connected(boolean hasUnacknowledged) {
        progressNanos = loop.nanoTime();
        isProbing = hasUnacknowledged;
        retryNow();
    }

    void madeProgress(boolean hasUnacknowledged) {
        progressNanos = loop.nanoTime();
        responseTimeoutNanos = INITIAL_RESPONSE_TIMEOUT_NANOS;
        isProbing = false;
        backoff.reset();
        stopResponseTimer();
        if (hasUnacknowledged) {
            expectResponse();
        }
    }

    /** Starts the response timeout, unless it is running. */
    void expectResponse() {
        if (responseTimer == null) {
            responseTimer = loop.schedule(responseTimeoutNanos, () -> {
                responseTimer = null;
                onResponseTimeout();
            });
        }
    }

    /**
     * Retries from the first unacknowledged append after a back-off, or fails over if this member is closed or makes no
     * progress.
     */
    void retryLater(Refusal refusal) {
        if (backoffTimer != null) {
            return;
        }
        if (refusal.code() == Refusal.Code.CLOSED || isStalled()) {
            link.failOver(refusal.detail());
            return;
        }
        isProbing = true;
        rewind.run();
        suspend(backoff.nextDelayNanos(), proceed);
    }

    /** Pauses sending and the response timeout, and then runs the task. Does nothing during another back-off. */
    void suspend(long nanos, Runnable then) {
        if (backoffTimer == null) {
            stopResponseTimer();
            backOff(nanos, then);
        }
    }

    /** Pauses sending, and then runs the task. */
    void backOff(long nanos, Runnable then) {
        backoffTimer = loop.schedule(nanos, () -> {
            backoffTimer = null;
            then.run();
        });
    }

    void stop() {
        stopResponseTimer();
        if (backoffTimer != null) {
            backoffTimer.cancel();
            backoffTimer = null;
        }
    }

    private void retryNow() {
        stop();
        rewind.run();
        proceed.run();
    }

    /** Handles a response timeout on a live connection: the request was lost beyond the member, or is slow. */
    private void onResponseTimeout() {
        if (link.queuedBytes() > 0 || link.hasTransferredWithin(INITIAL_RESPONSE_TIMEOUT_NANOS)) {
            expectResponse();
        } else if (isStalled()) {
            link.failOver("The member did not respond to an append within "
                    + TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - progressNanos) + " ms.");
        } else {
            responseTimeoutNanos = Math.min(MAX_RESPONSE_TIMEOUT_NANOS, 2 * responseTimeoutNanos);
            isProbing = true;
            retryNow();
        }
    }

    private void stopResponseTimer() {
        if (responseTimer != null) {
            responseTimer.cancel();
            responseTimer = null;
        }
    }
}
