package dev.pando.client.connection;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.EventLoop;
import dev.pando.transport.Backoff;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.ConnectionHandler.CloseReason;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a client's connection to one member at a time, for as long as its {@link Owner} needs one. It fails over to
 * the next address when the connection is lost or rejected, or when the member stays unresponsive while a response is
 * due. Runs on the client's event loop.
 */
public final class FailoverConnection {
    /** The request id of {@link #PING_PACKET}, and of the status that a member pushes when its roster changes. */
    public static final long PING = 0;

    /**
     * Sent on each new connection and to unresponsive members; the reply also lists the other members' addresses. It is
     * marked as forwarded so that the member responds immediately instead of asking its leader.
     */
    private static final Packet PING_PACKET = new Packet.Status(PING, true);

    private static final Logger LOG = LoggerFactory.getLogger(FailoverConnection.class);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PING_AFTER_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long UNRESPONSIVE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(6);
    private static final long INITIAL_CONNECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_CONNECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final EventLoop loop;
    private final Transport transport;
    private final KnownAddresses addresses;
    private final Owner owner;
    private final Backoff backoff;

    /** The connection that is open or opening, or null if there is none. */
    private @Nullable Attempt current;

    /** Set during the back-off before the next connection attempt. */
    private EventLoop.@Nullable Timer backoffTimer;

    private @Nullable Peer peer;

    /** The address to try next, or null for the one after the last tried. */
    private @Nullable String preferred;

    private String lastTried = "";

    /** The number of connections that closed or failed to open since a packet was last received. */
    private int consecutiveFailures;

    private boolean closed;

    /** The user of the connection. Called on the loop. */
    public interface Owner {
        /**
         * Returns whether a response is due or there is something to send. While true, the connection is kept open and
         * the member must stay responsive.
         */
        boolean needsConnection();

        /** Called when a member is connected, so that the owner can send its pending requests. */
        void onConnected();

        void onPacket(Packet packet);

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
     * @param level the connection's protocol level; packets of a higher level must not be sent on it
     */
    public record Peer(String address, MemberId id, int maxEntryBytes, int level) {}

    public FailoverConnection(
            EventLoop loop, Transport transport, RandomGenerator random, KnownAddresses addresses, Owner owner) {
        this.loop = loop;
        this.transport = transport;
        this.addresses = addresses;
        this.owner = owner;
        this.backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1), random);
    }

    /** Sets the address to try first, instead of the first configured one. */
    public void prefer(String address) {
        preferred = address;
    }

    /** Starts connecting, unless a connection is open or an attempt is in progress or scheduled. */
    public void ensureConnected() {
        if (!closed && current == null && backoffTimer == null) {
            connect();
        }
    }

    public boolean isUp() {
        return current != null && current.isUp;
    }

    /** Returns the member that was connected most recently, or null before the first connection. */
    public @Nullable Peer peer() {
        return peer;
    }

    /** Sends a packet now or not at all. Returns false if the connection is down or its send queue is full. */
    public boolean send(Packet packet) {
        Attempt attempt = current;
        return attempt != null && attempt.isUp && attempt.connection().send(0, packet);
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

    /** Closes the connection permanently. The owner gets no further calls. */
    public void close() {
        closed = true;
        if (backoffTimer != null) {
            backoffTimer.cancel();
        }
        if (current != null) {
            current.cancelTimer();
            current.connection().close();
            current = null;
        }
    }

    private void connect() {
        String address = nextAddress();
        lastTried = address;
        Attempt attempt = new Attempt(address);
        current = attempt;
        attempt.start();
    }

    private String nextAddress() {
        String address = preferred;
        preferred = null;
        if (address != null) {
            return address;
        }
        List<String> all = addresses.all();
        return all.get((all.indexOf(lastTried) + 1) % all.size());
    }

    /** Handles a connection that closed or failed to open. */
    private void onClosed(Attempt attempt, CloseReason reason) {
        LOG.debug("No connection to {}: {}", attempt.address, reason.detail());
        attempt.cancelTimer();
        current = null;
        consecutiveFailures++;
        addresses.recordFailure(attempt.address, reason);
        if (attempt.isUp) {
            owner.onDisconnected();
        } else {
            owner.onConnectFailed();
        }
        if (!closed && current == null && backoffTimer == null && owner.needsConnection()) {
            tryNextAddress();
        }
    }

    /** Tries the next address, immediately or, if all addresses have failed in a row, after a back-off. */
    private void tryNextAddress() {
        if (consecutiveFailures < addresses.all().size()) {
            connect();
            return;
        }
        backoffTimer = loop.schedule(backoff.nextDelayNanos(), () -> {
            backoffTimer = null;
            if (owner.needsConnection()) {
                connect();
            }
        });
    }

    private long connectTimeoutNanos() {
        int rounds = consecutiveFailures / addresses.all().size();
        return Math.min(MAX_CONNECT_TIMEOUT_NANOS, INITIAL_CONNECT_TIMEOUT_NANOS << Math.min(rounds, 8));
    }

    /** One connection, from dialling until it closes. Callbacks from transport threads are passed to the loop. */
    private final class Attempt implements ConnectionHandler {
        private final String address;
        private @Nullable Connection connection;
        private boolean isUp;
        private EventLoop.@Nullable Timer timer;

        /** When a packet was last received, or the owner started waiting for one. */
        private long lastActivityNanos;

        private long queuedAtLastTick;

        Attempt(String address) {
            this.address = address;
        }

        void start() {
            long timeoutNanos = connectTimeoutNanos();
            timer = loop.schedule(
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

        void cancelTimer() {
            if (timer != null) {
                timer.cancel();
            }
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
            loop.execute(() -> {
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
            ClusterId known = addresses.cluster();
            ClusterId found = welcome.cluster();
            if (found.equals(ClusterId.UNKNOWN)) {
                reject("The member at " + address + " does not belong to any cluster yet.");
                return;
            }
            if (!known.equals(ClusterId.UNKNOWN) && !known.equals(found)) {
                reject("The member at " + address + " belongs to cluster " + found + ", not to " + known + ".");
                return;
            }
            addresses.setCluster(found);
            peer = new Peer(address, welcome.member(), welcome.maxEntryBytes(), welcome.level());
            isUp = true;
            cancelTimer();
            lastActivityNanos = loop.nanoTime();
            timer = loop.schedule(TICK_NANOS, this::tick);
            send(PING_PACKET);
            owner.onConnected();
        }

        private void reject(String why) {
            connection().close();
            onClosed(this, new CloseReason(CloseReason.Kind.REFUSED, why));
        }

        private void onPacket(Packet packet) {
            lastActivityNanos = loop.nanoTime();
            consecutiveFailures = 0;
            backoff.reset();
            addresses.clearFailure(address);
            if (packet instanceof Packet.StatusReply status) {
                addresses.learn(status);
                if (status.requestId() == PING) {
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

        /** Detects a dead member or a network partition: pings an unresponsive member, and eventually drops it. */
        private void tick() {
            timer = loop.schedule(TICK_NANOS, this::tick);
            long queued = connection().queuedBytes();
            boolean isSending = queued != queuedAtLastTick;
            queuedAtLastTick = queued;
            if (isSending || !owner.needsConnection()) {
                lastActivityNanos = loop.nanoTime();
                return;
            }
            long idleNanos = loop.nanoTime() - lastActivityNanos;
            if (idleNanos >= UNRESPONSIVE_AFTER_NANOS) {
                drop("The member at " + address + " did not respond for " + TimeUnit.NANOSECONDS.toMillis(idleNanos)
                        + " ms.");
            } else if (idleNanos >= PING_AFTER_NANOS) {
                send(PING_PACKET);
            }
        }
    }
}
