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
        String misdirected = registry.misdirected(query.machine());
        if (machines == null || misdirected != null) {
            refuse(connection, query, new Packet.Refusal(Packet.Refusal.Code.INVALID, null, unknown(query)));
        } else if (query.freshness() == Packet.Query.Freshness.LOCAL) {
            read(machines, connection, query, 0);
        } else {
            boolean leaseSuffices = query.freshness() == Packet.Query.Freshness.LEASE;
            leaderRequests.handle(new Packet.ReadIndex(query.requestId(), leaseSuffices, false), answer -> {
                if (answer instanceof Packet.ReadIndexReply reply) {
                    read(machines, connection, query, reply.index());
                } else if (answer instanceof Packet.Refused refused) {
                    refuse(connection, query, refused.refusal());
                }
            });
        }
    }

    private String unknown(Packet.Query query) {
        return machines == null
                ? "This cluster has no state machines, so it can't serve queries. It only provides a log."
                : "This member has no state machine with id " + query.machine() + ". Registered state machines: "
                        + registry.machineNames() + ". All members must register the same state machines.";
    }

    private void read(StateMachineRunner machines, Connection connection, Packet.Query query, long index) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        result.whenComplete((found, failure) -> node.loop().execute(() -> {
            if (failure != null) {
                refuse(connection, query, Rejections.refusal(failure));
            } else if (found.length > Packet.QueryReply.MAX_BYTES) {
                String tooLarge = "The query result is " + found.length + " bytes, which exceeds the limit of "
                        + Packet.QueryReply.MAX_BYTES + " bytes for a response. Query less data at a time.";
                refuse(connection, query, new Packet.Refusal(Packet.Refusal.Code.INVALID, null, tooLarge));
            } else {
                connection.send(node.group(), new Packet.QueryReply(query.requestId(), found));
            }
        }));
        machines.reader().readEncoded(query.machine(), query.query(), index, result);
    }

    private void refuse(Connection connection, Packet.Query query, Packet.Refusal refusal) {
        connection.send(node.group(), new Packet.Refused(query.requestId(), refusal));
    }
}
