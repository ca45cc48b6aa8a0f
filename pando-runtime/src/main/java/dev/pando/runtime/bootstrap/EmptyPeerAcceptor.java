package dev.pando.runtime.bootstrap;

import dev.pando.AccessStatus;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeConfig;
import dev.pando.runtime.context.Rejections;
import dev.pando.runtime.env.PolicyRequirement;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections during {@link PeerDiscovery}. Tells the other peers that this one has no data, and tells clients
 * what it is waiting for. Called on the transport's threads.
 */
final class EmptyPeerAcceptor implements Transport.Acceptor, ConnectionHandler {
    /** How long a connection from a cluster's member keeps this peer from counting as empty. */
    private static final int CLAIM_ELECTION_TIMEOUTS = 10;

    private final EventLoop loop;
    private final NodeConfig config;
    private final BootstrapPlan plan;
    private final @Nullable InitialFile file;
    private final String address;
    private final long incarnation;
    private final @Nullable Path otherData;
    private final Supplier<AccessStatus> access;
    private final Consumer<Hello> onDialled;

    /** Null until the data directory is known to be empty, and again once discovery has ended. */
    private volatile @Nullable String waitingFor;

    private volatile @Nullable Claim claim;

    /** A connection from a member of a cluster, which may be unlisted and have data. */
    private record Claim(ClusterId cluster, long atNanos) {}

    /** @param onDialled receives the handshake of each cluster member that connects */
    EmptyPeerAcceptor(
            EventLoop loop,
            NodeConfig config,
            BootstrapPlan plan,
            @Nullable InitialFile file,
            String address,
            long incarnation,
            @Nullable Path otherData,
            Supplier<AccessStatus> access,
            Consumer<Hello> onDialled) {
        this.access = access;
        this.onDialled = onDialled;
        this.otherData = otherData;
        this.loop = loop;
        this.config = config;
        this.plan = plan;
        this.file = file;
        this.address = address;
        this.incarnation = incarnation;
    }

    /** @param explanation what this peer waits for; null if it is not known to be empty */
    void setWaitingFor(@Nullable String explanation) {
        waitingFor = explanation;
    }

    /** Records that a member of a cluster is running. */
    void claimedBy(ClusterId cluster) {
        claim = new Claim(cluster, loop.nanoTime());
    }

    /** Explains which existing data keeps this peer from counting as empty; null if there is none. */
    @Nullable String describeClaim() {
        if (otherData != null) {
            return "This process found another peer's data in " + otherData + ", and that peer's port in use.";
        }
        Claim latest = claim;
        return latest == null
                        || loop.nanoTime() - latest.atNanos > CLAIM_ELECTION_TIMEOUTS * config.electionTimeoutNanos()
                ? null
                : "Another host has data of cluster " + latest.cluster + " and is in contact with " + address
                        + ". If that cluster has lost its majority, recover it on that host.";
    }

    /** Accepts every level, so that {@link #greet} also sees a cluster that is too new for this member to join. */
    @Override
    public int highestLevel() {
        return Integer.MAX_VALUE;
    }

    @Override
    public Verdict greet(Hello hello) {
        if (hello.incarnation() == incarnation) {
            return new Verdict.Refusal(
                    Verdict.Code.ITSELF,
                    "This address leads to this process, whose own address is " + address
                            + ". List and advertise each member under one address.");
        }
        boolean isFromCluster = hello.sender() != null;
        if (isFromCluster) {
            claimedBy(hello.cluster());
            onDialled.accept(hello);
        }
        String explanation = waitingFor;
        if (explanation == null) {
            return new Verdict.Refusal(Verdict.Code.CLOSED, "The member is still starting. Retry shortly.");
        }
        if (isFromCluster) {
            return new Verdict.Refusal(
                    Verdict.Code.CLOSED,
                    "The member has no data, and waits for a leader. Check that its disk is mounted. If most voters"
                            + " have lost their data, run pando recover on a survivor.");
        }
        boolean isProbe = !hello.isOfMember()
                && hello.incarnation() != 0
                && hello.cluster().equals(ClusterId.UNKNOWN);
        if (!isProbe) {
            return new Verdict.Refusal(Verdict.Code.CLOSED, "The member belongs to no cluster yet. " + explanation);
        }
        String claimed = describeClaim();
        return claimed != null ? new Verdict.Refusal(Verdict.Code.CLOSED, claimed) : welcome();
    }

    private Verdict.Welcome welcome() {
        MemberId id = plan.emptyId(address);
        Optional<Boolean> expectsPolicy =
                PolicyRequirement.enforces(access.get()) ? Optional.of(true) : Optional.empty();
        return new Verdict.Welcome(
                config.highestLevel(), ClusterId.UNKNOWN, id, 0, incarnation, 0, 0, Descent.NONE, 0, expectsPolicy);
    }

    @Override
    public ConnectionHandler accepted(Connection connection, Hello hello) {
        return this;
    }

    @Override
    public void opened(Connection connection, Verdict.Welcome welcome) {
        // Called only on the side that opened the connection.
    }

    /** Describes the plan, which the other peer shows if its own differs. */
    @Override
    public void received(Connection from, long group, Packet packet) {
        if (packet instanceof Packet.Status status) {
            String detail = plan.describe(address) + PeerFiles.describe(file);
            from.send(group, Rejections.response(status.requestId(), Packet.Refusal.Code.NO_LEADER, detail));
        } else {
            from.close();
        }
    }

    @Override
    public void closed(Connection connection, CloseReason reason) {
        // There is no per-connection state to release.
    }
}
