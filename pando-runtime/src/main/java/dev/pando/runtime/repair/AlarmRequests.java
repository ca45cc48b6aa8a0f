package dev.pando.runtime.repair;

import static dev.pando.runtime.context.Rejections.busy;
import static dev.pando.runtime.context.Rejections.invalid;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.runtime.divergence.DivergenceAlarm;
import dev.pando.runtime.health.ClusterHealth;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.runtime.recovery.ConflictAlarm;
import dev.pando.runtime.statemachine.StateMachineRunner;
import dev.pando.status.Alarms;
import dev.pando.status.Dispute;
import dev.pando.status.PeerReport;
import dev.pando.transport.Packet;
import dev.pando.transport.Packet.Refusal;
import dev.pando.transport.Packet.SettleAlarm;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the admin operations that settle a {@link DivergenceAlarm} or a {@link ConflictAlarm}. A request that cannot
 * finish yet is rejected as busy, and its caller retries it. Runs on the node's event loop.
 *
 * <p>Two operators may replace two members at once, and one of those may hold the only right state. A member therefore
 * gives up its state only as the follower of a leader that has reported in the same term that it keeps its own.
 */
public final class AlarmRequests {
    /** The id of a leader's request to forget the disputes. The leader sees the effect in the next report. */
    private static final long NO_RESPONSE = -1;

    private final NodeContext node;
    private final PeerLinks peers;
    private final StatusPoller poller;
    private final ClusterHealth health;
    private final LeaderRequests requests;
    private final DivergenceAlarm alarm;
    private final ConflictAlarm conflicts;

    /** Null on a witness, and in a cluster without state machines. */
    private final @Nullable StateMachineRunner machines;

    /** Sends this member's report to all others. */
    private final Runnable pushReport;

    /** The replacement of this member's state that is in flight, or null. */
    private @Nullable CompletableFuture<Void> replacement;

    private boolean isTransferring;

    /** Delays the next transfer. Two members that are both to be replaced would otherwise pass leadership to and fro. */
    private long nextTransferNanos;

    /** Whether a dismissal waits for other members, so that its retry must not be rejected for an outvoted member. */
    private boolean isDismissing;

    public AlarmRequests(
            NodeContext node,
            PeerLinks peers,
            StatusPoller poller,
            ClusterHealth health,
            LeaderRequests requests,
            DivergenceAlarm alarm,
            ConflictAlarm conflicts,
            @Nullable StateMachineRunner machines,
            Runnable pushReport) {
        this.node = node;
        this.peers = peers;
        this.poller = poller;
        this.health = health;
        this.requests = requests;
        this.alarm = alarm;
        this.conflicts = conflicts;
        this.machines = machines;
        this.pushReport = pushReport;
        this.nextTransferNanos = node.loop().nanoTime();
    }

    public void handle(SettleAlarm request, Consumer<Packet> reply) {
        Refusal rejection = settle(request, reply);
        if (rejection != null) {
            reply.accept(new Packet.Refused(request.requestId(), rejection));
        }
    }

    // The methods below return a rejection, or null if they have arranged for the response.

    private @Nullable Refusal settle(SettleAlarm request, Consumer<Packet> reply) {
        if (request.givesUpOld()) {
            return giveUpOld(request, reply);
        }
        MemberId replaced = request.replaced();
        return replaced == null ? dismiss(request, reply) : replace(replaced, request, reply);
    }

    /** Needs no leader. If there is one, it stores the declaration too, because the caller may read its status next. */
    private @Nullable Refusal giveUpOld(SettleAlarm request, Consumer<Packet> reply) {
        if (!conflicts.hasPredecessor()) {
            return invalid("Cluster " + node.cluster() + " does not replace another cluster. Connect to a member of the"
                    + " recovered cluster instead. For a group on hosts, use `pando groups give-up-old`.");
        }
        conflicts.giveUpPredecessors(() -> {
            MemberId leader = node.core().leader();
            if (leader != null && !node.isLeader() && !request.forwarded()) {
                forward(leader, request, response -> reply.accept(new Packet.Done(request.requestId())));
            } else {
                reply.accept(new Packet.Done(request.requestId()));
            }
        });
        return null;
    }

    private @Nullable Refusal dismiss(SettleAlarm request, Consumer<Packet> reply) {
        MemberId leader = node.core().leader();
        if (request.requestId() == NO_RESPONSE) {
            alarm.dismiss(pushReport);
            return null;
        }
        if (!node.isLeader()) {
            if (request.forwarded() || leader == null || poller.ofLeader() == null) {
                return node.rejections().noLeader();
            }
            forward(leader, request, reply);
            return null;
        }
        return dismissEverywhere(request, reply);
    }

    private @Nullable Refusal dismissEverywhere(SettleAlarm request, Consumer<Packet> reply) {
        List<Dispute> disputes = alarm.disputes();
        List<Dispute> undecided = Alarms.undecided(disputes);
        if (!disputes.isEmpty() && undecided.isEmpty() && !isDismissing && !conflicts.isRaised()) {
            String member = disputes.get(0).peer().brief();
            return invalid(
                    "The voters have outvoted member " + member + ", and that cannot be dismissed. Replace its state"
                            + " with replaceState() (pando replace-state " + member + "), or remove the member.");
        }
        List<MemberId> holders = undecided.stream()
                .map(Dispute::holder)
                .filter(holder -> !holder.equals(node.self()))
                .distinct()
                .toList();
        isDismissing = !holders.isEmpty();
        if (holders.isEmpty()) {
            conflicts.dismiss(() -> alarm.dismiss(() -> reply.accept(new Packet.Done(request.requestId()))));
            return null;
        }
        holders.forEach(holder -> peers.send(holder, new SettleAlarm(NO_RESPONSE, null, false, true)));
        return busy("Member " + holders.get(0).brief() + " still reports differing results.");
    }

    private @Nullable Refusal replace(MemberId member, SettleAlarm request, Consumer<Packet> reply) {
        Server server = node.configuration().server(member).orElse(null);
        if (server == null || server.isWitness()) {
            return invalid(server == null ? "It is not in the cluster." : "It is a witness, which has no state.");
        }
        if (member.equals(node.self())) {
            return replaceOwn(request, reply);
        }
        if (poller.of(member) == null || !peers.isOpen(member)) {
            poller.pollSoon(member);
            return busy("It does not respond. Start it first.");
        }
        forward(member, request, reply);
        return null;
    }

    private @Nullable Refusal replaceOwn(SettleAlarm request, Consumer<Packet> reply) {
        if (machines == null || !machines.hasState()) {
            String detail = "No state machine has applied a command there.";
            boolean isCatchingUp =
                    machines != null && machines.appliedIndex() < node.core().lastIndex();
            return isCatchingUp ? busy(detail) : invalid(detail);
        }
        CompletableFuture<Void> inFlight = replacement;
        if (inFlight == null) {
            Refusal obstacle = checkSource();
            if (obstacle != null) {
                return obstacle;
            }
            inFlight = beginReplacement(machines);
        }
        inFlight.thenRun(() -> reply.accept(new Packet.Done(request.requestId())));
        return null;
    }

    /** Returns why there is no leader to copy from. If this member leads, it starts a transfer to a healthy voter. */
    private @Nullable Refusal checkSource() {
        boolean hasOtherVoter = node.configuration().voters().stream()
                .anyMatch(voter -> !voter.isWitness() && !voter.id().equals(node.self()));
        if (!hasOtherVoter) {
            return invalid("No other voter has a state to copy.");
        }
        long now = node.loop().nanoTime();
        boolean hasSuccessor = node.isLeader() && health.isAnotherVoterFitToLead();
        if (hasSuccessor && !isTransferring && now - nextTransferNanos >= 0) {
            nextTransferNanos = now + node.config().electionTimeoutNanos();
            isTransferring = true;
            requests.handle(new Packet.Transfer(node.nextRequestId(), null, false), response -> isTransferring = false);
        }
        PeerReport leader = node.isLeader() ? null : poller.ofLeader();
        if (leader == null
                || !health.isFitToLead(leader.status().self(), /* index= */ 0)
                || leader.get(PeerReport.WRONG_STATE)) {
            return busy("No other healthy voter leads, so there is no state to copy.");
        }
        if (alarm.mayReplaceFrom(leader)) {
            return null;
        }
        String detail = "The leader's state may be wrong too, because it is in a dispute with another voter."
                + " Settle that dispute first, or transfer leadership to a member whose state is right.";
        boolean isAmongOthers = Alarms.undecided(leader.get(PeerReport.DISPUTES)).stream()
                .anyMatch(each ->
                        !each.holder().equals(node.self()) && !each.peer().equals(node.self()));
        return isAmongOthers ? invalid(detail) : busy(detail); // the leader may not know yet that this one is outvoted
    }

    private CompletableFuture<Void> beginReplacement(StateMachineRunner runner) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        replacement = done;
        long commitIndex = Objects.requireNonNull(poller.ofLeader()).status().commitIndex();
        runner.replaceState(
                commitIndex,
                index -> node.executeUnlessStopped(() -> alarm.onReplaced(index, () -> {
                    replacement = null;
                    pushReport.run(); // ahead of the response, so that the caller's member no longer shows the alarm
                    done.complete(null);
                })));
        return done;
    }

    private void forward(MemberId member, SettleAlarm request, Consumer<Packet> reply) {
        requests.sendTo(
                member,
                request.requestId(),
                id -> new SettleAlarm(id, request.replaced(), request.givesUpOld(), true),
                reply);
    }
}
