package dev.pando.client.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.AccessDeniedException;
import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.OutcomeUnknownException;
import dev.pando.UnknownGroupException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Ledger;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.host.fleet.survey.GroupView;
import dev.pando.host.fleet.survey.Survey;
import dev.pando.host.fleet.survey.Surveyor;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import dev.pando.transport.HostPacket;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The non-blocking forms of the {@link dev.pando.Groups} methods that repair a fleet. Any thread may call them. */
public final class FleetRepairs {
    private final FleetClient client;

    FleetRepairs(FleetClient client) {
        this.client = client;
    }

    public CompletableFuture<Boolean> resume(String name, String host) {
        return client.hosts.run(new ReplicaRepair(client, name, host)::resume);
    }

    public CompletableFuture<Boolean> replace(String name, String host) {
        return client.hosts.run(new ReplicaRepair(client, name, host)::replace);
    }

    /** @param address as the fleet lists it */
    public CompletableFuture<Boolean> removeHost(String address) {
        return client.hosts.run(() -> client.enrol(List.of(), true)
                .thenCompose(members -> describe(address).handle((host, failure) -> {
                    if (failure != null && Failures.unchecked(failure) instanceof AccessDeniedException denial) {
                        throw denial; // the host runs
                    }
                    if (failure == null
                            && host.address().equals(address)
                            && host.details().fence().isEmpty()
                            && members.stream().anyMatch(host::sharesFleetWith)) {
                        throw new NotDoneException("Host " + address
                                + " is running, and would rejoin the fleet. Drain it, stop it, and then remove it.");
                    }
                    return new Command.RemoveHost(address);
                }))
                .thenCompose(client::commit));
    }

    public CompletableFuture<Boolean> unfence(String address) {
        return client.hosts.run(() -> describe(address)
                .thenCompose(host -> host.details().fence().isEmpty()
                        ? completedFuture(false)
                        : client.hosts.call(address, new Request.Unfence(Objects.requireNonNull(host.id())))));
    }

    public CompletableFuture<Boolean> adopt(String name, ClusterId cluster) {
        return client.hosts.run(() -> client.enrol(List.of(), true)
                .thenCompose(members -> client.survey(List.of(), Set.of(name)))
                .thenCompose(survey -> hostsWithTrash(survey, name, cluster)
                        .thenCompose(trashed -> adopt(name, cluster, survey, trashed))));
    }

    private CompletableFuture<Boolean> adopt(String name, ClusterId cluster, Survey survey, List<HostInfo> trashed) {
        if (trashed.isEmpty() && replicasOf(survey, name, cluster).isEmpty()) {
            throw new UnknownGroupException("No host that responds has a replica of cluster " + cluster + " of group '"
                    + name + "'. Nothing has changed. List the groups to see their clusters.");
        }
        List<HostInfo> usable = trashed.stream()
                .filter(host -> survey.reports(name).stream()
                        .noneMatch(report -> report.host().equals(host.address())))
                .toList();
        if (usable.isEmpty() && replicasOf(survey, name, cluster).isEmpty()) {
            throw new NotDoneException(
                    "Cluster " + cluster + " cannot leave the trash of "
                            + trashed.get(0).address() + ", because that host has another replica of group '" + name
                            + "'. Nothing has changed. Drain that host first, or restore a backup of the cluster under another name.");
        }
        Census census = survey.census();
        return upgradedDirectory(census)
                .thenCompose(directory -> client.commit(decision(name, cluster, directory)))
                .thenCompose(
                        done -> Async.forAll(usable, host -> census.call(host, new Request.Untrash(name, cluster))))
                .thenCompose(done -> awaitUnfenced(name, cluster));
    }

    /** A fleet that has just formed may not have started its ledger yet. */
    private CompletableFuture<Request.Directory> upgradedDirectory(Census census) {
        long startNanos = client.async.loop().nanoTime();
        boolean mayUpgrade = census.failures().isEmpty()
                && census.found().stream().allMatch(host -> host.details().supportsLedger());
        return client.async.retry(
                () -> Surveyor.directory(census, Formation.anchor(census).orElseThrow())
                        .thenApply(directory -> {
                            if (mayUpgrade && directory.ledger().isEmpty()) {
                                throw new NoLeaderException(
                                        "The fleet has not reached protocol level 4 yet. Retry shortly.");
                            }
                            return directory;
                        }),
                failure -> Hosts.isTransient(failure) && client.elapsed(startNanos) < client.timeoutNanos);
    }

    /** Below protocol level 4, only an orphan whose name is free can be adopted. */
    private static Command.OfClient decision(String name, ClusterId cluster, Request.Directory directory) {
        List<GroupRecord> named = directory.groups().stream()
                .filter(group -> group.name().equals(name))
                .toList();
        Set<ClusterId> owners = named.stream()
                .filter(group -> !group.isOrphan())
                .map(GroupRecord::cluster)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        boolean isFreeOrphan = owners.isEmpty()
                && named.stream().anyMatch(group -> group.cluster().equals(cluster));
        return directory.ledger().isEmpty() && isFreeOrphan
                ? new Command.Adopt(name, cluster)
                : new Command.Assign(name, cluster, owners);
    }

    private static List<HostPacket.Replica> replicasOf(Survey survey, String name, ClusterId cluster) {
        return survey.reports(name).stream()
                .map(GroupView.Report::replica)
                .filter(replica -> replica.cluster().equals(cluster))
                .toList();
    }

    private static CompletableFuture<List<HostInfo>> hostsWithTrash(Survey survey, String name, ClusterId cluster) {
        List<HostInfo> candidates = survey.census().found().stream()
                .filter(host -> host.details().trashEntries() > 0)
                .toList();
        return Async.forAll(candidates, host -> survey.census()
                        .call(host, new Request.ListTrash())
                        .thenApply(trash -> Optional.of(host).filter(unused -> trash.has(name, cluster))))
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    /** Waits until a replica of an adopted cluster runs, and none is starting. */
    CompletableFuture<Boolean> awaitUnfenced(String name, ClusterId cluster) {
        return await(
                () -> client.survey(List.of(), Set.of(name)).thenApply(survey -> {
                    List<HostPacket.State> states = replicasOf(survey, name, cluster).stream()
                            .map(HostPacket.Replica::state)
                            .toList();
                    return states.contains(HostPacket.State.RUNNING) && !states.contains(HostPacket.State.STARTING);
                }),
                "Cluster " + cluster + " was given the name '" + name + "', but its replicas have not started yet.");
    }

    public CompletableFuture<Boolean> merge(String address) {
        return client.hosts.run(() -> describe(address).thenCompose(other -> client.census(List.of(), false)
                .thenCompose(census -> merge(address, other, census))));
    }

    /** The client's addresses may include hosts of the other fleet. */
    private CompletableFuture<Boolean> merge(String address, HostInfo other, Census census) {
        if (!other.hasFleet()) {
            return client.enrol(List.of(address), true).thenApply(members -> true);
        }
        HostInfo own = census.found().stream()
                .filter(host -> host.hasFleet() && !host.fleet().equals(other.fleet()))
                .max(Comparator.comparing(HostInfo::hasQuorum))
                .orElse(null);
        if (own == null) {
            if (census.found().stream().noneMatch(HostInfo::hasFleet)) {
                throw new NotDoneException("The hosts have no fleet into which to merge another.");
            }
            return completedFuture(false);
        }
        checkMayMerge(own, other);
        return census.call(own, new Request.Commit(new Command.Invite(other.address(), other.fleet())))
                .thenCompose(done -> await(
                        () -> describe(address)
                                .thenApply(now -> now.fleet().equals(own.fleet())
                                        && (now.isEnrolled() || now.details().isCopy())),
                        "The merge is recorded, but host " + address + " has not entered fleet " + own.fleet()
                                + " yet."));
    }

    private static void checkMayMerge(HostInfo own, HostInfo other) {
        if (other.succeeds(own.fleet())) {
            throw new NotDoneException("The fleet of host " + other.address()
                    + " was rebuilt from this one, so it cannot be merged into it."
                    + " Nothing has changed. To continue with the rebuilt fleet, connect to that host and merge "
                    + own.address() + ".");
        } else if (!other.details().supportsLedger() || !own.details().supportsLedger()) {
            throw new NotDoneException(Ledger.REQUIRED);
        } else if (own.electionTimeoutMs() != other.electionTimeoutMs()) {
            throw new NotDoneException("The hosts of a fleet need the same election timeout, but " + own.address()
                    + " has " + own.electionTimeoutMs() + " ms and " + other.address() + " has "
                    + other.electionTimeoutMs() + " ms. Nothing has changed.");
        } else if (!other.hasQuorum() && !own.succeeds(other.fleet())) {
            throw new NoLeaderException(other.address() + ": " + MetadataGroup.NO_QUORUM);
        }
    }

    private CompletableFuture<HostInfo> describe(String address) {
        return client.hosts.call(address, new Request.Describe());
    }

    /** Polls for the effect of a recorded decision, for up to the client's timeout. */
    private CompletableFuture<Boolean> await(Supplier<CompletableFuture<Boolean>> condition, String pending) {
        long startNanos = client.async.loop().nanoTime();
        return client.async.retry(
                () -> condition.get().handle((isMet, failure) -> {
                    if (failure != null && Failures.unchecked(failure) instanceof AccessDeniedException denial) {
                        throw new OutcomeUnknownException(pending + " " + denial.getMessage(), denial);
                    }
                    if (failure != null || !isMet) {
                        throw new OutcomeUnknownException(pending + " List the groups to see why.");
                    }
                    return true;
                }),
                failure -> !(failure.getCause() instanceof AccessDeniedException)
                        && client.elapsed(startNanos) < client.timeoutNanos);
    }
}
