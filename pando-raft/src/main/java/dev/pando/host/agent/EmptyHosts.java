package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.loop.Async;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Keeps a host that has lost its disk from forming a second fleet. The fleet's hosts keep dialling the addresses to
 * which they have lost their connection, and a host without a fleet waits long enough for such a claim. Runs on the
 * fleet's loop.
 */
final class EmptyHosts {
    /** A long election timeout does not slow the dialling, so it does not delay a new fleet either. */
    private static final long MAX_INTERVAL_NANOS = 500_000_000;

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

    long intervalNanos() {
        return Math.min(resources.electionNanos() / 2, MAX_INTERVAL_NANOS);
    }

    /** Dials those of the fleet's addresses that are not connected, and enrols an empty host that responds there. */
    void claim(Collection<String> addresses) {
        Set<String> missing = new TreeSet<>(addresses);
        missing.remove(resources.address());
        missing.removeAll(dialling);
        resources.mux().connectedHosts().forEach(missing::remove);
        for (String address : missing) {
            dialling.add(address);
            hosts.call(address, new Request.Describe())
                    .thenCompose(other -> isEmpty(other)
                            ? hosts.call(address, new Request.Enrol(self.get()))
                            : completedFuture(false))
                    .whenComplete((done, failure) -> dialling.remove(address));
        }
    }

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

    /** Like {@link #awaitCallers}, but returns only the hosts whose fleets list this one. */
    CompletableFuture<List<HostInfo>> awaitClaims() {
        return awaitCallers()
                .thenCompose(
                        callers -> Census.take(hosts.within(async, resources.electionNanos()), callers, other -> false))
                .thenApply(census -> census.found().stream()
                        .filter(other -> other.hasFleet() && other.neighbours().contains(resources.address()))
                        .toList());
    }
}
