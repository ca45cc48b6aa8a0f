package dev.pando;

import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.format.ListedState;
import dev.pando.internal.format.Roles;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@link Groups#list}. The hosts respond at slightly different times.
 *
 * @param groups sorted by name, and the shards of a map by number.
 *     A name that was started more than once appears once for each cluster
 * @param hosts sorted by address
 * @param fleet empty if the hosts are standalone
 * @param troubles what is wrong and how to fix it, in the order in which to do so
 * @param isFiltered whether an access policy may have hidden groups, with their troubles, operations and share of the
 *     hosts' loads
 * @apiNote Application API.
 */
public record GroupListing(
        List<Group> groups, List<HostLoad> hosts, Optional<Fleet> fleet, List<Trouble> troubles, boolean isFiltered) {
    public GroupListing {
        groups = List.copyOf(groups);
        hosts = List.copyOf(hosts);
        troubles = List.copyOf(troubles);
    }

    /**
     * Checks that the listing can support a decision that affects all groups, such as stopping a host.
     *
     * @throws AccessDeniedException if it is filtered
     */
    public void requireComplete() {
        if (isFiltered) {
            throw new AccessDeniedException("Access denied: this needs a listing of all groups, and so the role"
                    + " 'monitor' on */* on every host. An administrator can grant it in the access policy.");
        }
    }

    /**
     * One group, as its most up-to-date running replica sees it.
     *
     * @param cluster empty if no host knows the cluster id
     * @param leader the address of the leader's host; empty if no replica that responded leads
     * @param replicas sorted by host
     * @param trouble what is wrong or unfinished, or empty if nothing is
     * @param isOrphan whether the fleet keeps this cluster's data, but gives clients no access to it
     */
    public record Group(
            String name,
            Optional<ClusterId> cluster,
            Optional<String> leader,
            long term,
            long commitIndex,
            List<Replica> replicas,
            String trouble,
            boolean isOrphan) {
        public Group {
            replicas = List.copyOf(replicas);
        }

        /** Returns whether the group has a healthy leader, and a majority of its voters are running and healthy. */
        public boolean canServe() {
            List<Replica> voters = replicas.stream()
                    .filter(replica -> Roles.isVoter(replica.role()))
                    .toList();
            List<String> healthy = voters.stream()
                    .filter(voter -> ListedState.RUNNING.matches(voter.state())
                            && voter.problem().isEmpty())
                    .map(Replica::host)
                    .toList();
            return leader.filter(healthy::contains).isPresent() && 2 * healthy.size() > voters.size();
        }
    }

    /**
     * One replica of a group.
     *
     * @param role {@code leader}, {@code voter}, {@code learner}, {@code replica} (a read replica), or {@code none} if
     *     it is not in the roster or no roster is known
     * @param state {@code running}, {@code starting}, {@code stopped}, {@code failed}, {@code missing} (its host does
     *     not have it) or {@code unreachable}
     * @param problem why it has failed, or is unhealthy because of a halted state machine or its disk; otherwise empty
     * @param commitIndex the highest committed index that it has; 0 unless it is running
     * @param memberState {@code halted} or {@code replaying}, if that is its {@linkplain Status.MemberStatus#state
     *     state as a member}; otherwise empty
     */
    public record Replica(
            String host,
            Optional<MemberId> member,
            String role,
            String state,
            String problem,
            long commitIndex,
            String memberState) {}

    /**
     * One host.
     *
     * @param replicas how many of the groups' replicas are or should be there
     * @param problem why it did not respond, or empty if it did
     * @param access its access policy; empty if it did not respond
     */
    public record HostLoad(String address, int replicas, int leaders, String problem, Optional<AccessStatus> access) {

        public boolean isReachable() {
            return problem.isEmpty();
        }
    }
}
