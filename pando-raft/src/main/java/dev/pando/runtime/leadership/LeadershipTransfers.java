package dev.pando.runtime.leadership;

import dev.pando.core.Event;
import dev.pando.core.Outcome;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks leadership transfer requests (§3.10) from local callers, clients and forwarding members. The leader passes a
 * request to its Raft core; any other member forwards it one hop to the leader. A request completes when this member
 * observes a new term and leader, or when the leader responds. Unlike other forwarded requests, these survive a leader
 * change, because that is what they wait for. Runs on the node's event loop.
 */
public final class LeadershipTransfers {
    private static final int MAX_WAITING = 1000;

    /** One election timeout for the target to take over, and up to two to elect another member if the target fails. */
    private static final int DEADLINE_ELECTION_TIMEOUTS = 3;

    private final NodeContext node;
    private final List<Pending> pending = new ArrayList<>();
    private long now;

    /** A transfer request that has no response yet. */
    private static final class Pending {
        final Packet.Transfer request;
        final Consumer<Packet> reply;

        /** The leader when the request began; {@code term} is its term. */
        final MemberId from;

        final long term;

        /** The tick at which the request times out. */
        final long untilTick;

        /** The request id used to forward the request to the leader; 0 if this member was the leader. */
        long forwardedAs;

        /** The target that the local Raft core chose; null until it has chosen, and for a forwarded request. */
        @Nullable
        MemberId target;

        /** The former leader's response, held until this member observes the same outcome. */
        Packet.@Nullable Transferred leaderReply;

        Pending(Packet.Transfer request, Consumer<Packet> reply, MemberId from, long term, long untilTick) {
            this.request = request;
            this.reply = reply;
            this.from = from;
            this.term = term;
            this.untilTick = untilTick;
        }
    }

    public LeadershipTransfers(NodeContext node) {
        this.node = node;
    }

    public void handle(Packet.Transfer request, Consumer<Packet> reply) {
        MemberId leader = node.core().leader();
        if (leader == null) {
            reply.accept(new Packet.Refused(request.requestId(), node.refusals().noLeader()));
        } else if (pending.size() == MAX_WAITING) {
            reply.accept(refused(
                    request, Packet.Refusal.Code.BUSY, "Too many leadership transfers are pending. Retry later."));
        } else if (node.leads()) {
            begin(request, reply);
        } else if (request.forwarded()) {
            reply.accept(new Packet.Refused(request.requestId(), node.refusals().notLeader()));
        } else {
            forward(request, reply, leader);
        }
    }

    private void begin(Packet.Transfer request, Consumer<Packet> reply) {
        if (node.self().equals(request.target())) {
            reply.accept(new Packet.Transferred(request.requestId(), node.term(), node.self()));
            return;
        }
        Pending begun = add(request, reply, node.self(), DEADLINE_ELECTION_TIMEOUTS);
        node.ask(id -> new Event.Transfer(id, request.target()), outcome -> {
            if (outcome instanceof Outcome.Transferring transferring) {
                begun.target = transferring.target();
            } else if (outcome instanceof Outcome.Refused refused) {
                answer(begun, new Packet.Refused(request.requestId(), refusal(refused)));
            }
        });
    }

    /** Maps a rejection by the Raft core. It is retryable unless the target is unreachable, which the user must fix. */
    private Packet.Refusal refusal(Outcome.Refused refused) {
        return refused.reason() == Outcome.Reason.UNREACHABLE
                ? new Packet.Refusal(Packet.Refusal.Code.INVALID, null, refused.detail())
                : node.refusals().refusal(refused);
    }

    private void forward(Packet.Transfer request, Consumer<Packet> reply, MemberId leader) {
        long id = node.nextRequestId();
        if (!node.sendToLeader(new Packet.Transfer(id, request.target(), true))) {
            reply.accept(new Packet.Refused(request.requestId(), node.refusals().noLeader()));
            return;
        }
        add(request, reply, leader, DEADLINE_ELECTION_TIMEOUTS + 1).forwardedAs = id;
    }

    private Pending add(Packet.Transfer request, Consumer<Packet> reply, MemberId from, int electionTimeouts) {
        long untilTick = now + (long) electionTimeouts * node.config().electionTicks();
        Pending added = new Pending(request, reply, from, node.term(), untilTick);
        pending.add(added);
        return added;
    }

    /** Handles a response from the leader. Returns false if it belongs to no forwarded transfer. */
    public boolean answered(Packet answer) {
        if (answer instanceof Packet.Transferred transferred) {
            Pending asked = asked(transferred.requestId());
            if (asked != null) {
                asked.leaderReply = transferred;
                settle(asked);
            }
            return asked != null;
        } else if (answer instanceof Packet.Refused refused) {
            Pending asked = asked(refused.requestId());
            if (asked != null) {
                answer(asked, new Packet.Refused(asked.request.requestId(), refused.refusal()));
            }
            return asked != null;
        }
        return false;
    }

    private @Nullable Pending asked(long id) {
        return pending.stream()
                .filter(p -> p.forwardedAs == id && id != 0)
                .findFirst()
                .orElse(null);
    }

    /** Completes the requests that a change of term or leader has decided. */
    public void leaderChanged() {
        List.copyOf(pending).forEach(this::settle);
    }

    /** Completes the request if its outcome is known and this member knows the new leader. */
    private void settle(Pending p) {
        MemberId leader = node.core().leader();
        Packet.Transferred leaderReply = p.leaderReply;
        boolean isSeen = leader != null && node.term() >= (leaderReply == null ? p.term + 1 : leaderReply.term());
        if (leaderReply != null && (isSeen || leaderReply.leader() == null)) {
            answer(p, new Packet.Transferred(p.request.requestId(), leaderReply.term(), leaderReply.leader()));
        } else if (leader != null && isSeen) {
            answer(p, outcome(p, leader));
        }
    }

    private Packet outcome(Pending p, MemberId leader) {
        boolean isWanted = p.request.target() == null ? !leader.equals(p.from) : leader.equals(p.request.target());
        if (isWanted) {
            return new Packet.Transferred(p.request.requestId(), node.term(), leader);
        } else if (leader.equals(p.from)) {
            return refused(
                    p.request,
                    Packet.Refusal.Code.INVALID,
                    "The leadership transfer failed: member " + leader.brief() + " was re-elected.");
        }
        return refused(
                p.request,
                Packet.Refusal.Code.BUSY,
                "Member " + leader.brief() + " was elected instead of the transfer target. Retry the transfer.");
    }

    public void tick() {
        now++;
        for (Pending p : List.copyOf(pending)) {
            MemberId target = p.target;
            if (target != null && isAborted(p, target)) {
                answer(p, tookTooLong(p.request, target));
            } else if (p.untilTick <= now) {
                answer(p, unknown(p));
            }
        }
    }

    /** Whether the Raft core has aborted the transfer and this member is still the leader. */
    private boolean isAborted(Pending p, MemberId target) {
        return node.leads()
                && node.term() == p.term
                && !target.equals(node.core().transferTarget());
    }

    private Packet tookTooLong(Packet.Transfer request, MemberId target) {
        return refused(
                request,
                Packet.Refusal.Code.INVALID,
                "Member " + target.brief() + " did not take over within "
                        + node.config().electionTimeoutMs() + " ms; member "
                        + node.self().brief() + " is still the leader.");
    }

    /** Completes all pending requests when the member stops. The outcome is unknown unless the leader reported it. */
    public void close() {
        List.copyOf(pending).forEach(p -> answer(p, unknown(p)));
    }

    private Packet unknown(Pending p) {
        Packet.Transferred leaderReply = p.leaderReply;
        return leaderReply == null
                ? new Packet.Transferred(p.request.requestId(), node.term(), null)
                : new Packet.Transferred(p.request.requestId(), leaderReply.term(), leaderReply.leader());
    }

    private void answer(Pending p, Packet answer) {
        if (pending.remove(p)) {
            p.reply.accept(answer);
        }
    }

    private Packet.Refused refused(Packet.Transfer request, Packet.Refusal.Code code, String detail) {
        return new Packet.Refused(request.requestId(), new Packet.Refusal(code, null, detail));
    }
}
