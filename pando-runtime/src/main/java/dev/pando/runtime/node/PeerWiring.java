package dev.pando.runtime.node;

import dev.pando.core.Event;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.argument.GroupNames;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.context.Quarantines;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.peer.PeerConnections;
import dev.pando.runtime.peer.Redial;
import dev.pando.status.PeerReport;
import dev.pando.transport.Connection;
import dev.pando.transport.ConnectionHandler;
import dev.pando.transport.Packet;
import dev.pando.transport.Verdict;
import dev.pando.transport.retry.Backoff;
import java.util.Collection;
import java.util.Objects;

/**
 * Connects {@link PeerConnections} to the rest of the node. When a connection to another member opens, fails or
 * delivers a response, this class notifies the components that depend on it. Runs on the node's event loop.
 */
final class PeerWiring implements PeerConnections.Connector, PeerConnections.Listener {
    private final NodeContext node;
    private final NodeResources resources;
    private final NodeComponents components;

    PeerWiring(NodeContext node, NodeResources resources, NodeComponents components) {
        this.node = node;
        this.resources = resources;
        this.components = components;
    }

    @Override
    public Connection connect(MemberId member, String address, ConnectionHandler handler) {
        return components.dialer.connectAsMember(member, address, handler);
    }

    @Override
    public Backoff newBackoff() {
        Environment environment = resources.environment();
        boolean isLoopback = environment.isLoopback(node.advertised());
        return Redial.backoff(node.config().options().electionTimeoutMs(), isLoopback, environment.random());
    }

    @Override
    public int committedLevel() {
        return components.level.committed();
    }

    @Override
    public Collection<String> fleetHosts() {
        return resources.environment().fleetHosts();
    }

    @Override
    public void onConnected(MemberId member) {
        components.peers.send(member, new Packet.Registered(components.registry.refs()));
        components.level.connected(member);
        components.poller.reconnected(member);
        if (GroupNames.METADATA.equals(resources.environment().groupName())) {
            components.statusPublisher.refresh(); // a new host's level must hold back the other groups at once
        }
        if (components.divergence != null) {
            components.divergence.connected(member);
        }
        components.requests.memberReachable(member);
        if (member.equals(node.core().leader())) {
            onLeaderReachable();
        }
    }

    /** Retries the requests that may have been lost with the previous connection to the leader. */
    private void onLeaderReachable() {
        components.statusPublisher.refresh();
        components.appends.leaderReconnected();
        components.memberSession.leaderChanged();
        components.requests.leaderReachable();
    }

    @Override
    public void onResponse(MemberId from, Packet packet) {
        boolean isPolledStatus = components.poller.received(from, packet);
        if (isPolledStatus) {
            onStatusOf(from);
        } else {
            components.packetRouter.onResponse(from, packet);
        }
    }

    /** Continues the decisions that depend on another member's status. */
    private void onStatusOf(MemberId member) {
        components.alarm.onStatusOf(member);
        components.conflictAlarm.onReport(Objects.requireNonNull(components.poller.of(member)));
        components.voterChecks.update();
        if (components.snapshotTurns != null) {
            components.snapshotTurns.update();
        }
        components.configChanges.retry();
        if (components.stateRepair != null) {
            components.stateRepair.onStatusOf(member);
        }
        PeerReport leaderReport = components.poller.ofLeader();
        if (components.machines != null && leaderReport != null) {
            components.machines.initialFiles().compareWith(leaderReport);
        }
    }

    @Override
    public void onRejected(String address, Verdict.Code code) {
        if (components.recoveryGuard != null) {
            components.recoveryGuard.rejectedAt(address, code);
        }
    }

    @Override
    public void onDuplicate(Server peer) {
        if (isConfirmedDespite(peer) && !resources.environment().fencesCopies()) {
            return;
        }
        String evidence = "Member " + node.self() + " is already running at its registered address, according to "
                + peer.address() + ".";
        Quarantines.stopDuplicate(node, resources, evidence);
    }

    /**
     * A lagging peer may still list this member's former address, where an old copy may run. Its rejection proves
     * nothing while the leader accepts this process, and has registered its address.
     */
    private boolean isConfirmedDespite(Server peer) {
        boolean isRegistered = node.configuration()
                .server(node.self())
                .filter(own -> own.address().equals(node.advertised()))
                .isPresent();
        return isRegistered
                && node.core().canCommit()
                && !peer.id().equals(node.core().leader());
    }

    @Override
    public void onUnreachable(MemberId member) {
        node.step(new Event.Unreachable(member));
    }

    @Override
    public void onSuspectedDown(MemberId leader) {
        node.step(new Event.SuspectedDown(leader));
        components.statusPublisher.leaderSuspected();
    }
}
