package dev.pando.client.connection;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.descent.ClusterChoice;
import dev.pando.internal.loop.EventLoop;
import dev.pando.status.PeerReport;
import dev.pando.status.ReportField;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import dev.pando.transport.retry.Backoff;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a client's connection to one member at a time, from its first use until it is closed. It stays connected
 * while idle, so that it learns of every membership change. It fails over to the next address when the connection is
 * lost or rejected, or when {@link MemberMonitor} finds the member unresponsive. It leaves a leaderless member or an
 * unresponsive leader as soon as {@link MemberSearch} finds one that has a leader. It leaves a member that is blocked
 * by a long snapshot in the same way. Runs on the client's event loop.
 *
 * <p>A group's client asks the hosts where the group is when no member is of use. While idle, it does not retry.
 */
public final class FailoverConnection {
    /** The request id of pings and leader checks, and of the status that a member pushes when its roster changes. */
    public static final long PING = 0;

    /**
     * Sent periodically on each connection; the reply also lists the other members' addresses. It is
     * marked as forwarded so that the member responds immediately instead of asking its leader.
     */
    static final Packet PING_PACKET = new Packet.Status(PING, true);

    private static final Logger LOG = LoggerFactory.getLogger(FailoverConnection.class);
    private static final long MAX_INITIAL_CONNECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Leaves a call with the default timeout of 30 s time to complete on another member. */
    private static final long MAX_FAILOVER_DELAY_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** A back-off lasts at most one election timeout, or this long if that is shorter. */
    private static final long MIN_BACKOFF_LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** How much longer an idle client backs off than one with pending work. */
    private static final int IDLE_BACKOFF_FACTOR = 4;

    private final EventLoop loop;
    private final Transport transport;
    private final KnownAddresses addresses;
    private final Owner owner;
    private final Backoff backoff;
    private final MemberSearch search;
    private final Runnable onRelocated = this::connectAfterLookup;

    /** The connection that is open or opening, or null if there is none. */
    private @Nullable Attempt current;

    /** Set during the back-off before the next connection attempt. */
    private EventLoop.@Nullable Timer backoffTimer;

    /** Whether the back-off began while the owner was idle. New work then ends it. */
    private boolean isIdleBackoff;

    private @Nullable Peer peer;

    /** The member that the owner last had work for. */
    private @Nullable Peer lastUsed;

    /** The timeout of the latest connection's monitor, which is normally the cluster's election timeout. */
    private long memberTimeoutNanos = MemberMonitor.DEFAULT_ELECTION_TIMEOUT_NANOS;

    /** The address to try next, or null for the one after the last tried. */
    private @Nullable String preferred;

    private String lastTried = "";

    /** The number of connections that closed or failed to open since a packet was last received. */
    private int consecutiveFailures;

    private boolean closed;

    /** The user of the connection. Called on the loop. */
    public interface Owner {
        /**
         * Returns whether a response is due or there is something to send. While false, the member may be pinged less
         * often, and back-offs are longer.
         */
        boolean needsConnection();

        /** Returns whether the owner only waits for new entries, which a follower receives without forwarding. */
        default boolean isOnlyListening() {
            return false;
        }

        /** Returns whether the owner waits for a command or a query, and for nothing that only this member knows. */
        default boolean awaitsStateMachine() {
            return false;
        }

        /** Called when a member is connected, so that the owner can send its pending requests. */
        void onConnected();

        void onPacket(Packet packet);

        /** Called for each status that the member sends in response to a ping, or because its roster has changed. */
        default void onStatus(Packet.StatusReply status) {}

        /**
         * Called when a connection attempt fails. {@link KnownAddresses} has the reason, and another attempt follows.
         */
        default void onConnectFailed() {}

        /** Called when the connection is lost. Packets sent on it may or may not have arrived. */
        void onDisconnected();
    }

    /**
     * A member's address, and the details from its handshake.
     *
     * @param maxEntryBytes the largest payload that the connection carries
     * @param maxAppendBytes the member's limit for new appends
     * @param level the connection's protocol level; packets of a higher level must not be sent on it
     */
    public record Peer(String address, MemberId id, int maxEntryBytes, int maxAppendBytes, int level) {}

    public FailoverConnection(
            EventLoop loop, Transport transport, RandomGenerator random, KnownAddresses addresses, Owner owner) {
        this.loop = loop;
        this.transport = transport;
        this.addresses = addresses;
        this.owner = owner;
        this.backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1), random);
        this.search = new MemberSearch(loop, transport, addresses, this::onAlternativeFound, this::onSuccessorFound);
    }

    /** Sets the address to try first, instead of the first configured one. */
    public void prefer(String address) {
        preferred = address;
    }

    /** Announces new work. Starts connecting, unless a connection is open or an attempt is in progress or scheduled. */
    public void ensureConnected() {
        if (current != null) {
            current.wake();
        } else if (!closed && (backoffTimer == null || isIdleBackoff)) {
            addresses.forgetRejections();
            connect();
        }
    }

    public boolean isUp() {
        return current != null && current.monitor != null;
    }

    /** Returns the member that was connected most recently, or null before the first connection. */
    public @Nullable Peer peer() {
        return peer;
    }

    /**
     * Returns the member that was connected when the owner last had work, or null before that. Unlike {@link #peer}, it
     * does not change when an idle connection fails over.
     */
    public @Nullable Peer lastUsed() {
        return lastUsed;
    }

    public long timeoutNanos(ClientTimeout timeout) {
        return addresses.timeoutNanos(timeout);
    }

    /**
     * Returns whether a response is overdue on the open connection. The timeout restarts whenever a slow transfer makes
     * progress, since the request or its response may be part of that transfer or queued behind it.
     *
     * @param sinceNanos when the wait began, on the loop's clock
     */
    public boolean isOverdue(long sinceNanos, long timeoutNanos) {
        MemberMonitor monitor = current == null ? null : current.monitor;
        return monitor != null && Math.min(loop.nanoTime() - sinceNanos, monitor.nanosSinceTransfer()) >= timeoutNanos;
    }

    /**
     * Returns whether a failover from a responsive member should wait, because it could lose large results that are
     * still arriving. It waits for 20 s at most.
     *
     * @param sinceNanos when the failover became necessary, on the loop's clock
     */
    public boolean shouldDelayFailover(long sinceNanos) {
        MemberMonitor monitor = current == null ? null : current.monitor;
        return monitor != null
                && loop.nanoTime() - sinceNanos < MAX_FAILOVER_DELAY_NANOS
                && monitor.isReceivingResults();
    }

    /** Returns whether the connected member's latest report has a flag. */
    public boolean reports(ReportField<Boolean> flag) {
        MemberMonitor monitor = current == null ? null : current.monitor;
        return monitor != null && monitor.reports(flag);
    }

    /** Returns the connected member's latest report if it has arrived since a time on the loop's clock, or null. */
    public @Nullable PeerReport reportSince(long nanos) {
        MemberMonitor monitor = current == null ? null : current.monitor;
        return monitor == null ? null : monitor.reportSince(nanos);
    }

    /**
     * Returns whether overdue commands must wait for a query of this client, which a failover would start again. They
     * need not if something other than a query has stuck the member's state machines.
     */
    public boolean shouldStayForQuery() {
        MemberMonitor monitor = current == null ? null : current.monitor;
        return monitor != null
                && monitor.reports(PeerReport.QUERY_RUNNING)
                && (monitor.reports(PeerReport.QUERY_HOLDS_THREAD) || !monitor.isStuck());
    }

    /** Asks the connected member for a current report. */
    public void refreshStatus() {
        if (current != null && current.monitor != null) {
            current.monitor.refresh();
        }
    }

    /** Sends a packet now or not at all. Returns false if the connection is down or its send queue is full. */
    public boolean send(Packet packet) {
        Attempt attempt = current;
        return attempt != null
                && attempt.monitor != null
                && attempt.connection().send(0, packet);
    }

    /** Like {@link #send}, but holds the packet until {@link #flush}. */
    public boolean gather(Packet packet) {
        Attempt attempt = current;
        return attempt != null && isUp() && attempt.connection().gather(0, packet);
    }

    /** Writes the gathered packets, on the calling thread if that does not block. */
    public void flush() {
        if (current != null) {
            current.connection().flush();
        }
    }

    /** Returns whether data has crossed a slow link this recently, including data in the network's own buffers. */
    public boolean hasTransferredWithin(long nanos) {
        MemberMonitor monitor = current == null ? null : current.monitor;
        return monitor != null && monitor.nanosSinceTransfer() < nanos;
    }

    /** Returns the number of bytes queued and not yet written to the network. */
    public long queuedBytes() {
        return current == null ? 0 : current.connection().queuedBytes();
    }

    /** Drops the current connection and tries the next address. The reason must be a full sentence. */
    public void failOver(String why) {
        Attempt attempt = current;
        if (attempt != null) {
            attempt.drop(why);
        }
    }

    /** Leaves a healthy member for the one at this address. */
    public void moveTo(String address) {
        String left = lastTried;
        prefer(address);
        failOver("The client has moved to " + address + ".");
        addresses.clearFailure(left);
    }

    /** Closes the connection permanently. The owner gets no further calls. */
    public void close() {
        closed = true;
        if (backoffTimer != null) {
            backoffTimer.cancel();
        }
        if (current != null) {
            current.stop();
            current.connection().close();
            current = null;
        }
    }

    private void connect() {
        if (backoffTimer != null) {
            backoffTimer.cancel();
            backoffTimer = null;
        }
        if (addresses.all().isEmpty()) {
            tryNextAddress();
            return;
        }
        String address = nextAddress();
        lastTried = address;
        Attempt attempt = new Attempt(address);
        current = attempt;
        attempt.start();
    }

    private void connectAfterLookup() {
        consecutiveFailures = 0;
        if (!closed && current == null) {
            connect();
        }
    }

    private String nextAddress() {
        String address = preferred;
        preferred = null;
        if (address != null) {
            return address;
        }
        return addresses.next(lastTried, peer == null ? null : peer.id(), consecutiveFailures);
    }

    /** Pings the member once more before leaving it, since an election or a snapshot may just have ended. */
    private void onAlternativeFound(String address) {
        Attempt attempt = current;
        if (attempt != null && attempt.monitor != null && attempt.alternative == null) {
            attempt.alternative = address;
            attempt.monitor.ping();
        }
    }

    private void onSuccessorFound(String address) {
        prefer(address);
        failOver("The member at " + lastTried + " is unresponsive, and the others have elected a new leader.");
    }

    /** Handles a connection that closed or failed to open. */
    private void onClosed(Attempt attempt, CloseReason reason) {
        LOG.debug("No connection to {}: {}", attempt.address, reason.detail());
        attempt.stop();
        current = null;
        consecutiveFailures++;
        addresses.recordFailure(attempt.address, reason);
        if (attempt.monitor != null) {
            memberTimeoutNanos = attempt.monitor.timeoutNanos();
            owner.onDisconnected();
        } else {
            addresses.checkCredentials(loop, attempt.address, reason);
            owner.onConnectFailed();
        }
        if (!closed && current == null && backoffTimer == null) {
            tryNextAddress();
        }
    }

    /** Tries the next address, immediately or, if all addresses have failed in a row, after a back-off. */
    private void tryNextAddress() {
        if (consecutiveFailures < addresses.all().size()) {
            connect();
            return;
        }
        isIdleBackoff = !owner.needsConnection();
        if (isIdleBackoff && addresses.isOfGroup()) {
            return;
        }
        addresses.lookUp(loop, onRelocated);
        long delayNanos = Math.min(backoff.nextDelayNanos(), Math.max(MIN_BACKOFF_LIMIT_NANOS, memberTimeoutNanos));
        backoffTimer = loop.schedule(delayNanos * (isIdleBackoff ? IDLE_BACKOFF_FACTOR : 1), this::connect);
    }

    /** Returns 1.5 election timeouts, doubled for each round in which all addresses have failed. */
    private long connectTimeoutNanos(long electionTimeoutNanos, long rounds) {
        long initialNanos = Math.min(MAX_INITIAL_CONNECT_TIMEOUT_NANOS, electionTimeoutNanos * 3 / 2);
        return Math.min(timeoutNanos(ClientTimeout.HANDSHAKE), initialNanos << Math.min(rounds, 8));
    }

    /** One connection, from dialling until it closes. Callbacks from transport threads are passed to the loop. */
    private final class Attempt implements ConnectionHandler, MemberMonitor.Listener {
        private final String address;
        private @Nullable Connection connection;
        private EventLoop.Timer connectTimer = () -> {};
        private final long startNanos = loop.nanoTime();

        /** Set while, and after, the client's first handshake is compared with those of its other addresses. */
        private @Nullable ClusterChoice choice;

        /** Set when the handshake succeeds. */
        private @Nullable MemberMonitor monitor;

        /** The address to move to if the member's next status still shows no leader, or a long snapshot. */
        private @Nullable String alternative;

        Attempt(String address) {
            this.address = address;
        }

        void start() {
            long timeoutNanos = connectTimeoutNanos(
                    memberTimeoutNanos, consecutiveFailures / addresses.all().size());
            connectTimer = loop.schedule(
                    timeoutNanos,
                    () -> drop("No response from " + address + " within " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos)
                            + " ms."));
            connection = transport.connect(address, Hello.client(addresses.cluster()), this);
        }

        Connection connection() {
            Connection open = connection;
            if (open == null) {
                throw new IllegalStateException("The connection attempt to " + address + " has not started.");
            }
            return open;
        }

        void wake() {
            if (monitor != null) {
                lastUsed = peer;
                monitor.wake();
            }
        }

        /** Cancels the timers and probes that belong to this connection. */
        void stop() {
            connectTimer.cancel();
            if (choice != null) {
                choice.cancel();
            }
            if (monitor != null) {
                monitor.stop();
            }
            search.stop();
        }

        void drop(String why) {
            connection().close();
            onClosed(this, new CloseReason(CloseReason.Kind.LOST, why));
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            loop.execute(() -> {
                if (current == this) {
                    onHandshake(welcome);
                }
            });
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            loop.executeHere(() -> {
                if (current == this) {
                    onPacket(packet);
                }
            });
        }

        @Override
        public void closed(Connection closedConnection, CloseReason reason) {
            loop.execute(() -> {
                if (current == this) {
                    onClosed(this, reason);
                }
            });
        }

        private void onHandshake(Verdict.Welcome welcome) {
            long handshakeNanos = loop.nanoTime() - startNanos;
            if (!addresses.mustChooseCluster() || welcome.cluster().equals(ClusterId.UNKNOWN)) {
                accept(welcome, handshakeNanos);
                return;
            }
            connectTimer.cancel();
            choice = new ClusterChoice(
                    loop, transport, address, welcome, handshakeNanos, addresses.successors(), objection -> {
                        if (objection == null) {
                            accept(welcome, handshakeNanos);
                        } else {
                            onObjection(objection);
                        }
                    });
            choice.start(addresses.all());
        }

        private void onObjection(ClusterChoice.Objection objection) {
            if (objection.isConflict()) {
                addresses.reportConflict(loop, objection.detail());
            }
            drop(objection.detail());
        }

        private void accept(Verdict.Welcome welcome, long handshakeNanos) {
            ClusterId known = addresses.cluster();
            ClusterId found = welcome.cluster();
            if (found.equals(ClusterId.UNKNOWN)) {
                // The member is still joining, so a later attempt may succeed.
                reject(Verdict.Code.CLOSED, "The member at " + address + " does not belong to any cluster yet.");
                return;
            }
            if (!known.equals(ClusterId.UNKNOWN) && !known.equals(found)) {
                reject(null, "The member at " + address + " belongs to cluster " + found + ", not to " + known + ".");
                return;
            }
            if (addresses.isSuperseded()) {
                dropSuperseded();
                return;
            }
            addresses.learn(welcome);
            peer = new Peer(
                    address, welcome.member(), welcome.maxEntryBytes(), welcome.maxAppendBytes(), welcome.level());
            addresses.identify(address, welcome.member());
            if (!isIdle()) {
                lastUsed = peer;
            }
            stop();
            monitor = new MemberMonitor(loop, connection(), welcome, handshakeNanos, addresses.isOfGroup(), this);
            monitor.start();
            owner.onConnected();
        }

        private void reject(Verdict.@Nullable Code code, String why) {
            connection().close();
            onClosed(this, new CloseReason(CloseReason.Kind.REFUSED, why, code));
        }

        private void dropSuperseded() {
            drop("The member at " + address + " still runs the replaced cluster.");
        }

        private void onPacket(Packet packet) {
            MemberMonitor open = monitor;
            if (open == null) {
                return; // a roster that the member has pushed while the client chooses its cluster
            }
            if (addresses.isSuperseded()) {
                dropSuperseded();
                return;
            }
            open.onPacket(packet);
            consecutiveFailures = 0;
            backoff.reset();
            addresses.clearFailure(address);
            if (packet instanceof Packet.StatusReply status) {
                addresses.learn(status);
                if (status.requestId() == PING) {
                    open.onStatus(status);
                    if (current == this) {
                        owner.onStatus(status);
                    }
                    return;
                }
            } else if (packet instanceof Packet.AppendRefused refused) {
                addresses.learn(refused.refusal());
            } else if (packet instanceof Packet.Refused refused) {
                addresses.learn(refused.refusal());
                if (refused.requestId() == PING) {
                    return;
                }
            }
            owner.onPacket(packet);
        }

        @Override
        public boolean isIdle() {
            return !owner.needsConnection();
        }

        @Override
        public boolean wantsLeaderChecks() {
            return !(addresses.isOfGroup() && owner.isOnlyListening());
        }

        @Override
        public void onLeaderQuiet() {
            search.awaitSuccessor(
                    Objects.requireNonNull(peer).id(),
                    Objects.requireNonNull(monitor).timeoutNanos());
        }

        @Override
        public void onUnresponsive(long forNanos) {
            drop("The member at " + address + " did not respond for " + TimeUnit.NANOSECONDS.toMillis(forNanos)
                    + " ms.");
        }

        @Override
        public void onHealthy() {
            alternative = null;
            search.stop();
        }

        @Override
        public boolean mayLeaveForSnapshot() {
            return owner.awaitsStateMachine()
                    && !shouldStayForQuery()
                    && !Objects.requireNonNull(monitor).isReceivingResults();
        }

        @Override
        public void onBlockedBySnapshot() {
            if (alternative != null) {
                moveTo(alternative);
            } else {
                probeOthers();
            }
        }

        @Override
        public void onLeaderless() {
            if (alternative != null) {
                prefer(alternative);
                drop("The member at " + address + " has no contact with a leader.");
            } else {
                if (search.rounds() > 0) {
                    addresses.lookUp(loop, onRelocated); // the member may have missed its removal, or a restore
                }
                probeOthers();
            }
        }

        private void probeOthers() {
            long timeoutNanos = Objects.requireNonNull(monitor).timeoutNanos();
            search.probeOthers(Objects.requireNonNull(peer).id(), connectTimeoutNanos(timeoutNanos, search.rounds()));
        }
    }
}
