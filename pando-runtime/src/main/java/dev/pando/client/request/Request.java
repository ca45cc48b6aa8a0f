package dev.pando.client.request;

import dev.pando.AccessDeniedException;
import dev.pando.ClosedException;
import dev.pando.RaftException;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.internal.loop.EventLoop;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One request, from submission until its result is reported. Each subclass is a retry policy. Runs on the client's
 * event loop.
 */
abstract class Request {
    /** Short, because an election after a leader's crash takes only a few round trips. */
    private static final long MIN_RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long MAX_RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    final long id;
    private final Context context;
    private final Consumer<RaftException> onError;
    private EventLoop.Timer timeout = () -> {};
    private long retryDelayNanos = MIN_RETRY_DELAY_NANOS;

    /**
     * What a client's requests share.
     *
     * @param pending the requests by id, in submission order
     */
    record Context(
            EventLoop loop, FailoverConnection connection, LongSupplier requestIds, Map<Long, Request> pending) {}

    Request(Context context, Consumer<RaftException> onError) {
        this.id = context.requestIds().getAsLong();
        this.context = context;
        this.onError = onError;
    }

    abstract void send();

    abstract void onResponse(Packet response);

    /** Records a rejection. Returns the exception for the caller, or null to retry. */
    abstract @Nullable RaftException rejectionError(Refusal rejection);

    RaftException denialError(Refusal denial) {
        return new AccessDeniedException(denial.detail());
    }

    abstract RaftException timeoutError(long timeoutNanos);

    RaftException closedError(ClosedException why) {
        return why;
    }

    /** @param why says that the request cannot be served, and has had no effect */
    RaftException abandonedError(RaftException why) {
        return why;
    }

    /** Called when the connection is lost. A request that stays pending is sent again on the next connection. */
    void onDisconnected() {}

    /** @param timeoutNanos the timeout, or {@link Long#MAX_VALUE} for none */
    final void start(long timeoutNanos) {
        context.pending().put(id, this);
        if (timeoutNanos != Long.MAX_VALUE) {
            timeout = context.loop().schedule(timeoutNanos, () -> onTimeout(timeoutNanos));
        }
        send();
        context.connection().ensureConnected();
    }

    void onTimeout(long timeoutNanos) {
        fail(timeoutError(timeoutNanos));
    }

    final boolean isPending() {
        return context.pending().containsKey(id);
    }

    final void sendIfPending() {
        if (isPending()) {
            send();
        }
    }

    void onRejection(Refusal rejection) {
        RaftException failure =
                rejection.code() == Refusal.Code.DENIED ? denialError(rejection) : rejectionError(rejection);
        if (failure == null && rejection.code() == Refusal.Code.CLOSED) {
            context.connection().failOver(rejection.detail());
        } else {
            retryOrFail(failure);
        }
    }

    final void retryOrFail(@Nullable RaftException failure) {
        if (failure == null) {
            context.loop().schedule(retryDelayNanos, this::sendIfPending);
            retryDelayNanos = Math.min(MAX_RETRY_DELAY_NANOS, retryDelayNanos * 3 / 2);
        } else {
            fail(failure);
        }
    }

    final void fail(RaftException failure) {
        if (remove()) {
            onError.accept(failure);
        }
    }

    /** Returns false if this request was no longer pending. */
    boolean remove() {
        if (context.pending().remove(id) == null) {
            return false;
        }
        timeout.cancel();
        return true;
    }
}
