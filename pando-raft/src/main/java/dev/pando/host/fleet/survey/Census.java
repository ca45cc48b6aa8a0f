package dev.pando.host.fleet.survey;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.AccessDeniedException;
import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.Failures;
import dev.pando.internal.UnknownAddress;
import dev.pando.internal.loop.Async;
import dev.pando.transport.HostPacket;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The hosts that were found at some addresses, and through their neighbours. Runs on the caller's loop. */
public final class Census {
    private final Hosts hosts;
    private final Predicate<HostInfo> follows;
    private final Set<String> asked = new HashSet<>();

    /** By the address that was dialled. */
    private final Map<String, HostInfo> responses = new TreeMap<>();

    /** For each advertised address, the address at which that host responded first. */
    private final Map<String, String> routes = new TreeMap<>();

    private final Map<String, String> failures = new TreeMap<>();

    /** The hosts that responded but count as down, by address. */
    private final Map<String, HostInfo> excluded = new TreeMap<>();

    private @Nullable AccessDeniedException denial;

    private Census(Hosts hosts, Predicate<HostInfo> follows) {
        this.hosts = hosts;
        this.follows = follows;
    }

    /** @param follows selects the hosts whose neighbours are asked too */
    public static CompletableFuture<Census> take(
            Hosts hosts, Collection<String> addresses, Predicate<HostInfo> follows) {
        return new Census(hosts, follows).ask(addresses);
    }

    /** Asks further hosts. Once a fleet is known, a host of another counts as down, unless a standalone host names it. */
    public CompletableFuture<Census> ask(Collection<String> addresses) {
        List<HostInfo> known = found();
        List<String> round = addresses.stream()
                .filter(address ->
                        !UnknownAddress.is(address) && asked.size() < HostPacket.MAX_HOSTS && asked.add(address))
                .toList();
        return round.isEmpty()
                ? completedFuture(this)
                : Async.forAll(round, address -> describe(address, known))
                        .thenCompose(done -> ask(found().stream()
                                .filter(follows)
                                .flatMap(host -> host.neighbours().stream())
                                .toList()));
    }

    private CompletableFuture<Boolean> describe(String address, List<HostInfo> known) {
        return hosts.call(address, new Request.Describe()).handle((host, failure) -> {
            if (failure != null) {
                fail(address, Failures.unchecked(failure));
            } else if (host.hasFleet()
                    && known.stream()
                            .noneMatch(other -> other.hasFleet()
                                    ? other.sharesFleetWith(host)
                                    : other.neighbours().contains(address))
                    && known.stream().anyMatch(HostInfo::hasFleet)) {
                excludeAsUnrelated(address, host);
            } else {
                responses.put(address, host);
                routes.putIfAbsent(host.address(), address);
                asked.add(host.address());
            }
            return true;
        });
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

    /** A host that denies the caller counts as down, but it runs. Call this before a step that gives up such hosts. */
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
        List<String> old = found().stream()
                .filter(host -> host.id() == null)
                .map(HostInfo::address)
                .toList();
        if (!old.isEmpty()) {
            throw new NotDoneException("Changing groups needs Pando 0.3 or later on every host. Upgrade "
                    + String.join(", ", old) + ". Nothing has changed.");
        }
        if (found().stream().map(HostInfo::electionTimeoutMs).distinct().count() > 1) {
            throw new NotDoneException("The hosts of a fleet need the same election timeout, but "
                    + found().stream()
                            .map(host -> host.address() + " has " + host.electionTimeoutMs() + " ms")
                            .collect(Collectors.joining(", "))
                    + ". Nothing has changed.");
        }
    }

    /** Asks the healthy host with the lowest id to form a fleet, so that callers who race mostly ask the same one. */
    public CompletableFuture<Boolean> bootstrap(ClusterId replaced) {
        List<HostInfo> members =
                found().stream().filter(host -> host.fleet().equals(replaced)).toList();
        HostInfo first = Collections.min(
                members,
                Comparator.<HostInfo, Boolean>comparing(
                                host -> !host.condition().equals("ok"))
                        .thenComparing(host -> !host.problem().isEmpty())
                        .thenComparing(host -> Objects.requireNonNull(host.id())));
        return call(
                first,
                new Request.Bootstrap(
                        replaced,
                        members.stream()
                                .filter(host -> host.hasFleet()
                                        || host.replicas() > 0
                                        || !host.details().supportsLedger())
                                .flatMap(host -> Stream.concat(
                                        Stream.of(host.address()),
                                        host.hasFleet() ? host.neighbours().stream() : Stream.empty()))
                                .distinct()
                                .toList()));
    }
}
