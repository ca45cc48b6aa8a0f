package dev.pando.client.connection;

import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.status.PeerReport;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a member that has a leader, over short-lived connections of its own. The client meanwhile keeps its
 * leaderless member, which still serves local reads, its status and its log. Runs on the client's event loop.
 */
final class MemberSearch {
    /** The number of rounds that run as often as requested. They cover an ordinary election. */
    private static final int FAST_ROUNDS = 6;

    private static final long SLOW_ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final EventLoop loop;
    private final Transport transport;
    private final KnownAddresses addresses;
    private final Consumer<String> onFound;
    private final Consumer<String> onSuccessor;

    /** The probes in flight, by address. */
    private final Map<String, Probe> probes = new LinkedHashMap<>();

    private long rounds;
    private long lastRoundNanos;

    /**
     * @param onFound receives the address of a member that has a leader, and is not blocked by a snapshot
     * @param onSuccessor receives the address of a member that {@link #awaitSuccessor} found to have a new leader
     */
    MemberSearch(
            EventLoop loop,
            Transport transport,
            KnownAddresses addresses,
            Consumer<String> onFound,
            Consumer<String> onSuccessor) {
        this.loop = loop;
        this.transport = transport;
        this.addresses = addresses;
        this.onFound = onFound;
        this.onSuccessor = onSuccessor;
    }

    /** Probes the addresses of all other members at once, unless the previous round is too recent. */
    void probeOthers(MemberId current, long timeoutNanos) {
        if (rounds >= FAST_ROUNDS && loop.nanoTime() - lastRoundNanos < SLOW_ROUND_NANOS) {
            return;
        }
        rounds++;
        lastRoundNanos = loop.nanoTime();
        startProbes(current, timeoutNanos, false);
    }

    /**
     * Waits at the other members for the successor of an unresponsive leader. Each gets a request that only a leader can
     * serve, which it holds until it gives up on the old leader.
     */
    void awaitSuccessor(MemberId leader, long timeoutNanos) {
        startProbes(leader, timeoutNanos, true);
    }

    private void startProbes(MemberId current, long timeoutNanos, boolean awaitsSuccessor) {
        for (String address : addresses.all()) {
            if (!addresses.belongsTo(address, current) && !probes.containsKey(address)) {
                Probe probe = new Probe(address, current, awaitsSuccessor);
                probes.put(address, probe);
                probe.start(timeoutNanos);
            }
        }
    }

    /** Returns the number of rounds since the search began. */
    long rounds() {
        return rounds;
    }

    /** Ends the search and closes its connections. */
    void stop() {
        rounds = 0;
        List.copyOf(probes.values()).forEach(Probe::end);
    }

    /** Asks one address for its status. Callbacks from transport threads are passed to the loop. */
    private final class Probe implements ConnectionHandler {
        private final String address;
        private final MemberId current;
        private final boolean awaitsSuccessor;
        private @Nullable Connection connection;
        private EventLoop.@Nullable Timer timeout;

        Probe(String address, MemberId current, boolean awaitsSuccessor) {
            this.address = address;
            this.current = current;
            this.awaitsSuccessor = awaitsSuccessor;
        }

        void start(long timeoutNanos) {
            timeout = loop.schedule(timeoutNanos, this::end);
            connection = transport.connect(address, Hello.client(addresses.cluster()), this);
        }

        /** Returns false if the probe had already ended. */
        boolean end() {
            if (timeout != null) {
                timeout.cancel();
            }
            if (connection != null) {
                connection.close();
            }
            return probes.remove(address, this);
        }

        @Override
        public void opened(Connection opened, Verdict.Welcome welcome) {
            loop.execute(() ->
                    opened.send(0, awaitsSuccessor ? MemberMonitor.LEADER_CHECK : FailoverConnection.PING_PACKET));
        }

        @Override
        public void received(Connection from, long group, Packet packet) {
            loop.execute(() -> {
                if (packet instanceof Packet.ReadIndexReply) {
                    from.send(0, FailoverConnection.PING_PACKET);
                } else if (awaitsSuccessor && packet instanceof Packet.Refused) {
                    loop.schedule(RECHECK_NANOS, () -> from.send(0, MemberMonitor.LEADER_CHECK));
                } else if (end() && packet instanceof Packet.StatusReply status) {
                    onStatus(status);
                }
            });
        }

        @Override
        public void closed(Connection closed, CloseReason reason) {
            loop.execute(() -> {
                if (end()) {
                    addresses.recordFailure(address, reason);
                }
            });
        }

        private void onStatus(Packet.StatusReply status) {
            if (!status.cluster().equals(addresses.cluster())) {
                return;
            }
            addresses.clearFailure(address);
            addresses.identify(address, status.self());
            addresses.learn(status);
            if (!status.canCommit()
                    || !MemberMonitor.listsItself(status)
                    || PeerReport.of(status).witnesses().contains(status.self())
                    || status.self().equals(current)) {
                return;
            }
            if (!awaitsSuccessor && !MemberMonitor.isBlockedBySnapshot(PeerReport.of(status))) {
                onFound.accept(address);
            } else if (awaitsSuccessor && !current.equals(status.leader())) {
                onSuccessor.accept(address);
            }
        }
    }
}
