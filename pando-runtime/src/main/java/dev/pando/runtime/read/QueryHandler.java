package dev.pando.runtime.read;

import dev.pando.internal.channel.ClientShare;
import dev.pando.internal.command.QueryOutcome;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.runtime.statemachine.query.MachineQuery;
import dev.pando.runtime.statemachine.query.MachineReader;
import dev.pando.runtime.statemachine.query.RunningQueries;
import dev.pando.status.PeerReport;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Serves client queries against this member's state machines. Runs on the node's event loop. */
public final class QueryHandler {
    private final NodeContext node;
    private final MachineRegistry registry;
    private final @Nullable StateMachineRunner machines;
    private final LeaderRequests leaderRequests;

    /** The number of queries in flight, which the responders of all clients count together. */
    private final AtomicLong memberQueries = new AtomicLong();

    // Looked up by identity, never iterated.
    private final IdentityHashMap<Connection, QueryResponder> responders = new IdentityHashMap<>();

    public QueryHandler(
            NodeContext node,
            MachineRegistry registry,
            @Nullable StateMachineRunner machines,
            LeaderRequests leaderRequests) {
        this.registry = registry;
        this.machines = machines;
        this.leaderRequests = leaderRequests;
        this.node = node;
    }

    public void fromClient(Connection connection, ClientShare share, Packet.Query query) {
        QueryResponder responder = responders.get(connection);
        if (responder == null) {
            responder = new QueryResponder(node.loop(), connection, share, node.budgets(), node.group(), memberQueries);
            responders.put(connection, responder);
        }
        QueryResponder.Slot slot = responder.admit(query);
        if (slot == null) {
            return;
        }
        if (machines == null) {
            String why = "This cluster has no state machines, so it can't serve queries. It only provides a log.";
            slot.respond(QueryResponses.invalid(query, why));
            return;
        }
        String mismatch = registry.mismatch(query.machine(), query.target());
        if (mismatch != null) {
            slot.respond(QueryResponses.invalid(query, mismatch));
        } else if (query.freshness() == Packet.Query.Freshness.LOCAL) {
            slot.run(() -> read(machines, slot, query, 0));
        } else {
            boolean leaseSuffices = query.freshness() == Packet.Query.Freshness.LEASE;
            leaderRequests.handle(new Packet.ReadIndex(query.requestId(), leaseSuffices, false), response -> {
                if (response instanceof Packet.ReadIndexReply reply) {
                    slot.run(() -> read(machines, slot, query, reply.index()));
                } else if (response instanceof Packet.Refused refused) {
                    slot.respond(List.of(new Packet.Refused(query.requestId(), refused.refusal())));
                }
            });
        }
    }

    /** Returns what a client should know about the queries that are running. */
    public PeerReport.Builder slowQueryReport(Connection connection) {
        QueryResponder responder = responders.get(connection);
        if (responder == null || machines == null) {
            return new PeerReport.Builder();
        }
        RunningQueries running = machines.reader().running();
        boolean isOwnRunning = !running.isEmpty() && responder.anyResult(running::isSlow);
        return new PeerReport.Builder()
                .set(PeerReport.QUERY_RUNNING, isOwnRunning)
                .set(PeerReport.QUERY_HOLDS_THREAD, running.isLoopHeld());
    }

    public void withdraw(Connection connection, long requestId) {
        QueryResponder responder = responders.get(connection);
        if (responder != null) {
            responder.withdraw(requestId);
        }
    }

    public List<Packet.Query> waitingQueries(Connection connection) {
        QueryResponder responder = responders.get(connection);
        return responder == null ? List.of() : responder.waitingQueries();
    }

    /** Ends a waiting query, and cleans up as if its client had disconnected. */
    public void abandon(Connection connection, Packet.Query query) {
        withdraw(connection, query.requestId());
        if (machines != null) {
            machines.reader().cleanups().abandon(List.of(toMachineQuery(query, OptionalLong.empty())));
        }
    }

    public void connectionClosed(Connection connection) {
        QueryResponder responder = responders.remove(connection);
        if (responder != null) {
            List<Packet.Query> abandoned = responder.waitingQueries();
            responder.close();
            if (machines != null && !abandoned.isEmpty()) {
                machines.reader()
                        .cleanups()
                        .abandon(abandoned.stream()
                                .map(query -> toMachineQuery(query, OptionalLong.empty()))
                                .toList());
            }
        }
    }

    private void read(StateMachineRunner machines, QueryResponder.Slot slot, Packet.Query query, long index) {
        CompletableFuture<QueryOutcome> result = slot.newResult();
        result.whenComplete((outcome, failure) -> { // on the thread of the query
            Runnable defer = () -> slot.defer(() -> read(machines, slot, query, index));
            if (result.isCancelled() && slot.isWithdrawn() && !slot.mayWait()) {
                machines.reader().afterQueuedReads(index, defer); // until then, the query still occupies memory
            } else if (result.isCancelled()) {
                defer.run();
            } else if (failure != null) {
                slot.respond(QueryResponses.notRun(query, failure));
            } else if (query.waitMs() > 0 && !slot.mayWait() && outcome.equals(QueryOutcome.NULL)) {
                slot.respond(QueryResponses.cannotWait(query));
            } else {
                slot.respond(QueryResponses.of(query, outcome, node.entryLimit().forClientConnections()));
            }
        });
        MachineReader reader = machines.reader();
        OptionalLong waitUntilNanos = !slot.mayWait()
                ? OptionalLong.empty()
                : OptionalLong.of(reader.nanoTime() + TimeUnit.MILLISECONDS.toNanos(query.waitMs()));
        reader.readEncoded(toMachineQuery(query, waitUntilNanos), index, slot::hasCapacity, result);
    }

    private static MachineQuery<byte[]> toMachineQuery(Packet.Query query, OptionalLong waitUntilNanos) {
        return new MachineQuery<>(query.machine(), query.isTyped(), query.query(), waitUntilNanos);
    }
}
