package dev.pando.client.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.protocol.CallerScope;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.ReportedConflict;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.host.fleet.survey.Surveyor;
import dev.pando.internal.loop.Async;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One attempt to bring the hosts of a census into one fleet. Runs on the client's loop.
 *
 * <p>A client may be given standalone hosts, hosts of one fleet, or hosts of several. If none has a fleet, one of them
 * is asked to form it. Otherwise the client chooses an {@linkplain #anchor anchor}, and brings the other hosts into the
 * anchor's fleet. {@link FleetClient#enrol} repeats this with a new census until nothing is left to do. The
 * {@linkplain dev.pando.client.groups package description} defines the terms.
 *
 * <p>A fleet <em>succeeds</em> one that it has absorbed or was rebuilt from. A <em>dissolved</em> fleet has frozen its
 * metadata for another to absorb. An <em>established</em> fleet has groups and has finished forming, and merges only on
 * an operator's request. A <em>fenced</em> host keeps its groups stopped, and does not enrol.
 *
 * <p>A mistyped address must not merge two fleets that are in use. A fleet therefore dissolves without a request only
 * if it has no groups or is still importing its first hosts, was neither formed from a list of peers nor rebuilt, and
 * shares no group name with the other. If the other was formed from a list of peers, it must have no groups at all.
 *
 * @param census the hosts that have responded in this attempt
 */
record Formation(Census census) {

    /**
     * Returns the fleet's hosts that responded, once all are enrolled. Until then, it takes the next step and fails with
     * {@link NoLeaderException}. It throws if no step is possible.
     *
     * @param excusesDead whether a fleet may form although hosts do not respond
     * @param isOverdue whether to go on without hosts that have entered the fleet, but are not enrolled
     */
    CompletableFuture<List<HostInfo>> advance(boolean excusesDead, boolean isOverdue) {
        census.requireCompatible();
        List<HostInfo> found = census.found();
        requireOneSide(found);
        HostInfo anchor = anchor(census).filter(HostInfo::hasFleet).orElse(null);
        if (anchor == null) {
            return bootstrap(excusesDead).thenCompose(done -> pending("The hosts are forming a fleet."));
        }
        List<HostInfo> members = found.stream()
                .filter(host -> host.fleet().equals(anchor.fleet()))
                .sorted(Comparator.comparing(host -> !host.hasQuorum()))
                .toList();
        List<HostInfo> waiting = found.stream()
                .filter(host -> mustWaitFor(host, members, isOverdue))
                .toList();
        if (anchor.details().fence().isPresent()) {
            throw new NotDoneException(anchor.problem());
        }
        if (waiting.isEmpty()) {
            return completedFuture(members);
        }
        return Async.forAll(waiting, host -> bringIn(host, anchor))
                .thenCompose(done -> pending(whyWaiting(waiting.get(0), anchor)));
    }

    private static void requireOneSide(List<HostInfo> found) {
        for (HostInfo host : found) {
            if (host.hasFleet() && found.stream().anyMatch(host::opposes)) {
                ReportedConflict alarm = ReportedConflict.of(host.conflict()).orElseThrow();
                throw new NotDoneException(alarm.explain(host.address())
                        + " Until then, connect only to the hosts of one side. Nothing has changed.");
            }
        }
    }

    private static boolean mustWaitFor(HostInfo host, List<HostInfo> members, boolean isOverdue) {
        boolean isDone = members.contains(host) && (host.isEnrolled() || isOverdue);
        boolean isFenced = host.details().fence().isPresent();
        // A full host may lack the disk space to enrol, so a wait for it might never end. If it has no replicas, the
        // fleet can go on without it: it has no groups to report, and would receive no new replica.
        boolean isFullWithoutReplicas = host.replicas() <= 0 && host.condition().equals(HostConditions.FULL);
        return !isDone && !isFenced && !isFullWithoutReplicas;
    }

    private static String whyWaiting(HostInfo host, HostInfo anchor) {
        if (!anchor.hasQuorum()) {
            return MetadataGroup.NO_QUORUM;
        }
        return ("Host " + host.address() + " is not enrolled in the fleet yet. " + host.problem()).strip();
    }

    private CompletableFuture<Boolean> bringIn(HostInfo host, HostInfo anchor) {
        boolean hasOtherFleet = host.hasFleet() && !host.fleet().equals(anchor.fleet());
        if (hasOtherFleet && !anchor.succeeds(host.fleet())) {
            return merge(host, anchor);
        }
        return enrol(host, anchor);
    }

    /** Returns the host that represents the fleet that all hosts should be in; empty if all are standalone. */
    static Optional<HostInfo> anchor(Census census) {
        List<HostInfo> found = census.found();
        Comparator<HostInfo> bestFirst = prefer(HostInfo::hasFleet)
                .thenComparing(prefer(host -> host.details().fence().isEmpty()))
                .thenComparing(prefer(host -> !isFleetReplaced(host, found)))
                .thenComparing(prefer(host -> host.lineage().isDeclared())) // formed from a list of peers
                .thenComparing(preferFleetWith(found, host -> host.details().isEstablished()))
                .thenComparing(prefer(HostInfo::hasQuorum))
                .thenComparing(preferFleetWith(found, host -> host.replicas() > 0))
                .thenComparingLong(host -> host.fleet().high()) // all clients break a tie in the same way
                .thenComparing(
                        prefer(host -> host.isEnrolled() && host.condition().equals(HostConditions.OK)));
        return found.stream().filter(Formation::hasOrSeeksFleet).min(bestFirst);
    }

    /** Sorts the hosts that pass a test first. */
    private static Comparator<HostInfo> prefer(Predicate<HostInfo> test) {
        return Comparator.comparing(host -> !test.test(host));
    }

    /** Sorts a host first if any host of its fleet passes a test. */
    private static Comparator<HostInfo> preferFleetWith(List<HostInfo> found, Predicate<HostInfo> test) {
        return prefer(host -> found.stream()
                .filter(other -> other.fleet().equals(host.fleet()))
                .anyMatch(test));
    }

    private static boolean isFleetReplaced(HostInfo host, List<HostInfo> found) {
        return host.lineage().isDissolved() || found.stream().anyMatch(other -> other.succeeds(host.fleet()));
    }

    /** A host that was started to form or join a fleet reports a problem until it is enrolled. */
    private static boolean hasOrSeeksFleet(HostInfo host) {
        return host.hasFleet() || !host.problem().isEmpty();
    }

    /** Asks a host to enter the anchor's fleet. A caller without that right just waits if the host enters by itself. */
    private CompletableFuture<Boolean> enrol(HostInfo host, HostInfo anchor) {
        if (hasOrSeeksFleet(host) && host.details().scope() != CallerScope.ADMINISTERS_FLEET) {
            return completedFuture(false);
        }
        return census.call(host, new Request.Enrol(anchor));
    }

    private CompletableFuture<Boolean> bootstrap(boolean excusesDead) {
        census.requireNoDenial();
        for (HostInfo host : census.found()) {
            if (!host.problem().isEmpty()) {
                return pending(host.address() + ": " + host.problem());
            }
        }
        if (!excusesDead && !census.failures().isEmpty()) {
            throw new NoLeaderException(String.join(" ", census.failures().values())
                    + " A fleet forms only with all its hosts. Start each, or correct the addresses."
                    + " If one is permanently lost, drain or remove it.");
        }
        return census.bootstrap(ClusterId.UNKNOWN);
    }

    /** Tells the anchor's fleet to expect a host of another fleet, after which the controllers merge the two. */
    private CompletableFuture<Boolean> merge(HostInfo host, HostInfo anchor) {
        if (host.lineage().isDissolved()) {
            return completedFuture(true); // the merge has begun
        }
        return Async.forAll(List.of(host, anchor), source -> Surveyor.directory(census, source))
                .thenCompose(directories -> {
                    List<GroupRecord> hostGroups = directories.get(0).groups();
                    List<GroupRecord> anchorGroups = directories.get(1).groups();
                    checkMayMerge(host, hostGroups, anchor, anchorGroups);
                    return census.call(anchor, new Request.Commit(new Command.Expect(host.address(), host.id())));
                });
    }

    /** Anticipates the controllers' checks, so that the caller learns the reason if they will not merge the fleets. */
    private static void checkMayMerge(
            HostInfo host, List<GroupRecord> hostGroups, HostInfo anchor, List<GroupRecord> anchorGroups) {
        Set<ClusterId> absorbed =
                anchorGroups.stream().map(GroupRecord::cluster).collect(Collectors.toSet());
        Set<String> incomingNames = hostGroups.stream()
                .filter(group -> !absorbed.contains(group.cluster()))
                .map(GroupRecord::name)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> takenNames = anchorGroups.stream().map(GroupRecord::name).collect(Collectors.toSet());
        host.lineage().checkMayMerge(incomingNames, anchor.lineage(), takenNames);
        if (host.details().isEstablished()) {
            throw host.lineage().notMerged(anchor.lineage(), Lineage.ESTABLISHED);
        }
        host.lineage().checkIsNotRebuilt(anchor.lineage());
    }

    /** Returns the failure that makes the caller take a new census and try again. */
    private static <T> CompletableFuture<T> pending(String why) {
        return failedFuture(new NoLeaderException(why));
    }
}
