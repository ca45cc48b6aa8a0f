package dev.pando.runtime.peer;

import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.Server;
import dev.pando.core.message.Message;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import dev.pando.transport.retry.Backoff;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** The outbound connection to one member, reopened with back-off whenever it is lost. Runs on the node's loop. */
final class PeerConnection implements ConnectionHandler {
    /** How long a running connection attempt may continue before a new one replaces it. */
    private static final long GRACE_NANOS = 500_000_000;

    private final NodeContext node;
    private final PeerConnections peers;
    private final Server server;
    private final Backoff backoff;
    private final RttEstimator roundTrip;
    private final HeartbeatBypass bypass;
    private final StallDetector stalls;
    private final DownDetector down = new DownDetector();
    private final LogThrottle throttle;

    private @Nullable Connection connection;
    private boolean open;
    private boolean closed;

    /** Whether {@link #connection} has completed its handshake, and when. */
    private boolean hasOpened;

    private long openedNanos;

    /** The last term in which this member logged that the peer, as its leader, seems to be down. */
    private long suspectedTerm;

    /** Connection attempts since the connection was last open. */
    private int attempts;

    private int priority;
    private int level;
    private long incarnation;

    /** The address of the last attempt, and when that attempt began. */
    private String dialledAddress = "";

    private long dialledNanos;

    /** The address that the peer has reportedly moved to; null if there is none. */
    private @Nullable String reportedAddress;

    /** Why the peer rejects this member until a version, an option or the deny list changes; null if it does not. */
    private @Nullable String rejection;

    /** Why the process at the peer's address cannot act as that peer; null if it gave no such response. */
    private @Nullable String unavailability;

    /** Whether another member has responded at the peer's address since the peer last did. */
    private boolean isDisplaced;

    /** The timer of the next attempt; null while the connection is open or being opened. */
    private EventLoop.@Nullable Timer retryTimer;

    /** Whether that timer has fired while the replica was quiescent, so that the attempt is still to be made. */
    private boolean isRetryDeferred;

    PeerConnection(NodeContext node, PeerConnections peers, Server server, Backoff backoff) {
        this.node = node;
        this.peers = peers;
        this.server = server;
        this.backoff = backoff;
        this.roundTrip = new RttEstimator(node.loop());
        this.bypass = new HeartbeatBypass(node);
        this.stalls = new StallDetector(node);
        this.throttle = new LogThrottle(node.loop());
    }

    Server server() {
        return server;
    }

    boolean isOpen() {
        return open;
    }

    /** The peer's leader priority; 0 unless the connection is open. */
    int priority() {
        return open ? priority : 0;
    }

    /** The highest protocol level that both ends support; 0 unless the connection is open. */
    int level() {
        return open ? level : 0;
    }

    /** Returns the connection if it is open. */
    @Nullable Connection openConnection() {
        return open ? connection : null;
    }

    /** Whether the connection is open, and leads to this process of the member. */
    boolean leadsTo(long process) {
        return open && incarnation == process;
    }

    HeartbeatBypass bypass() {
        return bypass;
    }

    RttEstimator roundTrip() {
        return roundTrip;
    }

    /** Describes the peer's lasting rejection of this member; empty if there is none. */
    String describeRejection() {
        return rejection == null
                ? ""
                : " Member " + server.id().brief() + " at " + server.address() + " rejects this member: " + rejection;
    }

    private static @Nullable String unavailabilityOf(CloseReason reason) {
        if (reason.refusal() == Verdict.Code.OTHER_MEMBER) { // such as a wiped peer that has begun to join
            return reason.detail() + " Check that its disk is mounted. If most voters have lost their data, run"
                    + " pando recover on a survivor.";
        }
        return reason.refusal() == Verdict.Code.CLOSED ? reason.detail() : null;
    }

    String describeUnavailability() {
        return unavailability == null ? "" : " " + server.address() + " responds: " + unavailability;
    }

    /** Dials the member, alternating between its known address and the hinted ones. */
    void connect() {
        retryTimer = null;
        isRetryDeferred = false;
        if (!closed) {
            hasOpened = false;
            List<String> hints = hints();
            int position = attempts++ % (2 * hints.size() + 1);
            dialledAddress = position % 2 == 0 ? server.address() : hints.get(position / 2);
            dialledNanos = node.loop().nanoTime();
            connection = peers.connector.connect(server.id(), dialledAddress, this);
        }
    }

    /** A quiescent replica tries only once to reopen a lost connection. A member that returns dials by itself. */
    private void retry() {
        isRetryDeferred = peers.isPaused && attempts > 0;
        if (!isRetryDeferred) {
            connect();
        }
    }

    void retryIfDeferred() {
        if (isRetryDeferred) {
            connect();
        }
    }

    /** Returns where else the peer may be. If members may have swapped addresses, that includes all listed ones. */
    private List<String> hints() {
        Set<String> hints = new LinkedHashSet<>();
        if (reportedAddress != null) {
            hints.add(reportedAddress);
        }
        hints.addAll(peers.hints);
        Configuration configuration = node.configuration();
        Server self = configuration.server(node.self()).orElse(null);
        if (self != null && !self.address().equals(node.advertised())) {
            // This member has moved. If the peer has moved too, neither configuration leads to the other.
            hints.add(self.address());
            peers.connector.fleetHosts().stream()
                    .filter(address -> !address.equals(node.advertised()) && !isListed(address))
                    .forEach(hints::add);
        }
        if (isDisplaced || UnknownAddress.isListedFor(server)) {
            configuration.servers().stream()
                    .filter(other -> !other.equals(server) && !UnknownAddress.isListedFor(other))
                    .map(Server::address)
                    .filter(address -> !address.equals(node.advertised()))
                    .forEach(hints::add);
        }
        return List.copyOf(hints);
    }

    private boolean isListed(String address) {
        return node.configuration().servers().stream()
                .anyMatch(listed -> listed.address().equals(address));
    }

    void reportedAt(String address) {
        reportedAddress = address.equals(server.address()) ? null : address;
    }

    /**
     * Skips the back-off because the member has just connected to this one. A leader receives forwarded requests
     * only over this outbound connection. If that is open but silent, whatever made the member redial may have stalled it.
     *
     * @param process the member's incarnation
     */
    void onInboundOpened(long process) {
        down.onConnected();
        if (open) {
            if (leadsTo(process) && stalls.isSilent()) {
                replaceUnlessBusy();
            }
            return;
        }
        backoff.reset();
        attempts = 0;
        if (retryTimer != null) {
            retryTimer.cancel();
            connect();
            return;
        }
        Connection attempt = connection; // may be dialling another address, or have begun during the outage
        node.loop().schedule(GRACE_NANOS, () -> {
            if (!open && !closed && connection != null && connection.equals(attempt)) {
                reconnect();
            }
        });
    }

    /** Skips the back-off to find out whether the leader is down, because its connection to this member has closed. */
    void onInboundClosed() {
        if (isLeader()) {
            skipBackoff();
        }
    }

    boolean isDown() {
        return down.isDownIn(node.term());
    }

    void recheckIfDown() {
        if (down.wasDownBefore(node.term())) {
            skipBackoff();
        }
    }

    private void skipBackoff() {
        if (retryTimer != null) {
            retryTimer.cancel();
            attempts = 0;
            connect();
        }
    }

    void beforeVoteRequest() {
        if (open && stalls.onVoteRequest()) {
            replaceUnlessBusy();
        }
    }

    /** Data that is crossing a slow link also delays responses, and a new connection would have to send it again. */
    private void replaceUnlessBusy() {
        if (!peers.isInTransit(server.id())) {
            reconnect();
        }
    }

    private boolean isLeader() {
        return server.id().equals(node.core().leader());
    }

    /** Replaces the connection without waiting for it to close, which is slow if its address has vanished. */
    void reconnect() {
        Connection replaced = connection;
        if (replaced != null) {
            connection = null;
            drop(replaced);
            connect();
        }
    }

    boolean send(Packet packet) {
        if (!open || connection == null) {
            return false;
        }
        if (peers.buffer(connection, packet)) {
            return true;
        }
        // The connection is lost or the peer is not reading, so recent messages may be lost. Dropping the
        // connection reports that once instead of on every send.
        drop(connection);
        return false;
    }

    private void drop(Connection lost) {
        open = false;
        lost.close();
        peers.listener.onUnreachable(server.id());
    }

    void closeBelow(int clusterLevel) {
        if (open && connection != null && level < clusterLevel) {
            drop(connection);
        }
    }

    @Override
    public void opened(Connection opened, Verdict.Welcome welcome) {
        if (!opened.equals(connection)) {
            return; // replaced by reconnect()
        }
        hasOpened = true;
        down.onConnected();
        openedNanos = node.loop().nanoTime();
        if (welcome.level() < peers.clusterLevel()) {
            opened.close(); // the level was raised during the handshake
            return;
        }
        backoff.reset();
        roundTrip.abandon();
        stalls.onHeard();
        throttle.reset();
        attempts = 0;
        open = !closed;
        if (open) {
            rejection = null;
            unavailability = null;
            isDisplaced &= !dialledAddress.equals(server.address());
            priority = welcome.priority();
            level = welcome.level();
            incarnation = welcome.incarnation();
            peers.incarnations.connected(server.id(), welcome.incarnation());
            peers.inbound.closeUnlessFrom(server.id(), welcome.incarnation());
            peers.listener.onConnected(server.id());
        }
    }

    @Override
    public void received(Connection from, long group, Packet packet) {
        if (!closed && group == node.group()) {
            stalls.onHeard();
            if (packet instanceof Packet.Raft raft && raft.message() instanceof Message.AppendResponse response) {
                roundTrip.received(response.success(), response.index());
            }
            peers.listener.onResponse(server.id(), packet);
        }
    }

    @Override
    public void closed(Connection old, CloseReason reason) {
        if (!old.equals(connection)) {
            return; // replaced by reconnect()
        }
        boolean wasOpen = open;
        open = false;
        connection = null;
        if (closed) {
            return;
        }
        peers.incarnations.disconnected(server.id());
        if (reason.refusal() == Verdict.Code.COPY) {
            peers.listener.onDuplicate(server);
            if (node.isStopped()) {
                return;
            }
        }
        Verdict.Code code = reason.refusal();
        if (code != null) {
            peers.listener.onRejected(dialledAddress, code);
        }
        isDisplaced |= dialledAddress.equals(server.address())
                && (reason.refusal() == Verdict.Code.OTHER_MEMBER || reason.refusal() == Verdict.Code.ITSELF);
        rejection = needsOperator(reason) ? reason.detail() : null;
        if (dialledAddress.equals(server.address())) {
            unavailability = unavailabilityOf(reason);
        }
        logFailure(reason);
        if (wasOpen) {
            peers.listener.onUnreachable(server.id());
        }
        boolean isSuspect = !hasOpened && suggestsDown(reason) && peers.inbound.from(server.id()) == null;
        retryTimer = node.loop().schedule(isRedialUrgent() ? 0 : backoff.nextDelayNanos(), this::retry);
        if (isSuspect) {
            down.onFailedAttempt(node.loop().nanoTime() - dialledNanos, node.term());
        }
        if (isSuspect && isLeader()) {
            suspectLeader(reason);
        }
    }

    private void suspectLeader(CloseReason reason) {
        if (suspectedTerm != node.term()) {
            suspectedTerm = node.term();
            node.log().log(
                    Level.INFO,
                    null,
                    "The leader {} seems to be down: its connections have closed, and reconnecting failed. {}",
                    server.id().brief(),
                    reason.detail());
        }
        peers.listener.onSuspectedDown(server.id());
    }

    /** Whether a connection to the leader was lost. One that lasted less than a tick gets the usual back-off. */
    private boolean isRedialUrgent() {
        return hasOpened
                && isLeader()
                && node.loop().nanoTime() - openedNanos >= node.config().tickNanos();
    }

    /**
     * Whether a failed attempt suggests that the member's process has ended. A proxy in front of it accepts the
     * connection and then closes it, and a process that is starting or stopping rejects the handshake, as does a
     * host that no longer has the replica.
     */
    private boolean suggestsDown(CloseReason reason) {
        return dialledAddress.equals(server.address())
                && (reason.kind() == CloseReason.Kind.UNREACHABLE
                        || reason.kind() == CloseReason.Kind.LOST
                        || reason.refusal() == Verdict.Code.CLOSED
                        || reason.refusal() == Verdict.Code.UNKNOWN_GROUP);
    }

    /** Logs a failed attempt, at growing intervals. Failures at hinted addresses are expected and not logged. */
    private void logFailure(CloseReason reason) {
        if (dialledAddress.equals(server.address()) && !UnknownAddress.isListedFor(server) && throttle.isDue()) {
            node.log().log(
                    needsOperator(reason) ? Level.WARN : Level.INFO,
                    null,
                    "No connection to member {} at {}: {}",
                    server.id().brief(),
                    server.address(),
                    reason.detail());
        }
    }

    /** Whether the rejection lasts until an operator changes a version or an option. */
    private static boolean needsOperator(CloseReason reason) {
        return reason.refusal() == Verdict.Code.LEVEL
                || reason.refusal() == Verdict.Code.OPTIONS
                || reason.refusal() == Verdict.Code.DENIED;
    }

    void close() {
        closed = true;
        open = false;
        peers.incarnations.disconnected(server.id());
        if (connection != null) {
            connection.close();
        }
    }
}
