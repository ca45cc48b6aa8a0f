package dev.pando.host.fleet.survey;

import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.internal.UnknownAddress;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One cluster, merged from its replicas' reports. The roster is that of the most up-to-date running replica, or
 * else the fleet's record.
 *
 * @param cluster {@link ClusterId#UNKNOWN} if no replica knows it
 * @param clusters how many clusters have this name, not counting orphans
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

        /** A host that has lost a replica's files may not know its member id. */
        public boolean matches(HostPacket.RosterEntry entry) {
            MemberId member = replica.member();
            return member == null
                    ? host.equals(entry.server().address())
                    : member.equals(entry.server().id());
        }
    }

    /** Merges the reports that share a name into one view for each cluster. */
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
        ClusterId only = byCluster.size() == 1 ? byCluster.keySet().iterator().next() : ClusterId.UNKNOWN;
        for (Report report : reports) {
            ClusterId cluster = recordedClusterOf(report, records).orElseGet(() -> clusterOf(report, reports, only));
            byCluster.computeIfAbsent(cluster, unused -> new ArrayList<>()).add(report);
            recorded.putIfAbsent(cluster, GroupRecord.withoutMembers(name, cluster));
        }
        int clusters = (int)
                recorded.values().stream().filter(record -> !record.isOrphan()).count();
        return byCluster.entrySet().stream()
                .map(each -> merge(
                        Objects.requireNonNull(recorded.get(each.getKey())), clusters, each.getValue(), reachable))
                .toList();
    }

    /** Returns the cluster whose record lists a replica that does not know its own; the owner if several do. */
    private static Optional<ClusterId> recordedClusterOf(Report report, List<GroupRecord> records) {
        if (!report.replica.cluster().equals(ClusterId.UNKNOWN)) {
            return Optional.empty();
        }
        return records.stream()
                .filter(record -> record.has(report.replica.member()))
                .min(Comparator.comparing(GroupRecord::isOrphan))
                .map(GroupRecord::cluster);
    }

    /** A replica that does not know its cluster belongs to the one that lists it, or else to the only one. */
    private static ClusterId clusterOf(Report report, List<Report> all, ClusterId recorded) {
        if (!report.replica.cluster().equals(ClusterId.UNKNOWN)) {
            return report.replica.cluster();
        }
        List<HostPacket.Replica> identified = all.stream()
                .map(Report::replica)
                .filter(other -> !other.cluster().equals(ClusterId.UNKNOWN))
                .toList();
        List<ClusterId> ids =
                identified.stream().map(HostPacket.Replica::cluster).distinct().toList();
        return identified.stream()
                .filter(other -> other.roster().stream().anyMatch(report::matches))
                .map(HostPacket.Replica::cluster)
                .findFirst()
                .orElse(ids.size() == 1 ? ids.get(0) : recorded);
    }

    private static GroupView merge(
            GroupRecord record, int clusters, List<Report> reports, Collection<String> reachable) {
        Optional<Report> freshest = reports.stream()
                .filter(report -> !report.replica.roster().isEmpty())
                .max(FRESHNESS);
        List<Report> unlisted = new ArrayList<>(reports);
        List<ReplicaState> replicas = new ArrayList<>();
        for (HostPacket.RosterEntry entry :
                freshest.map(report -> report.replica.roster()).orElse(record.members())) {
            MemberId id = entry.server().id();
            String address = entry.server().address();
            Report report = unlisted.stream()
                    .filter(each -> each.matches(entry))
                    .findFirst()
                    .orElse(null);
            if (report == null) {
                ReplicaState.State state =
                        reachable.contains(address) ? ReplicaState.State.MISSING : ReplicaState.State.UNREACHABLE;
                replicas.add(new ReplicaState(address, id, entry.role(), state, null));
            } else {
                unlisted.remove(report);
                replicas.add(ReplicaState.reported(report.host, id, entry.role(), report.replica));
            }
        }
        unlisted.forEach(report ->
                replicas.add(ReplicaState.reported(report.host, report.replica.member(), null, report.replica)));
        replicas.sort(Comparator.comparing(ReplicaState::host));
        return new GroupView(
                record.name(),
                record.cluster(),
                clusters,
                record.isOrphan(),
                freshest.filter(Report::leads).map(Report::host).orElse(null),
                freshest.map(report -> report.replica.term()).orElse(0L),
                freshest.map(report -> report.replica.commitIndex()).orElse(0L),
                List.copyOf(replicas));
    }

    public List<String> hosts(Predicate<ReplicaState> which) {
        return replicas.stream().filter(which).map(ReplicaState::host).toList();
    }

    /** Returns the hosts that responded with a replica of this cluster. */
    List<String> holders() {
        return hosts(replica -> replica.report() != null);
    }

    List<String> unreachableHosts() {
        return hosts(
                replica -> replica.state() == ReplicaState.State.UNREACHABLE && !UnknownAddress.is(replica.host()));
    }

    Optional<ClusterId> id() {
        return Optional.of(cluster).filter(id -> !id.equals(ClusterId.UNKNOWN));
    }

    Trouble troubled(Trouble.Kind kind, String host, String description, List<Trouble.Remedy> remedies) {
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
        return hosts(replica ->
                        replica.isVoter() || (replica.role() == HostPacket.Role.LEARNER && replica.isChanging()))
                .size();
    }

    /** Whether a majority of the voters runs, so that the group has a leader or can elect one. */
    public boolean hasQuorum() {
        return 2 * hosts(replica -> replica.isVoter() && replica.isRunning()).size()
                > hosts(ReplicaState::isVoter).size();
    }

    /** Whether an election, a join or a leave is in progress. */
    public boolean isChanging() {
        return (leader == null && hasQuorum()) || replicas.stream().anyMatch(ReplicaState::isChanging);
    }

    public String trouble() {
        if (isOrphan) {
            return "Cluster " + cluster + " is an orphan, which clients cannot use. Its data is kept.";
        }
        String duplicate = "The name was started more than once, and belongs to " + clusters + " clusters.";
        return Stream.concat(
                        Stream.of(clusters > 1 ? duplicate : "", leader == null ? "The group has no leader." : ""),
                        replicas.stream().map(ReplicaState::trouble))
                .filter(sentence -> !sentence.isEmpty())
                .collect(Collectors.joining(" "));
    }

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
                replica.commitIndex());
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
