package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.storage.ancestry.Ancestry;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The successor's side of a recovery. Each member of a recovered cluster polls the addresses of its predecessors, since
 * members that return there may know no address of the successor. It sends its handshake to each member that it finds,
 * which makes that member's {@link SuccessorCheck} run.
 *
 * <p>If the recovered member's original works in a predecessor, this cluster was made from a copy, and this member stops.
 * An original without a quorum stops nothing: it may be a lost host that returns long after the recovery.
 *
 * <p>Runs on the node's event loop.
 */
public final class PredecessorWatch {
    /** The number of rounds, one per election timeout, after which polling slows down if it has found nothing. */
    private static final int FAST_ROUNDS = 600;

    private static final int SLOW_ELECTION_TIMEOUTS = 5;
    private static final int MAX_SUSPECTS = 32;

    private final NodeContext node;
    private final NodeResources resources;
    private final PeerDialer dialer;
    private final LogThrottle throttle;

    /** Where members of other clusters were seen since the last round. */
    private final Set<String> suspects = new LinkedHashSet<>();

    private long quietRounds;

    public PredecessorWatch(NodeContext node, NodeResources resources, PeerDialer dialer) {
        this.node = node;
        this.resources = resources;
        this.dialer = dialer;
        this.throttle = new LogThrottle(node.loop());
    }

    public void start() {
        if (!resources.descent().isEmpty()) {
            poll();
        }
    }

    /** Takes the record from another member of this cluster, unless this member has it. */
    public void adopt(Descent descent) {
        if (resources.descent().isEmpty()) {
            resources.identity().setAncestry(Ancestry.NONE.withDescent(descent), this::start);
        }
    }

    /** Includes an address in the next round, because a member of another cluster was seen there. */
    public void suspect(String address) {
        if (!address.isEmpty() && suspects.size() < MAX_SUSPECTS) {
            suspects.add(address);
        }
    }

    private void poll() {
        if (node.isStopped()) {
            return;
        }
        Set<String> addresses = new LinkedHashSet<>(resources.descent().addresses());
        node.configuration().servers().forEach(server -> addresses.remove(server.address())); // dialled anyway
        addresses.addAll(suspects);
        suspects.clear();
        quietRounds++;
        new PredecessorSurvey(node, resources.environment().transport(), resources.descent(), new Round())
                .start(addresses);
    }

    private final class Round implements PredecessorSurvey.Observer {
        @Override
        public void onFound(PredecessorSurvey survey, String address, ClusterId predecessor) {
            quietRounds = 0;
            boolean hasQuorum = survey.canCommit(predecessor) || survey.hasMajority(predecessor);
            if (hasQuorum && survey.hasOriginal(predecessor)) {
                Displacement.stop(node, resources, predecessor);
                return;
            }
            dialer.announce(address);
            if (throttle.isDue()) {
                node.log()
                        .warn(
                                "This cluster was recovered from cluster {}, of which a member runs at {}. If that member"
                                        + " does not stop by itself, stop it and move its data directory away.",
                                predecessor,
                                address);
            }
        }

        @Override
        public void onSurveyed() {
            int timeouts = quietRounds < FAST_ROUNDS ? 1 : SLOW_ELECTION_TIMEOUTS;
            node.loop().schedule(timeouts * node.config().electionTimeoutNanos(), PredecessorWatch.this::poll);
        }
    }
}
