package dev.pando.client.request;

import dev.pando.Consistency;
import dev.pando.MachineType;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.client.connection.FailoverConnection;
import dev.pando.client.connection.KnownAddresses;
import dev.pando.internal.EventLoop;
import dev.pando.transport.Packet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends state machine queries to the connected member. Queries have no side effects, so they are retried freely, with
 * failover if necessary. Runs on the client's event loop.
 */
public final class MachineQueries {
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long HALTED_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How long to wait for a member before failing over. Doubles each time, since a state machine may be slow. */
    private static final long INITIAL_RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long MAX_RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(48);

    private final EventLoop loop;
    private final FailoverConnection link;
    private final LongSupplier requestIds;
    private final KnownAddresses addresses;

    /** The pending queries by request id, in submission order. */
    private final Map<Long, Query> open = new LinkedHashMap<>();

    /** The number of connections so far, which identifies the current one. */
    private long connections;

    /** When the wait for the connected member began, or when its last response arrived. */
    private long sinceNanos;

    private long responseTimeoutNanos = INITIAL_RESPONSE_TIMEOUT_NANOS;

    /** Fires periodically while queries are pending. */
    private EventLoop.@Nullable Timer timer;

    /** A pending query. */
    private static final class Query {
        private final MachineType<?, ?> machine;
        private final Packet.Query packet;
        private final CompletableFuture<byte[]> answer;
        private EventLoop.@Nullable Timer limit;

        /** The latest rejection of this query, or empty if there was none. */
        private String lastError = "";

        Query(MachineType<?, ?> machine, Packet.Query packet, CompletableFuture<byte[]> answer) {
            this.machine = machine;
            this.packet = packet;
            this.answer = answer;
        }
    }

    public MachineQueries(EventLoop loop, FailoverConnection link, LongSupplier requestIds, KnownAddresses addresses) {
        this.loop = loop;
        this.link = link;
        this.requestIds = requestIds;
        this.addresses = addresses;
    }

    public boolean isIdle() {
        return open.isEmpty();
    }

    public void ask(
            MachineType<?, ?> machine,
            byte[] query,
            Consistency consistency,
            long timeoutNanos,
            CompletableFuture<byte[]> answer) {
        long id = requestIds.getAsLong();
        Query asked = new Query(machine, new Packet.Query(id, machine.id(), freshness(consistency), query), answer);
        if (open.isEmpty()) {
            sinceNanos = loop.nanoTime();
        }
        open.put(id, asked);
        if (timeoutNanos != Long.MAX_VALUE) {
            asked.limit = loop.schedule(timeoutNanos, () -> onTimeout(asked, timeoutNanos));
        }
        CompletableFuture<?> unused = answer.whenComplete((found, failure) -> loop.execute(() -> over(id)));
        send(asked);
        if (timer == null) {
            scheduleTimeoutCheck();
        }
    }

    private static Packet.Query.Freshness freshness(Consistency consistency) {
        return switch (consistency) {
            case LINEARIZABLE -> Packet.Query.Freshness.LINEARIZABLE;
            case LEASE -> Packet.Query.Freshness.LEASE;
            case LOCAL -> Packet.Query.Freshness.LOCAL;
        };
    }

    private void onTimeout(Query query, long timeoutNanos) {
        query.answer.completeExceptionally(new NoLeaderException("The read of state " + query.machine
                + " got no response within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms. Try again."
                + query.lastError + addresses.errors()));
    }

    /** Forgets a query that has completed or was cancelled. */
    private void over(long id) {
        Query query = open.remove(id);
        if (query != null && query.limit != null) {
            query.limit.cancel();
        }
    }

    public void linkUp() {
        connections++;
        sinceNanos = loop.nanoTime();
        open.values().forEach(this::send);
    }

    public void received(Packet.QueryReply reply) {
        Query query = open.get(reply.requestId());
        if (query != null) {
            sinceNanos = loop.nanoTime();
            responseTimeoutNanos = INITIAL_RESPONSE_TIMEOUT_NANOS;
            over(reply.requestId());
            query.answer.complete(reply.result());
        }
    }

    public void received(Packet.Refused refused) {
        Query query = open.get(refused.requestId());
        if (query == null) {
            return;
        }
        Packet.Refusal refusal = refused.refusal();
        query.lastError = " " + refusal.detail();
        switch (refusal.code()) {
            case INVALID -> {
                over(refused.requestId());
                query.answer.completeExceptionally(new NotDoneException(
                        "The member rejected the read of state " + query.machine + ": " + refusal.detail()));
            }
            case CLOSED -> link.failOver(refusal.detail());
            case HALTED -> {
                long connection = connections;
                loop.schedule(HALTED_BACKOFF_NANOS, () -> {
                    if (open.containsKey(refused.requestId()) && connections == connection) {
                        link.failOver(refusal.detail());
                    }
                });
            }
            default -> loop.schedule(RETRY_DELAY_NANOS, () -> send(query));
        }
    }

    public void close(RaftException why) {
        for (Query query : open.values().toArray(new Query[0])) {
            query.answer.completeExceptionally(why);
        }
        open.clear();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void send(Query query) {
        if (open.containsKey(query.packet.requestId())) {
            link.send(query.packet);
        }
    }

    private void scheduleTimeoutCheck() {
        timer = loop.schedule(INITIAL_RESPONSE_TIMEOUT_NANOS, () -> {
            timer = null;
            if (open.isEmpty()) {
                return;
            }
            if (link.isUp() && loop.nanoTime() - sinceNanos >= responseTimeoutNanos) {
                responseTimeoutNanos = Math.min(MAX_RESPONSE_TIMEOUT_NANOS, 2 * responseTimeoutNanos);
                link.failOver("The member did not respond to a state machine query.");
            }
            scheduleTimeoutCheck();
        });
    }
}
