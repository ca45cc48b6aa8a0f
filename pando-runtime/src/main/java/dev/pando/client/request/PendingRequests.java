package dev.pando.client.request;

import dev.pando.ClosedException;
import dev.pando.NoLeaderException;
import dev.pando.RaftException;
import dev.pando.admin.AdminOperation;
import dev.pando.admin.AdminRetryState;
import dev.pando.client.connection.ClientTimeout;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.command.QueryOutcome;
import dev.pando.internal.loop.EventLoop;
import dev.pando.status.Attributes;
import dev.pando.status.PeerReport;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client's pending status requests, state machine queries and admin operations. Each is sent to the connected member
 * and retried, with failover if necessary, until it succeeds, fails permanently or times out. Runs on the client's
 * event loop and reports results there, so callbacks and dependent actions must not block.
 */
public final class PendingRequests {
    private final FailoverConnection connection;
    private final Request.Context context;
    private final KnownAddresses addresses;
    private final PendingQueries queries;

    /** The requests by id, in submission order. */
    private final Map<Long, Request> pending = new LinkedHashMap<>();

    public PendingRequests(
            EventLoop loop, FailoverConnection connection, LongSupplier requestIds, KnownAddresses addresses) {
        this.connection = connection;
        this.context = new Request.Context(loop, connection, requestIds, pending);
        this.addresses = addresses;
        this.queries = new PendingQueries(context, addresses, this::isAdminResponseDue);
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    public boolean hasQueries() {
        return !queries.isEmpty();
    }

    public void status(long timeoutNanos, Consumer<Packet.StatusReply> onStatus, Consumer<RaftException> onError) {
        new StatusRequest<>(
                        id -> new Packet.Status(id, false),
                        Packet.StatusReply.class,
                        status -> true,
                        "No member reported its status",
                        onStatus,
                        onError)
                .start(timeoutNanos);
    }

    /** Requests the status until the leader itself responds. */
    public void leaderStatus(long timeoutNanos, CompletableFuture<Packet.StatusReply> result) {
        new StatusRequest<>(
                        id -> new Packet.Status(id, false),
                        Packet.StatusReply.class,
                        Attributes::isFromLeader,
                        "No leader responded",
                        result::complete,
                        result::completeExceptionally)
                .start(timeoutNanos);
    }

    /**
     * Requests a status with the committed level and versions, without a timeout. A status does
     * not settle these while its configuration is uncommitted, so it is requested again once a leader has a quorum.
     */
    public void committedStatus(Consumer<Packet.StatusReply> onStatus, Consumer<RaftException> onError) {
        status(
                Long.MAX_VALUE,
                status -> {
                    if (PeerReport.of(status).witnesses().contains(status.self())) { // a witness reports no versions
                        committedStatusAfterQuorum(onStatus, onError);
                    } else if (status.configurationIndex() > 0 && status.configurationIndex() <= status.commitIndex()) {
                        onStatus.accept(status);
                    } else {
                        committedStatusAfterQuorum(onStatus, onError);
                    }
                },
                onError);
    }

    private void committedStatusAfterQuorum(Consumer<Packet.StatusReply> onStatus, Consumer<RaftException> onError) {
        CompletableFuture<Long> confirmed = new CompletableFuture<>();
        readIndex(Long.MAX_VALUE, confirmed);
        CompletableFuture<?> unused = confirmed.whenComplete((index, failure) -> {
            if (failure == null) {
                committedStatus(onStatus, onError);
            } else {
                onError.accept((RaftException) failure);
            }
        });
    }

    /** Requests a commit index that covers every append acknowledged before this call (ReadIndex, §6.4). */
    public void readIndex(long timeoutNanos, CompletableFuture<Long> result) {
        new StatusRequest<>(
                        id -> new Packet.ReadIndex(id, false, false),
                        Packet.ReadIndexReply.class,
                        reply -> true,
                        "No leader reported the commit index",
                        reply -> result.complete(reply.index()),
                        result::completeExceptionally)
                .start(timeoutNanos);
    }

    /** Cancelling the future stops the retries. */
    public void query(ClientQuery query, CompletableFuture<QueryOutcome> result) {
        queries.add(query, result);
    }

    public void admin(AdminOperation operation, CompletableFuture<@Nullable Void> result) {
        new AdminRequest(operation, result).start(addresses.timeoutNanos(ClientTimeout.CALL));
    }

    public void onConnected() {
        queries.onConnected();
        List.copyOf(pending.values()).forEach(Request::sendIfPending);
    }

    public void onDisconnected() {
        for (Request request : List.copyOf(pending.values())) {
            request.onDisconnected();
        }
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
        queries.close();
    }

    /** Fails all pending requests, with this exception unless they may have taken effect. */
    public void abandon(RaftException why) {
        List.copyOf(pending.values()).forEach(request -> request.fail(request.abandonedError(why)));
    }

    public boolean isAdminResponseDue() {
        return pending.values().stream()
                .anyMatch(request -> request instanceof AdminRequest admin && admin.state.isAwaitingResponse());
    }

    private @Nullable Request requestOf(Packet packet) {
        if (packet instanceof Packet.QueryReply reply) {
            return pending.get(reply.requestId());
        } else if (packet instanceof Packet.QueryChunk reply) {
            return pending.get(reply.requestId());
        } else if (packet instanceof Packet.QueryNull reply) {
            return pending.get(reply.requestId());
        } else if (packet instanceof Packet.QueryThrew reply) {
            return pending.get(reply.requestId());
        } else if (packet instanceof Packet.QueryHalted reply) {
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

    /** A request for a member's status or the commit index. It has no side effects, so it is retried freely. */
    private final class StatusRequest<R extends Packet> extends Request {
        private final Packet packet;
        private final Class<R> responseType;
        private final Predicate<R> isUsable;
        private final String timeoutPrefix;
        private final Consumer<R> onResult;

        StatusRequest(
                LongFunction<Packet> packet,
                Class<R> responseType,
                Predicate<R> isUsable,
                String timeoutPrefix,
                Consumer<R> onResult,
                Consumer<RaftException> onError) {
            super(context, onError);
            this.packet = packet.apply(id);
            this.responseType = responseType;
            this.isUsable = isUsable;
            this.timeoutPrefix = timeoutPrefix;
            this.onResult = onResult;
        }

        @Override
        void send() {
            connection.send(packet);
        }

        @Override
        void onResponse(Packet response) {
            if (!responseType.isInstance(response)) {
                return;
            }
            R result = responseType.cast(response);
            if (isUsable.test(result)) {
                remove();
                onResult.accept(result);
            } else {
                retryOrFail(null);
            }
        }

        @Override
        @Nullable RaftException rejectionError(Refusal rejection) {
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

    /** An admin operation. One that is unsafe to repeat is not retried once it may have started. */
    private final class AdminRequest extends Request {
        private final AdminRetryState state;
        private final CompletableFuture<@Nullable Void> result;

        AdminRequest(AdminOperation operation, CompletableFuture<@Nullable Void> result) {
            super(context, result::completeExceptionally);
            this.state = new AdminRetryState(operation);
            this.result = result;
        }

        @Override
        void send() {
            if (state.isAwaitingResponse()) {
                return; // already sent on a connection that opened in the meantime
            }
            boolean isSent = connection.send(state.nextAttempt(id));
            if (!isSent) {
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
        @Nullable RaftException rejectionError(Refusal rejection) {
            return state.onRejection(rejection, true);
        }

        @Override
        RaftException denialError(Refusal denial) {
            return state.onDenial(denial);
        }

        @Override
        RaftException timeoutError(long timeoutNanos) {
            return state.timeoutError(TimeUnit.NANOSECONDS.toSeconds(timeoutNanos) + " s", addresses.errors());
        }

        @Override
        RaftException closedError(ClosedException why) {
            return state.closedError("The client", why.getCause());
        }

        @Override
        RaftException abandonedError(RaftException why) {
            return state.abandonedError(why);
        }
    }
}
