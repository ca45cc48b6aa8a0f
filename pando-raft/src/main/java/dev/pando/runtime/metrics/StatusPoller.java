package dev.pando.runtime.metrics;

import dev.pando.AccessStatus;
import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.status.AccessReports;
import dev.pando.transport.Packet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects what Raft's own messages do not carry. A leader polls its followers for the state of their disks and state
 * machines, and a follower polls its leader for the state of the quorum. The request is the ping that clients send,
 * which members of every version answer with a short status. Runs on the node's loop.
 */
public final class StatusPoller {
    /** The request id of a poll and of its response. */
    public static final long PING_ID = 0;

    private static final Packet PING = new Packet.Status(PING_ID, true);

    private static final long MIN_EXTRA_DELAY_NANOS = 1_000_000;

    /** A status is ignored after this many election timeouts. */
    private static final int EXPIRY_TIMEOUTS = 3;

    private final NodeContext node;
    private final PeerLinks peers;
    private final Map<MemberId, Report> reports = new TreeMap<>();

    /** The members for which an extra poll is scheduled. */
    private final Set<MemberId> awaited = new TreeSet<>();

    /** The delay of the last extra poll, and when it was scheduled. */
    private long extraDelayNanos;

    private long extraScheduledNanos;

    /** The leader and the configuration at the last poll. A change of either causes a poll at once. */
    private @Nullable MemberId leader;

    private long configurationIndex;
    private int ticksUntilPoll;

    /** Ticks since the leader last answered a poll, became known, or was receiving data ahead of the polls. */
    private long unansweredTicks;

    /** @param atNanos the time from which the expiry counts */
    private record Report(Packet.StatusReply status, long arrivedNanos, long atNanos) {}

    public StatusPoller(NodeContext node, PeerLinks peers) {
        this.node = node;
        this.peers = peers;
    }

    /** Polls twice per election timeout. */
    public void tick() {
        long expiryNanos = EXPIRY_TIMEOUTS * node.config().electionTimeoutNanos();
        long now = node.loop().nanoTime();
        reports.values().removeIf(report -> now - report.atNanos > expiryNanos);
        boolean isNewLeader = !Objects.equals(leader, node.core().leader());
        boolean isQueued = leader != null && peers.isOutboundBusy(leader);
        unansweredTicks = isNewLeader || isQueued ? 0 : unansweredTicks + 1;
        if (--ticksUntilPoll <= 0
                || isNewLeader
                || configurationIndex != node.core().configuration().index()) {
            poll();
        }
    }

    /** Keeps the reports from expiring for the time that the group was quiescent, in which changes are pushed. */
    public void renewReports() {
        long now = node.loop().nanoTime();
        reports.replaceAll((member, report) -> new Report(report.status, report.arrivedNanos, now));
    }

    private void poll() {
        ticksUntilPoll = node.config().electionTicks() / 2;
        leader = node.core().leader();
        configurationIndex = node.core().configuration().index();
        if (node.isLeader()) {
            for (FollowerStatus follower : node.core().followers()) {
                if (node.isResponsive(follower.member())) {
                    peers.send(follower.member(), PING);
                }
            }
        } else if (leader != null) {
            peers.send(leader, PING);
        }
    }

    /** Polls a member on whose status a decision waits. The delay doubles with each call in a series, up to a tick. */
    public void pollSoon(MemberId member) {
        if (!awaited.add(member)) {
            return;
        }
        long now = node.loop().nanoTime();
        long tickNanos = node.config().tickNanos();
        boolean isSeries = now - extraScheduledNanos < extraDelayNanos + tickNanos;
        extraDelayNanos = Math.max(MIN_EXTRA_DELAY_NANOS, isSeries ? Math.min(2 * extraDelayNanos, tickNanos) : 0);
        extraScheduledNanos = now;
        node.loop().schedule(extraDelayNanos, () -> {
            awaited.remove(member);
            if (!node.isStopped() && !peers.isOutboundBusy(member)) {
                peers.send(member, PING);
            }
        });
    }

    /** Discards the status of a member that has reconnected, and so may have restarted. */
    public void reconnected(MemberId member) {
        if (node.isLeader()) {
            reports.remove(member);
            pollSoon(member);
        }
    }

    /** Handles a response from a member. Returns whether it was the response to a poll. */
    public boolean received(MemberId from, Packet packet) {
        if (!(packet instanceof Packet.StatusReply status) || status.requestId() != PING_ID) {
            return false;
        }
        long now = node.loop().nanoTime();
        reports.put(from, new Report(status, now, now));
        if (from.equals(leader)) {
            unansweredTicks = 0;
        }
        return true;
    }

    /** Returns a member's recent status, or null if there is none. */
    public Packet.@Nullable StatusReply of(MemberId member) {
        Report report = reports.get(member);
        return report == null ? null : report.status;
    }

    public Stream<Packet.StatusReply> recentStatuses() {
        return reports.values().stream().map(Report::status);
    }

    /** Returns the access policies in the recent reports; none if neither they nor this member have a policy. */
    public Map<MemberId, AccessStatus> peerAccess(boolean hasOwnPolicy) {
        if (!hasOwnPolicy && !isAnyPolicyReported()) {
            return Map.of();
        }
        Map<MemberId, AccessStatus> peers = new TreeMap<>();
        reports.forEach((member, report) -> peers.put(member, AccessReports.ofSender(report.status)));
        return peers;
    }

    private boolean isAnyPolicyReported() {
        for (Report report : reports.values()) {
            if (AccessReports.ofSender(report.status).mode() != AccessStatus.Mode.OFF) {
                return true;
            }
        }
        return false;
    }

    /** Returns a member's status if it arrived after a time; otherwise null. */
    public Packet.@Nullable StatusReply since(MemberId member, long nanos) {
        Report report = reports.get(member);
        return report == null || report.arrivedNanos - nanos <= 0 ? null : report.status;
    }

    /** Returns the recent status that the leader reported in the current term, or null if there is none. */
    public Packet.@Nullable StatusReply ofLeader() {
        MemberId current = node.core().leader();
        Packet.StatusReply status = current == null ? null : of(current);
        return status != null && status.term() == node.term() ? status : null;
    }

    /** Returns how long the leader has left this follower's polls unanswered. */
    public long unansweredNanos() {
        boolean isPolled =
                !node.isLeader() && Objects.equals(leader, node.core().leader());
        return isPolled ? unansweredTicks * node.config().tickNanos() : 0;
    }
}
