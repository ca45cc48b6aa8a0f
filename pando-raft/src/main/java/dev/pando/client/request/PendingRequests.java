package dev.pando.client.request;

import dev.pando.ClosedException;
import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.admin.AdminOperation;
import dev.pando.admin.AdminRetryState;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.EventLoop;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's pending status requests, state machine queries and admin operations. Each is sent to the connected member
 * and retried, with failover if necessary, until it succeeds, fails permanently or times out. Runs on the client's
 * event loop and reports results there, so callbacks and dependent actions must not block.
 */
public final class PendingRequests {
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long HALTED_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long ADMIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final EventLoop loop;
    private final FailoverConnection connection;
    private final LongSupplier requestIds;
    private final KnownAddresses addresses;
    private final QueryWatchdog watchdog;

    /** The requests by id, in submission order. */
    private final Map<Long, Request> pending = new LinkedHashMap<>();

    /** The number of connections so far, which identifies the current one. */
    private long connectionCount;

    public PendingRequests(
            EventLoop loop, FailoverConnection connection, LongSupplier requestIds, KnownAddresses addresses) {
        this.loop = loop;
        this.connection = connection;
        this.requestIds = requestIds;
        this.addresses = addresses;
        this.watchdog = new QueryWatchdog(loop, connection);
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    public void status(long timeoutNanos, Consumer<Packet.StatusReply> onStatus, Consumer<RaftException> onError) {
        new StatusRequest<>(
                        id -> new Packet.Status(id, false),
                        Packet.StatusReply.class,
                        "No member reported its status",
                        onStatus,
                        onError)
                .start(timeoutNanos);
    }

    /** Requests a commit index that covers every append acknowledged before this call (ReadIndex, §6.4). */
    public void readIndex(long timeoutNanos, CompletableFuture<Long> result) {
        new StatusRequest<>(
                        id -> new Packet.ReadIndex(id, false, false),
                        Packet.ReadIndexReply.class,
                        "No leader reported the commit index",
                        reply -> result.complete(reply.index()),
                        result::completeExceptionally)
                .start(timeoutNanos);
    }

    /** Cancelling the future stops the retries. */
    public void query(
            MachineType<?, ?> machine,
            byte[] query,
            Consistency consistency,
            long timeoutNanos,
            CompletableFuture<byte[]> result) {
        Request request = new QueryRequest(machine, query, consistency, result);
        CompletableFuture<?> unused = result.whenComplete((value, failure) -> loop.execute(request::remove));
        watchdog.onQueryAdded();
        request.start(timeoutNanos);
    }

    public void admin(AdminOperation operation, CompletableFuture<@Nullable Void> result) {
        new AdminRequest(operation, result).start(ADMIN_TIMEOUT_NANOS);
    }

    public void onConnected() {
        connectionCount++;
        watchdog.onConnected();
        List.copyOf(pending.values()).forEach(Request::sendIfPending);
    }

    public void onDisconnected() {
        List.copyOf(pending.values()).forEach(Request::onDisconnected);
    }

    /** Passes a response to its request. Ignores other packets, and responses to requests that are not pending. */
    public void onPacket(Packet packet) {
        Request request = requestOf(packet);
        if (request == null) {
            return;
        }
        if (packet instanceof Packet.Refused refused) {
            request.onRejection(refused.refusal());
        } else {
            request.onResponse(packet);
        }
    }

    public void close(ClosedException why) {
        List.copyOf(pending.values()).forEach(request -> request.fail(request.closedError(why)));
        watchdog.close();
    }

    private @Nullable Request requestOf(Packet packet) {
        if (packet instanceof Packet.QueryReply reply) {
            return pending.get(reply.requestId());
        } else if (packet instanceof Packet.StatusReply reply) {
            return pending.get(reply.requestId());
        } else if (packet instanceof Packet.ReadIndexReply reply) {
            return pending.get(reply.requestId());
        } else if (packet instanceof Packet.Reconfigured reply) {
            return pending.get(reply.requestId());
        } else if (packet instanceof Packet.Done reply) {
            return pending.get(reply.requestId());
        } else if (packet instanceof Packet.Transferred reply) {
            return pending.get(reply.requestId());
        } else if (packet instanceof Packet.Refused reply) {
            return pending.get(reply.requestId());
        }
        return null;
    }

    /** One request, from submission until its result is reported. Each subclass is a retry policy. */
    private abstract class Request {
        final long id = requestIds.getAsLong();
        private final Consumer<RaftException> onError;
        private EventLoop.@Nullable Timer timeout;

        Request(Consumer<RaftException> onError) {
            this.onError = onError;
        }

        abstract void send();

        abstract void onResponse(Packet response);

        /** Records a rejection. Returns the exception for the caller, or null to retry. */
        abstract @Nullable RaftException rejectionError(Refusal rejection);

        abstract RaftException timeoutError(long timeoutNanos);

        RaftException closedError(ClosedException why) {
            return why;
        }

        /** Called when the connection is lost. A request that stays pending is sent again on the next connection. */
        void onDisconnected() {}

        /** @param timeoutNanos the timeout, or {@link Long#MAX_VALUE} for none */
        final void start(long timeoutNanos) {
            pending.put(id, this);
            if (timeoutNanos != Long.MAX_VALUE) {
                timeout = loop.schedule(timeoutNanos, () -> fail(timeoutError(timeoutNanos)));
            }
            send();
            connection.ensureConnected();
        }

        final void sendIfPending() {
            if (pending.containsKey(id)) {
                send();
            }
        }

        void onRejection(Refusal rejection) {
            RaftException failure = rejectionError(rejection);
            if (failure == null && rejection.code() == Refusal.Code.CLOSED) {
                connection.failOver(rejection.detail());
            } else {
                retryOrFail(failure);
            }
        }

        final void retryOrFail(@Nullable RaftException failure) {
            if (failure == null) {
                loop.schedule(RETRY_DELAY_NANOS, this::sendIfPending);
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
            if (pending.remove(id) == null) {
                return false;
            }
            if (timeout != null) {
                timeout.cancel();
            }
            return true;
        }
    }

    /** A request for a member's status or the commit index. It has no side effects, so it is retried freely. */
    private final class StatusRequest<R extends Packet> extends Request {
        private final Packet packet;
        private final Class<R> responseType;
        private final String timeoutPrefix;
        private final Consumer<R> onResult;

        StatusRequest(
                LongFunction<Packet> packet,
                Class<R> responseType,
                String timeoutPrefix,
                Consumer<R> onResult,
                Consumer<RaftException> onError) {
            super(onError);
            this.packet = packet.apply(id);
            this.responseType = responseType;
            this.timeoutPrefix = timeoutPrefix;
            this.onResult = onResult;
        }

        @Override
        void send() {
            connection.send(packet);
        }

        @Override
        void onResponse(Packet response) {
            if (responseType.isInstance(response)) {
                remove();
                onResult.accept(responseType.cast(response));
            }
        }

        @Override
        @Nullable
        RaftException rejectionError(Refusal rejection) {
            return rejection.code() == Refusal.Code.INVALID
                    ? new NoLeaderException("The member rejected the request: " + rejection.detail())
                    : null;
        }

        @Override
        RaftException timeoutError(long timeoutNanos) {
            return new NoLeaderException(timeoutPrefix + " within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
                    + " ms." + addresses.errors());
        }
    }

    /** A state machine query. It is retried freely, and moves on from a member whose state machines have halted. */
    private final class QueryRequest extends Request {
        private final MachineType<?, ?> machine;
        private final Packet packet;
        private final CompletableFuture<byte[]> result;

        /** The latest rejection of this query, or empty if there was none. */
        private String lastError = "";

        QueryRequest(
                MachineType<?, ?> machine, byte[] query, Consistency consistency, CompletableFuture<byte[]> result) {
            super(result::completeExceptionally);
            Packet.Query.Freshness freshness =
                    switch (consistency) {
                        case LINEARIZABLE -> Packet.Query.Freshness.LINEARIZABLE;
                        case LEASE -> Packet.Query.Freshness.LEASE;
                        case LOCAL -> Packet.Query.Freshness.LOCAL;
                    };
            this.machine = machine;
            this.packet = new Packet.Query(id, machine.id(), freshness, query);
            this.result = result;
        }

        @Override
        void send() {
            connection.send(packet);
        }

        @Override
        void onResponse(Packet response) {
            if (response instanceof Packet.QueryReply reply) {
                watchdog.onResponse();
                remove();
                result.complete(reply.result());
            }
        }

        @Override
        void onRejection(Refusal rejection) {
            lastError = " " + rejection.detail();
            if (rejection.code() != Refusal.Code.HALTED) {
                super.onRejection(rejection);
                return;
            }
            long rejectedOn = connectionCount;
            loop.schedule(HALTED_BACKOFF_NANOS, () -> {
                if (pending.containsKey(id) && connectionCount == rejectedOn) {
                    connection.failOver(rejection.detail());
                }
            });
        }

        @Override
        @Nullable
        RaftException rejectionError(Refusal rejection) {
            return rejection.code() == Refusal.Code.INVALID
                    ? new NotDoneException(
                            "The member rejected the read of state " + machine + ": " + rejection.detail())
                    : null;
        }

        @Override
        RaftException timeoutError(long timeoutNanos) {
            return new NoLeaderException("The read of state " + machine + " got no response within "
                    + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms. Try again." + lastError + addresses.errors());
        }

        @Override
        boolean remove() {
            boolean wasPending = super.remove();
            if (wasPending) {
                watchdog.onQueryRemoved();
            }
            return wasPending;
        }
    }

    /** An admin operation. One that is unsafe to repeat is not retried once it may have started. */
    private final class AdminRequest extends Request {
        private final AdminRetryState state;
        private final CompletableFuture<@Nullable Void> result;

        AdminRequest(AdminOperation operation, CompletableFuture<@Nullable Void> result) {
            super(result::completeExceptionally);
            this.state = new AdminRetryState(operation);
            this.result = result;
        }

        @Override
        void send() {
            if (state.isAwaitingResponse()) {
                return; // already sent on a connection that opened in the meantime
            }
            Packet request = state.nextAttempt(id);
            FailoverConnection.Peer peer = connection.peer();
            if (connection.isUp() && peer != null && peer.level() < AdminOperation.levelOf(request)) {
                String why = "The member at " + peer.address() + " supports only protocol level " + peer.level()
                        + ". Upgrade it, and raise or unset its maxProtocolLevel.";
                onRejection(new Refusal(Refusal.Code.INVALID, null, why));
            } else if (!connection.send(request)) {
                state.onSendFailed();
                if (connection.isUp()) {
                    retryOrFail(null);
                }
            }
        }

        @Override
        void onResponse(Packet response) {
            if (response instanceof Packet.Transferred transferred && transferred.leader() == null) {
                retryOrFail(state.onResponseLost("The member could not determine the outcome."));
            } else if (response instanceof Packet.Transferred
                    || response instanceof Packet.Reconfigured
                    || response instanceof Packet.Done) {
                remove();
                result.complete(null);
            }
        }

        @Override
        void onDisconnected() {
            RaftException failure = state.onResponseLost("The connection was lost before the response arrived.");
            if (failure != null) {
                fail(failure);
            }
        }

        @Override
        @Nullable
        RaftException rejectionError(Refusal rejection) {
            return state.onRejection(rejection, true);
        }

        @Override
        RaftException timeoutError(long timeoutNanos) {
            return state.timeoutError(TimeUnit.NANOSECONDS.toSeconds(timeoutNanos) + " s", addresses.errors());
        }

        @Override
        RaftException closedError(ClosedException why) {
            return state.closedError("The client", why.getCause());
        }
    }
}
