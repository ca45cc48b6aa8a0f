package dev.pando.runtime.append;

import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Connection;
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
    private final Map<Connection, ArrayDeque<CommandResults>> backlogs = new LinkedHashMap<>();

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
        if (hasBacklog(client) || !trySend(client, results)) {
            hold(client, results);
        }
    }

    void connectionClosed(Connection client) {
        ArrayDeque<CommandResults> backlog = backlogs.remove(client);
        if (backlog != null) {
            backlog.forEach(results -> bytes -= sizeOf(results));
        }
    }

    private boolean trySend(Connection client, CommandResults results) {
        long queuedBytes = client.queuedBytes();
        if (queuedBytes + sizeOf(results) <= MAX_QUEUED_BYTES) {
            node.respond(client, results); // batched with the other responses of this loop iteration
            return true;
        }
        return queuedBytes < MAX_QUEUED_BYTES && client.send(node.group(), results);
    }

    private void hold(Connection client, CommandResults results) {
        CommandResults held = results;
        if (bytes + sizeOf(results) > maxBytes) {
            held = new CommandResults(
                    results.session(),
                    results.firstSequence(),
                    Collections.nCopies(results.outcomes().size(), UNAVAILABLE));
        }
        bytes += sizeOf(held);
        backlogs.computeIfAbsent(client, connection -> new ArrayDeque<>()).add(held);
        schedulePoll();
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
                bytes -= sizeOf(backlog.removeFirst());
            }
        });
        backlogs.values().removeIf(ArrayDeque::isEmpty);
        schedulePoll();
    }

    private static long sizeOf(CommandResults results) {
        long size = 0;
        for (byte[] outcome : results.outcomes()) {
            size += outcome.length;
        }
        return size;
    }
}
