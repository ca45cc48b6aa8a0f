package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.GroupExistsException;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.loop.Async;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Keeps a host that has lost its disk, and so looks like a new one, from forming a second fleet. Runs on the fleet's
 * loop.
 *
 * <p>This class has both sides. A host in a fleet keeps dialling the addresses to which it has lost its connection, and
 * {@linkplain #claim claims} an empty host there for the fleet. A host without a fleet {@linkplain #awaitClaims waits}
 * after its start for long enough to be dialled.
 */
final class EmptyHosts {
    /** A long election timeout does not slow the dialling, so it does not delay a new fleet either. */
    private static final long MAX_INTERVAL_NANOS = 500_000_000;

    /** For how many dialling intervals a starting host waits. */
    private static final int WAIT_INTERVALS = 4;

    private final FleetHost.Resources resources;
    private final Hosts hosts;
    private final Async async;
    private final Supplier<HostInfo> self;
    private final long startNanos;
    private final Set<String> dialling = new HashSet<>();

    EmptyHosts(FleetHost.Resources resources, Hosts hosts, Async async, Supplier<HostInfo> self) {
        this.resources = resources;
        this.hosts = hosts;
        this.async = async;
        this.self = self;
        this.startNanos = async.loop().nanoTime();
    }

    /** Returns the time between two rounds of dialling. */
    long intervalNanos() {
        return Math.min(resources.electionNanos() / 2, MAX_INTERVAL_NANOS);
    }

    /** Dials those of the fleet's addresses that are not connected, and enrols an empty host that responds there. */
    void claim(Collection<String> addresses) {
        Set<String> missing = new TreeSet<>(addresses);
        missing.remove(resources.address());
        resources.mux().connectedHosts().forEach(missing::remove);
        for (String address : missing) {
            boolean isNew = dialling.add(address);
            if (isNew) {
                hosts.call(address, new Request.Describe())
                        .thenCompose(other -> enrolIfEmpty(address, other))
                        .whenComplete((done, failure) -> dialling.remove(address));
            } else {
                resources.mux().redial(address);
            }
        }
    }

    private CompletableFuture<?> enrolIfEmpty(String address, HostInfo other) {
        if (!isEmpty(other)) {
            return completedFuture(null);
        }
        return hosts.call(address, new Request.Enrol(self.get()));
    }

    /** Returns whether a host supports fleets, has neither a fleet nor replicas, and is not looking for a fleet. */
    private static boolean isEmpty(HostInfo host) {
        return host.id() != null
                && !host.hasFleet()
                && host.replicas() == 0
                && host.problem().isEmpty();
    }

    long waitNanos() {
        return WAIT_INTERVALS * intervalNanos();
    }

    /** Waits until this host has run long enough to be dialled, and returns the connected hosts. */
    CompletableFuture<List<String>> awaitCallers() {
        long leftNanos = startNanos + waitNanos() - async.loop().nanoTime();
        return async.after(Math.max(0, leftNanos))
                .thenApply(done -> resources.mux().connectedHosts());
    }

    /** Fails if a connected host has a replica of the group whose roster lists this host's address. */
    CompletableFuture<Void> checkUnlisted(String group) {
        return Async.forAll(resources.mux().connectedHosts(), address -> listsThisHost(address, group))
                .thenAccept(listing -> {
                    Optional<String> first =
                            listing.stream().flatMap(Optional::stream).findFirst();
                    if (first.isPresent()) {
                        throw listed(group, first.get());
                    }
                });
    }

    /** Completes with the address if the host there responds, and lists this one. */
    private CompletableFuture<Optional<String>> listsThisHost(String address, String group) {
        return hosts.within(async, resources.electionNanos())
                .call(address, new Request.Inspect(List.of(group), ""))
                .thenApply(inspection -> inspection.page().replicas().stream()
                        .filter(replica -> replica.group().equals(group))
                        .flatMap(replica -> replica.roster().stream())
                        .anyMatch(entry -> entry.server().address().equals(resources.address())))
                .handle((isListed, failure) -> failure == null && isListed ? Optional.of(address) : Optional.empty());
    }

    private GroupExistsException listed(String group, String address) {
        return new GroupExistsException("Group '" + group + "' runs on " + address + ", and expects a member at "
                + resources.address() + ", but this host has no replica of it. Check that the right disk is mounted."
                + " If the data is lost, join the group instead.");
    }

    /** Like {@link #awaitCallers}, but returns only the hosts whose fleets list this one. */
    CompletableFuture<List<HostInfo>> awaitClaims() {
        return awaitCallers().thenCompose(this::claimantsAmong);
    }

    /** Like {@link #awaitClaims}, but does not wait for further hosts to connect. */
    CompletableFuture<List<HostInfo>> claimants() {
        return claimantsAmong(resources.mux().connectedHosts());
    }

    private CompletableFuture<List<HostInfo>> claimantsAmong(List<String> callers) {
        return Census.take(hosts.within(async, resources.electionNanos()), callers, other -> false)
                .thenApply(census -> census.found().stream()
                        .filter(other -> other.hasFleet() && other.neighbours().contains(resources.address()))
                        .toList());
    }
}
