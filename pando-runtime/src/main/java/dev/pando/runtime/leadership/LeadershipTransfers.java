package dev.pando.runtime.leadership;

import dev.pando.core.Outcome;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.Rejections;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks leadership transfer requests (§3.10) from local callers, clients and forwarding members. The leader passes a
 * request to its Raft core; any other member forwards it one hop to the leader. A request completes when this member
 * observes a new term and leader, or when the leader responds. Unlike other forwarded requests, transfer requests are
 * not rejected when the leader changes, because that change is what they wait for. Runs on the node's event loop.
 */
public final class LeadershipTransfers {
    private static final int MAX_PENDING = 1000;

    /** One election timeout for the target to take over, and up to two to elect another member if the target fails. */
    private static final int DEADLINE_ELECTION_TIMEOUTS = 3;

    private final NodeContext node;
    private final Function<MemberId, @Nullable String> problems;
    private final List<Pending> pending = new ArrayList<>();
    private long currentTick;

    /** A transfer request that has no response yet. */
    private static final class Pending {
        final Packet.Transfer request;
        final Consumer<Packet> reply;

        /** The leader when the request began; {@code term} is its term. */
        final MemberId formerLeader;

        final long term;

        /** The tick at which the request times out. */
        final long deadlineTick;

        /** The request id used to forward the request to the leader; 0 if this member was the leader. */
        long forwardedId;

        /** The target that the local Raft core chose; null until it has chosen, and for a forwarded request. */
        @Nullable MemberId target;

        /** The former leader's response, held until this member observes the same outcome. */
        Packet.@Nullable Transferred leaderReply;

        Pending(Packet.Transfer request, Consumer<Packet> reply, MemberId formerLeader, long term, long deadlineTick) {
            this.request = request;
            this.reply = reply;
            this.formerLeader = formerLeader;
            this.term = term;
            this.deadlineTick = deadlineTick;
        }
    }

    /** @param problems returns why a member should not succeed this one, or null */
    public LeadershipTransfers(NodeContext node, Function<MemberId, @Nullable String> problems) {
        this.problems = problems;
        this.node = node;
    }

    public void handle(Packet.Transfer request, Consumer<Packet> reply) {
        MemberId leader = node.core().leader();
        if (leader == null) {
            reply.accept(
                    new Packet.Refused(request.requestId(), node.rejections().noLeader()));
        } else if (pending.size() == MAX_PENDING) {
            reply.accept(Rejections.response(
                    request.requestId(),
                    Packet.Refusal.Code.BUSY,
                    "Too many leadership transfers are pending. Retry later."));
        } else if (node.isLeader()) {
            begin(request, reply);
        } else if (request.forwarded()) {
            reply.accept(
                    new Packet.Refused(request.requestId(), node.rejections().notLeader()));
        } else {
            forward(request, reply, leader);
        }
    }

    private void begin(Packet.Transfer request, Consumer<Packet> reply) {
        MemberId target = request.target();
        if (target != null && node.configuration().isWitness(target)) {
            String detail = "Member " + target.brief() + " is a witness, which cannot serve as the leader."
                    + " Transfer leadership to a full voter.";
            reply.accept(Rejections.response(request.requestId(), Packet.Refusal.Code.INVALID, detail));
            return;
        }
        if (node.self().equals(request.target())) {
            reply.accept(new Packet.Transferred(request.requestId(), node.term(), node.self()));
            return;
        }
        String problem = problemOf(request.target());
        if (problem != null) {
            reply.accept(Rejections.response(request.requestId(), Packet.Refusal.Code.INVALID, problem));
            return;
        }
        Pending transfer = add(request, reply, node.self(), DEADLINE_ELECTION_TIMEOUTS);
        node.transferLeadership(request.target(), outcome -> {
            if (outcome instanceof Outcome.Transferring transferring) {
                transfer.target = transferring.target();
            } else if (outcome instanceof Outcome.Refused refused) {
                complete(transfer, new Packet.Refused(request.requestId(), rejection(refused)));
            }
        });
    }

    /** Returns why the target, or without one each responsive voter, would transfer leadership back; otherwise null. */
    private @Nullable String problemOf(@Nullable MemberId target) {
        String problem = null;
        for (Server voter : node.configuration().voters()) {
            MemberId id = voter.id();
            boolean isCandidate = !id.equals(node.self()) && !voter.isWitness() && node.isResponsive(id);
            if (isCandidate && (target == null || id.equals(target))) {
                problem = problems.apply(id);
                if (problem == null) {
                    break;
                }
            }
        }
        return problem;
    }

    /** Maps a rejection by the Raft core. It is retryable unless the target is unreachable, which the user must fix. */
    private Packet.Refusal rejection(Outcome.Refused refused) {
        return refused.reason() == Outcome.Reason.UNREACHABLE
                ? Rejections.invalid(refused.detail())
                : node.rejections().of(refused);
    }

    private void forward(Packet.Transfer request, Consumer<Packet> reply, MemberId leader) {
        long id = node.nextRequestId();
        if (!node.sendToLeader(new Packet.Transfer(id, request.target(), true))) {
            reply.accept(
                    new Packet.Refused(request.requestId(), node.rejections().noLeader()));
            return;
        }
        add(request, reply, leader, DEADLINE_ELECTION_TIMEOUTS + 1).forwardedId = id;
    }

    private Pending add(Packet.Transfer request, Consumer<Packet> reply, MemberId formerLeader, int electionTimeouts) {
        long deadlineTick =
                currentTick + (long) electionTimeouts * node.config().electionTicks();
        Pending added = new Pending(request, reply, formerLeader, node.term(), deadlineTick);
        pending.add(added);
        return added;
    }

    /** Handles a response from the leader. Returns false if it belongs to no forwarded transfer. */
    public boolean onResponse(Packet response) {
        if (response instanceof Packet.Transferred transferred) {
            Pending forwarded = findForwarded(transferred.requestId());
            if (forwarded != null) {
                forwarded.leaderReply = transferred;
                completeIfDecided(forwarded);
            }
            return forwarded != null;
        } else if (response instanceof Packet.Refused refused) {
            Pending forwarded = findForwarded(refused.requestId());
            if (forwarded != null) {
                complete(forwarded, new Packet.Refused(forwarded.request.requestId(), refused.refusal()));
            }
            return forwarded != null;
        }
        return false;
    }

    private @Nullable Pending findForwarded(long id) {
        return pending.stream()
                .filter(transfer -> transfer.forwardedId == id && id != 0)
                .findFirst()
                .orElse(null);
    }

    /** Completes the requests that a change of term or leader has decided. */
    public void leaderChanged() {
        List.copyOf(pending).forEach(this::completeIfDecided);
    }

    /** Completes the request if its outcome is known and this member knows the new leader. */
    private void completeIfDecided(Pending transfer) {
        MemberId leader = node.core().leader();
        Packet.Transferred leaderReply = transfer.leaderReply;
        boolean isObserved =
                leader != null && node.term() >= (leaderReply == null ? transfer.term + 1 : leaderReply.term());
        if (leaderReply != null && (isObserved || leaderReply.leader() == null)) {
            complete(transfer, reportedOutcome(transfer));
        } else if (leader != null && isObserved && !node.configuration().isWitness(leader)) { // a witness passes it on
            complete(transfer, outcome(transfer, leader));
        }
    }

    private Packet outcome(Pending transfer, MemberId leader) {
        boolean isSuccess = transfer.request.target() == null
                ? !leader.equals(transfer.formerLeader)
                : leader.equals(transfer.request.target());
        if (isSuccess) {
            return new Packet.Transferred(transfer.request.requestId(), node.term(), leader);
        } else if (leader.equals(transfer.formerLeader)) {
            return Rejections.response(
                    transfer.request.requestId(),
                    Packet.Refusal.Code.INVALID,
                    "The leadership transfer failed: member " + leader.brief() + " was re-elected.");
        }
        return Rejections.response(
                transfer.request.requestId(),
                Packet.Refusal.Code.BUSY,
                "Member " + leader.brief() + " was elected instead of the transfer target. Retry the transfer.");
    }

    public boolean isIdle() {
        return pending.isEmpty();
    }

    public void tick() {
        currentTick++;
        for (Pending transfer : List.copyOf(pending)) {
            MemberId target = transfer.target;
            if (target != null && isAborted(transfer, target)) {
                complete(transfer, timedOut(transfer.request, target));
            } else if (transfer.deadlineTick <= currentTick) {
                complete(transfer, reportedOutcome(transfer));
            }
        }
    }

    /** Whether the Raft core has aborted the transfer and this member is still the leader. */
    private boolean isAborted(Pending transfer, MemberId target) {
        return node.isLeader()
                && node.term() == transfer.term
                && !target.equals(node.core().transferTarget());
    }

    private Packet timedOut(Packet.Transfer request, MemberId target) {
        return Rejections.response(
                request.requestId(),
                Packet.Refusal.Code.INVALID,
                "Member " + target.brief() + " did not take over within "
                        + node.config().electionTimeoutMs() + " ms; member "
                        + node.self().brief() + " is still the leader.");
    }

    public void close() {
        List.copyOf(pending).forEach(transfer -> complete(transfer, reportedOutcome(transfer)));
    }

    /** Returns the outcome that the former leader reported, or an unknown outcome if it reported none. */
    private Packet reportedOutcome(Pending transfer) {
        Packet.Transferred leaderReply = transfer.leaderReply;
        return leaderReply == null
                ? new Packet.Transferred(transfer.request.requestId(), node.term(), null)
                : new Packet.Transferred(transfer.request.requestId(), leaderReply.term(), leaderReply.leader());
    }

    private void complete(Pending transfer, Packet response) {
        if (pending.remove(transfer)) {
            transfer.reply.accept(response);
        }
    }
}
