package dev.pando.runtime.node;

import dev.pando.core.RaftCore;
import dev.pando.core.membership.Configuration;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Notices who leads now, and who belongs to the cluster, and tells those parts of the node that have to know. Owned by the node's loop. */
final class StateChangeNotifier {
    /** The request id of an answer that nobody has asked for. */
    private static final long UNASKED = 0;

    private final RaftNode node;
    private final RaftCore core;

    private long term = -1;
    private @Nullable MemberId leader;
    private long configurationIndex = -1;
    private Configuration configuration = Configuration.EMPTY;
    private long committedConfigurationIndex = -1;

    /** Whom this member connects to. */
    private List<Server> acquaintances = List.of();

    StateChangeNotifier(RaftNode node) {
        this.node = node;
        this.core = node.core();
    }

    /** Acts upon what has changed since it was called last. */
    void notice() {
        if (core.term() != term || !Objects.equals(core.leader(), leader)) {
            node.observation().termChanged(leader);
            term = core.term();
            leader = core.leader();
            node.board().termChanged(); // whoever is answered now sees it there
            node.membership().leaderChanged();
            node.requests().leaderChanged();
            node.appends().leaderChanged();
            node.own().leaderChanged();
        }
        boolean hasConfigurationChanged = core.configuration().index() != configurationIndex
                || !node.configuration().equals(configuration);
        boolean hasCommittedAnother = core.committedConfiguration().index() != committedConfigurationIndex;
        if (hasConfigurationChanged || hasCommittedAnother) {
            node.level().configured();
            if (node.isStopped()) {
                return;
            }
        }
        if (hasConfigurationChanged) {
            node.observation().rosterChanged(configuration, node.configuration());
            configurationIndex = core.configuration().index();
            configuration = node.configuration();
            node.board().rosterChanged();
            node.dispatch().rosterChanged(node.board().statusReply(UNASKED));
        }
        if (hasConfigurationChanged || hasCommittedAnother) {
            committedConfigurationIndex = core.committedConfiguration().index();
            connect();
        }
    }

    /** To everybody who may belong to the cluster. Who does no more is still told so for a while. */
    private void connect() {
        List<Server> now = core.acquaintances();
        List<Server> both = new ArrayList<>(now);
        for (Server server : acquaintances) {
            if (now.stream().noneMatch(other -> other.id().equals(server.id()))) {
                both.add(server);
            }
        }
        acquaintances = now;
        node.links().connectTo(both);
        node.loop().schedule(3 * node.electionTimeoutNanos(), () -> {
            if (!node.isStopped()) {
                node.links().connectTo(acquaintances);
            }
        });
    }
}
