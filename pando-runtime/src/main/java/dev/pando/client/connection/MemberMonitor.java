package dev.pando.client.connection;

import dev.pando.internal.format.MemberState;
import dev.pando.internal.loop.EventLoop;
import dev.pando.status.PeerReport;
import dev.pando.status.ReportField;
import dev.pando.transport.Connection;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Pings the member at the other end of one connection, and reports when it is unresponsive or has no leader.
 *
 * <p>A tick lasts a quarter of the election timeout, and every second tick sends a ping. An unresponsive member is
 * reported after at most 1.75 election timeouts. A member notices the loss of its leader after one election timeout, so
 * that is reported after at most 1.5. Ticks are counted instead of time, so that a pause of the client's own process
 * is not blamed on the member.
 *
 * <p>A follower may receive heartbeats and yet be unable to forward requests. So while the client has work and no
 * responses arrive, each ping is followed by a request that the follower must forward. Runs on the client's event loop.
 *
 * <p>An idle client of a group stops ticking until it has work again. The member still pushes roster changes, and the
 * connection to its host, which all groups share, has its own failure detection.
 */
final class MemberMonitor {
    /** Assumed until a member states its own; members of older versions never do. */
    static final long DEFAULT_ELECTION_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int TICKS_PER_ELECTION_TIMEOUT = 4;
    private static final int TICKS_PER_PING = 2;
    private static final int QUIET_AFTER_TICKS = 3;
    private static final int UNRESPONSIVE_AFTER_TICKS = 6;

    /** Limits the cost of an idle client in a cluster with a short election timeout. */
    private static final long MIN_IDLE_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A member's cache cannot hold a whole window of results above this size, so a failover may lose them. */
    private static final int LARGE_RESULT_BYTES = 1 << 10;

    /** A shorter turn at a snapshot is not worth a move to another member. */
    private static final long LONG_SNAPSHOT_MS = 250;

    /** The longest gap within a transfer of results. */
    private static final long RESULT_GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A cheap request that only the leader can serve. It asks for no lease, which would delay a failover. */
    static final Packet LEADER_CHECK = new Packet.ReadIndex(FailoverConnection.PING, false, false);

    private final EventLoop loop;
    private final Connection connection;
    private final Listener listener;
    private final long electionTimeoutNanos;
    private final boolean stopsWhenIdle;

    /** Whether a status has arrived since the client last announced work. */
    private boolean isStatusCurrent;

    private EventLoop.Timer timer = () -> {};

    /** Whether the next tick was postponed because the client was idle. */
    private boolean isTickPostponed;

    private long ticks;

    /** The number of ticks since a packet arrived or a transfer made progress, and the time of the first of them. */
    private int quietTicks;

    private long quietSinceNanos;

    /** The shortest round trip so far. Ticks are stretched for a client that is too far away to meet them. */
    private long roundTripNanos;

    private boolean isPingInFlight;
    private long pingSentNanos;

    /** The connection's transfer progress, and when it was last seen to change. */
    private long transferProgress;

    private long transferNanos;

    /** When a large result or a chunk last arrived, or a slow transfer was last seen to make progress. */
    private long resultNanos;

    /** Whether the member's latest status named another member as the leader. */
    private boolean isFollower;

    /** Whether a response that involved the leader has arrived since the last tick. */
    private boolean hasReachedLeader;

    /** The number of ticks since the oldest leader check that has not succeeded, or -1 if there is none. */
    private int leaderCheckTicks = -1;

    /** The member's latest report; null until the first. */
    private @Nullable PeerReport latest;

    private long latestNanos;

    /** Called on the loop. */
    interface Listener {
        /** Returns whether the client has no pending work on this connection. */
        boolean isIdle();

        /** Returns false for a listener of a group, because leader checks would keep the group from quiescing. */
        boolean wantsLeaderChecks();

        /** Called when the client has work and the member, which may be the leader, has almost missed a timeout. */
        void onLeaderQuiet();

        void onUnresponsive(long forNanos);

        /** Called for each status that shows the member to have a leader. */
        void onHealthy();

        /** Returns whether the client waits for the member's state machines, and could use another member's. */
        boolean mayLeaveForSnapshot();

        /** Called instead of {@link #onHealthy} if the client may leave, and a long snapshot blocks the member. */
        void onBlockedBySnapshot();

        /** Called for each status that shows the member to have no leader, or to be removed. */
        void onLeaderless();
    }

    /** @param handshakeNanos how long it took to connect, which is the first estimate of the round-trip time */
    MemberMonitor(
            EventLoop loop,
            Connection connection,
            Verdict.Welcome welcome,
            long handshakeNanos,
            boolean stopsWhenIdle,
            Listener listener) {
        this.stopsWhenIdle = stopsWhenIdle;
        this.loop = loop;
        this.connection = connection;
        this.listener = listener;
        this.electionTimeoutNanos = welcome.electionTimeoutMs() == 0
                ? DEFAULT_ELECTION_TIMEOUT_NANOS
                : TimeUnit.MILLISECONDS.toNanos(welcome.electionTimeoutMs());
        this.roundTripNanos = handshakeNanos;
        this.transferNanos = loop.nanoTime();
        this.quietSinceNanos = transferNanos;
        this.resultNanos = transferNanos - RESULT_GAP_NANOS;
    }

    void start() {
        scheduleTick(listener.isIdle());
        ping();
    }

    void stop() {
        timer.cancel();
    }

    /** Returns the election timeout, or a few round trips if those take longer. */
    long timeoutNanos() {
        return Math.max(electionTimeoutNanos, 3 * roundTripNanos);
    }

    /** Returns to the full tick rate, because the client has work. */
    void wake() {
        isStatusCurrent = false;
        if (isTickPostponed) {
            stop();
            scheduleTick(false);
        }
    }

    void ping() {
        if (connection.send(0, FailoverConnection.PING_PACKET) && !isPingInFlight) {
            isPingInFlight = true;
            pingSentNanos = loop.nanoTime();
        }
    }

    /** Requests a current status, unless one is on its way. */
    void refresh() {
        if (!isPingInFlight) {
            ping();
        }
    }

    /** Returns the member's latest report if it has arrived since a time; otherwise null. */
    @Nullable PeerReport reportSince(long nanos) {
        return latestNanos - nanos >= 0 ? latest : null;
    }

    boolean reports(ReportField<Boolean> flag) {
        return PeerReport.valueIn(latest, flag);
    }

    boolean isStuck() {
        Packet.StatusReply status = latest == null ? null : latest.status();
        return status != null
                && status.members().stream()
                        .anyMatch(member ->
                                member.id().equals(status.self()) && MemberState.STUCK.matches(member.state()));
    }

    /** Returns how long ago a slow transfer last made progress, or the connection opened. */
    long nanosSinceTransfer() {
        checkTransfer();
        return loop.nanoTime() - transferNanos;
    }

    /** Returns whether large results may still be arriving. */
    boolean isReceivingResults() {
        checkTransfer();
        return loop.nanoTime() - resultNanos < RESULT_GAP_NANOS;
    }

    private static boolean carriesLargeResult(Packet packet) {
        if (packet instanceof Packet.CommandResults results) {
            for (byte[] outcome : results.outcomes()) {
                if (outcome.length > LARGE_RESULT_BYTES) {
                    return true;
                }
            }
        }
        return packet instanceof Packet.ResultChunk || packet instanceof Packet.QueryChunk;
    }

    /** Records that a packet has arrived. */
    void onPacket(Packet packet) {
        quietTicks = 0;
        if (packet instanceof Packet.Refused refused
                && refused.requestId() == FailoverConnection.PING
                && refused.refusal().code() == Packet.Refusal.Code.DENIED) {
            isPingInFlight = false;
            isStatusCurrent = true; // no status will come, and an idle client of a group must still stop ticking
        }
        if (carriesLargeResult(packet)) {
            resultNanos = loop.nanoTime();
        }
        if (packet instanceof Packet.Appended
                || packet instanceof Packet.CommandResults
                || packet instanceof Packet.ReadIndexReply) {
            hasReachedLeader = true;
            leaderCheckTicks = -1;
        }
    }

    /** Evaluates the member's own status. */
    void onStatus(Packet.StatusReply status) {
        isStatusCurrent = true;
        latest = PeerReport.of(status);
        latestNanos = loop.nanoTime();
        if (isPingInFlight) {
            isPingInFlight = false;
            roundTripNanos = Math.min(roundTripNanos, loop.nanoTime() - pingSentNanos);
        }
        isFollower = status.leader() != null && !status.self().equals(status.leader());
        if (reports(PeerReport.FORWARDING)) {
            leaderCheckTicks = -1; // the check is queued behind data that is reaching the leader
        }
        boolean canForward = !isFollower || leaderCheckTicks < TICKS_PER_ELECTION_TIMEOUT;
        // A member that is being removed may still owe the response to that very request.
        boolean isRemoved = listener.isIdle() && !listsItself(status);
        if (status.canCommit() && canForward && !isRemoved) {
            onStatusWithLeader();
        } else if (ticks >= TICKS_PER_ELECTION_TIMEOUT) { // so that a caller can ask a leaderless member for its status
            listener.onLeaderless();
        }
    }

    private void onStatusWithLeader() {
        if (isBlockedBySnapshot(latest) && listener.mayLeaveForSnapshot()) {
            listener.onBlockedBySnapshot();
        } else {
            listener.onHealthy();
        }
    }

    static boolean isBlockedBySnapshot(@Nullable PeerReport report) {
        return PeerReport.valueIn(report, PeerReport.SNAPSHOT_TURN_MS) >= LONG_SNAPSHOT_MS;
    }

    static boolean listsItself(Packet.StatusReply status) {
        return status.members().stream().anyMatch(member -> member.id().equals(status.self()));
    }

    private void checkTransfer() {
        long progress = connection.transferProgress();
        if (progress != transferProgress) {
            transferProgress = progress;
            transferNanos = loop.nanoTime();
            resultNanos = transferNanos;
            quietTicks = 0;
            leaderCheckTicks = -1;
        }
    }

    private void scheduleTick(boolean isIdle) {
        long nanos = timeoutNanos() / TICKS_PER_ELECTION_TIMEOUT;
        isTickPostponed = isIdle && nanos < MIN_IDLE_TICK_NANOS;
        timer = loop.schedule(isTickPostponed ? MIN_IDLE_TICK_NANOS : nanos, this::tick);
    }

    private void tick() {
        if (stopsWhenIdle && isStatusCurrent && !isPingInFlight && listener.isIdle()) {
            isTickPostponed = true;
            leaderCheckTicks = -1;
            return;
        }
        checkTransfer();
        if (quietTicks == 0) {
            quietSinceNanos = loop.nanoTime();
        }
        if (quietTicks == QUIET_AFTER_TICKS && !isFollower && !listener.isIdle()) {
            listener.onLeaderQuiet();
        }
        if (quietTicks++ == UNRESPONSIVE_AFTER_TICKS) {
            listener.onUnresponsive(loop.nanoTime() - quietSinceNanos);
            return;
        }
        boolean isIdle = listener.isIdle();
        scheduleTick(isIdle);
        leaderCheckTicks = isIdle || leaderCheckTicks < 0 ? -1 : leaderCheckTicks + 1;
        if (++ticks % TICKS_PER_PING == 0) {
            ping();
            if (!isIdle
                    && isFollower
                    && !hasReachedLeader
                    && listener.wantsLeaderChecks()
                    && connection.send(0, LEADER_CHECK)) {
                leaderCheckTicks = Math.max(0, leaderCheckTicks);
            }
        }
        hasReachedLeader = false;
    }
}
