package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.host.fleet.survey.MetadataSplit;
import dev.pando.internal.loop.Async;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Rebuilds a fleet whose metadata group has permanently lost its quorum, or has {@linkplain MetadataSplit split}.
 * {@link FleetServer} calls it for an operator, on the fleet's loop.
 *
 * <p>The <em>survivors</em> are the fleet's hosts that still respond. This host fetches the newest metadata among them,
 * and bootstraps a new fleet that inherits it. The other hosts enter that fleet when they meet this host.
 *
 * <p>A <em>copy</em> is a host that runs on a copy of another host's data directory. A known copy is no survivor, and a
 * fleet that is known to stem from one does not count as a rebuild.
 *
 * @param enrolment starts the new fleet on this host
 * @param hosts sends requests to the other hosts
 * @param hasOwnQuorum whether this host has just read the metadata linearizably
 */
record Rebuilder(Enrolment enrolment, Hosts hosts, boolean hasOwnQuorum) {
    /**
     * Rebuilds a fleet. Returns false if another caller was first.
     *
     * @param own this host's metadata, which may be empty
     * @param expected the addresses of the fleet's hosts, as the caller knows them
     */
    CompletableFuture<Boolean> rebuild(ClusterId fleet, Metadata own, List<String> expected) {
        return Census.take(hosts, expected, host -> false)
                .thenCompose(census -> rebuildFrom(census, fleet, own, expected));
    }

    private CompletableFuture<Boolean> rebuildFrom(
            Census census, ClusterId fleet, Metadata own, List<String> expected) {
        boolean isAlreadyRebuilt = census.found().stream()
                .anyMatch(
                        host -> host.succeeds(fleet) && !host.details().origin().isCopy());
        if (isAlreadyRebuilt) {
            return completedFuture(false);
        }
        List<HostInfo> survivors = census.found().stream()
                .filter(host -> host.fleet().equals(fleet) && !host.details().isCopy())
                .toList();
        return hasQuorum(survivors)
                .thenCompose(hasQuorum -> hasQuorum ? MetadataSplit.require(census, fleet) : completedFuture(true))
                .thenCompose(checked -> newestMetadata(survivors, own))
                .thenCompose(state -> bootstrap(fleet, state, survivors, expected));
    }

    /** Repeats the caller's check, because this host may reach a working part of the fleet that the caller did not. */
    private CompletableFuture<Boolean> hasQuorum(List<HostInfo> survivors) {
        if (hasOwnQuorum) {
            return completedFuture(true);
        }
        List<HostInfo> working = survivors.stream().filter(HostInfo::hasQuorum).toList();
        Request.Read quorumCheck = new Request.Read(/* after= */ "", /* limit= */ 0);
        return Async.<HostInfo, Request.Directory>forAll(working, host -> hosts.call(host.address(), quorumCheck))
                .thenApply(reads -> reads.stream().anyMatch(Request.Directory::isCurrent));
    }

    private CompletableFuture<Metadata> newestMetadata(List<HostInfo> survivors, Metadata own) {
        Optional<HostInfo> newest = survivors.stream()
                .filter(host -> host.details().metadataIndex() > own.index())
                .max(Comparator.comparingLong(host -> host.details().metadataIndex()));
        if (newest.isEmpty()) {
            return completedFuture(own.excerpt(own.groups().keySet()));
        }
        return hosts.call(newest.get().address(), new Request.Export(/* hasAllNames= */ true));
    }

    private CompletableFuture<Boolean> bootstrap(
            ClusterId fleet, Metadata state, List<HostInfo> survivors, List<String> expected) {
        if (!fleet.equals(enrolment.fleet())) {
            return completedFuture(false); // this host has entered another fleet meanwhile
        }
        List<HostRecord> allHosts = Stream.concat(
                        state.hosts().values().stream().map(HostRecord::unenrolled),
                        expected.stream().map(HostRecord::expected))
                .toList();
        List<ClusterId> predecessors = Stream.concat(state.lineage().predecessors().stream(), Stream.of(fleet))
                .toList();
        Command inheritance = new Command.Rebuild(originOf(fleet, state, survivors), state);
        return enrolment.bootstrap(state.lineage().isDeclared(), allHosts, predecessors, List.of(inheritance));
    }

    /** Records the survivors, which may be copies unless an operator has given up the old fleet. */
    private static Origin originOf(ClusterId fleet, Metadata state, List<HostInfo> survivors) {
        List<String> addresses = survivors.stream().map(HostInfo::address).toList();
        if (survivors.stream().anyMatch(host -> host.provenance().givesUpFleet())) {
            return new Origin(addresses, List.of(), /* isCopy= */ false);
        }
        List<Origin.Relocation> relocations = new ArrayList<>(state.origin().moved());
        for (HostInfo host : survivors) {
            String formerAddress = host.details().hasMoved() ? host.details().formerAddress() : host.address();
            relocations.add(new Origin.Relocation(fleet, Objects.requireNonNull(host.id()), formerAddress));
        }
        return new Origin(addresses, relocations, state.origin().isCopy());
    }
}
