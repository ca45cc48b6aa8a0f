package dev.pando.host.fleet.survey;

import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.format.ListedState;
import dev.pando.transport.HostPacket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One Raft cluster as a {@link Survey} sees it. Each host reports only its own replica, and the reports may disagree.
 * This view takes the roster, leader and term from the most up-to-date report, and pairs each member with its own
 * report. If no replica reports a roster, the members come from the fleet's record.
 *
 * @param cluster {@link ClusterId#UNKNOWN} if no replica knows it
 * @param clusters how many clusters own this name; more than one is a conflict
 * @param isOrphan whether the cluster does not own its name, and is kept only for its data
 * @param leader the host of the leader, if that responded and still leads
 * @param replicas sorted by host
 */
public record GroupView(
        String name,
        ClusterId cluster,
        int clusters,
        boolean isOrphan,
        @Nullable String leader,
        long term,
        long commitIndex,
        List<ReplicaState> replicas) {

    private static final Comparator<Report> FRESHNESS = Comparator.<Report>comparingLong(
                    report -> report.replica.term())
            .thenComparing(Report::leads)
            .thenComparingLong(report -> report.replica.commitIndex());

    /** A replica as its host describes it. */
    public record Report(String host, HostPacket.Replica replica) {
        public boolean leads() {
            return replica.leader() != null && replica.leader().equals(replica.member());
        }

        /** Whether the host keeps the replica from running, because it may not own its name. */
        boolean isFenced() {
            return replica.state() == HostPacket.State.STOPPED
                    && !replica.problem().isEmpty();
        }

        /** Returns whether this replica is the entry's member. If the replica has lost its id, the address decides. */
        public boolean matches(HostPacket.RosterEntry entry) {
            MemberId member = replica.member();
            return member == null
                    ? host.equals(entry.server().address())
                    : member.equals(entry.server().id());
        }
    }

    /**
     * Merges the reports of one name into a view for each cluster. An orphan gets a view only if a host reports it.
     *
     * @param records the fleet's records of the name
     * @param reachable the hosts that responded
     */
    static List<GroupView> of(
            String name, List<Report> reports, List<GroupRecord> records, Collection<String> reachable) {
        Map<ClusterId, GroupRecord> recorded = new LinkedHashMap<>();
        Map<ClusterId, List<Report>> byCluster = new LinkedHashMap<>();
        for (GroupRecord record : records) {
            recorded.put(record.cluster(), record);
            if (!record.isOrphan()) {
                byCluster.put(record.cluster(), new ArrayList<>());
            }
        }
        ClusterId soleOwner =
                byCluster.size() == 1 ? byCluster.keySet().iterator().next() : ClusterId.UNKNOWN;
        for (Report report : reports) {
            ClusterId cluster = report.replica.cluster();
            if (cluster.equals(ClusterId.UNKNOWN)) {
                cluster = clusterFromRecords(report, records)
                        .or(() -> clusterFromPeers(report, reports))
                        .orElse(soleOwner);
            }
            byCluster.computeIfAbsent(cluster, unused -> new ArrayList<>()).add(report);
            recorded.putIfAbsent(cluster, GroupRecord.withoutMembers(name, cluster));
        }
        int owners = (int)
                recorded.values().stream().filter(record -> !record.isOrphan()).count();
        List<GroupView> views = new ArrayList<>();
        byCluster.forEach((cluster, clusterReports) -> {
            GroupRecord record = Objects.requireNonNull(recorded.get(cluster));
            views.add(merge(record, owners, clusterReports, reachable));
        });
        return List.copyOf(views);
    }

    /** Returns the cluster whose record lists a replica. If several do, an owner comes before an orphan. */
    private static Optional<ClusterId> clusterFromRecords(Report report, List<GroupRecord> records) {
        return records.stream()
                .filter(record -> record.has(report.replica.member()))
                .min(Comparator.comparing(GroupRecord::isOrphan))
                .map(GroupRecord::cluster);
    }

    /** Returns the cluster of a replica whose roster lists this one, or else the only cluster that was reported. */
    private static Optional<ClusterId> clusterFromPeers(Report report, List<Report> reports) {
        List<HostPacket.Replica> identified = reports.stream()
                .map(Report::replica)
                .filter(peer -> !peer.cluster().equals(ClusterId.UNKNOWN))
                .toList();
        for (HostPacket.Replica peer : identified) {
            if (peer.roster().stream().anyMatch(report::matches)) {
                return Optional.of(peer.cluster());
            }
        }
        List<ClusterId> ids =
                identified.stream().map(HostPacket.Replica::cluster).distinct().toList();
        return ids.size() == 1 ? Optional.of(ids.get(0)) : Optional.empty();
    }

    private static GroupView merge(GroupRecord record, int owners, List<Report> reports, Collection<String> reachable) {
        Optional<Report> freshest = reports.stream()
                .filter(report -> !report.replica.roster().isEmpty())
                .max(FRESHNESS);
        List<HostPacket.RosterEntry> roster =
                freshest.map(report -> report.replica.roster()).orElse(record.members());
        String leader = freshest.filter(Report::leads).map(Report::host).orElse(null);
        long term = freshest.map(report -> report.replica.term()).orElse(0L);
        long commitIndex = freshest.map(report -> report.replica.commitIndex()).orElse(0L);
        List<ReplicaState> replicas = replicasOf(roster, reports, reachable);
        return new GroupView(
                record.name(), record.cluster(), owners, record.isOrphan(), leader, term, commitIndex, replicas);
    }

    /** Pairs each member with its report, and adds the reported replicas that the roster does not list. */
    private static List<ReplicaState> replicasOf(
            List<HostPacket.RosterEntry> roster, List<Report> reports, Collection<String> reachable) {
        List<Report> unmatched = new ArrayList<>(reports);
        List<ReplicaState> replicas = new ArrayList<>();
        for (HostPacket.RosterEntry entry : roster) {
            MemberId id = entry.server().id();
            String address = entry.server().address();
            Report report = unmatched.stream()
                    .filter(candidate -> candidate.matches(entry))
                    .findFirst()
                    .orElse(null);
            if (report == null) {
                ListedState state = reachable.contains(address) ? ListedState.MISSING : ListedState.UNREACHABLE;
                replicas.add(new ReplicaState(address, id, entry.role(), state, /* report= */ null));
            } else {
                unmatched.remove(report);
                replicas.add(ReplicaState.reported(report.host, id, entry.role(), report.replica));
            }
        }
        for (Report report : unmatched) {
            replicas.add(ReplicaState.reported(report.host, report.replica.member(), /* role= */ null, report.replica));
        }
        replicas.sort(Comparator.comparing(ReplicaState::host));
        return List.copyOf(replicas);
    }

    public List<String> hosts(Predicate<ReplicaState> which) {
        return replicas.stream().filter(which).map(ReplicaState::host).toList();
    }

    /** Returns the hosts that responded with a replica of this cluster. */
    List<String> holders() {
        return hosts(replica -> replica.report() != null);
    }

    List<String> unreachableHosts() {
        return hosts(replica -> replica.state() == ListedState.UNREACHABLE && !UnknownAddress.is(replica.host()));
    }

    Optional<ClusterId> id() {
        return Optional.of(cluster).filter(id -> !id.equals(ClusterId.UNKNOWN));
    }

    Trouble newTrouble(Trouble.Kind kind, String host, String description, List<Trouble.Remedy> remedies) {
        return new Trouble(kind, name, id(), host, description, remedies);
    }

    /** Returns the leader's host, which the caller knows to exist. */
    public String leaderHost() {
        return Objects.requireNonNull(leader);
    }

    /** Returns the hosts through which to join the group, which has a leader. */
    public List<String> via() {
        return Stream.concat(Stream.of(leaderHost()), hosts(ReplicaState::isRunning).stream())
                .distinct()
                .limit(HostPacket.Operate.MAX_VIA)
                .toList();
    }

    /** Returns how many voters the group has, or is about to have. */
    public int voters() {
        return hosts(replica -> replica.isVoter() || isBecomingVoter(replica)).size();
    }

    private static boolean isBecomingVoter(ReplicaState replica) {
        return replica.role() == HostPacket.Role.LEARNER && replica.isChanging();
    }

    /** Whether a majority of the voters runs, so that the group has a leader or can elect one. */
    public boolean hasQuorum() {
        int running = hosts(replica -> replica.isVoter() && replica.isRunning()).size();
        int total = hosts(ReplicaState::isVoter).size();
        return 2 * running > total;
    }

    /** Whether an election, a join or a leave is in progress. */
    public boolean isChanging() {
        return (leader == null && hasQuorum()) || replicas.stream().anyMatch(ReplicaState::isChanging);
    }

    /** Returns what is wrong with the cluster and its replicas, in sentences; empty if nothing is. */
    public String trouble() {
        if (isOrphan) {
            return "Cluster " + cluster + " is an orphan, which clients cannot use. Its data is kept.";
        }
        List<String> sentences = new ArrayList<>();
        if (clusters > 1) {
            sentences.add("The name was started more than once, and belongs to " + clusters + " clusters.");
        }
        if (leader == null) {
            sentences.add("The group has no leader.");
        }
        replicas.forEach(replica -> sentences.add(replica.trouble()));
        sentences.removeIf(String::isEmpty);
        return String.join(" ", sentences);
    }

    /** Converts this view to the type of the public API. */
    GroupListing.Group listed() {
        return new GroupListing.Group(
                name,
                id(),
                Optional.ofNullable(leader),
                term,
                commitIndex,
                replicas.stream().map(this::listed).toList(),
                trouble(),
                isOrphan);
    }

    private GroupListing.Replica listed(ReplicaState replica) {
        return new GroupListing.Replica(
                replica.host(),
                Optional.ofNullable(replica.member()),
                roleOf(replica),
                replica.state().label(),
                replica.problem(),
                replica.commitIndex(),
                /* memberState= */ "");
    }

    private String roleOf(ReplicaState replica) {
        HostPacket.Role role = replica.role();
        if (role == null) {
            return "none";
        }
        return switch (role) {
            case VOTER -> replica.isRunning() && replica.host().equals(leader) ? "leader" : "voter";
            case LEARNER -> "learner";
            case READ_REPLICA -> "replica";
        };
    }
}
