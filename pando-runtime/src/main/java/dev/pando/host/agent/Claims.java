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
import dev.pando.internal.format.ListedState;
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
 * Asks the fleet to decide on this host's clusters that the metadata does not list. The {@link Reconciler} calls it on
 * the fleet's loop. The {@linkplain dev.pando.host.agent package description} defines the terms.
 *
 * <p>Such a cluster was created before the host entered the fleet, was recovered by an operator, or was forgotten by
 * metadata that went back in time. {@link #submit} sends a <em>claim</em> with what the host knows of the cluster, and
 * the metadata group makes the cluster an owner or an orphan. A recovered cluster's claim can <em>depose</em> the
 * name's owner, if that has permanently lost its quorum. {@link #liftFences} then resumes the replicas that have won.
 *
 * <p>The <em>owner</em> is the cluster that serves under a group's name. A deposed owner becomes an <em>orphan</em>,
 * whose replicas are <em>fenced</em>: they keep their files, but do not run. A {@link Standing} is the host's record of
 * this for one replica, and its <em>rival</em> is another cluster that has or claims the name. The <em>ledger</em> is
 * the metadata's record of deletions and recoveries, which a fleet has from protocol level 4.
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

    /**
     * Submits the claims that some replicas need. Fails unless the metadata knows all their clusters afterwards.
     *
     * @param isEnrolling whether the replicas come with a host that the fleet has not enrolled
     */
    CompletableFuture<Void> submit(List<ReplicaView> replicas, boolean isEnrolling) {
        replicas.stream()
                .map(ReplicaView::group)
                .filter(name -> host.standingOf(name).isFenced())
                .forEach(fenced::add);
        if (replicas.stream().noneMatch(replica -> isUnknown(replica) || hasUnknownRival(replica))) {
            return completedFuture(null);
        }
        return group.read()
                .thenCompose(state -> surveyAndClaim(replicas, isEnrolling, state))
                .thenCompose(done -> group.read())
                .thenAccept(state -> {
                    if (replicas.stream().anyMatch(this::isUnknown)) {
                        throw new NoLeaderException("The fleet has not yet decided on all of the host's groups.");
                    }
                });
    }

    /** Only a recovered cluster can depose an owner, so only the groups of those clusters are surveyed. */
    private CompletableFuture<Void> surveyAndClaim(List<ReplicaView> replicas, boolean isEnrolling, Metadata state) {
        List<ReplicaView> unknown = replicas.stream().filter(this::isUnknown).toList();
        List<ReplicaView> recovered = unknown.stream()
                .filter(replica -> !successionOf(replica, state).predecessors().isEmpty())
                .toList();
        return survey(recovered, state).thenCompose(survey -> {
            List<Command.Claim> claims = new ArrayList<>();
            for (ReplicaView replica : unknown) {
                Command.Claim claim = claimOf(replica, isEnrolling, state, survey);
                boolean mustWait = claim.deposed()
                        .filter(owner -> reportsLeader(owner, survey))
                        .isPresent();
                if (!mustWait) {
                    claims.add(claim);
                }
            }
            for (ReplicaView replica : replicas) {
                if (hasUnknownRival(replica)) {
                    claims.add(claimOfRival(replica));
                }
            }
            return commitInBatches(claims);
        });
    }

    /**
     * Submits the groups and adoptions that this host's {@link FormerMetadata} has and the fleet lacks. The fleet's
     * metadata may have gone back in time, or have been rebuilt from an older copy. The names must stay taken even if
     * their replicas are out of reach.
     */
    CompletableFuture<Void> submitForgotten(Metadata former) {
        Metadata state = group.state();
        if (former.ledger().isEmpty() || state.ledger().isEmpty()) {
            return completedFuture(null);
        }
        List<Command.Claim> claims = former.allGroups()
                .map(record -> new Command.Claim(
                        record, /* mayHaveOwned= */ true, former.successionOf(record.cluster()), Optional.empty()))
                .filter(claim ->
                        state.isUnknown(claim.group().name(), claim.group().cluster())
                                || state.hasMissedAdoption(claim))
                .toList();
        return commitInBatches(claims);
    }

    private CompletableFuture<Void> commitInBatches(List<Command.Claim> claims) {
        return Async.inOrder(Reconciler.batches(claims, CLAIMS_PER_COMMAND), this::commit);
    }

    /**
     * Returns whether a replica's cluster needs a claim. A fleet without a ledger would make a reported orphan an
     * owner, so such a replica stays fenced and unreported.
     */
    private boolean isUnknown(ReplicaView replica) {
        boolean isWithheld = group.state().ledger().isEmpty()
                && host.standingOf(replica.group()).kind() == Standing.Kind.ORPHAN;
        return !isWithheld && group.state().isUnknown(replica.group(), replica.cluster());
    }

    private boolean hasUnknownRival(ReplicaView replica) {
        return Objections.hasUnknownRival(host.standingOf(replica.group()), group.state(), replica.group());
    }

    private CompletableFuture<?> commit(List<Command.Claim> claims) {
        if (group.state().ledger().isPresent()) {
            return group.decide(new Command.Import(claims));
        }
        // A fleet without a ledger has only reports. A report that names the recovered member deposes the owner.
        List<Command.Sighting> sightings = new ArrayList<>();
        for (Command.Claim claim : claims) {
            ReplicaView replica = host.view(claim.group().name());
            MemberId deposer = replica != null && claim.deposed().isPresent() ? replica.id() : null;
            sightings.add(new Command.Sighting(claim.group(), deposer));
        }
        return group.submit(new Command.Report(resources.address(), sightings));
    }

    private Command.Claim claimOf(ReplicaView replica, boolean isEnrolling, Metadata state, Survey survey) {
        Standing.Kind standing = host.standingOf(replica.group()).kind();
        Succession succession = successionOf(replica, state);
        boolean isRecovered = !succession.predecessors().isEmpty();
        boolean mayHaveOwned; // whether clients may have written to the cluster under this name
        if (isRecovered) {
            mayHaveOwned = succession.hasServed();
        } else {
            mayHaveOwned = isEnrolling
                    || standing == Standing.Kind.CONFLICT
                    || state.lineage().hasIssued(replica.cluster());
        }
        boolean hasLostName = standing == Standing.Kind.ORPHAN || standing == Standing.Kind.DELETED;
        Optional<GroupRecord> deposed = ownerToDepose(replica, succession, state, survey);
        return new Command.Claim(describe(replica).asOrphan(hasLostName), mayHaveOwned, succession, deposed);
    }

    /** Returns the name's only owner, if the replica was recovered from it and it has lost its quorum. */
    private static Optional<GroupRecord> ownerToDepose(
            ReplicaView replica, Succession succession, Metadata state, Survey survey) {
        List<GroupRecord> owners = state.active(replica.group());
        if (owners.size() != 1) {
            return Optional.empty();
        }
        GroupRecord owner = owners.get(0);
        if (!succession.predecessors().contains(owner.cluster())) {
            return Optional.empty();
        }
        boolean isLost = survey.named(owner.name()).stream()
                .filter(seen -> seen.cluster().equals(owner.cluster()))
                .anyMatch(seen -> hasLostQuorum(seen, replica, succession, survey));
        return isLost ? Optional.of(owner) : Optional.empty();
    }

    /**
     * Returns whether any replica of the owner knows a leader. The owner may reach voters that this host cannot, so it
     * is not deposed meanwhile.
     */
    private static boolean reportsLeader(GroupRecord owner, Survey survey) {
        return survey.reports(owner.name()).stream()
                .map(GroupView.Report::replica)
                .anyMatch(replica -> replica.cluster().equals(owner.cluster()) && replica.leader() != null);
    }

    /**
     * Returns a claim for the rival that a replica's fence names. The name is then in conflict until an operator
     * decides.
     */
    private Command.Claim claimOfRival(ReplicaView replica) {
        ClusterId rival = host.standingOf(replica.group()).rival();
        return new Command.Claim(
                GroupRecord.withoutMembers(replica.group(), rival),
                /* mayHaveOwned= */ true,
                Succession.NONE,
                Optional.empty());
    }

    /** Returns the clusters from which a replica was recovered, or {@link Succession#NONE}. */
    private Succession successionOf(ReplicaView replica, Metadata state) {
        Ancestry ancestry = host.ancestryOf(replica.group());
        if (ancestry.isRecovered()) {
            boolean hasServed = host.standingOf(replica.group()).kind() != Standing.Kind.RECOVERED;
            return new Succession(ancestry.predecessors(), ancestry.lostAddresses(), hasServed);
        }
        // A recovery by version 0.3 leaves no record. But only a recovery moves a member to another cluster,
        // so an owner that lists this member is the predecessor.
        return state.active(replica.group()).stream()
                .filter(owner -> owner.has(replica.id()))
                .findFirst()
                .map(owner -> new Succession(List.of(owner.cluster()), owner.hosts(), /* hasServed= */ true))
                .orElse(Succession.NONE);
    }

    /**
     * Returns whether a cluster cannot regain a quorum without the hosts that the operator has given up. Returns false
     * if the recovered member has left the cluster or still runs in it, because the recovery then used outdated data.
     *
     * <p>A group that can still work must not be deposed. A voter that is merely down therefore counts towards the
     * quorum, unless its host was given up. A running voter always counts.
     */
    private static boolean hasLostQuorum(GroupView owner, ReplicaView recovered, Succession succession, Survey survey) {
        int voters = 0;
        int remaining = 0;
        boolean wasMember = false;
        for (ReplicaState replica : owner.replicas()) {
            boolean isRecoveredMember = Objects.equals(replica.member(), recovered.id());
            boolean isUp = replica.isRunning() || replica.state() == ListedState.STARTING;
            boolean isGivenUp = isRecoveredMember
                    || replica.state() == ListedState.MISSING
                    || succession.lostHosts().contains(replica.host())
                    || survey.isGivenUp(replica.host());
            if (isRecoveredMember && !isUp) {
                wasMember = true;
            }
            if (replica.isVoter()) {
                voters++;
                if (isUp || !isGivenUp) {
                    remaining++;
                }
            }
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
        return new GroupRecord(
                replica.group(),
                replica.cluster(),
                /* isOrphan= */ false,
                /* rosterIndex= */ 0,
                List.of(only),
                /* leader= */ "");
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
            return completedFuture(null);
        }
        return survey(owners, group.state()).thenCompose(survey -> liftConfirmedFences(owners, survey));
    }

    /** Checks the ownership again after a linearizable read, because the local metadata may be outdated. */
    private CompletableFuture<?> liftConfirmedFences(List<ReplicaView> owners, Survey survey) {
        return group.read().thenCompose(state -> {
            List<ReplicaView> confirmed = owners.stream()
                    .filter(this::ownsName)
                    .filter(replica -> !isPredecessorRunning(replica.group(), state, survey))
                    .toList();
            return Async.forAll(confirmed, replica -> liftFence(replica, state));
        });
    }

    private CompletableFuture<Void> liftFence(ReplicaView replica, Metadata state) {
        screening.confirmOwner(replica.cluster());
        Standing owner = Objections.standing(Standing.Kind.OWNER, state, replica.group(), replica.cluster());
        return Async.settled(async.onLoop(host.setStanding(replica.group(), owner)));
    }

    private boolean ownsName(ReplicaView replica) {
        Metadata state = group.state();
        return state.lineage().id().equals(resources.directory().fleet().id())
                && state.owners(replica.group()).equals(List.of(replica.cluster()))
                && !hasUnknownRival(replica);
    }

    /** Counts only this fleet's hosts, because no other host stops an orphan. */
    private static boolean isPredecessorRunning(String name, Metadata state, Survey survey) {
        List<String> fencing = survey.census().found().stream()
                .filter(other -> other.fleet().equals(state.lineage().id()))
                .map(HostInfo::address)
                .toList();
        return survey.reports(name).stream()
                .anyMatch(report -> fencing.contains(report.host())
                        && report.replica().state() == HostPacket.State.RUNNING
                        && state.superseded(name).contains(report.replica().cluster()));
    }

    /** Asks the hosts about all clusters that have the names of these replicas. Asks no host if the list is empty. */
    private CompletableFuture<Survey> survey(List<ReplicaView> replicas, Metadata state) {
        Set<String> names = replicas.stream().map(ReplicaView::group).collect(Collectors.toCollection(TreeSet::new));
        List<GroupRecord> records =
                names.stream().flatMap(name -> state.named(name).stream()).toList();
        Set<String> addresses =
                new TreeSet<>(names.isEmpty() ? Set.of() : state.hosts().keySet());
        records.forEach(record -> addresses.addAll(record.hosts()));
        Request.Directory directory =
                new Request.Directory(group.describe(), /* isCurrent= */ true, records, state.ledger());
        return Census.take(hosts.within(async, 2 * resources.electionNanos()), addresses, other -> false)
                .thenCompose(census -> Surveyor.survey(census, directory, names));
    }
}
