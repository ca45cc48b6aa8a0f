package dev.pando.runtime.read;

import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.MachineRegistry;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves client queries against this member's state machines. Runs on the node's event loop. */
public final class QueryHandler {
    private final NodeContext node;
    private final MachineRegistry registry;
    private final @Nullable StateMachineRunner machines;
    private final LeaderRequests leaderRequests;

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

    public void fromClient(Connection connection, Packet.Query query) {
        if (machines == null || registry.misdirected(query.machine()) != null) {
            reject(
                    connection,
                    query,
                    new Packet.Refusal(Packet.Refusal.Code.INVALID, null, describeUnknownMachine(query)));
        } else if (query.freshness() == Packet.Query.Freshness.LOCAL) {
            read(machines, connection, query, 0);
        } else {
            boolean leaseSuffices = query.freshness() == Packet.Query.Freshness.LEASE;
            leaderRequests.handle(new Packet.ReadIndex(query.requestId(), leaseSuffices, false), response -> {
                if (response instanceof Packet.ReadIndexReply reply) {
                    read(machines, connection, query, reply.index());
                } else if (response instanceof Packet.Refused refused) {
                    reject(connection, query, refused.refusal());
                }
            });
        }
    }

    private String describeUnknownMachine(Packet.Query query) {
        return machines == null
                ? "This cluster has no state machines, so it can't serve queries. It only provides a log."
                : "This member has no state machine with id " + query.machine() + ". Registered state machines: "
                        + registry.machineNames() + ". All members must register the same state machines.";
    }

    private void read(StateMachineRunner machines, Connection connection, Packet.Query query, long index) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        result.whenComplete((encoded, failure) -> node.loop().execute(() -> {
            if (failure != null) {
                reject(connection, query, Rejections.of(failure));
            } else if (encoded.length > Packet.QueryReply.MAX_BYTES) {
                String tooLarge = "The query result is " + encoded.length + " bytes, which exceeds the limit of "
                        + Packet.QueryReply.MAX_BYTES + " bytes for a response. Query less data at a time.";
                reject(connection, query, new Packet.Refusal(Packet.Refusal.Code.INVALID, null, tooLarge));
            } else {
                connection.send(node.group(), new Packet.QueryReply(query.requestId(), encoded));
            }
        }));
        machines.reader().readEncoded(query.machine(), query.query(), index, result);
    }

    private void reject(Connection connection, Packet.Query query, Packet.Refusal rejection) {
        connection.send(node.group(), new Packet.Refused(query.requestId(), rejection));
    }
}
