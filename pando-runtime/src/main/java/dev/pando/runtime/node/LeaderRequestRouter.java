package dev.pando.runtime.node;

import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.runtime.context.LeaderRequests;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.leadership.LeadershipTransfers;
import dev.pando.runtime.read.ReadIndexBatcher;
import dev.pando.runtime.read.ReadIndexHandler;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Routes the requests that only the leader can serve: read index, join, configuration change, leadership transfer and
 * status. They come from this member, clients, joining members or forwarding members. A member that is not the leader
 * forwards them at most one hop. Runs on the node's event loop.
 */
public final class LeaderRequestRouter implements LeaderRequests {
    private final NodeContext node;
    private final NodeComponents components;
    private final LeadershipTransfers transfers;
    private final ReadIndexHandler reads;
    private final ReadIndexBatcher byQuorum;
    private final ReadIndexBatcher byLease;

    /** Requests forwarded to the leader, keyed by the request id that they were forwarded with. */
    private final Map<Long, Forwarded> forwarded = new TreeMap<>();

    private long currentTick;

    /**
     * A request that waits for the leader's response.
     *
     * @param request the request as it was sent
     * @param reply receives the response
     * @param deadlineTick the tick at which the request times out
     */
    private record Forwarded(Packet request, Consumer<Packet> reply, long deadlineTick) {}

    LeaderRequestRouter(NodeContext node, NodeComponents components) {
        this.node = node;
        this.components = components;
        this.transfers = new LeadershipTransfers(
                node, member -> components.lifecycle.isStopping() ? null : components.health.problemOnlyOf(member));
        this.reads = new ReadIndexHandler(node);
        this.byQuorum = newReadBatcher(false);
        this.byLease = newReadBatcher(true);
    }

    @Override
    public void handle(Packet request, Consumer<Packet> reply) {
        if (request instanceof Packet.ReadIndex read) {
            if (read.forwarded()) {
                requestReadIndex(null, read, reply);
            } else {
                ReadIndexBatcher batcher = read.leaseSuffices() ? byLease : byQuorum;
                batcher.add(response -> reply.accept(withId(response, read.requestId())));
            }
        } else if (request instanceof Packet.Join join) {
            notifyIfRemoved(join, reply);
            if (node.isLeader()) {
                components.configChanges.join(join, reply);
            } else if (!components.bootstrap.accept(join, reply)) {
                broadcastAddress(join);
                forwardJoin(join, reply);
            }
        } else if (request instanceof Packet.Reconfigure reconfigure) {
            if (node.isLeader()) {
                components.configChanges.reconfigure(reconfigure, reply);
            } else {
                forward(
                        reconfigure.forwarded(),
                        reconfigure.requestId(),
                        reply,
                        id -> new Packet.Reconfigure(id, reconfigure.reconfiguration(), true),
                        20);
            }
        } else if (request instanceof Packet.Retire retire) {
            retire(retire, reply);
        } else if (request instanceof Packet.SettleAlarm settle) {
            components.alarmRequests.handle(settle, response -> {
                components.statusPublisher.refresh(); // the caller may look at the alarms next
                reply.accept(response);
            });
        } else if (request instanceof Packet.Transfer transfer) {
            transfers.handle(transfer, reply);
        } else if (request instanceof Packet.Status status) {
            if (node.isLeader() || status.forwarded()) {
                reply.accept(components.statusPublisher.statusReply(status.requestId()));
            } else {
                forwardStatus(status, reply);
            }
        } else {
            throw new IllegalArgumentException("Not a request: " + request);
        }
    }

    /** Precedes the rejection, which alone would leave a host with a replica that fails at every start. */
    private void notifyIfRemoved(Packet.Join join, Consumer<Packet> reply) {
        MemberId sender = join.server().id();
        if (components.quiescence != null && !join.forwarded() && node.core().wasRemoved(sender)) {
            long index = node.core().committedConfiguration().index();
            reply.accept(new Packet.Raft(new Message.Removed(node.self(), sender, node.term(), index)));
        }
    }

    private void forwardJoin(Packet.Join join, Consumer<Packet> reply) {
        forward(
                join.forwarded(),
                join.requestId(),
                reply,
                id -> new Packet.Join(
                        id,
                        join.server(),
                        join.isReplica(),
                        join.replaced(),
                        join.highestLevel(),
                        true,
                        join.machines()),
                20);
    }

    private void retire(Packet.Retire retire, Consumer<Packet> reply) {
        if (node.isLeader()) {
            components.configChanges.retire(retire, reply);
        } else {
            forward(
                    retire.forwarded(),
                    retire.requestId(),
                    reply,
                    id -> new Packet.Retire(id, retire.machine(), true),
                    20);
        }
    }

    /**
     * Passes a known member's address on to the peers while there is no leader. The member may have moved, and without
     * a leader the move can't be recorded, yet a candidate may need its vote.
     */
    private void broadcastAddress(Packet.Join join) {
        boolean isKnown = components.peers.addressReported(join.server());
        if (isKnown && !join.forwarded() && node.core().leader() == null) {
            Packet relayed = new Packet.Join(
                    node.nextRequestId(), join.server(), join.isReplica(), join.replaced(), join.highestLevel(), true);
            components.peers.broadcast(relayed, join.server().id());
        }
    }

    /**
     * Handles a reconnect to the leader. Requests sent on the old connection get no response, so they are rejected,
     * except for reads, which are retried transparently.
     */
    void leaderReachable() {
        rejectWhere(
                f -> !(f.request() instanceof Packet.ReadIndex),
                "The connection to the leader was lost. Retry the request.");
        byQuorum.retryAll();
        byLease.retryAll();
    }

    /**
     * Like {@link #leaderReachable}, for a request to replace the state of a member, which has often just restarted.
     */
    void memberReachable(MemberId member) {
        rejectWhere(
                f -> f.request() instanceof Packet.SettleAlarm settle && member.equals(settle.replaced()),
                "The connection to that member was lost. Retry the request.");
    }

    private ReadIndexBatcher newReadBatcher(boolean leaseSuffices) {
        return new ReadIndexBatcher(
                response -> requestReadIndex(
                        null, new Packet.ReadIndex(node.nextRequestId(), leaseSuffices, false), response),
                node.config().electionTicks() / 2);
    }

    /** @param sender the member that has forwarded the request, or null if no member has */
    void requestReadIndex(@Nullable MemberId sender, Packet.ReadIndex read, Consumer<Packet> reply) {
        if (node.isLeader() && components.validator.skipCheck().hasUncommitted()) {
            node.loop()
                    .schedule(
                            node.config().tickNanos(),
                            () -> node.executeUnlessStopped(() -> requestReadIndex(sender, read, reply)));
        } else if (node.isLeader()) {
            reads.read(sender, read, reply);
        } else {
            forward(
                    read.forwarded(),
                    read.requestId(),
                    reply,
                    id -> new Packet.ReadIndex(id, read.leaseSuffices(), true, termForLeader()),
                    2);
        }
    }

    /** Returns this member's term, or 0 if the leader would not understand a read request that states it. */
    private long termForLeader() {
        MemberId leader = node.core().leader();
        return leader != null && components.peers.supportsOneRoundTrip(leader) ? node.term() : 0;
    }

    void onResponse(Packet response) {
        if (transfers.onResponse(response)) {
            return;
        }
        if (response instanceof Packet.ReadIndexReply reply) {
            complete(reply.requestId(), reply);
        } else if (response instanceof Packet.Joining joining) {
            complete(joining.requestId(), joining);
        } else if (response instanceof Packet.Reconfigured reconfigured) {
            complete(reconfigured.requestId(), reconfigured);
        } else if (response instanceof Packet.StatusReply status) {
            complete(status.requestId(), status);
        } else if (response instanceof Packet.Done done) {
            complete(done.requestId(), done);
        } else if (response instanceof Packet.Refused refused) {
            complete(refused.requestId(), refused);
        }
    }

    void tick() {
        currentTick++;
        transfers.tick();
        byQuorum.tick();
        byLease.tick();
        rejectWhere(f -> f.deadlineTick() <= currentTick, "The leader did not respond in time. Retry the request.");
    }

    /** Whether no request needs ticks. A status request gets its response unless the leader is lost, which wakes. */
    boolean isIdle() {
        return transfers.isIdle() && forwarded.values().stream().allMatch(f -> f.request() instanceof Packet.Status);
    }

    /** Rejects the requests forwarded to the former leader, because they may be lost. */
    void leaderChanged() {
        rejectWhere(f -> true, "The leader has changed. Retry the request.");
        transfers.leaderChanged();
    }

    /** Fails all pending requests when the member stops. */
    void close() {
        leaderChanged();
        transfers.close();
    }

    private void rejectWhere(Predicate<Forwarded> which, String detail) {
        List<Long> rejected = new ArrayList<>();
        forwarded.forEach((id, f) -> {
            if (which.test(f)) {
                rejected.add(id);
            }
        });
        Packet.Refusal refusal = new Packet.Refusal(Packet.Refusal.Code.NO_LEADER, null, detail);
        rejected.forEach(id -> complete(id, new Packet.Refused(id, refusal)));
    }

    /** Forwards a status request. A follower that can't reach the leader responds with its own status. */
    private void forwardStatus(Packet.Status status, Consumer<Packet> reply) {
        forward(
                false,
                status.requestId(),
                response -> reply.accept(
                        response instanceof Packet.Refused
                                ? components.statusPublisher.statusReply(status.requestId())
                                : response),
                id -> new Packet.Status(id, true),
                1);
    }

    private void forward(
            boolean alreadyForwarded,
            long requestId,
            Consumer<Packet> reply,
            LongFunction<Packet> request,
            int electionTimeouts) {
        if (alreadyForwarded) {
            reply.accept(new Packet.Refused(requestId, node.rejections().notLeader()));
        } else {
            send(requestId, reply, request, electionTimeouts, node::sendToLeader);
        }
    }

    @Override
    public void sendTo(MemberId member, long requestId, LongFunction<Packet> request, Consumer<Packet> reply) {
        send(requestId, reply, request, 20, packet -> components.peers.send(member, packet));
    }

    @Override
    public void joinThroughAnyMember(Server server, int turn, Consumer<Packet> reply) {
        send(
                node.nextRequestId(),
                reply,
                id -> new Packet.Join(id, server, false, null, components.level.highest(), false),
                1,
                packet -> components.peers.sendToAny(turn, packet));
    }

    private void send(
            long requestId,
            Consumer<Packet> reply,
            LongFunction<Packet> request,
            int electionTimeouts,
            Predicate<Packet> sender) {
        long id = node.nextRequestId();
        long deadlineTick =
                currentTick + (long) electionTimeouts * node.config().electionTicks();
        Packet packet = request.apply(id);
        forwarded.put(id, new Forwarded(packet, response -> reply.accept(withId(response, requestId)), deadlineTick));
        if (!sender.test(packet)) {
            complete(id, new Packet.Refused(id, node.rejections().noLeader()));
        }
    }

    private void complete(long id, Packet response) {
        Forwarded waiting = forwarded.remove(id);
        if (waiting != null) {
            waiting.reply().accept(response);
        }
    }

    private static Packet withId(Packet response, long id) {
        if (response instanceof Packet.ReadIndexReply reply) {
            return new Packet.ReadIndexReply(id, reply.index());
        } else if (response instanceof Packet.Joining joining) {
            return new Packet.Joining(id, joining.cluster(), joining.index());
        } else if (response instanceof Packet.Reconfigured reconfigured) {
            return new Packet.Reconfigured(id, reconfigured.index(), reconfigured.configuration());
        } else if (response instanceof Packet.StatusReply status) {
            return status.withRequestId(id);
        } else if (response instanceof Packet.Done) {
            return new Packet.Done(id);
        } else if (response instanceof Packet.Refused refused) {
            return new Packet.Refused(id, refused.refusal());
        }
        throw new IllegalArgumentException("Not a response: " + response);
    }
}
