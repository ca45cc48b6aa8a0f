package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NoLeaderException;
import dev.pando.StartException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.bootstrap.PeerOverlap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a running fleet is the one that an empty host should enter. A fleet invites any empty host at an
 * address that it lists, but a new fleet may reuse that address. {@link PeerOverlap} has the rule for a list of peers.
 * Runs on the fleet's loop, as part of {@link Enrolment}.
 *
 * <p>A host whose options name no other host may enter any fleet: that is how it returns after losing its disk.
 */
record IntendedFleet(FleetHost host, FleetHost.Resources resources, Hosts hosts, Async async, Enrolment enrolment) {

    /** Returns whether the host is empty, and was started to form or join a fleet. */
    boolean isNeeded() {
        return !enrolment.hasFleet()
                && !enrolment.isStandalone()
                && host.views().isEmpty();
    }

    /** Completes with whether this host may enter another's fleet. Waits only briefly for the hosts in the options. */
    CompletableFuture<Boolean> mayEnter(HostInfo other) {
        if (!isNeeded() || !other.hasFleet()) {
            return completedFuture(true);
        }
        return Census.take(hosts.within(async, resources.electionNanos()), enrolment.seeds(), seed -> false)
                .thenApply(census -> mayEnter(other, census));
    }

    /** @param census includes the hosts that the options name */
    boolean mayEnter(HostInfo other, Census census) {
        if (!isNeeded() || !other.hasFleet()) {
            return true;
        }
        return isMeantByPeers(other, census) || isMeantByJoin(other, census);
    }

    private boolean isMeantByPeers(HostInfo other, Census census) {
        List<String> peers = resources.options().peers();
        if (peers.isEmpty()) {
            return false; // the empty list would match any fleet that was formed without peers
        }
        List<ClusterId> ids = Stream.concat(Stream.of(other.fleet()), other.lineage().predecessors().stream())
                .toList();
        Set<String> members = hostsOf(other);
        Set<String> holders = peers.stream()
                .filter(peer ->
                        responseAt(peer, census).filter(other::sharesFleetWith).isPresent())
                .collect(Collectors.toSet());
        return new PeerOverlap(peers, resources.address()).isMeant(ids, members, members.size() == 1, holders);
    }

    private boolean isMeantByJoin(HostInfo other, Census census) {
        return resources.hostOptions().joinAddresses().stream()
                .filter(address -> !address.equalsIgnoreCase(resources.address()))
                .anyMatch(address -> leadsTo(other, address, census));
    }

    /** Returns whether the host at an address is in another host's fleet, or is expected to enter it. */
    private static boolean leadsTo(HostInfo other, String address, Census census) {
        HostInfo named = responseAt(address, census).orElse(null);
        if (named != null && named.hasFleet()) {
            return named.sharesFleetWith(other);
        }
        boolean isListed = hostsOf(other).contains(census.resolve(address));
        return isListed || (named != null && named.neighbours().contains(other.address()));
    }

    private static Optional<HostInfo> responseAt(String address, Census census) {
        String advertised = census.resolve(address);
        return census.found().stream()
                .filter(found -> found.address().equals(advertised))
                .findFirst();
    }

    /** A host that is not enrolled does not list itself. */
    private static Set<String> hostsOf(HostInfo other) {
        Set<String> addresses = new TreeSet<>(other.neighbours());
        addresses.add(other.address());
        return addresses;
    }

    /**
     * Fails if the peers must form no fleet, because a running one that they do not mean uses one of their addresses.
     * Also stops the host, once no peer can lead to the right fleet any more.
     *
     * @param running the hosts that were found through the peers, or whose fleets list this host
     */
    void checkNoOtherFleet(List<HostInfo> running, Census census) {
        List<HostInfo> unrelated =
                running.stream().filter(other -> !mayEnter(other, census)).toList();
        if (unrelated.isEmpty()) {
            return;
        }
        // A host that has yet to load its metadata knows neither all hosts of its fleet nor its predecessors.
        boolean haveAllLoaded =
                unrelated.stream().allMatch(other -> other.details().metadataIndex() > 0);
        boolean isFinal = haveAllLoaded && census.failures().isEmpty();
        String explanation = explain(unrelated.getFirst());
        if (!isFinal) {
            String failures = String.join(" ", census.failures().values());
            throw new NoLeaderException((explanation + " " + failures).strip());
        }
        StartException refusal =
                new StartException("Host " + resources.address() + " has no data, and did not start. " + explanation);
        host.fail(refusal);
        throw refusal;
    }

    private String explain(HostInfo other) {
        return "The running fleet " + other.fleet() + " has the hosts " + hostsOf(other) + ", which overlap with the"
                + " peers " + resources.options().peers() + " only in part. To enter that fleet, replace the peers"
                + " with HostOptions.join (--join " + other.address() + "). To form another fleet, choose addresses"
                + " that the running one does not use, or drain and remove its lost host (pando groups remove-host).";
    }
}
