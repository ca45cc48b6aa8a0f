package dev.pando.runtime.metrics;

import dev.pando.AccessStatus;
import dev.pando.core.FollowerStatus;
import dev.pando.core.membership.MemberId;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.PeerLinks;
import dev.pando.status.AccessReports;
import dev.pando.status.PeerReport;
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
    private final Map<MemberId, Received> reports = new TreeMap<>();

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
    private record Received(PeerReport report, long arrivedNanos, long atNanos) {}

    public StatusPoller(NodeContext node, PeerLinks peers) {
        this.node = node;
        this.peers = peers;
    }

    /** Polls twice per election timeout. */
    public void tick() {
        long expiryNanos = EXPIRY_TIMEOUTS * node.config().electionTimeoutNanos();
        long now = node.loop().nanoTime();
        reports.values().removeIf(received -> now - received.atNanos > expiryNanos);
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
        reports.replaceAll((member, received) -> new Received(received.report, received.arrivedNanos, now));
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
        reports.put(from, new Received(PeerReport.of(status), now, now));
        if (from.equals(leader)) {
            unansweredTicks = 0;
        }
        return true;
    }

    /** Returns a member's recent report, or null if there is none. */
    public @Nullable PeerReport of(MemberId member) {
        Received received = reports.get(member);
        return received == null ? null : received.report;
    }

    public Stream<PeerReport> recentReports() {
        return reports.values().stream().map(Received::report);
    }

    /** Returns the access policies in the recent reports; none if neither they nor this member have a policy. */
    public Map<MemberId, AccessStatus> peerAccess(boolean hasOwnPolicy) {
        if (!hasOwnPolicy && !isAnyPolicyReported()) {
            return Map.of();
        }
        Map<MemberId, AccessStatus> peers = new TreeMap<>();
        reports.forEach((member, received) -> peers.put(member, AccessReports.ofSender(received.report.status())));
        return peers;
    }

    private boolean isAnyPolicyReported() {
        for (Received received : reports.values()) {
            if (AccessReports.ofSender(received.report.status()).mode() != AccessStatus.Mode.OFF) {
                return true;
            }
        }
        return false;
    }

    /** Returns a member's report if it arrived after a time; otherwise null. */
    public @Nullable PeerReport since(MemberId member, long nanos) {
        Received received = reports.get(member);
        return received == null || received.arrivedNanos - nanos <= 0 ? null : received.report;
    }

    /** Returns the recent report that the leader sent in the current term, or null if there is none. */
    public @Nullable PeerReport ofLeader() {
        MemberId current = node.core().leader();
        PeerReport report = current == null ? null : of(current);
        return report != null && report.status().term() == node.term() ? report : null;
    }

    /** Returns how long the leader has left this follower's polls unanswered. */
    public long unansweredNanos() {
        boolean isPolled =
                !node.isLeader() && Objects.equals(leader, node.core().leader());
        return isPolled ? unansweredTicks * node.config().tickNanos() : 0;
    }
}
