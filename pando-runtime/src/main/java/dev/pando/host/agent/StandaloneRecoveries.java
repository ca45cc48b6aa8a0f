package dev.pando.host.agent;

import static dev.pando.storage.host.HostConflict.Cause.RECOVERED;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.ancestry.Ancestry;
import dev.pando.storage.host.HostConflict;
import dev.pando.storage.host.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Deals with the old cluster of a recovered group on hosts that have no fleet, and so no metadata to ask. Runs on the
 * {@link FleetAgent}'s event loop, which such hosts have too.
 *
 * <p>A recovery makes a new cluster, the <em>successor</em>, from one replica, and declares the other hosts lost. If
 * those return, they would serve the old cluster, the <em>predecessor</em>. The successor's host therefore keeps
 * {@linkplain #announce announcing} the recovery to them, and they {@linkplain #supersede fence} their replicas.
 *
 * <p>Unless an operator has given up the predecessor, the recovery may be a rehearsal on a copy. If the
 * <em>original</em> of the recovered replica still runs, both sides then raise the alarm instead.
 *
 * <p>Adding voters to a successor forms a fleet, which knows nothing of the lost hosts. The announcements about a
 * given-up predecessor therefore continue in a fleet.
 */
final class StandaloneRecoveries {
    private final FleetHost host;
    private final FleetHost.Resources resources;
    private final HostAlarm hostAlarm;
    private final DeclarationStore declarations;
    private final HostCalls calls;
    private final Async async;
    private final Supplier<HostInfo> self;
    private final Supplier<Metadata> metadata;

    private boolean isAnnouncing;

    /** A cluster that was recovered on this host. */
    private record Recovered(Request.Successor successor, Ancestry ancestry, boolean isGivenUp) {}

    StandaloneRecoveries(
            FleetHost host,
            FleetHost.Resources resources,
            Async async,
            HostAlarm hostAlarm,
            DeclarationStore declarations,
            HostCalls calls,
            Supplier<HostInfo> self,
            Supplier<Metadata> metadata) {
        this.host = host;
        this.resources = resources;
        this.hostAlarm = hostAlarm;
        this.declarations = declarations;
        this.calls = calls;
        this.async = async;
        this.self = self;
        this.metadata = metadata;
    }

    /** Starts the announcements, unless they are running. They repeat while there is a host to contact. */
    void announce() {
        if (!isAnnouncing) {
            announceAndRepeat();
        }
    }

    private void announceAndRepeat() {
        Map<String, List<Recovered>> byHost = new TreeMap<>();
        for (Recovered each : recovered()) {
            if (each.isGivenUp() || !hasFleet()) {
                for (String address : hostsToContact(each)) {
                    byHost.computeIfAbsent(address, unused -> new ArrayList<>()).add(each);
                }
            }
        }
        isAnnouncing = !byHost.isEmpty();
        if (!isAnnouncing) {
            return;
        }
        Async.forAll(byHost.entrySet(), old -> Async.succeeds(contact(old.getKey(), old.getValue())))
                .whenComplete(
                        (done, failure) -> async.loop().schedule(resources.electionNanos(), this::announceAndRepeat));
    }

    private List<Recovered> recovered() {
        Set<ClusterId> givenUp = Set.copyOf(declarations.current().givenUp());
        List<Recovered> recovered = new ArrayList<>();
        for (ReplicaView replica : host.views()) {
            Ancestry ancestry = host.ancestryOf(replica.group());
            List<ClusterId> predecessors = ancestry.predecessors();
            if (!ancestry.formerAddress().isEmpty() && !predecessors.isEmpty()) {
                ClusterId latest = predecessors.get(predecessors.size() - 1);
                boolean isGivenUp = givenUp.contains(latest)
                        || !ancestry.descent().originals().containsKey(latest);
                recovered.add(new Recovered(
                        new Request.Successor(replica.group(), replica.cluster(), predecessors), ancestry, isGivenUp));
            }
        }
        return recovered;
    }

    /** A recovery at a new address stops no predecessor unless that was given up: the original may only be down. */
    private boolean stopsPredecessor(Recovered recovered) {
        return recovered.isGivenUp() || recovered.ancestry().formerAddress().equals(resources.address());
    }

    private Set<String> hostsToContact(Recovered recovered) {
        Set<String> addresses = formerHostsOf(recovered);
        if (!stopsPredecessor(recovered)) {
            addresses.retainAll(Set.of(recovered.ancestry().formerAddress()));
        }
        return addresses;
    }

    /** Returns the addresses at which the predecessor may run, except those that this host's fleet deals with. */
    private Set<String> formerHostsOf(Recovered recovered) {
        Set<String> addresses = new TreeSet<>(recovered.ancestry().lostAddresses());
        addresses.add(recovered.ancestry().formerAddress());
        addresses.remove(resources.address());
        addresses.removeIf(this::isKnownToFleet);
        return addresses;
    }

    /** Returns whether the fleet lists an address, as that of a host or of a lost one. Its controller contacts those. */
    private boolean isKnownToFleet(String address) {
        Metadata state = metadata.get();
        return state.hosts().containsKey(address)
                || state.ledger().filter(ledger -> ledger.listsAsLost(address)).isPresent();
    }

    private CompletableFuture<?> contact(String address, List<Recovered> recovered) {
        List<Recovered> givenUp =
                recovered.stream().filter(Recovered::isGivenUp).toList();
        List<Recovered> undeclared =
                recovered.stream().filter(each -> !each.isGivenUp()).toList();
        List<Recovered> inPlace =
                undeclared.stream().filter(this::stopsPredecessor).toList();
        List<Recovered> moved =
                undeclared.stream().filter(each -> !stopsPredecessor(each)).toList();
        return send(address, givenUp, Optional.empty())
                .thenCompose(done -> send(address, inPlace, Optional.of(resources.address())))
                .thenCompose(isAccepted -> isAccepted ? completedFuture(null) : askForConflict(address, inPlace))
                .thenCompose(done -> lookForOriginal(address, moved));
    }

    /** Announces recoveries to a host. Returns false if that host does not accept them. */
    private CompletableFuture<Boolean> send(String address, List<Recovered> recovered, Optional<String> original) {
        if (recovered.isEmpty()) {
            return completedFuture(true);
        }
        return calls.callAsClient(address, new Request.Supersede(successorsOf(recovered), original));
    }

    /** Shares the alarm of a host that has found the original under this host's own address. */
    private CompletableFuture<Void> askForConflict(String address, List<Recovered> recovered) {
        return calls.probe(address).thenAccept(other -> {
            if (!other.hasFleet() && other.conflict().isPresent()) {
                raiseOnNewSide(address, recovered);
            }
        });
    }

    private CompletableFuture<Void> lookForOriginal(String address, List<Recovered> recovered) {
        if (recovered.isEmpty()) {
            return completedFuture(null);
        }
        return runsPredecessor(address, successorsOf(recovered)).thenCompose(isRunning -> {
            if (!isRunning) {
                return completedFuture(null);
            }
            raiseOnNewSide(address, recovered);
            return calls.callAsClient(address, new Request.Introduce(self.get()))
                    .thenRun(() -> {});
        });
    }

    private CompletableFuture<Boolean> runsPredecessor(String address, List<Request.Successor> successors) {
        return calls.callAsClient(address, new Request.Screen())
                .thenApply(evidence -> successors.stream()
                        .flatMap(successor -> successor.predecessors().stream())
                        .anyMatch(evidence.commitIndexes()::containsKey));
    }

    private void raiseOnNewSide(String address, List<Recovered> found) {
        // An operator may have given up the predecessors while the request was in flight.
        if (hasFleet() || recovered().stream().allMatch(Recovered::isGivenUp)) {
            return;
        }
        Set<String> oldSide = new TreeSet<>(Set.of(address));
        found.forEach(each -> oldSide.addAll(each.ancestry().lostAddresses()));
        raise(/* isNewSide= */ true, address, List.copyOf(oldSide));
    }

    private void raise(boolean isNewSide, String otherHost, List<String> otherSide) {
        hostAlarm.raise(new HostConflict(RECOVERED, isNewSide, otherHost, ClusterId.UNKNOWN, otherSide));
    }

    /** Handles {@link Request.Introduce}, which a successor's host sends when it has found its original here. */
    boolean onIntroduced(HostInfo other) {
        if (!other.hasFleet() && other.conflict().isPresent()) {
            raise(/* isNewSide= */ false, other.address(), List.of(other.address()));
        }
        return true;
    }

    /** Records that an operator has given up the predecessors of the groups that were recovered on this host. */
    boolean giveUpOld() {
        List<ClusterId> predecessors = recovered().stream()
                .filter(each -> !formerHostsOf(each).isEmpty())
                .flatMap(each -> each.successor().predecessors().stream())
                .toList();
        declarations.giveUp(predecessors, /* overruledMs= */ 0);
        announce();
        return true;
    }

    /** Returns the clusters that were recovered on this host, and whose predecessors must stop. */
    List<Request.Successor> successors() {
        return successorsOf(recovered().stream().filter(this::stopsPredecessor).toList());
    }

    private static List<Request.Successor> successorsOf(List<Recovered> recovered) {
        return recovered.stream().map(Recovered::successor).toList();
    }

    /** Handles another host's announcement. Returns false if this host does not accept it. */
    CompletableFuture<Boolean> onAnnounced(Request.Supersede announcement) {
        List<Request.Successor> news =
                announcement.successors().stream().filter(this::hasPredecessor).toList();
        String original = announcement.original().orElse(null);
        if (original == null || news.isEmpty() || hasFleet()) {
            return supersede(news);
        }
        if (hostAlarm.current().isPresent()) {
            return completedFuture(false);
        }
        // A cloned machine keeps its name, so this host may reach the original under the sender's address.
        return runsPredecessor(original, news).exceptionally(failure -> false).thenCompose(isRunning -> {
            if (!isRunning) {
                return supersede(news);
            }
            raise(/* isNewSide= */ false, original, List.of(original));
            return completedFuture(false);
        });
    }

    /** Fences this host's replicas of the predecessors. Returns false in a fleet, where the metadata group decides. */
    CompletableFuture<Boolean> supersede(List<Request.Successor> successors) {
        if (hasFleet()) {
            return completedFuture(false);
        }
        List<Request.Successor> news =
                successors.stream().filter(this::hasPredecessor).toList();
        if (!news.isEmpty()) {
            hostAlarm.end();
        }
        return Async.succeeds(Async.forAll(news, this::fencePredecessor));
    }

    private boolean hasPredecessor(Request.Successor successor) {
        ReplicaView replica = host.view(successor.group());
        return replica != null
                && successor.predecessors().contains(replica.cluster())
                && !host.standingOf(successor.group()).isFenced();
    }

    /**
     * Stops this host's replica of the old cluster, and keeps its files. Its {@link Standing} records it as an orphan:
     * a cluster that does not own its name.
     */
    private CompletableFuture<Void> fencePredecessor(Request.Successor successor) {
        ReplicaView replica = host.view(successor.group());
        if (replica == null) {
            return completedFuture(null);
        }
        Standing orphan = new Standing(
                Standing.Kind.ORPHAN,
                replica.cluster(),
                successor.cluster(),
                /* fleet= */ ClusterId.UNKNOWN,
                /* index= */ 0);
        return Async.settled(async.onLoop(host.setStanding(successor.group(), orphan)));
    }

    private boolean hasFleet() {
        return !resources.directory().fleet().id().equals(ClusterId.UNKNOWN);
    }
}
