package dev.pando.runtime.append;

import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Connection;
import java.util.ArrayList;
import java.util.List;

/**
 * A witness votes and stores the log, but serves no application. If it wins an election, it soon transfers its
 * leadership to a full member. Meanwhile, a full member's {@link AppendRouter} keeps its clients' requests here. The
 * requests continue as soon as a full member leads, so the clients need not back off and retry. Runs on the node's
 * loop.
 */
final class HeldRequests {
    private static final long MAX_BYTES = 16 << 20;

    private final NodeContext node;
    private final List<Held> held = new ArrayList<>();
    private long heldBytes;
    /** Set while a witness leads, and during the election that follows. */
    private boolean isHolding;

    private int leaderlessTicks;

    private record Held(Connection client, long bytes, Runnable request) {}

    HeldRequests(NodeContext node) {
        this.node = node;
    }

    boolean isHolding() {
        return isHolding;
    }

    /** Returns false if there is no capacity for the request. */
    boolean add(Connection client, long bytes, Runnable request) {
        if (heldBytes + bytes > MAX_BYTES) {
            return false;
        }
        heldBytes += bytes;
        held.add(new Held(client, bytes, request));
        return true;
    }

    void leaderChanged() {
        MemberId leader = node.core().leader();
        if (leader == null) {
            return;
        }
        if (node.configuration().isWitness(leader)) {
            isHolding = true;
            leaderlessTicks = 0;
        } else {
            release();
        }
    }

    /** Gives up if no leader follows the witness, so that the clients learn why their requests make no progress. */
    void tick() {
        if (!isHolding || node.core().leader() != null) {
            return;
        }
        leaderlessTicks++;
        if (leaderlessTicks >= node.config().electionTicks()) {
            release();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    void connectionClosed(Connection client) {
        held.removeIf(waiting -> waiting.client() == client);
        heldBytes = held.stream().mapToLong(Held::bytes).sum();
    }

    private void release() {
        List<Held> released = List.copyOf(held);
        held.clear();
        heldBytes = 0;
        isHolding = false;
        for (Held waiting : released) {
            waiting.request().run();
        }
    }
}
