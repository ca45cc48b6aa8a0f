package dev.pando.runtime.node;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A witness votes and stores the log, but serves no application. If a client sends it a request, this class rejects the
 * request, and names a full member (one that is not a witness) to use instead. The rejection has the code
 * {@code CLOSED}, on which clients of every release fail over and retry. Runs on the node's event loop.
 *
 * <p>A witness does not forward admin operations either. The leader trusts what a member forwards, so a witness without
 * the application's access policy would be a way around that policy.
 */
final class WitnessGate {
    /** Slows a client that reaches no full member, and so returns at once after each rejection. */
    private static final long REPEAT_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeContext node;

    /** Rejections before this time are delayed. */
    private long quietUntilNanos;

    private int lastCandidate;

    WitnessGate(NodeContext node) {
        this.node = node;
        this.quietUntilNanos = node.loop().nanoTime();
    }

    /** Returns whether a witness handles a client's packet, which then still needs its role. */
    static boolean serves(Packet packet) {
        return packet instanceof Packet.Status
                || packet instanceof Packet.ReadIndex
                || packet instanceof Packet.Leave
                || packet instanceof Packet.Compact;
    }

    /** Rejects a client's request. The packet must have a rule in {@link ClientRules}. */
    void redirect(Connection client, Packet request) {
        String detail = "The member at " + node.advertised()
                + " is a witness, which serves no application. The request needs a running full member.";
        String address = chooseFullMember();
        Packet rejection = rejection(request, new Packet.Refusal(Packet.Refusal.Code.CLOSED, address, detail));
        long nowNanos = node.loop().nanoTime();
        if (nowNanos - quietUntilNanos < 0) {
            node.loop().schedule(quietUntilNanos - nowNanos, () -> node.respond(client, rejection));
        } else {
            quietUntilNanos = nowNanos + REPEAT_DELAY_NANOS;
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

    /** Returns the leader's address if the leader is a full member, and otherwise that of each full member in turn. */
    private @Nullable String chooseFullMember() {
        List<Server> candidates = node.configuration().fullMembers();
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

    /**
     * Makes a witness report no quorum when an older client pings it. Such a client does not know witnesses. When it
     * looks for a better member, it takes the first that reports a quorum, so it would choose a nearby witness every
     * time.
     */
    static Packet adapt(ClientCaller client, Packet response) {
        if (client.level() >= FeatureLevel.WITNESSES
                || !(response instanceof Packet.StatusReply status)
                || status.requestId() != StatusPoller.PING_ID) {
            return response;
        }
        return new Packet.StatusReply(
                status.requestId(),
                status.cluster(),
                status.self(),
                status.term(),
                status.leader(),
                status.commitIndex(),
                status.appliedIndex(),
                status.lastIndex(),
                /* canCommit= */ false,
                status.configurationIndex(),
                status.level(),
                status.members(),
                status.machines(),
                status.obstacle(),
                status.vitals());
    }
}
