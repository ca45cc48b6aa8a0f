package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NoLeaderException;
import dev.pando.core.membership.ClusterId;
import dev.pando.core.membership.MemberId;
import dev.pando.core.membership.Server;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.metadata.Succession;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.host.fleet.survey.GroupView;
import dev.pando.host.fleet.survey.ReplicaState;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.host.fleet.survey.Surveyor;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.host.Standing;
import dev.pando.transport.HostPacket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Asks the fleet to decide on the clusters that it does not know, and lifts the fences of those that own their names.
 * Runs on the fleet's loop.
 */
final class Claims {
    private static final int CLAIMS_PER_COMMAND = 1_024;

    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final MetadataGroup group;
    private final Hosts hosts;
    private final Async async;
    private final Screening screening;

    /** The groups whose replicas are fenced. */
    private final Set<String> fenced = new TreeSet<>();

    Claims(
            FleetHost host,
            FleetHost.Resources resources,
            MetadataGroup group,
            Hosts hosts,
            Async async,
            Screening screening) {
        this.screening = screening;
        this.host = host;
        this.resources = resources;
        this.group = group;
        this.hosts = hosts;
        this.async = async;
    }

    /** @param isEnrolling whether the replicas come with a host that the fleet has not enrolled */
    CompletableFuture<Boolean> submit(List<ReplicaView> replicas, boolean isEnrolling) {
        replicas.stream()
                .map(ReplicaView::group)
                .filter(name -> host.standingOf(name).isFenced())
                .forEach(fenced::add);
        if (replicas.stream().noneMatch(replica -> isUnknown(replica) || hasUnknownRival(replica))) {
            return completedFuture(true);
        }
        return group.read()
                .thenCompose(state -> {
                    List<ReplicaView> unknown =
                            replicas.stream().filter(this::isUnknown).toList();
                    List<ReplicaView> recovered = unknown.stream()
                            .filter(replica ->
                                    !successionOf(replica, state).predecessors().isEmpty())
                            .toList();
                    return survey(recovered, state).thenCompose(survey -> {
                        List<Command.Claim> claims = new ArrayList<>();
                        unknown.forEach(replica -> claims.add(claimOf(replica, isEnrolling, state, survey)));
                        claims.removeIf(claim -> claim.deposed()
                                .filter(owner -> reportsLeader(owner, survey))
                                .isPresent());
                        replicas.stream()
                                .filter(this::hasUnknownRival)
                                .forEach(replica -> claims.add(claimOfRival(replica)));
                        return Async.inOrder(Reconciler.batches(claims, CLAIMS_PER_COMMAND), this::commit);
                    });
                })
                .thenCompose(done -> group.read())
                .thenApply(state -> {
                    if (replicas.stream().anyMatch(this::isUnknown)) {
                        throw new NoLeaderException("The fleet has not yet decided on all of the host's groups.");
                    }
                    return true;
                });
    }

    /**
     * Submits the groups and adoptions of this host's former metadata that the fleet lacks, because it went back in time or was rebuilt
     * from an older copy. Their names must stay taken even if their replicas are out of reach.
     */
    CompletableFuture<Boolean> submitForgotten(Metadata former) {
        Metadata state = group.state();
        if (former.ledger().isEmpty() || state.ledger().isEmpty()) {
            return completedFuture(true);
        }
        List<Command.Claim> claims = former.allGroups()
                .map(known -> new Command.Claim(known, true, former.successionOf(known.cluster()), Optional.empty()))
                .filter(claim ->
                        state.isUnknown(claim.group().name(), claim.group().cluster())
                                || state.hasMissedAdoption(claim))
                .toList();
        return Async.inOrder(Reconciler.batches(claims, CLAIMS_PER_COMMAND), this::commit);
    }

    /** Below protocol level 4, a report would make an orphan an owner. Such a replica stays fenced and unreported. */
    private boolean isUnknown(ReplicaView replica) {
        boolean isWithheld = group.state().ledger().isEmpty()
                && host.standingOf(replica.group()).kind() == Standing.Kind.ORPHAN;
        return !isWithheld && group.state().isUnknown(replica.group(), replica.cluster());
    }

    private boolean hasUnknownRival(ReplicaView replica) {
        return Objections.hasUnknownRival(host.standingOf(replica.group()), group.state(), replica.group());
    }

    /** Below protocol level 4, a report that names the recovered member deposes the owner. */
    private CompletableFuture<Boolean> commit(List<Command.Claim> claims) {
        if (group.state().ledger().isPresent()) {
            return group.decide(new Command.Import(claims));
        }
        List<Command.Sighting> sightings = new ArrayList<>();
        for (Command.Claim claim : claims) {
            ReplicaView replica = host.view(claim.group().name());
            sightings.add(new Command.Sighting(
                    claim.group(), replica != null && claim.deposed().isPresent() ? replica.id() : null));
        }
        return group.submit(new Command.Report(resources.address(), sightings));
    }

    private Command.Claim claimOf(ReplicaView replica, boolean isEnrolling, Metadata state, Survey survey) {
        Standing.Kind standing = host.standingOf(replica.group()).kind();
        Succession succession = successionOf(replica, state);
        boolean isRecovered = !succession.predecessors().isEmpty();
        boolean mayHaveOwned = isRecovered
                ? succession.hasServed()
                : isEnrolling
                        || standing == Standing.Kind.CONFLICT
                        || state.lineage().hasIssued(replica.cluster());
        boolean hasLostName = standing == Standing.Kind.ORPHAN || standing == Standing.Kind.DELETED;
        List<GroupRecord> owners = state.active(replica.group());
        Optional<GroupRecord> deposed = owners.stream()
                .filter(owner -> owners.size() == 1 && succession.predecessors().contains(owner.cluster()))
                .filter(owner -> survey.named(owner.name()).stream()
                        .anyMatch(seen -> seen.cluster().equals(owner.cluster())
                                && hasLostQuorum(seen, replica, succession, survey)))
                .findFirst();
        return new Command.Claim(describe(replica).asOrphan(hasLostName), mayHaveOwned, succession, deposed);
    }

    /** The owner may reach voters that this host cannot. A claim therefore waits until the owner has no leader. */
    private static boolean reportsLeader(GroupRecord owner, Survey survey) {
        return survey.reports(owner.name()).stream()
                .map(GroupView.Report::replica)
                .anyMatch(replica -> replica.cluster().equals(owner.cluster()) && replica.leader() != null);
    }

    /** A rival that other metadata has recorded is in conflict with the owner, until an operator decides. */
    private Command.Claim claimOfRival(ReplicaView replica) {
        ClusterId rival = host.standingOf(replica.group()).rival();
        return new Command.Claim(
                GroupRecord.withoutMembers(replica.group(), rival), true, Succession.NONE, Optional.empty());
    }

    /** A recovery by version 0.3 leaves no record, but only a recovery moves a member to another cluster. */
    private Succession successionOf(ReplicaView replica, Metadata state) {
        Ancestry ancestry = host.ancestryOf(replica.group());
        if (ancestry.isRecovered()) {
            boolean hasServed = host.standingOf(replica.group()).kind() != Standing.Kind.RECOVERED;
            return new Succession(ancestry.predecessors(), ancestry.lostAddresses(), hasServed);
        }
        return state.active(replica.group()).stream()
                .filter(owner -> owner.has(replica.id()))
                .findFirst()
                .map(owner -> new Succession(List.of(owner.cluster()), owner.hosts(), true))
                .orElse(Succession.NONE);
    }

    /**
     * Returns whether a cluster cannot regain a quorum without the hosts that the operator has given up. A recovery
     * from a member that has left the cluster, or that still runs in it, was made from outdated data.
     */
    private static boolean hasLostQuorum(GroupView owner, ReplicaView recovered, Succession succession, Survey survey) {
        int voters = 0;
        int remaining = 0;
        boolean wasMember = false;
        for (ReplicaState replica : owner.replicas()) {
            boolean isRecoveredMember = Objects.equals(replica.member(), recovered.id());
            boolean isUp = replica.isRunning() || replica.state() == ReplicaState.State.STARTING;
            boolean isGivenUp = isRecoveredMember
                    || replica.state() == ReplicaState.State.MISSING
                    || succession.lostHosts().contains(replica.host())
                    || survey.isGivenUp(replica.host());
            wasMember |= isRecoveredMember && !isUp;
            voters += replica.isVoter() ? 1 : 0;
            remaining += replica.isVoter() && (isUp || !isGivenUp) ? 1 : 0;
        }
        return wasMember && 2 * remaining <= voters;
    }

    /** A recovered replica that does not run has no roster, and is recorded as its cluster's only voter. */
    private GroupRecord describe(ReplicaView replica) {
        LocalMember member = replica.member();
        MemberId id = replica.id();
        if (member != null) {
            return Reconciler.describe(replica.group(), member);
        }
        if (id == null || !host.ancestryOf(replica.group()).isRecovered()) {
            return GroupRecord.withoutMembers(replica.group(), replica.cluster());
        }
        HostPacket.RosterEntry only =
                new HostPacket.RosterEntry(new Server(id, resources.address()), HostPacket.Role.VOTER);
        return new GroupRecord(replica.group(), replica.cluster(), false, 0, List.of(only), "");
    }

    /** Resumes the fenced replicas whose clusters own their names, once the former owners have stopped. */
    CompletableFuture<?> liftFences() {
        fenced.removeIf(
                name -> host.view(name) == null || !host.standingOf(name).isFenced());
        List<ReplicaView> owners = fenced.stream()
                .map(host::view)
                .filter(Objects::nonNull)
                .filter(this::ownsName)
                .toList();
        if (owners.isEmpty()) {
            return completedFuture(true);
        }
        return survey(owners, group.state()).thenCompose(survey -> group.read()
                .thenCompose(state -> Async.forAll(
                        owners.stream()
                                .filter(replica ->
                                        ownsName(replica) && !isPredecessorRunning(replica.group(), state, survey))
                                .toList(),
                        replica -> liftFence(replica, state))));
    }

    private CompletableFuture<Boolean> liftFence(ReplicaView replica, Metadata state) {
        screening.confirmOwner(replica.cluster());
        Standing owner = Objections.standing(Standing.Kind.OWNER, state, replica.group(), replica.cluster());
        return Async.succeeds(async.onLoop(host.setStanding(replica.group(), owner)));
    }

    private boolean ownsName(ReplicaView replica) {
        Metadata state = group.state();
        return state.lineage().id().equals(resources.directory().fleet().id())
                && state.owners(replica.group()).equals(List.of(replica.cluster()))
                && !hasUnknownRival(replica);
    }

    /** A host of an older version never stops an orphan, so it is not waited for. */
    private static boolean isPredecessorRunning(String name, Metadata state, Survey survey) {
        List<String> fencing = survey.census().found().stream()
                .filter(other -> other.extension().isPresent()
                        && other.fleet().equals(state.lineage().id()))
                .map(HostInfo::address)
                .toList();
        return survey.reports(name).stream()
                .anyMatch(report -> fencing.contains(report.host())
                        && report.replica().state() == HostPacket.State.RUNNING
                        && state.superseded(name).contains(report.replica().cluster()));
    }

    private CompletableFuture<Survey> survey(List<ReplicaView> replicas, Metadata state) {
        Set<String> names = replicas.stream().map(ReplicaView::group).collect(Collectors.toCollection(TreeSet::new));
        List<GroupRecord> records =
                names.stream().flatMap(name -> state.named(name).stream()).toList();
        Set<String> addresses =
                new TreeSet<>(names.isEmpty() ? Set.of() : state.hosts().keySet());
        records.forEach(record -> addresses.addAll(record.hosts()));
        Request.Directory directory = new Request.Directory(group.describe(), true, records, state.ledger());
        return Census.take(hosts.within(async, 2 * resources.electionNanos()), addresses, other -> false)
                .thenCompose(census -> Surveyor.survey(census, directory, names));
    }
}
