package dev.pando.runtime.node;

import dev.pando.core.membership.Server;
import dev.pando.runtime.authorization.ClientRules;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client to another full member (one that is not a witness). The rejection has the code {@code CLOSED}, on
 * which clients of every release fail over and retry. Runs on the node's event loop.
 */
final class ClientRedirects {
    /** Slows a client that reaches no other member, and so returns at once after each rejection. */
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeContext node;

    /** Rejections before this time are delayed. */
    private long quietUntilNanos;

    private int lastCandidate;

    ClientRedirects(NodeContext node) {
        this.node = node;
        this.quietUntilNanos = node.loop().nanoTime();
    }

    /** Returns whether a packet is a command, or a query that is not local. A local query needs no confirmed state. */
    static boolean needsConfirmedState(Packet packet) {
        if (packet instanceof Packet.Append append) {
            return append.machine() != 0 && !append.payloads().isEmpty();
        }
        return packet instanceof Packet.Query query && query.freshness() != Packet.Query.Freshness.LOCAL;
    }

    /**
     * Rejects a client's request. The packet must have a rule in {@link ClientRules}.
     *
     * @param why completes a sentence whose subject is this member
     */
    void redirect(Connection client, Packet request, String why) {
        String detail = "The member at " + node.advertised() + " " + why;
        String address = chooseFullMember();
        Packet rejection = rejection(request, new Packet.Refusal(Packet.Refusal.Code.CLOSED, address, detail));
        long nowNanos = node.loop().nanoTime();
        if (nowNanos - quietUntilNanos < 0) {
            node.loop().schedule(quietUntilNanos - nowNanos, () -> node.respond(client, rejection));
        } else {
            quietUntilNanos = nowNanos + RETRY_DELAY_NANOS;
            node.respond(client, rejection);
        }
    }

    private static Packet rejection(Packet request, Packet.Refusal reason) {
        if (request instanceof Packet.Append append) {
            return new Packet.AppendRefused(append.session(), append.firstSequence(), reason, /* expected= */ 0);
        }
        if (request instanceof Packet.CloseSession close) {
            return new Packet.AppendRefused(close.session(), /* firstSequence= */ 0, reason, /* expected= */ 0);
        }
        ClientRules.Rule rule = Objects.requireNonNull(ClientRules.of(request.getClass()));
        return new Packet.Refused(rule.requestId().applyAsLong(request), reason);
    }

    /** Returns the leader's address if the leader is another full member, and otherwise that of each one in turn. */
    private @Nullable String chooseFullMember() {
        List<Server> candidates = node.configuration().fullMembers().stream()
                .filter(server -> !server.id().equals(node.self()))
                .toList();
        for (Server server : candidates) {
            if (server.id().equals(node.core().leader())) {
                return server.address();
            }
        }
        if (candidates.isEmpty()) {
            return null;
        }
        lastCandidate = (lastCandidate + 1) % candidates.size();
        return candidates.get(lastCandidate).address();
    }
}
