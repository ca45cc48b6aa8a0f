package dev.pando.runtime.node;

import dev.pando.core.RaftCore;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Detects changes of term, leader and configuration, and notifies the components that depend on them. Runs on the
 * node's event loop.
 */
final class StateChangeNotifier {
    /** The request id of an unsolicited response. */
    private static final long UNSOLICITED = 0;

    private final NodeContext node;
    private final NodeComponents components;
    private final RaftCore core;
    private final Environment environment;

    private long term = -1;
    private @Nullable MemberId leader;
    private long configurationIndex = -1;
    private Configuration configuration = Configuration.EMPTY;
    private long committedConfigurationIndex = -1;

    /** The servers that this member connects to. */
    private List<Server> knownServers = List.of();

    StateChangeNotifier(NodeContext node, NodeComponents components, Environment environment) {
        this.environment = environment;
        this.node = node;
        this.components = components;
        this.core = node.core();
    }

    void notifyChanges() {
        if (core.term() != term || !Objects.equals(core.leader(), leader)) {
            if (node.isLeader() && environment.rollbackCheck().rejectsNewLeader(core)) {
                node.fail(environment.rollbackCheck().failure());
                return;
            }
            components.monitor.termChanged(leader);
            term = core.term();
            leader = core.leader();
            if (components.machines != null) {
                components.machines.initialFiles().updateLeader();
            }
            components.statusPublisher.termChanged(); // first, so that callers completed below see the new term
            components.configChanges.leaderChanged();
            components.requests.leaderChanged();
            components.appends.leaderChanged();
            components.memberSession.leaderChanged();
        }
        boolean hasConfigurationChanged = core.configuration().index() != configurationIndex
                || !node.configuration().equals(configuration);
        boolean hasCommittedAnother = core.committedConfiguration().index() != committedConfigurationIndex;
        if (hasConfigurationChanged || hasCommittedAnother) {
            components.level.onConfigurationChange();
            if (node.isStopped()) {
                return;
            }
        }
        if (hasConfigurationChanged) {
            components.monitor.rosterChanged(configuration, node.configuration());
            configurationIndex = core.configuration().index();
            configuration = node.configuration();
            components.statusPublisher.rosterChanged();
            if (components.packetRouter.hasClients()) {
                components.packetRouter.rosterChanged(components.statusPublisher.statusReply(UNSOLICITED));
            }
        }
        if (hasConfigurationChanged || hasCommittedAnother) {
            committedConfigurationIndex = core.committedConfiguration().index();
            connect();
        }
    }

    /**
     * Connects to every server that may belong to the cluster. Connections to removed servers stay open for three
     * election timeouts, so that those servers learn of their removal.
     */
    private void connect() {
        List<Server> now = core.acquaintances();
        if (knownServers.isEmpty() && !needsConnections(now)) {
            return;
        }
        List<Server> both = new ArrayList<>(now);
        for (Server server : knownServers) {
            if (now.stream().noneMatch(other -> other.id().equals(server.id()))) {
                both.add(server);
            }
        }
        knownServers = now;
        components.peers.connectTo(both);
        if (both.size() == now.size()) {
            return;
        }
        node.loop().schedule(3 * node.config().electionTimeoutNanos(), () -> {
            if (!node.isStopped()) {
                components.peers.connectTo(knownServers);
            }
        });
    }

    /**
     * After a restore or in a clone, old configurations list the servers of another cluster. A member therefore opens
     * its first connections only once it needs them. A sole member commits by itself, and a joining member that is not
     * listed yet catches up over the leader's connection.
     */
    private boolean needsConnections(List<Server> servers) {
        boolean isListed = servers.stream().anyMatch(server -> server.id().equals(node.self()));
        boolean isAlone = node.configuration().servers().size() == 1
                && node.configuration().contains(node.self());
        return isListed && !isAlone;
    }
}
