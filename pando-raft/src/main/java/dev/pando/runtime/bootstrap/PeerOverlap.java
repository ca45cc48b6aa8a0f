package dev.pando.runtime.bootstrap;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.Descent;
import dev.pando.internal.descent.ClusterOrigins;
import dev.pando.transport.Packet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether a running cluster is the one that a list of peers means. One common address does not show that,
 * because the list of a new cluster may reuse an address of an old one.
 *
 * @param peers the list of an empty member
 * @param address that member's own address
 */
record PeerOverlap(List<String> peers, String address) {

    /** @param holders the listed peers that have responded as members of this cluster */
    boolean isMeant(Packet.StatusReply status, Descent descent, Set<String> holders) {
        if (hasBootstrapped(status.cluster(), descent)) {
            return true;
        }
        long common = peers.stream()
                .filter(peer -> holders.contains(peer) || isMember(peer, status))
                .count();
        if (holders.isEmpty()) {
            return common == peers.size() && common > 1;
        }
        boolean isListed = peers.stream().anyMatch(address::equalsIgnoreCase);
        // A member outside the list never bootstraps, and a cluster of one has no second address.
        return common > 1 || !isListed || hasOneVoter(status);
    }

    /**
     * Returns whether a cluster has one member, and began without this list, as a trial does. No start has then checked
     * that the other peers are empty, and one of them may have the data that the list means.
     */
    boolean mayBeTrial(Packet.StatusReply status) {
        return status.members().size() == 1
                && ClusterOrigins.hasStartedEmpty(status.cluster())
                && !ClusterOrigins.wasBootstrappedBy(status.cluster(), peers);
    }

    private boolean hasBootstrapped(ClusterId cluster, Descent descent) {
        return Stream.concat(Stream.of(cluster), descent.predecessors().stream())
                .anyMatch(id -> ClusterOrigins.wasBootstrappedBy(id, peers));
    }

    private static boolean isMember(String peer, Packet.StatusReply status) {
        return status.members().stream().anyMatch(member -> member.address().equalsIgnoreCase(peer));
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
