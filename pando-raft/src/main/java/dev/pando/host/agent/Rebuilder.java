package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NotDoneException;
import dev.pando.core.membership.ClusterId;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.metadata.MetadataGroup;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.loop.Async;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Replaces a metadata group that has lost its quorum, and carries over what the survivors know. Runs on the fleet's loop. */
record Rebuilder(Enrolment enrolment, Hosts hosts) {
    /**
     * @param known this host's metadata, which may be empty
     * @param expected the addresses of the fleet's hosts, as the caller knows them
     */
    CompletableFuture<Boolean> rebuild(ClusterId fleet, Metadata known, List<String> expected) {
        return Census.take(hosts, expected, host -> false).thenCompose(census -> {
            if (census.found().stream()
                    .anyMatch(host ->
                            host.succeeds(fleet) && !host.details().origin().isCopy())) {
                return completedFuture(false); // another caller was first
            }
            List<HostInfo> survivors = census.found().stream()
                    .filter(host ->
                            host.fleet().equals(fleet) && !host.details().isCopy())
                    .toList();
            return requireNoQuorum(survivors)
                    .thenCompose(checked -> newest(survivors, known))
                    .thenCompose(state -> fleet.equals(enrolment.fleet())
                            ? bootstrap(fleet, state, survivors, expected)
                            : completedFuture(false));
        });
    }

    /** This host may reach a working part of the fleet that the caller did not. */
    private CompletableFuture<?> requireNoQuorum(List<HostInfo> survivors) {
        List<HostInfo> working = survivors.stream().filter(HostInfo::hasQuorum).toList();
        return Async.<HostInfo, Request.Directory>forAll(
                        working, host -> hosts.call(host.address(), new Request.Read("", 0)))
                .thenAccept(reads -> {
                    if (reads.stream().anyMatch(Request.Directory::isCurrent)) {
                        throw new NotDoneException(MetadataGroup.HAS_QUORUM);
                    }
                });
    }

    private CompletableFuture<Metadata> newest(List<HostInfo> survivors, Metadata known) {
        return survivors.stream()
                .filter(host -> host.details().metadataIndex() > known.index())
                .max(Comparator.comparingLong(host -> host.details().metadataIndex()))
                .map(host -> hosts.call(host.address(), new Request.Export(true)))
                .orElseGet(() -> completedFuture(known.excerpt(known.groups().keySet())));
    }

    private CompletableFuture<Boolean> bootstrap(
            ClusterId fleet, Metadata state, List<HostInfo> survivors, List<String> expected) {
        boolean supportsLedger =
                survivors.stream().allMatch(host -> host.details().supportsLedger());
        return enrolment.bootstrap(
                state.lineage().isDeclared(),
                Stream.concat(
                                state.hosts().values().stream().map(HostRecord::unenrolled),
                                expected.stream().map(HostRecord::expected))
                        .toList(),
                Stream.concat(state.lineage().predecessors().stream(), Stream.of(fleet))
                        .toList(),
                List.of(
                        supportsLedger
                                ? new Command.Rebuild(originOf(fleet, state, survivors), state)
                                : namesOf(state)));
    }

    private static Origin originOf(ClusterId fleet, Metadata state, List<HostInfo> survivors) {
        List<Origin.Relocation> relocations = new ArrayList<>(state.origin().relocations());
        for (HostInfo host : survivors) {
            if (host.details().hasMoved()) {
                relocations.add(new Origin.Relocation(
                        fleet, Objects.requireNonNull(host.id()), host.details().formerAddress()));
            }
        }
        return new Origin(
                survivors.stream().map(HostInfo::address).toList(),
                relocations,
                state.origin().isCopy());
    }

    /** Keeps the names with a command that older hosts can apply. */
    private static Command namesOf(Metadata state) {
        return new Command.Report(
                "",
                state.allGroups()
                        .filter(group -> !group.isOrphan())
                        .map(group -> new Command.Sighting(group, null))
                        .toList());
    }
}
