package dev.pando.runtime.recovery;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.descent.Statuses;
import dev.pando.internal.loop.LogThrottle;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.peer.PeerDialer;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.transport.Packet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * After a cluster was {@linkplain dev.pando.runtime.recovery recovered}, the lost members of the old cluster, its
 * predecessor, may return. They must stop, but may know no address of the new cluster. Each member of the new cluster
 * therefore polls the old addresses. It sends its handshake to each member that it finds, which makes that member's
 * {@link SuccessorCheck} run.
 *
 * <p>The poll may also find the original: the very member from whose data this cluster was recovered. Unless the
 * predecessor is given up, that raises the {@link ConflictAlarm}. Runs on the node's event loop.
 */
public final class PredecessorWatch {
    /** The number of rounds, one per election timeout, after which polling slows down if it has found nothing. */
    private static final int FAST_ROUNDS = 600;

    private static final int SLOW_ELECTION_TIMEOUTS = 5;
    private static final int MAX_SUSPECTS = 32;

    private final NodeContext node;
    private final NodeResources resources;
    private final PeerDialer dialer;
    private final ConflictAlarm alarm;
    private final LogThrottle throttle;

    /** Where members of other clusters were seen since the last round. */
    private final Set<String> suspects = new LinkedHashSet<>();

    /** The addresses at which members of a predecessor were last found, oldest first. A member may have moved there. */
    private final Set<String> sightings = new LinkedHashSet<>();

    private long roundsWithoutFinding;

    public PredecessorWatch(NodeContext node, NodeResources resources, PeerDialer dialer, ConflictAlarm alarm) {
        this.node = node;
        this.resources = resources;
        this.dialer = dialer;
        this.alarm = alarm;
        this.throttle = new LogThrottle(node.loop());
    }

    public void start() {
        if (!resources.descent().isEmpty()) {
            poll();
        }
    }

    /** Stores what another member of this cluster knows of the predecessors, if that is new to this member. */
    public void adopt(Descent descent) {
        if (resources.descent().isEmpty()) {
            resources.identity().setAncestry(Ancestry.NONE.withDescent(descent), this::start);
        } else if (ConflictAlarm.isGivenUp(descent)) {
            alarm.onGivenUpElsewhere();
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
        addresses.addAll(sightings);
        // This member dials its own cluster's addresses anyway, and a rejection there makes the address a suspect.
        node.configuration().servers().forEach(server -> addresses.remove(server.address()));
        addresses.addAll(suspects);
        suspects.clear();
        roundsWithoutFinding++;
        new PredecessorSurvey(node, resources.environment().transport(), resources.descent(), new Round())
                .start(addresses);
    }

    private void rememberSighting(String address) {
        sightings.remove(address);
        sightings.add(address);
        if (sightings.size() > MAX_SUSPECTS) {
            sightings.remove(sightings.iterator().next());
        }
    }

    private final class Round implements PredecessorSurvey.Observer {
        /** The predecessors in which this round has found the original, or a member that knows of the conflict. */
        private final Set<ClusterId> informed = new HashSet<>();

        /** By address, the cluster of each rival's member that does not know of the conflict. */
        private final Map<String, ClusterId> uninformed = new LinkedHashMap<>();

        @Override
        public void onFound(PredecessorSurvey survey, String address, Packet.StatusReply status) {
            roundsWithoutFinding = 0;
            rememberSighting(address);
            ClusterId predecessor = status.cluster();
            MemberId original = resources.descent().originals().get(predecessor);
            if (original != null
                    && (original.equals(status.self()) || Statuses.reportsConflict(status, node.cluster()))) {
                alarm.raise(predecessor, original, address);
                informed.add(predecessor);
                dialer.announce(address);
            } else if (alarm.isRival(predecessor)) {
                uninformed.put(address, predecessor);
            } else {
                announce(address, predecessor);
            }
        }

        private void announce(String address, ClusterId predecessor) {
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
            // An uninformed member would stop while the original is down. If a peer can inform it, leave it to that
            // peer.
            uninformed.values().removeIf(informed::contains);
            uninformed.forEach(this::announce);
            int timeouts = roundsWithoutFinding < FAST_ROUNDS ? 1 : SLOW_ELECTION_TIMEOUTS;
            node.loop().schedule(timeouts * node.config().electionTimeoutNanos(), PredecessorWatch.this::poll);
        }
    }
}
