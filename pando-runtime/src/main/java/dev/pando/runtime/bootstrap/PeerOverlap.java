package dev.pando.runtime.bootstrap;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.internal.descent.ClusterOrigins;
import dev.pando.transport.Packet;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether a running cluster is the one that a list of peers refers to. One common address is not enough,
 * because the list of a new cluster may reuse an address of an old one.
 *
 * @param peers the list of an empty member or host
 * @param address its own address
 */
public record PeerOverlap(List<String> peers, String address) {

    /** @param holders the listed peers that have responded as members of this cluster */
    boolean isMeant(Packet.StatusReply status, Descent descent, Set<String> holders) {
        List<ClusterId> ids = Stream.concat(Stream.of(status.cluster()), descent.predecessors().stream())
                .toList();
        List<String> members =
                status.members().stream().map(Packet.MemberStatus::address).toList();
        return isMeant(ids, members, hasOneVoter(status), holders);
    }

    /**
     * Decides for a cluster or a fleet.
     *
     * @param ids its id, and those of its predecessors
     * @param members the addresses of its members or hosts
     * @param isSingle whether it has only one voter or host
     * @param holders the listed peers that have responded as part of it
     */
    public boolean isMeant(List<ClusterId> ids, Collection<String> members, boolean isSingle, Set<String> holders) {
        if (ids.stream().anyMatch(id -> ClusterOrigins.wasBootstrappedBy(id, peers))) {
            return true;
        }
        long common = peers.stream()
                .filter(peer -> holders.contains(peer) || members.stream().anyMatch(peer::equalsIgnoreCase))
                .count();
        if (holders.isEmpty()) {
            return common == peers.size() && common > 1;
        }
        boolean isListed = peers.stream().anyMatch(address::equalsIgnoreCase);
        // A member outside the list never bootstraps, and a cluster of one has no second address.
        return common > 1 || !isListed || isSingle;
    }

    /**
     * Returns whether a cluster may be a trial: it has one member, and started empty without this list. No start has
     * then checked that the other peers are empty, and one of them may hold the real data.
     */
    boolean mayBeTrial(Packet.StatusReply status) {
        return status.members().size() == 1
                && ClusterOrigins.hasStartedEmpty(status.cluster())
                && !ClusterOrigins.wasBootstrappedBy(status.cluster(), peers);
    }

    private static boolean hasOneVoter(Packet.StatusReply status) {
        long voters = status.members().stream()
                .filter(member ->
                        member.role().equals("leader") || member.role().equals("voter"))
                .count();
        return voters == 1;
    }

    /** Explains why a cluster that is not {@linkplain #isMeant meant} is not joined. */
    String explain(Packet.StatusReply status) {
        List<String> members =
                status.members().stream().map(Packet.MemberStatus::address).toList();
        return "The running cluster " + status.cluster() + " has the members " + members + ", which overlap with the"
                + " peers " + peers + " only in part. To join that cluster, list its present members as peers. To"
                + " create another cluster, choose addresses that the running one does not use.";
    }
}
