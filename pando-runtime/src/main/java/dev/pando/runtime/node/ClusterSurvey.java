package dev.pando.runtime.node;

import dev.pando.Status;
import dev.pando.core.FollowerStatus;
import dev.pando.core.RaftCore;
import dev.pando.core.configuration.Configuration;
import dev.pando.core.configuration.Quorum;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.context.NodeContext;
import dev.pando.status.PeerReport;
import dev.pando.status.StatusPackets;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Works out the state of each member, whether the cluster can commit, and how many voters it can spare. A leader
 * combines its replication progress with what the followers report. A follower relies on its leader's report. Runs on
 * the node's event loop.
 *
 * <p>With witnesses, the cluster still needs a full voter. The number of spare voters is therefore at most the number
 * of reliable full voters minus one.
 */
final class ClusterSurvey {

    /** The states that a member reports of itself when it cannot be relied on to acknowledge entries. */
    private static final Set<MemberState> CANNOT_STORE =
            Set.of(MemberState.DISK_FULL, MemberState.STALLED, MemberState.REPAIRING);

    /** A member is stalled when it has stored nothing for this many election timeouts, although entries wait. */
    private static final int STALL_TIMEOUTS = 2;

    private final NodeContext node;
    private final NodeComponents components;

    /** For each follower that lacks committed entries, its match index and when it last stored or received data. */
    private final Map<MemberId, Lagging> lagging = new TreeMap<>();

    private record Lagging(long matchIndex, long sinceNanos) {}

    /** @param obstacle why an append could not be committed now; empty if it could */
    record Result(List<Status.MemberStatus> members, String obstacle, int spareVoters) {}

    ClusterSurvey(NodeContext node, NodeComponents components) {
        this.node = node;
        this.components = components;
    }

    Result take() {
        Map<MemberId, FollowerStatus> followers = new TreeMap<>();
        node.core().followers().forEach(follower -> followers.put(follower.member(), follower));
        trackLagging(followers);
        List<Status.MemberStatus> members = new ArrayList<>();
        Set<MemberId> reliable = new TreeSet<>();
        for (Server server : node.configuration().servers()) {
            FollowerStatus follower = followers.get(server.id());
            Status.MemberStatus member = memberStatus(server, follower);
            members.add(member);
            if (isReliable(MemberState.of(member.state()), follower)) {
                reliable.add(server.id());
            }
        }
        String obstacle = obstacle(members);
        int spare = obstacle.isEmpty() ? spareVoters(reliable) : 0;
        return new Result(Collections.unmodifiableList(members), obstacle, spare);
    }

    private void trackLagging(Map<MemberId, FollowerStatus> followers) {
        lagging.keySet().retainAll(followers.keySet());
        followers.forEach((id, follower) -> {
            Lagging before = lagging.get(id);
            if (follower.state() != FollowerStatus.State.PIPELINE || follower.matchIndex() >= node.commitIndex()) {
                lagging.remove(id);
            } else if (before == null
                    || before.matchIndex != follower.matchIndex()
                    || components.peers.isOutboundBusy(id)) {
                lagging.put(id, new Lagging(follower.matchIndex(), node.loop().nanoTime()));
            }
        });
    }

    private Status.MemberStatus memberStatus(Server server, @Nullable FollowerStatus follower) {
        MemberId id = server.id();
        String address = server.address();
        if (id.equals(node.self())) {
            long durable = node.core().durableIndex();
            return new Status.MemberStatus(
                    id,
                    address,
                    role(id),
                    ownState().label(),
                    durable,
                    lagOf(durable),
                    0,
                    0,
                    components.level.highest(),
                    server.isWitness());
        }
        int known = components.peers.announcedLevel(id);
        int level = known == 0 ? -1 : known;
        if (follower == null) {
            return new Status.MemberStatus(
                    id, address, role(id), MemberState.UNKNOWN.label(), -1, -1, -1, -1, level, server.isWitness());
        }
        int silentTicks =
                components.quiescence == null ? follower.silentTicks() : components.quiescence.silentTicks(follower);
        long silentMs = (long) silentTicks * node.config().core().tickMs();
        String state = state(follower, silentMs).label();
        if (!follower.hasAnswered()) {
            return new Status.MemberStatus(id, address, role(id), state, -1, -1, -1, -1, level, server.isWitness());
        }
        long match = follower.matchIndex();
        long roundTrip = components.peers.roundTripMicros(id);
        return new Status.MemberStatus(
                id, address, role(id), state, match, lagOf(match), silentMs, roundTrip, level, server.isWitness());
    }

    private long lagOf(long matchIndex) {
        return Math.max(0, node.core().lastIndex() - matchIndex);
    }

    private String role(MemberId id) {
        if (id.equals(node.core().leader())) {
            return "leader";
        }
        return node.configuration().isVoter(id) ? "voter" : node.configuration().isLearner(id) ? "learner" : "replica";
    }

    private MemberState ownState() {
        MemberState health = components.health.state();
        if (health == MemberState.DISK_FULL) {
            return MemberState.DISK_FULL;
        } else if (components.writer.waitingNanos() > stallNanos()) {
            return MemberState.STALLED;
        } else if (components.repairCoordinator.isRepairing()
                || (components.machines != null && components.machines.isReplacing())) {
            return MemberState.REPAIRING;
        }
        return health == MemberState.OK && components.isReplaying() ? MemberState.REPLAYING : health;
    }

    private MemberState state(FollowerStatus follower, long silentMs) {
        if (silentMs > node.config().electionTimeoutMs()) {
            return MemberState.UNREACHABLE;
        }
        MemberState reported = components.health.stateOf(follower.member());
        if (CANNOT_STORE.contains(reported)) {
            return reported;
        } else if (follower.state() == FollowerStatus.State.SNAPSHOT) {
            return MemberState.CATCHING_UP;
        } else if (follower.state() != FollowerStatus.State.PIPELINE) {
            return MemberState.PROBING;
        }
        Lagging lag = lagging.get(follower.member());
        if (lag != null && node.loop().nanoTime() - lag.sinceNanos > stallNanos()) {
            return MemberState.STALLED;
        } else if (reported == MemberState.HALTED || reported == MemberState.STUCK) {
            return reported;
        } else if (PeerReport.valueIn(components.poller.of(follower.member()), PeerReport.REPLAYING)) {
            return MemberState.REPLAYING;
        }
        return lag == null ? MemberState.OK : MemberState.CATCHING_UP;
    }

    private long stallNanos() {
        return STALL_TIMEOUTS * node.config().electionTimeoutNanos();
    }

    private static boolean isReliable(MemberState state, @Nullable FollowerStatus follower) {
        return (state == MemberState.OK || state == MemberState.CATCHING_UP || state == MemberState.REPLAYING)
                && (follower == null || follower.state() == FollowerStatus.State.PIPELINE);
    }

    private int spareVoters(Set<MemberId> reliable) {
        if (!node.isLeader()) {
            PeerReport leader = components.poller.ofLeader();
            return leader == null ? 0 : StatusPackets.spareVoters(leader);
        }
        Configuration configuration = node.configuration();
        int spare = beyondMajority(configuration.voters(), reliable);
        if (configuration.isJoint()) { // needs a majority of both sets (§4.3)
            spare = Math.min(spare, beyondMajority(configuration.outgoing(), reliable));
        }
        return Math.max(0, Math.min(spare, fullVoters(configuration, reliable) - 1));
    }

    /** A quorum of witnesses commits no command, so one of these voters must remain. */
    private static int fullVoters(Configuration configuration, Set<MemberId> reliable) {
        int count = 0;
        for (Server voter : configuration.voters()) {
            if (!voter.isWitness() && reliable.contains(voter.id())) {
                count++;
            }
        }
        return count;
    }

    private static int beyondMajority(List<Server> voters, Set<MemberId> reliable) {
        int count = 0;
        for (Server voter : voters) {
            count += reliable.contains(voter.id()) ? 1 : 0;
        }
        return count - (voters.size() / 2 + 1);
    }

    private String obstacle(List<Status.MemberStatus> members) {
        RaftCore core = node.core();
        if (!core.canCommit()) {
            return whyNoQuorum(members)
                    + components.peers.describeUnavailability()
                    + components.peers.describeRejection();
        }
        if (node.isLeader()) {
            String notFormed = components.seedGate.obstacle();
            return notFormed != null ? notFormed : diskObstacle(members);
        }
        PeerReport report = components.poller.ofLeader();
        Packet.StatusReply leader = report == null ? null : report.status();
        return leader == null || leader.canCommit()
                ? ""
                : "The leader, " + leader.self().brief() + ", reports: " + leader.obstacle();
    }

    private String whyNoQuorum(List<Status.MemberStatus> members) {
        MemberId leader = node.core().leader();
        if (leader == null) {
            List<Status.MemberStatus> unconnected = new ArrayList<>();
            for (Status.MemberStatus member : members) {
                MemberId id = member.id();
                if (node.configuration().isVoter(id) && !id.equals(node.self()) && !components.peers.isOpen(id)) {
                    unconnected.add(member);
                }
            }
            boolean isExplained = unconnected.isEmpty()
                    || !components.peers.describeRejection().isEmpty();
            return "This member knows of no leader."
                    + (isExplained ? "" : " It has no connection to these voters: " + describe(unconnected) + ".");
        }
        if (!node.isLeader()) {
            return components.peers.isOpen(leader)
                    ? "No message was received from the leader, " + leader.brief() + ", within the election timeout."
                    : "This member has no connection to the leader, " + leader.brief() + ".";
        }
        return "Too few voters are reachable for a quorum. Unreachable voters: "
                + describe(followingVoters(members, ClusterSurvey::isUnreachable)) + ".";
    }

    /** Explains why a responsive quorum is not committing; empty if it is committing. */
    private String diskObstacle(List<Status.MemberStatus> members) {
        if (components.stalledLeader.isCommitStalled()) {
            return "The disks of too many voters, including this member's, are not accepting writes. Check"
                    + " their free space.";
        }
        List<Status.MemberStatus> blocked = followingVoters(members, this::cannotStore);
        boolean hasQuorum = blocked.isEmpty()
                || Quorum.isQuorum(
                        node.configuration(),
                        id -> blocked.stream().noneMatch(member -> member.id().equals(id)));
        return hasQuorum
                ? ""
                : "Too few voters can store entries for a quorum. Check the disks of: " + describe(blocked) + ".";
    }

    /** Relies on the follower's own report, because to the leader a slow link also looks like a stall. */
    private boolean cannotStore(Status.MemberStatus follower) {
        MemberState reported = components.health.stateOf(follower.id());
        return isUnreachable(follower)
                || components.health.awaitsSpace(follower.id())
                || reported == MemberState.STALLED;
    }

    private static boolean isUnreachable(Status.MemberStatus member) {
        return MemberState.UNREACHABLE.matches(member.state());
    }

    private static List<Status.MemberStatus> followingVoters(
            List<Status.MemberStatus> members, Predicate<Status.MemberStatus> which) {
        return members.stream()
                .filter(member -> member.role().equals("voter") && which.test(member))
                .toList();
    }

    /** Uses no stream, because this first runs during a failover, when linking lambdas would delay the election. */
    private static String describe(List<Status.MemberStatus> members) {
        StringJoiner text = new StringJoiner(", ");
        for (Status.MemberStatus member : members) {
            text.add(member.id().brief() + " (" + member.address() + ")");
        }
        return text.toString();
    }
}
