package dev.pando.client.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.AccessDeniedException;
import dev.pando.AccessStatus;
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
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The non-blocking forms of the {@link dev.pando.Groups} methods with which an operator repairs a fleet. Most check the
 * request against what the hosts report, commit the operator's decision to the metadata, and wait for its effect.
 *
 * <p>Any thread may call the public methods; the work runs on the client's loop. The
 * {@linkplain dev.pando.client.groups package description} defines the terms.
 *
 * <p>Several Raft clusters can have one group name. The <em>owner</em> serves, and the others are <em>orphans</em>. A
 * <em>fenced</em> replica or host keeps its files but does not run. A host's <em>trash</em> keeps deleted replicas for
 * a while. The {@link Ledger} is the fleet's record of deletions and recoveries.
 */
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

    /**
     * Removes a host that no longer runs from the fleet.
     *
     * @param address the host's address as the fleet lists it
     */
    public CompletableFuture<Boolean> removeHost(String address) {
        return client.hosts.run(() -> enrolRespondingHosts()
                .thenCompose(members -> checkedRemoval(address, members))
                .thenCompose(client::commit));
    }

    private CompletableFuture<List<HostInfo>> enrolRespondingHosts() {
        return client.enrol(List.of(), /* excusesDead= */ true);
    }

    /** Returns the command that removes a host, or fails if that host still runs in the fleet. */
    private CompletableFuture<Command.RemoveHost> checkedRemoval(String address, List<HostInfo> members) {
        return describe(address).handle((host, failure) -> {
            if (failure != null && Failures.unchecked(failure) instanceof AccessDeniedException denial) {
                throw denial; // the host runs
            }
            boolean isRunning = failure == null && host.address().equals(address);
            boolean wouldRejoin = isRunning
                    && host.details().fence().isEmpty()
                    && members.stream().anyMatch(host::sharesFleetWith);
            if (wouldRejoin) {
                throw new NotDoneException("Host " + address
                        + " is running, and would rejoin the fleet. Drain it, stop it, and then remove it.");
            }
            return new Command.RemoveHost(address);
        });
    }

    /** Lifts the fence of a whole host. Returns false if it has none. */
    public CompletableFuture<Boolean> unfence(String address) {
        return client.hosts.run(() -> describe(address).thenCompose(host -> liftFence(address, host)));
    }

    private CompletableFuture<Boolean> liftFence(String address, HostInfo host) {
        if (host.details().fence().isEmpty()) {
            return completedFuture(false);
        }
        return client.hosts.call(address, new Request.Unfence(Objects.requireNonNull(host.id())));
    }

    /** Makes a cluster the owner of a name. Its replicas may be fenced, or in their hosts' trash. */
    public CompletableFuture<Boolean> adopt(String name, ClusterId cluster) {
        return client.hosts.run(() -> enrolRespondingHosts()
                .thenCompose(members -> client.survey(List.of(), Set.of(name)))
                .thenCompose(survey -> searchTrashAndAdopt(name, cluster, survey)));
    }

    private CompletableFuture<Boolean> searchTrashAndAdopt(String name, ClusterId cluster, Survey survey) {
        return hostsWithTrash(survey, name, cluster)
                .thenCompose(trashed -> commitAdoption(name, cluster, survey, trashed));
    }

    /** @param trashed the hosts that have a replica of the cluster in their trash */
    private CompletableFuture<Boolean> commitAdoption(
            String name, ClusterId cluster, Survey survey, List<HostInfo> trashed) {
        boolean needsTrash = replicasOf(survey, name, cluster).isEmpty();
        if (needsTrash && trashed.isEmpty()) {
            throw new UnknownGroupException("No host that responds has a replica of cluster " + cluster + " of group '"
                    + name + "'. Nothing has changed. List the groups to see their clusters.");
        }
        // A host has at most one replica of a name, so only a host without one can take a replica out of its trash.
        List<String> occupied =
                survey.reports(name).stream().map(GroupView.Report::host).toList();
        List<HostInfo> usable = trashed.stream()
                .filter(host -> !occupied.contains(host.address()))
                .toList();
        if (needsTrash && usable.isEmpty()) {
            throw new NotDoneException(
                    "Cluster " + cluster + " cannot leave the trash of "
                            + trashed.get(0).address() + ", because that host has another replica of group '" + name
                            + "'. Nothing has changed. Drain that host first, or restore a backup of the cluster under another name.");
        }
        Census census = survey.census();
        return upgradedDirectory(census)
                .thenCompose(directory -> client.commit(decision(name, cluster, directory)))
                .thenCompose(done ->
                        Async.forAll(usable, host -> census.call(host, new Request.Untrash(name, cluster))))
                .thenCompose(done -> awaitUnfenced(name, cluster));
    }

    /** Reads the directory. If all hosts respond, waits for the ledger, because a new fleet starts without one. */
    private CompletableFuture<Request.Directory> upgradedDirectory(Census census) {
        long startNanos = client.async.loop().nanoTime();
        boolean mayUpgrade = census.failures().isEmpty();
        return client.async.retry(
                () -> readDirectory(census, mayUpgrade),
                failure -> Hosts.isTransient(failure) && client.elapsed(startNanos) < client.timeoutNanos);
    }

    private static CompletableFuture<Request.Directory> readDirectory(Census census, boolean requiresLedger) {
        HostInfo anchor = Formation.anchor(census).orElseThrow();
        return Surveyor.directory(census, anchor).thenApply(directory -> {
            if (requiresLedger && directory.ledger().isEmpty()) {
                throw new NoLeaderException(
                        "The fleet has not started its record of deletions and recoveries yet. Retry shortly.");
            }
            return directory;
        });
    }

    /**
     * Returns the command for an adoption. {@code Assign} covers every case, but needs the ledger. A fleet without one
     * has only {@code Adopt}, for an orphan whose name has no owner.
     */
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
        return Async.forAll(candidates, host -> survey.census().call(host, new Request.ListTrash()))
                .thenApply(listings -> IntStream.range(0, candidates.size())
                        .filter(i -> listings.get(i).has(name, cluster))
                        .mapToObj(candidates::get)
                        .toList());
    }

    /** Waits until a replica of an adopted cluster runs, and none is starting. */
    CompletableFuture<Boolean> awaitUnfenced(String name, ClusterId cluster) {
        return await(
                () -> client.survey(List.of(), Set.of(name)).thenApply(survey -> hasStarted(survey, name, cluster)),
                "Cluster " + cluster + " was given the name '" + name + "', but its replicas have not started yet.");
    }

    private static boolean hasStarted(Survey survey, String name, ClusterId cluster) {
        List<HostPacket.State> states = replicasOf(survey, name, cluster).stream()
                .map(HostPacket.Replica::state)
                .toList();
        return states.contains(HostPacket.State.RUNNING) && !states.contains(HostPacket.State.STARTING);
    }

    /**
     * Fails if one of these names has both an owner and an orphan. A deletion by name removes the owner, although the
     * caller may mean the orphan.
     */
    CompletableFuture<Boolean> requireUnambiguous(Set<String> names) {
        long startNanos = client.async.loop().nanoTime();
        CompletableFuture<Request.Directory> read = client.hosts.run(() -> client.async.retry(
                () -> client.census(List.of(), /* all= */ false)
                        .thenCompose(census -> readDirectory(census, /* requiresLedger= */ false)),
                failure -> Hosts.isTransient(failure) && client.elapsed(startNanos) < client.timeoutNanos));
        return read.thenApply(directory -> {
            Map<String, ClusterId> orphans = new HashMap<>();
            directory.groups().stream()
                    .filter(group -> group.isOrphan() && names.contains(group.name()))
                    .forEach(orphan -> orphans.put(orphan.name(), orphan.cluster()));
            for (GroupRecord group : directory.groups()) {
                if (!group.isOrphan() && orphans.containsKey(group.name())) {
                    throw new NotDoneException("The name '" + group.name() + "' belongs to cluster " + group.cluster()
                            + ", and also has the orphan " + orphans.get(group.name()) + ". Nothing has changed."
                            + " Name the one to delete by its cluster id (in the CLI, with --cluster).");
                }
            }
            return true;
        });
    }

    /** Merges the fleet of the host at an address into the client's. Returns false if they are one fleet already. */
    public CompletableFuture<Boolean> merge(String address) {
        return client.hosts.run(() -> describe(address).thenCompose(other -> findOwnFleetAndInvite(address, other)));
    }

    private CompletableFuture<Boolean> findOwnFleetAndInvite(String address, HostInfo other) {
        return client.census(List.of(), /* all= */ false).thenCompose(census -> invite(address, other, census));
    }

    private CompletableFuture<Boolean> invite(String address, HostInfo other, Census census) {
        if (!other.hasFleet()) {
            requireKeptPolicy(census.found(), List.of(other));
            return client.enrol(List.of(address), /* excusesDead= */ true).thenApply(members -> true);
        }
        // The client's addresses may include hosts of the other fleet.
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
        Command.Invite invitation = new Command.Invite(other.address(), other.fleet());
        String hint = other.lacksPolicy() && !own.lacksPolicy()
                ? " It has no access policy. Restart it with --access-file, or with --allow-no-policy."
                : "";
        return requireCompatibleHosts(census.route(own.address()), own, address, other)
                .thenCompose(checked -> census.call(own, new Request.Commit(invitation)))
                .thenCompose(done -> awaitEntry(address, own.fleet(), hint));
    }

    private CompletableFuture<Boolean> requireCompatibleHosts(
            String ownRoute, HostInfo own, String otherRoute, HostInfo other) {
        if (own.succeeds(other.fleet())) {
            return completedFuture(true); // the merge only gives up the old fleet
        }
        return runningHosts(ownRoute, own).thenCombine(runningHosts(otherRoute, other), (ours, theirs) -> {
            requireNoTwins(ours, theirs);
            requireKeptPolicy(ours, theirs);
            return true;
        });
    }

    /**
     * Fails if each fleet has a host that runs on a copy of the same directory. One of the two would be fenced during the
     * merge, which cannot be undone, and its fleet might need it to finish that merge.
     */
    private static void requireNoTwins(List<HostInfo> ours, List<HostInfo> theirs) {
        for (HostInfo host : ours) {
            for (HostInfo candidate : theirs) {
                if (Objects.equals(host.id(), candidate.id()) && !host.address().equals(candidate.address())) {
                    throw new NotDoneException("Hosts " + host.address() + " and " + candidate.address()
                            + " run on copies of the same data directory. Nothing has changed. Stop one of them"
                            + " permanently, and repeat the merge.");
                }
            }
        }
    }

    /**
     * Fails if all hosts that would move enforce an access policy, and one of ours does not. Their groups could later
     * be placed on that host, where every client has all rights.
     */
    private static void requireKeptPolicy(List<HostInfo> ours, List<HostInfo> theirs) {
        if (theirs.isEmpty() || !theirs.stream().allMatch(FleetRepairs::enforcesPolicy)) {
            return;
        }
        for (HostInfo host : ours) {
            if (!enforcesPolicy(host)) {
                throw new NotDoneException("Host " + theirs.get(0).address() + " enforces an access policy, but "
                        + host.address() + " does not, so the merge would open its groups to every client. Nothing has"
                        + " changed. Restart this fleet's hosts with accessFile() (--access-file) or authorizer(), or"
                        + " remove the policy from the other hosts first.");
            }
        }
    }

    private static boolean enforcesPolicy(HostInfo host) {
        AccessStatus.Mode mode = host.details().access().mode();
        return mode == AccessStatus.Mode.ENFORCE || mode == AccessStatus.Mode.CUSTOM;
    }

    /** Returns the hosts of a host's fleet that respond and are not fenced as copies. */
    private CompletableFuture<List<HostInfo>> runningHosts(String route, HostInfo known) {
        return Census.take(client.hosts, List.of(route), known::sharesFleetWith)
                .thenApply(census -> census.found().stream()
                        .filter(host -> host.fleet().equals(known.fleet())
                                && !host.details().isCopy())
                        .toList());
    }

    private CompletableFuture<Boolean> awaitEntry(String address, ClusterId fleet, String hint) {
        return await(
                () -> describe(address).thenApply(host -> hasEntered(host, fleet)),
                "The merge is recorded, but host " + address + " has not entered fleet " + fleet + " yet." + hint);
    }

    private static boolean hasEntered(HostInfo host, ClusterId fleet) {
        boolean isSettled = host.isEnrolled() || host.details().isCopy(); // a fenced copy is never enrolled
        return host.fleet().equals(fleet) && isSettled;
    }

    /**
     * Throws if the other fleet cannot be merged into the client's. It needs a quorum to commit its part of the merge,
     * unless the client's fleet has already replaced it.
     */
    private static void checkMayMerge(HostInfo own, HostInfo other) {
        if (other.succeeds(own.fleet())) {
            throw new NotDoneException("The fleet of host " + other.address()
                    + " was rebuilt from this one, so it cannot be merged into it."
                    + " Nothing has changed. To continue with the rebuilt fleet, connect to that host and merge "
                    + own.address() + ".");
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

    /**
     * Polls for the effect of a recorded decision, for up to the client's timeout.
     *
     * @param pending the error message if the effect does not show
     */
    private CompletableFuture<Boolean> await(Supplier<CompletableFuture<Boolean>> condition, String pending) {
        long startNanos = client.async.loop().nanoTime();
        return client.async.retry(
                () -> requireMet(condition.get(), pending),
                failure -> !(failure.getCause() instanceof AccessDeniedException)
                        && client.elapsed(startNanos) < client.timeoutNanos);
    }

    private static CompletableFuture<Boolean> requireMet(CompletableFuture<Boolean> condition, String pending) {
        return condition.handle((isMet, failure) -> {
            if (failure != null && Failures.unchecked(failure) instanceof AccessDeniedException denial) {
                throw new OutcomeUnknownException(pending + " " + denial.getMessage(), denial);
            }
            if (failure != null || !isMet) {
                throw new OutcomeUnknownException(pending + " List the groups to see why.");
            }
            return true;
        });
    }
}
