package dev.pando.runtime.append;

import dev.pando.internal.command.ResultChunks;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.CommandResults;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Holds command results until their client's connection can take them, so that a slow link neither loses results nor
 * stalls the state machines. A client with a backlog gets no further commands admitted, so the backlog consists of the
 * results of the commands that were already in flight. Runs on the node's loop.
 */
final class ResultOutbox {
    /** Results leave the rest of a connection's send queue to other responses. */
    private static final long MAX_QUEUED_BYTES = 2 << 20;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The placeholder that tells a client that its command took effect, but the result is unavailable. */
    private static final byte[] UNAVAILABLE = {};

    private final NodeContext node;
    private final long maxBytes;

    /** No backlog is empty. */
    private final Map<Connection, ArrayDeque<Packet>> backlogs = new LinkedHashMap<>();

    private long bytes;
    private boolean isPollScheduled;

    /** @param maxBytes the limit for all backlogs, beyond which results are discarded to keep the member running */
    ResultOutbox(NodeContext node, long maxBytes) {
        this.node = node;
        this.maxBytes = maxBytes;
    }

    boolean hasBacklog(Connection client) {
        return !backlogs.isEmpty() && backlogs.containsKey(client);
    }

    void send(Connection client, CommandResults results) {
        boolean isFull = hasBacklog(client)
                && bytes + sizeOf(results) > node.budgets().results().limit(maxBytes);
        CommandResults kept = isFull ? discarded(results) : results;
        for (Packet packet : ResultChunks.split(kept)) {
            if (hasBacklog(client) || !trySend(client, packet)) {
                add(sizeOf(packet));
                backlogs.computeIfAbsent(client, connection -> new ArrayDeque<>())
                        .add(packet);
                schedulePoll();
            }
        }
    }

    void connectionClosed(Connection client) {
        ArrayDeque<Packet> backlog = backlogs.remove(client);
        if (backlog != null) {
            backlog.forEach(packet -> add(-sizeOf(packet)));
        }
    }

    private void add(long moreBytes) {
        node.budgets().results().changed(bytes, bytes + moreBytes);
        bytes += moreBytes;
    }

    private boolean trySend(Connection client, Packet packet) {
        long queuedBytes = client.queuedBytes();
        if (queuedBytes + sizeOf(packet) <= MAX_QUEUED_BYTES) {
            node.respond(client, packet); // batched with the other responses of this loop iteration
            return true;
        }
        return queuedBytes < MAX_QUEUED_BYTES && client.send(node.group(), packet);
    }

    private static CommandResults discarded(CommandResults results) {
        return new CommandResults(
                results.session(),
                results.firstSequence(),
                Collections.nCopies(results.outcomes().size(), UNAVAILABLE));
    }

    private void schedulePoll() {
        if (!isPollScheduled && !backlogs.isEmpty()) {
            isPollScheduled = true;
            node.loop().schedule(POLL_NANOS, this::poll);
        }
    }

    private void poll() {
        isPollScheduled = false;
        backlogs.forEach((client, backlog) -> {
            while (!backlog.isEmpty() && trySend(client, backlog.getFirst())) {
                add(-sizeOf(backlog.removeFirst()));
            }
        });
        backlogs.values().removeIf(ArrayDeque::isEmpty);
        schedulePoll();
    }

    private static long sizeOf(Packet packet) {
        if (packet instanceof Packet.ResultChunk chunk) {
            return chunk.bytes().length;
        }
        long size = 0;
        for (byte[] outcome : ((CommandResults) packet).outcomes()) {
            size += outcome.length;
        }
        return size;
    }
}
