package dev.pando.runtime.read;

import dev.pando.internal.channel.ClientShare;
import dev.pando.internal.channel.ClientShare.Resource;
import dev.pando.internal.command.QueryOutcome;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.env.BudgetShare;
import dev.pando.runtime.env.ReplicaBudgets;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the query responses of one client connection, with back-pressure. A response waits until the connection takes
 * it, and further queries wait, without running, while responses do. So a slow link holds
 * at most one result plus twice {@link #HIGH_WATER_BYTES}. On a host, the client's {@link ClientShare} also limits
 * all its channels together. While the process's budget for unsent results is used up, a large result is discarded and
 * its client retries, so that clients that have paused delay only large results.
 *
 * <p>Runs on the node's loop, except where stated.
 */
final class QueryResponder {
    /** The limit for unsent responses, and separately for the connection's send queue. */
    private static final int HIGH_WATER_BYTES = 1 << 20;

    /** What a connection may hold even while the process's budget is used up. */
    private static final int GUARANTEED_BYTES = 32 << 10;

    /** The limit for unanswered queries. A client's own window is smaller. */
    private static final int MAX_QUERY_BYTES = 16 << 20;

    /** The memory charged for a query or packet, apart from its content. */
    private static final int OVERHEAD_BYTES = 256;

    /** The same for a query that waits for a change. */
    private static final int WAIT_OVERHEAD_BYTES = 768;

    /** The most deferred queries that are resumed at once. Those that find no capacity are deferred again. */
    private static final int RESUME_BATCH = 32;

    /** A connection does not report when its send queue drains, so it is polled. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final EventLoop loop;
    private final Connection connection;
    private final ClientShare share;
    private final BudgetShare waitBudget;
    private final BudgetShare resultBudget;
    private final long group;
    private final Queue<Unsent> unsent = new ArrayDeque<>();

    /** The queries that wait for capacity, by order of arrival. */
    private final TreeMap<Long, Deferred> deferred = new TreeMap<>();

    /** The unanswered queries, by request id. */
    private final Map<Long, Slot> unanswered = new LinkedHashMap<>();

    /** The size of the responses that the connection has not taken yet, counted from when they are built. */
    private final AtomicLong unsentBytes = new AtomicLong();

    /** The number of queries in flight from all the member's clients, without those that may wait. */
    private final AtomicLong memberQueries;

    private long queryBytes;

    /** The size of the queries that may wait. They are counted apart, so that they never crowd out other reads. */
    private long waitBytes;

    private long arrivals;
    private boolean isPollScheduled;
    private volatile boolean isClosed;

    /** @param answered the query that this packet finishes answering, or null if more packets follow */
    private record Unsent(Packet packet, @Nullable Slot answered) {}

    private record Deferred(Runnable query, Slot slot) {}

    QueryResponder(
            EventLoop loop,
            Connection connection,
            ClientShare share,
            ReplicaBudgets budgets,
            long group,
            AtomicLong memberQueries) {
        this.memberQueries = memberQueries;
        this.waitBudget = budgets.waits();
        this.resultBudget = budgets.queryResults();
        this.share = share;
        this.loop = loop;
        this.connection = connection;
        this.group = group;
    }

    /** Admits a query. If too many are unanswered, tells the client to retry and returns null. */
    @Nullable Slot admit(Packet.Query query) {
        withdraw(query.requestId());
        boolean mayWait = query.waitMs() > 0 && waitBytes < waitBudget.limit(Long.MAX_VALUE);
        if (mayWait || (queryBytes < MAX_QUERY_BYTES && share.hasCapacity(Resource.QUERY_BYTES))) {
            Slot slot = new Slot(++arrivals, query, mayWait);
            unanswered.put(query.requestId(), slot);
            slot.count(1);
            return slot;
        }
        String why = queryBytes < MAX_QUERY_BYTES
                ? "The host holds too many unanswered queries of this client or group; retry."
                : "The member holds " + queryBytes + " bytes of this client's unanswered queries; retry.";
        if (!connection.send(group, Rejections.response(query.requestId(), Packet.Refusal.Code.BUSY, why))) {
            connection.close(); // the client retries its queries on a new connection
        }
        return null;
    }

    /** Ends a query, if there is one with this id. It needs no response. */
    void withdraw(long requestId) {
        Slot slot = unanswered.remove(requestId);
        if (slot != null) {
            slot.isWithdrawn = true;
            slot.result.cancel(false);
        }
    }

    List<Packet.Query> waitingQueries() {
        return unanswered.values().stream()
                .filter(Slot::mayWait)
                .map(slot -> slot.request)
                .toList();
    }

    /** Returns whether the result of any unanswered query passes a test. */
    boolean anyResult(Predicate<CompletableFuture<?>> test) {
        return unanswered.values().stream().anyMatch(slot -> test.test(slot.result));
    }

    void close() {
        isClosed = true;
        List.copyOf(unanswered.keySet()).forEach(this::withdraw);
        unsent.forEach(this::release);
        unsent.clear();
        deferred.values().forEach(waiting -> waiting.slot().count(-1));
        deferred.clear();
    }

    /** Called by any thread. */
    private void countResponses(long bytes) {
        long heldBytes = unsentBytes.addAndGet(bytes);
        resultBudget.changed(heldBytes - bytes, heldBytes);
        share.add(Resource.RESPONSE_BYTES, bytes);
    }

    /** Called by any thread. */
    private boolean hasResponseCapacity() {
        long limitBytes = Math.max(GUARANTEED_BYTES, resultBudget.limit(HIGH_WATER_BYTES));
        return unsentBytes.get() < limitBytes && share.hasCapacity(Resource.RESPONSE_BYTES);
    }

    /** The packets of a response share one array, so its memory is free only after the last one. */
    private void release(Unsent response) {
        if (response.answered() != null) {
            countResponses(-response.answered().responseBytes);
            response.answered().count(-1);
        }
    }

    /** @param writesHere whether this thread writes to the network, instead of waking the connection's thread */
    private void proceed(boolean writesHere) {
        while (!unsent.isEmpty() && connection.queuedBytes() < HIGH_WATER_BYTES) {
            Packet next = unsent.element().packet();
            boolean isTaken = writesHere ? connection.gather(group, next) : connection.send(group, next);
            if (!isTaken) {
                break;
            }
            release(unsent.remove());
        }
        if (writesHere) {
            connection.flush();
        }
        for (int i = 0; i < RESUME_BATCH && !deferred.isEmpty() && hasResponseCapacity(); i++) {
            deferred.pollFirstEntry().getValue().query().run();
        }
        pollIfWaiting();
    }

    private void pollIfWaiting() {
        if (!isPollScheduled && !(unsent.isEmpty() && deferred.isEmpty())) {
            isPollScheduled = true;
            loop.schedule(POLL_NANOS, () -> {
                isPollScheduled = false;
                proceed(/* writesHere= */ false);
            });
        }
    }

    private static long size(List<Packet> response) {
        long bytes = 0;
        for (Packet packet : response) {
            bytes += size(packet);
        }
        return bytes;
    }

    private static long size(Packet packet) {
        long content = 0;
        if (packet instanceof Packet.QueryReply reply) {
            content = reply.result().length;
        } else if (packet instanceof Packet.QueryChunk chunk) {
            content = chunk.bytes().remaining();
        } else if (packet instanceof Packet.QueryThrew threw && threw.message() != null) {
            content = threw.message().length();
        }
        return OVERHEAD_BYTES + content;
    }

    /** An admitted query, until its response is sent. */
    final class Slot {
        private final long arrival;
        private final boolean mayWait;

        private final Packet.Query request;
        private volatile boolean isWithdrawn;
        private long responseBytes;

        /** The result of the latest run. */
        private CompletableFuture<QueryOutcome> result = new CompletableFuture<>();

        private Slot(long arrival, Packet.Query request, boolean mayWait) {
            this.arrival = arrival;
            this.request = request;
            this.mayWait = mayWait;
        }

        boolean mayWait() {
            return mayWait;
        }

        boolean isWithdrawn() {
            return isWithdrawn;
        }

        /** @param sign 1 to charge the query's memory, or -1 to return it */
        private void count(long sign) {
            long bytes = sign * ((mayWait ? WAIT_OVERHEAD_BYTES : OVERHEAD_BYTES) + (long) request.query().length);
            if (mayWait) {
                waitBudget.changed(waitBytes, waitBytes + bytes);
                waitBytes += bytes;
            } else {
                memberQueries.addAndGet(sign);
                queryBytes += bytes;
                share.add(Resource.QUERY_BYTES, bytes);
            }
        }

        /** Returns the future for a run of the query, which is cancelled if the query is withdrawn. */
        CompletableFuture<QueryOutcome> newResult() {
            result = new CompletableFuture<>();
            return result;
        }

        /** Starts the query now, or behind the queries that wait for capacity. */
        void run(Runnable query) {
            if (deferred.isEmpty()) {
                query.run();
            } else {
                deferred.put(arrival, new Deferred(query, this));
            }
        }

        /** Returns whether the query may produce its result now. Called by any thread. */
        boolean hasCapacity() {
            return !isClosed && !isWithdrawn && hasResponseCapacity();
        }

        /** Starts the query again once there is capacity. Called by any thread. */
        void defer(Runnable query) {
            loop.execute(() -> {
                if (isClosed || isWithdrawn) {
                    count(-1);
                } else {
                    deferred.put(arrival, new Deferred(query, this));
                    pollIfWaiting();
                }
            });
        }

        /** Sends the response, which must not be empty. Called by any thread. */
        void respond(List<Packet> wanted) {
            boolean fits = size(wanted) <= GUARANTEED_BYTES || resultBudget.limit(Long.MAX_VALUE) > 0;
            List<Packet> response = fits ? wanted : QueryResponses.cannotHold(request);
            countResponses(size(response));
            boolean isLone = !mayWait && memberQueries.get() == 1;
            if (isLone) { // there is nothing to batch the response with, so no other thread is woken
                loop.executeHere(() -> send(response, /* writesHere= */ true));
            } else {
                loop.execute(() -> send(response, /* writesHere= */ false));
            }
        }

        private void send(List<Packet> response, boolean writesHere) {
            unanswered.remove(request.requestId(), this);
            responseBytes = size(response);
            for (int i = 0; i < response.size(); i++) {
                unsent.add(new Unsent(response.get(i), i == response.size() - 1 ? this : null));
            }
            if (isClosed) {
                close();
            } else {
                proceed(writesHere);
            }
        }
    }
}
