package dev.pando.runtime.node;

import dev.pando.Roster;
import dev.pando.access.AccessControl;
import dev.pando.access.Caller;
import dev.pando.core.entry.LogEntry;
import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.channel.ClientShare;
import dev.pando.internal.channel.ClientShare.Resource;
import dev.pando.runtime.authorization.ClientCaller;
import dev.pando.runtime.authorization.RemotePrincipal;
import dev.pando.runtime.env.PolicyRequirement;
import dev.pando.runtime.peer.LoopHandlers;
import dev.pando.runtime.recovery.RecoveryGuard;
import dev.pando.runtime.session.ClientConnection;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Hello;
import dev.pando.transport.Packet;
import dev.pando.transport.Principal;
import dev.pando.transport.Transport;
import dev.pando.transport.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the handshake of inbound connections and passes their packets to the node's event loop. Called on the
 * transport's threads. Rejects all connections until a node is attached.
 */
public final class ConnectionAcceptor implements Transport.Acceptor {
    private final long incarnation;
    private final int highestLevel;
    private final AccessControl access;
    private volatile @Nullable RaftNode node;

    /**
     * @param incarnation the random id of this process
     * @param highestLevel the highest protocol level that this member supports
     */
    public ConnectionAcceptor(long incarnation, int highestLevel, AccessControl access) {
        this.access = access;
        this.highestLevel = highestLevel;
        this.incarnation = incarnation;
    }

    public void attach(RaftNode attached) {
        node = attached;
    }

    @Override
    public int highestLevel() {
        return highestLevel;
    }

    @Override
    public Verdict greet(Hello hello) {
        RaftNode target = node;
        if (hello.incarnation() == incarnation) {
            return new Verdict.Refusal(
                    Verdict.Code.ITSELF, "The connection was rejected because the member connected to itself.");
        }
        if (target == null) {
            return new Verdict.Refusal(Verdict.Code.CLOSED, "The member is still starting. Retry shortly.");
        }
        RecoveryGuard guard = target.components().recoveryGuard;
        if (guard != null) {
            guard.received(hello);
        }
        Verdict.Refusal refusal = check(target, hello);
        return refusal != null ? refusal : welcome(target, hello);
    }

    /** A connection between members carries any entry, so that their limits may differ. */
    private Verdict.Welcome welcome(RaftNode target, Hello hello) {
        boolean isMember = hello.isOfMember();
        boolean isApplicant = isMember && hello.sender() == null;
        return new Verdict.Welcome(
                target.components().level.highest(),
                target.cluster(),
                target.self(),
                isMember ? LogEntry.MAX_PAYLOAD_BYTES : target.entryLimit().forClientConnections(),
                incarnation,
                target.config().options().priority(),
                target.config().electionTimeoutMs(),
                target.descent(),
                isMember ? LogEntry.MAX_PAYLOAD_BYTES : target.config().maxEntryBytes(),
                isApplicant ? Optional.of(PolicyRequirement.enforces(access.status())) : Optional.empty());
    }

    private static Verdict.@Nullable Refusal check(RaftNode target, Hello hello) {
        ClusterId cluster = target.cluster();
        MemberId sender = hello.sender();
        if (target.descent().includes(hello.cluster())) {
            // A client that is told that its cluster is superseded never uses that cluster again.
            boolean isInConflict = target.components().conflictAlarm.isRival(hello.cluster());
            return new Verdict.Refusal(
                    isInConflict ? Verdict.Code.OTHER_CLUSTER : Verdict.Code.SUPERSEDED,
                    "Member " + target.self().brief() + " belongs to cluster " + cluster + ", not to cluster "
                            + hello.cluster() + ", from which that was recovered.");
        }
        if (hello.expected() != null && !hello.expected().equals(target.self())) {
            return new Verdict.Refusal(
                    Verdict.Code.OTHER_MEMBER,
                    "This address now belongs to member " + target.self() + ", not to the expected member "
                            + hello.expected() + ".");
        }
        boolean anyClusterWillDo = sender == null && hello.cluster().equals(ClusterId.UNKNOWN);
        if (!anyClusterWillDo && !hello.cluster().equals(cluster)) {
            return cluster.equals(ClusterId.UNKNOWN)
                    ? new Verdict.Refusal(
                            Verdict.Code.CLOSED,
                            "Member " + target.self().brief() + " belongs to no cluster yet. Retry shortly.")
                    : new Verdict.Refusal(
                            Verdict.Code.OTHER_CLUSTER,
                            "Member " + target.self().brief() + " belongs to cluster " + cluster + ", not to cluster "
                                    + hello.cluster() + ".");
        }
        return checkMember(target, hello, sender);
    }

    /** Checks that a member or joining member has a compatible protocol level, and is not a duplicate. */
    private static Verdict.@Nullable Refusal checkMember(RaftNode target, Hello hello, @Nullable MemberId sender) {
        if (!hello.isOfMember()) {
            return null;
        }
        if (hello.maxLevel() < target.components().level.committed()) {
            return tooOld(target, hello, sender);
        }
        return sender == null ? null : checkDuplicate(target, hello, sender);
    }

    /**
     * Rejects a member whose protocol level is too low. If it was removed while offline, only this message can tell it
     * so, because it receives no log entries.
     */
    private static Verdict.Refusal tooOld(RaftNode target, Hello hello, @Nullable MemberId sender) {
        String detail = "This cluster" + FeatureLevel.REACHED
                + target.components().level.committed()
                + ", but the connecting member supports at most level " + hello.maxLevel()
                + ". Upgrade it to a newer version of Pando, and raise or unset its maxProtocolLevel.";
        if (sender != null && !isMember(target.components().statusPublisher.roster(), sender)) {
            detail += " Member " + sender.brief()
                    + " is not among the cluster's members: if it was removed, join as a new member instead.";
        }
        return new Verdict.Refusal(Verdict.Code.LEVEL, detail);
    }

    private static boolean isMember(Roster roster, MemberId id) {
        return Stream.of(roster.voters(), roster.learners(), roster.replicas())
                .flatMap(List::stream)
                .anyMatch(peer -> peer.id().equals(id));
    }

    /** Rejects a duplicate process. If two processes have one member id, the one at the member's address continues. */
    private static Verdict.@Nullable Refusal checkDuplicate(RaftNode target, Hello hello, MemberId sender) {
        if (target.self().equals(sender)) {
            return duplicate("Member " + sender + " is already running at " + target.advertised());
        }
        return switch (target.components().incarnations.check(sender, hello.incarnation())) {
            case WELCOME -> null;
            case RETRY -> {
                target.executeUnlessStopped(
                        () -> target.components().peers.verifyIncarnation(sender, hello.incarnation()));
                yield new Verdict.Refusal(
                        Verdict.Code.CLOSED,
                        "Another process was recently connected as member " + sender.brief()
                                + ". Checking whether it is still running; retry shortly.");
            }
            case COPY -> duplicate("Member " + sender + " is already running at its registered address");
        };
    }

    private static Verdict.Refusal duplicate(String where) {
        return new Verdict.Refusal(
                Verdict.Code.COPY,
                where + ", and this is a second process with the same member id. A data directory must not be"
                        + " used twice or copied.");
    }

    @Override
    public ConnectionHandler accepted(Connection connection, Hello hello) {
        RaftNode target = node;
        if (target == null) { // welcomed during the discovery or repair that had the port before
            connection.close();
            return new IgnoringHandler();
        }
        PacketRouter router = target.components().packetRouter;
        RemotePrincipal caller = RemotePrincipal.of(hello);
        if (caller.equals(RemotePrincipal.CLIENT)) {
            ClientShare share = ClientShare.of(connection);
            share.add(Resource.CHANNELS, 1); // until the packet router has handled its closing
            ClientConnection client = new ClientConnection(
                    connection, (wrapped, id) -> target.components().appends.detach(id, wrapped));
            Principal principal = connection.principal().orElse(Principal.ANONYMOUS);
            Caller identity = new Caller(principal, connection.remoteAddress());
            ClientCaller remote = new ClientCaller(client, identity, isProbe(target, connection, hello));
            target.loop().execute(() -> router.clientOpened(remote, share));
            Receiver checked = (group, packet) -> router.receivedFromClient(remote, group, client.fromClient(packet));
            ConnectionHandler onLoop = handler(target, caller, client, checked, () -> share.add(Resource.CHANNELS, -1));
            return target.components().sql.before(onLoop, identity);
        }
        Runnable onClosed = caller.member() == null ? () -> {} : recordOptions(target, hello);
        target.loop().execute(() -> router.opened(caller, hello.address(), connection));
        Receiver trusted = (group, packet) -> router.received(connection, caller, group, packet);
        return handler(target, caller, connection, trusted, onClosed);
    }

    /** Records the options that a member has stated. Returns the action to run when its connection closes. */
    private static Runnable recordOptions(RaftNode target, Hello hello) {
        target.entryLimit().memberConnected(hello.maxEntryBytes());
        target.electionTimeouts().memberConnected(hello.electionTimeoutMs());
        return () -> {
            target.entryLimit().memberDisconnected(hello.maxEntryBytes());
            target.electionTimeouts().memberDisconnected(hello.electionTimeoutMs());
        };
    }

    /** Only a member states an incarnation. Over TCP without TLS, it has no certificate to prove that it is one. */
    private static boolean isProbe(RaftNode target, Connection inbound, Hello hello) {
        boolean isPlainTcp =
                inbound.principal().isEmpty() && target.config().options().transport() == null;
        return isPlainTcp && hello.incarnation() != 0;
    }

    private interface Receiver {
        void received(long group, Packet packet);
    }

    /**
     * Creates the handler that passes a connection's packets to the node's event loop.
     *
     * @param wrapped the connection, or the wrapper that the node uses for it
     */
    private static ConnectionHandler handler(
            RaftNode target, RemotePrincipal caller, Connection wrapped, Receiver receiver, Runnable onClosed) {
        return LoopHandlers.on(target.loop(), new ConnectionHandler() {
            @Override
            public void opened(Connection opened, Verdict.Welcome welcome) {
                // Called only on the side that initiated the connection.
            }

            @Override
            public void received(Connection from, long group, Packet packet) {
                receiver.received(group, packet);
            }

            @Override
            public void closed(Connection old, CloseReason reason) {
                target.components().packetRouter.closed(caller, wrapped);
                onClosed.run();
            }
        });
    }

    private static final class IgnoringHandler implements ConnectionHandler {
        @Override
        public void opened(Connection connection, Verdict.Welcome welcome) {}

        @Override
        public void received(Connection from, long group, Packet packet) {}

        @Override
        public void closed(Connection connection, CloseReason reason) {}
    }
}
