package dev.pando.client.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.pando.NoLeaderException;
import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.GroupRecord;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.protocol.CallerScope;
import dev.pando.host.fleet.protocol.HostInfo;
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
import java.util.stream.Collectors;

/** One attempt to bring the hosts of a census into one fleet. Runs on the client's loop. */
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
        HostInfo anchor = anchor(census).filter(HostInfo::hasFleet).orElse(null);
        if (anchor == null) {
            return bootstrap(excusesDead).thenCompose(done -> pending("The hosts are forming a fleet."));
        }
        List<HostInfo> members = found.stream()
                .filter(host -> host.fleet().equals(anchor.fleet()))
                .sorted(Comparator.comparing(host -> !host.hasQuorum()))
                .toList();
        List<HostInfo> waiting = found.stream()
                .filter(host -> !(members.contains(host) && (host.isEnrolled() || isOverdue))
                        && host.details().fence().isEmpty()
                        && (host.replicas() > 0 || !host.condition().equals("full")))
                .toList();
        if (anchor.details().fence().isPresent()) {
            throw new NotDoneException(anchor.problem());
        }
        if (waiting.isEmpty()) {
            return completedFuture(members);
        }
        HostInfo first = waiting.get(0);
        return Async.forAll(
                        waiting,
                        host -> !host.hasFleet() || members.contains(host) || anchor.succeeds(host.fleet())
                                ? enrol(host, anchor)
                                : merge(host, anchor))
                .thenCompose(done -> pending(
                        anchor.hasQuorum()
                                ? ("Host " + first.address() + " is not enrolled in the fleet yet. " + first.problem())
                                        .strip()
                                : MetadataGroup.NO_QUORUM));
    }

    /** Returns the host that best speaks for the fleet that all should be in; empty if all are standalone. */
    static Optional<HostInfo> anchor(Census census) {
        List<HostInfo> found = census.found();
        return found.stream()
                .filter(host -> host.hasFleet() || !host.problem().isEmpty())
                .min(Comparator.<HostInfo, Boolean>comparing(host -> !host.hasFleet())
                        .thenComparing(host -> host.details().fence().isPresent())
                        .thenComparing(host -> host.lineage().isDissolved()
                                || found.stream().anyMatch(other -> other.succeeds(host.fleet())))
                        .thenComparing(host -> !host.lineage().isDeclared())
                        .thenComparing(host -> found.stream()
                                .noneMatch(other -> other.fleet().equals(host.fleet())
                                        && other.details().isEstablished()))
                        .thenComparing(host -> !host.hasQuorum())
                        .thenComparing(host -> found.stream()
                                .noneMatch(other -> other.fleet().equals(host.fleet()) && other.replicas() > 0))
                        .thenComparingLong(host -> host.fleet().high())
                        .thenComparing(
                                host -> !host.isEnrolled() || !host.condition().equals("ok")));
    }

    /** A caller that may not enrol hosts waits for one that is entering the fleet by itself. */
    private CompletableFuture<Boolean> enrol(HostInfo host, HostInfo anchor) {
        boolean isEntering = host.hasFleet() || !host.problem().isEmpty();
        if (isEntering && host.details().scope() != CallerScope.ADMINISTERS_FLEET) {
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

    /** The controllers merge the fleets. The check here gives the caller their reason if they will not. */
    private CompletableFuture<Boolean> merge(HostInfo host, HostInfo anchor) {
        return host.lineage().isDissolved()
                ? completedFuture(true)
                : Async.forAll(List.of(host, anchor), each -> Surveyor.directory(census, each))
                        .thenCompose(both -> {
                            Set<ClusterId> absorbed = both.get(1).groups().stream()
                                    .map(GroupRecord::cluster)
                                    .collect(Collectors.toSet());
                            host.lineage()
                                    .checkMayMerge(
                                            both.get(0).groups().stream()
                                                    .filter(group -> !absorbed.contains(group.cluster()))
                                                    .map(GroupRecord::name)
                                                    .collect(Collectors.toCollection(TreeSet::new)),
                                            anchor.lineage(),
                                            both.get(1).groups().stream()
                                                    .map(GroupRecord::name)
                                                    .collect(Collectors.toSet()));
                            if (host.details().isEstablished()) {
                                throw host.lineage().notMerged(anchor.lineage(), Lineage.ESTABLISHED);
                            }
                            return census.call(
                                    anchor, new Request.Commit(new Command.Expect(host.address(), host.id())));
                        });
    }

    private static <T> CompletableFuture<T> pending(String why) {
        return failedFuture(new NoLeaderException(why));
    }
}
