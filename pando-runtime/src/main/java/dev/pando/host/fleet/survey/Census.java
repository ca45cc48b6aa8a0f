package dev.pando.host.fleet.survey;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.AccessDeniedException;
import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.Failures;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.loop.Async;
import dev.pando.transport.HostPacket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the hosts that are running. A caller may know only a few addresses, so the census asks those hosts to describe
 * themselves, and then asks their <em>neighbours</em>, the hosts that they name, until no new address appears.
 *
 * <p>A host may be dialled at an address other than the one that it <em>advertises</em>. The census identifies each
 * host by its advertised address, and remembers the <em>route</em>: the address at which it responded.
 *
 * <p>Clients, hosts and the controller take a census, each on its own event loop.
 *
 * <p>A host that denies the caller is evidently running, so the caller neither removes that host nor forms or rebuilds
 * a fleet without it.
 */
public final class Census {
    private final Hosts hosts;
    private final Predicate<HostInfo> asksNeighboursOf;
    private final Set<String> asked = new HashSet<>();

    /** By the address that was dialled. */
    private final Map<String, HostInfo> responses = new TreeMap<>();

    /** For each advertised address, the address at which that host responded first. */
    private final Map<String, String> routes = new TreeMap<>();

    private final Map<String, String> failures = new TreeMap<>();

    /** The hosts that responded but count as down, by address. */
    private final Map<String, HostInfo> excluded = new TreeMap<>();

    /** The latest denial by a host's access policy; null if there was none. */
    private @Nullable AccessDeniedException denial;

    private Census(Hosts hosts, Predicate<HostInfo> asksNeighboursOf) {
        this.hosts = hosts;
        this.asksNeighboursOf = asksNeighboursOf;
    }

    /** @param asksNeighboursOf selects the hosts whose neighbours are asked too */
    public static CompletableFuture<Census> take(
            Hosts hosts, Collection<String> addresses, Predicate<HostInfo> asksNeighboursOf) {
        return new Census(hosts, asksNeighboursOf).ask(addresses);
    }

    /** Asks further hosts, and then their neighbours. No address is asked twice. */
    public CompletableFuture<Census> ask(Collection<String> addresses) {
        List<HostInfo> foundEarlier = found();
        List<String> round = new ArrayList<>();
        for (String address : addresses) {
            boolean isNew = !UnknownAddress.is(address) && !asked.contains(address);
            if (isNew && asked.size() < HostPacket.MAX_HOSTS) {
                asked.add(address);
                round.add(address);
            }
        }
        if (round.isEmpty()) {
            return completedFuture(this);
        }
        return Async.forAll(round, address -> describe(address, foundEarlier)).thenCompose(done -> ask(neighbours()));
    }

    private List<String> neighbours() {
        return found().stream()
                .filter(asksNeighboursOf)
                .flatMap(host -> host.neighbours().stream())
                .toList();
    }

    private CompletableFuture<Boolean> describe(String address, List<HostInfo> foundEarlier) {
        return hosts.call(address, new Request.Describe()).handle((host, failure) -> {
            if (failure != null) {
                fail(address, Failures.unchecked(failure));
            } else if (isInUnrelatedFleet(address, host, foundEarlier)) {
                excludeAsUnrelated(address, host);
            } else {
                responses.put(address, host);
                routes.putIfAbsent(host.address(), address);
                asked.add(host.address());
            }
            return true;
        });
    }

    /**
     * A host of another fleet may have taken over an address. Once the census has found a fleet, it therefore accepts a
     * host of a different fleet only if a host without any fleet has named it.
     */
    private static boolean isInUnrelatedFleet(String address, HostInfo host, List<HostInfo> foundEarlier) {
        if (!host.hasFleet() || foundEarlier.stream().noneMatch(HostInfo::hasFleet)) {
            return false;
        }
        boolean sharesFleet = foundEarlier.stream().anyMatch(other -> other.sharesFleetWith(host));
        boolean isNamedByStandaloneHost = foundEarlier.stream()
                .anyMatch(other -> !other.hasFleet() && other.neighbours().contains(address));
        return !sharesFleet && !isNamedByStandaloneHost;
    }

    void excludeAsUnrelated(String address, HostInfo host) {
        exclude(address, host, "The host that now runs at " + address + " does not belong to this fleet.");
    }

    void exclude(String address, HostInfo host, String why) {
        excluded.put(address, host);
        fail(address, why);
    }

    /** Returns the hosts that responded, but belong to another fleet or run on a copied directory. */
    Map<String, HostInfo> excluded() {
        return excluded;
    }

    void fail(String address, RuntimeException failure) {
        if (failure instanceof AccessDeniedException denied) {
            denial = denied;
        }
        fail(address, Failures.messageOf(failure));
    }

    /**
     * Throws if a host has denied the caller access. Such a host counts as down although it runs, so call this method
     * before a step that gives up the hosts that are down.
     */
    public void requireNoDenial() {
        if (denial != null) {
            throw denial;
        }
    }

    /** Returns whether a host's access policy may hide groups from the caller. */
    public boolean isFiltered() {
        return denial != null
                || found().stream().anyMatch(host -> host.details().isFiltered());
    }

    void fail(String address, String why) {
        routes.remove(address);
        failures.put(address, why);
    }

    /** Returns the hosts that responded, sorted by address. */
    public List<HostInfo> found() {
        return routes.values().stream()
                .map(route -> Objects.requireNonNull(responses.get(route)))
                .toList();
    }

    /** Returns the error for each address that did not respond. */
    public Map<String, String> failures() {
        return failures;
    }

    /** Returns the advertised address behind one that was dialled, if it responded. */
    public String resolve(String address) {
        HostInfo host = responses.get(address);
        return host == null ? address : host.address();
    }

    /** Returns the address to dial for a host. */
    public String route(String host) {
        return routes.getOrDefault(host, host);
    }

    public <T> CompletableFuture<T> call(HostInfo host, Request<T> request) {
        return hosts.call(route(host.address()), request);
    }

    /** @throws NotDoneException if the hosts cannot share a metadata group */
    public void requireCompatible() {
        if (found().stream().map(HostInfo::electionTimeoutMs).distinct().count() > 1) {
            String timeouts = found().stream()
                    .map(host -> host.address() + " has " + host.electionTimeoutMs() + " ms")
                    .collect(Collectors.joining(", "));
            throw new NotDoneException(
                    "The hosts of a fleet need the same election timeout, but " + timeouts + ". Nothing has changed.");
        }
    }

    /**
     * Asks the healthy host with the lowest id to form a fleet, so that callers who race mostly ask the same host. For a new
     * fleet, a host with an access policy comes first, because only the hosts that enter check for a forgotten one.
     *
     * @param replaced the fleet to rebuild, or {@link ClusterId#UNKNOWN} to form one from hosts that have none
     */
    public CompletableFuture<Boolean> bootstrap(ClusterId replaced) {
        List<HostInfo> members =
                found().stream().filter(host -> host.fleet().equals(replaced)).toList();
        Comparator<HostInfo> bestFirst = Comparator.comparing(Census::isImpaired)
                .thenComparing(host -> !host.problem().isEmpty())
                .thenComparing(host -> replaced.equals(ClusterId.UNKNOWN) && host.lacksPolicy())
                .thenComparing(host -> Objects.requireNonNull(host.id()));
        HostInfo first = Collections.min(members, bestFirst);
        return call(first, new Request.Bootstrap(replaced, hostsToAwait(members)));
    }

    private static boolean isImpaired(HostInfo host) {
        return !host.condition().equals(HostConditions.OK);
    }

    /** Returns the hosts that a new fleet must wait for: those that may have groups. */
    private static List<String> hostsToAwait(List<HostInfo> members) {
        Set<String> awaited = new LinkedHashSet<>();
        for (HostInfo host : members) {
            if (host.hasFleet()) {
                awaited.add(host.address());
                awaited.addAll(host.neighbours());
            } else if (host.replicas() > 0) {
                awaited.add(host.address());
            }
        }
        return List.copyOf(awaited);
    }
}
