package dev.pando.runtime.local;

import dev.pando.OutcomeUnknownException;
import dev.pando.RaftException;
import dev.pando.admin.AdminOperation;
import dev.pando.admin.AdminRetryState;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.call.Futures;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A membership change or leadership transfer that the application requested through this member. It is sent to the
 * leader and retried until it succeeds, fails permanently or times out. Runs on the node's event loop; its future
 * completes on the callback loop.
 */
final class AdminCall {
    private final NodeContext node;
    private final LeaderRequests requests;
    private final EventLoop callbacks;
    private final AdminRetryState retryState;
    private final long timeoutNanos;
    private final CompletableFuture<Void> future;

    /** Whether a request is being submitted. A rejection that arrives during submission means that nothing was sent. */
    private boolean isSubmitting;

    AdminCall(
            NodeContext node,
            LeaderRequests requests,
            EventLoop callbacks,
            AdminOperation operation,
            long timeoutMs,
            BlockingGuard guard) {
        this.future = guard.newFuture();
        this.node = node;
        this.requests = requests;
        this.callbacks = callbacks;
        this.retryState = new AdminRetryState(operation);
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    /** May be called from any thread. */
    CompletableFuture<Void> begin() {
        node.loop().execute(() -> {
            EventLoop.Timer timer = node.loop().schedule(timeoutNanos, this::timeOut);
            // A very long timeout would otherwise keep every completed call in memory.
            CompletableFuture<Void> unused = future.whenComplete((done, failure) -> timer.cancel());
            submit();
        });
        return future;
    }

    /** Fails the call because the member stopped; the cause is null if it was closed. May be called from any thread. */
    void memberStopped(@Nullable Throwable cause) {
        future.completeExceptionally(retryState.closedError("The member", cause));
    }

    /** Waits for an admin operation. The operation times out by itself unless this member's event loop is stalled. */
    static void await(CompletableFuture<Void> response, long limitMs) {
        Futures.await(
                response,
                2 * limitMs,
                () -> new OutcomeUnknownException(
                        "This member did not respond in time. The operation may have taken effect or may"
                                + " still do so. Retry it."),
                e -> new OutcomeUnknownException(
                        "The thread was interrupted while waiting for the response. The operation may"
                                + " have taken effect or may still do so.",
                        e));
    }

    private void submit() {
        if (!future.isDone() && !node.isStopped()) {
            isSubmitting = true;
            requests.handle(retryState.nextAttempt(node.nextRequestId()), this::onResponse);
            isSubmitting = false;
        }
    }

    private void onResponse(Packet response) {
        if (response instanceof Packet.Refused refused) {
            retryUnless(retryState.onRejection(refused.refusal(), !isSubmitting));
        } else if (response instanceof Packet.Transferred transferred && transferred.leader() == null) {
            retryUnless(retryState.onResponseLost("No member could report the outcome of the leadership transfer."));
        } else {
            callbacks.execute(() -> future.complete(null));
        }
    }

    private void retryUnless(@Nullable RaftException failure) {
        if (failure != null) {
            fail(failure);
        } else {
            node.loop().schedule(node.config().electionTimeoutNanos() / 20, this::submit);
        }
    }

    private void timeOut() {
        if (!future.isDone()) {
            fail(retryState.timeoutError(TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms", ""));
        }
    }

    private void fail(RaftException cause) {
        callbacks.execute(() -> future.completeExceptionally(cause));
    }
}
