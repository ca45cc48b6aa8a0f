package dev.pando.runtime.context;

import dev.pando.CommandRejectedException;
import dev.pando.MachineHaltedException;
import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.core.Outcome;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.command.QueryFailures;
import dev.pando.transport.Packet;
import java.util.Objects;
import java.util.Optional;

/** Builds rejections of requests, with the leader's address where it is known. Instances run on the node's loop. */
public final class Rejections {
    private final NodeContext node;

    public Rejections(NodeContext node) {
        this.node = node;
    }

    /** Returns a temporary rejection: the sender should retry. */
    public static Packet.Refusal busy(String detail) {
        return new Packet.Refusal(Packet.Refusal.Code.BUSY, null, detail);
    }

    /** Returns a rejection that a retry cannot fix. */
    public static Packet.Refusal invalid(String detail) {
        return new Packet.Refusal(Packet.Refusal.Code.INVALID, null, detail);
    }

    /** Returns the rejection of a request that access control denies. */
    public static Packet.Refusal denied(String detail) {
        return new Packet.Refusal(Packet.Refusal.Code.DENIED, null, detail);
    }

    /** Returns the response that rejects a request without naming a leader. */
    public static Packet.Refused response(long requestId, Packet.Refusal.Code code, String detail) {
        return new Packet.Refused(requestId, new Packet.Refusal(code, null, detail));
    }

    public Packet.Refusal notLeader() {
        return new Packet.Refusal(
                Packet.Refusal.Code.NOT_LEADER, leaderAddress().orElse(null), "This member is not the leader; retry.");
    }

    public Packet.Refusal noLeader() {
        return new Packet.Refusal(
                Packet.Refusal.Code.NO_LEADER,
                leaderAddress().orElse(null),
                node.core().leader() == null
                        ? "The cluster has no leader at the moment; retry."
                        : "This member cannot reach the leader at the moment; retry.");
    }

    /**
     * Converts the reason why this member cannot run a command or query into a rejection. Do not pass what a state
     * machine threw: a client retries elsewhere after most {@link RaftException}s.
     */
    public static Packet.Refusal of(Throwable failure) {
        Packet.Refusal.Code code;
        if (failure instanceof MachineHaltedException) {
            code = Packet.Refusal.Code.HALTED;
        } else if (failure instanceof NotDoneException || failure instanceof CommandRejectedException) {
            code = Packet.Refusal.Code.INVALID;
        } else {
            code = failure instanceof RaftException ? Packet.Refusal.Code.CLOSED : Packet.Refusal.Code.INVALID;
        }
        return new Packet.Refusal(
                code,
                null,
                Objects.requireNonNullElse(
                        QueryFailures.messageOf(failure), failure.getClass().getName()));
    }

    public Packet.Refusal of(Outcome.Refused refused) {
        Packet.Refusal.Code code = switch (refused.reason()) {
            case NOT_LEADER -> Packet.Refusal.Code.NOT_LEADER;
            // Retrying cannot fix a change that would lose the quorum: an operator has to decide.
            case IMPOSSIBLE, WOULD_LOSE_QUORUM -> Packet.Refusal.Code.INVALID;
            case STALE_CONFIGURATION -> Packet.Refusal.Code.STALE;
            default -> Packet.Refusal.Code.BUSY;
        };
        return new Packet.Refusal(code, leaderAddress().orElse(null), refused.detail());
    }

    private Optional<String> leaderAddress() {
        MemberId leader = node.core().leader();
        return leader == null
                ? Optional.empty()
                : node.configuration().server(leader).map(Server::address);
    }
}
