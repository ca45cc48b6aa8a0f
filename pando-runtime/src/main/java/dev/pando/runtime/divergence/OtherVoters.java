package dev.pando.runtime.divergence;

import dev.pando.Status;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.internal.format.MemberState;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.metrics.StatusPoller;
import dev.pando.status.PeerReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides how far this member can rely on the other full voters, from the states in which the leader lists them. Runs
 * on the node's event loop.
 */
public final class OtherVoters {
    /** The states in which a voter serves clients, or may do so. */
    private static final Set<MemberState> MAY_SERVE = Set.of(MemberState.OK, MemberState.PROBING, MemberState.UNKNOWN);

    /** The states of a voter whose results are unconfirmed, or may be. */
    private static final Set<MemberState> MAY_BE_REPLAYING =
            Set.of(MemberState.REPLAYING, MemberState.UNREACHABLE, MemberState.PROBING, MemberState.UNKNOWN);

    private final NodeContext node;
    private final StatusPoller poller;

    /** This member's own listing, which has the others' states only while it leads. */
    private List<Status.MemberStatus> ownListing = List.of();

    public OtherVoters(NodeContext node, StatusPoller poller) {
        this.node = node;
        this.poller = poller;
    }

    /** Called whenever this member lists the members of its cluster. */
    public void onListed(List<Status.MemberStatus> members) {
        ownListing = members;
    }

    /** Returns false only if no other full voter with confirmed results serves clients. */
    public boolean mayConfirmedVoterServe() {
        return states().values().stream().anyMatch(MAY_SERVE::contains);
    }

    /** Returns whether another member leads, and is replaying. */
    public boolean isLeaderReplaying() {
        return states().get(node.core().leader()) == MemberState.REPLAYING;
    }

    /** Returns the other full voters that are known not to be replaying. */
    Set<MemberId> confirmed() {
        Set<MemberId> confirmed = new TreeSet<>();
        states().forEach((voter, state) -> {
            if (isConfirmed(voter, state)) {
                confirmed.add(voter);
            }
        });
        return confirmed;
    }

    /** A state such as {@code halted} hides whether a voter is replaying, so the voter's own report decides then. */
    private boolean isConfirmed(MemberId voter, MemberState state) {
        if (state == MemberState.OK) {
            return true;
        }
        PeerReport report = poller.of(voter);
        return !MAY_BE_REPLAYING.contains(state) && report != null && !report.get(PeerReport.REPLAYING);
    }

    private Map<MemberId, MemberState> states() {
        Map<MemberId, MemberState> listed = node.isLeader() ? listedHere() : listedByLeader();
        Map<MemberId, MemberState> states = new HashMap<>();
        for (Server voter : node.configuration().voters()) {
            if (!voter.isWitness() && !voter.id().equals(node.self())) {
                states.put(voter.id(), listed.getOrDefault(voter.id(), MemberState.UNKNOWN));
            }
        }
        return states;
    }

    /** Leaves out a responsive follower without a report, because the listing then assumes that it is well. */
    private Map<MemberId, MemberState> listedHere() {
        Map<MemberId, MemberState> listed = new HashMap<>();
        for (Status.MemberStatus member : ownListing) {
            PeerReport report = poller.of(member.id());
            MemberState state = MemberState.of(member.state());
            if (state == MemberState.OK && report != null && report.get(PeerReport.REPLAYING)) {
                listed.put(member.id(), MemberState.REPLAYING); // the report is newer than the listing
            } else if (report != null || state == MemberState.UNREACHABLE) {
                listed.put(member.id(), state);
            }
        }
        return listed;
    }

    private Map<MemberId, MemberState> listedByLeader() {
        Map<MemberId, MemberState> listed = new HashMap<>();
        PeerReport leader = poller.ofLeader();
        if (leader != null) {
            leader.status().members().forEach(member -> listed.put(member.id(), MemberState.of(member.state())));
        }
        return listed;
    }
}
