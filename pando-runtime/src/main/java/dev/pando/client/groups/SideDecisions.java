package dev.pando.client.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.NotDoneException;
import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.Ledger;
import dev.pando.host.fleet.metadata.Origin;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.loop.Async;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The operator's decisions about data that exists on two sides, after a move or a recovery: giving up the old side, and
 * dismissing the alarm. The client's addresses select the side. Any thread may call the public methods; the work runs
 * on the client's loop.
 */
public final class SideDecisions {
    private final FleetClient client;

    SideDecisions(FleetClient client) {
        this.client = client;
    }

    /** Implements {@link dev.pando.Groups#giveUpOldHosts}. */
    public CompletableFuture<List<String>> giveUpOld() {
        return client.hosts.run(() -> client.census(List.of(), /* all= */ true).thenCompose(this::giveUpOld));
    }

    private CompletableFuture<List<String>> giveUpOld(Census census) {
        census.requireNoDenial();
        List<HostInfo> given = givenHosts(census);
        requireOneSide(given);
        given.forEach(SideDecisions::requireNotReplaced);
        List<HostInfo> side = sideOf(census, given);
        return confirmRebuild(census, given.get(0))
                .thenCompose(done -> declare(census, side))
                .thenApply(done -> side.stream().map(HostInfo::address).toList());
    }

    /** Makes each host record that the other copies of its data are given up. */
    static CompletableFuture<List<Boolean>> declare(Census census, List<HostInfo> hosts) {
        return Async.forAll(hosts, host -> census.call(host, new Request.GiveUpOld(Objects.requireNonNull(host.id()))));
    }

    /** Records in a rebuilt fleet's metadata that the old fleet is given up. */
    static CompletableFuture<Boolean> confirmRebuild(Census census, HostInfo host) {
        boolean isUndeclared = host.provenance().isUndeclaredRebuild()
                || !host.details().origin().relocations().isEmpty();
        if (!isUndeclared) {
            return completedFuture(true);
        }
        return census.call(host, new Request.Read(/* after= */ "", /* limit= */ 0))
                .thenCompose(directory -> {
                    List<Origin.Relocation> survivors = directory
                            .ledger()
                            .map(Ledger::origin)
                            .orElse(Origin.NONE)
                            .relocations();
                    if (survivors.isEmpty()) {
                        return completedFuture(true);
                    }
                    Origin.Relocation last = survivors.get(survivors.size() - 1);
                    return census.call(
                            host, new Request.Commit(new Command.Invite(last.formerAddress(), last.fleet())));
                });
    }

    /** Implements {@link dev.pando.Groups#dismissAlarm}. */
    public CompletableFuture<Boolean> dismissAlarm() {
        return client.hosts.run(() -> client.census(List.of(), /* all= */ true).thenCompose(census -> {
            census.requireNoDenial();
            List<HostInfo> alarmed = census.found().stream()
                    .filter(host -> host.conflict().isPresent())
                    .toList();
            return Async.forAll(alarmed, host -> census.call(host, new Request.DismissAlarm()))
                    .thenApply(dismissed -> dismissed.contains(true));
        }));
    }

    private List<HostInfo> givenHosts(Census census) {
        List<String> addresses = client.given.stream().map(census::resolve).toList();
        List<HostInfo> given = census.found().stream()
                .filter(host -> addresses.contains(host.address()))
                .toList();
        if (given.isEmpty()) {
            throw new NotDoneException(
                    "None of the hosts " + String.join(", ", client.given) + " responds. Nothing has changed.");
        }
        return given;
    }

    /** Returns the given hosts, and those that work in one fleet with them. */
    private static List<HostInfo> sideOf(Census census, List<HostInfo> given) {
        return census.found().stream()
                .filter(host -> given.contains(host) || given.stream().anyMatch(each -> workTogether(each, host)))
                .toList();
    }

    /** A host that has just moved still lists the old hosts, and so does a fenced one. */
    private static boolean workTogether(HostInfo given, HostInfo other) {
        return given.hasFleet()
                && given.fleet().equals(other.fleet())
                && other.details().fence().isEmpty()
                && !given.details().hasMoved()
                && !given.details().isCopy()
                && given.neighbours().contains(other.address())
                && other.neighbours().contains(given.address());
    }

    private static void requireOneSide(List<HostInfo> given) {
        for (HostInfo one : given) {
            for (HostInfo other : given) {
                boolean areTwins = Objects.equals(one.id(), other.id()) && !one.equals(other);
                if (areTwins || !one.fleet().equals(other.fleet()) || one.opposes(other)) {
                    throw new NotDoneException("Hosts " + one.address() + " and " + other.address()
                            + " are on different sides. Nothing has changed. Give only addresses of the side that"
                            + " continues.");
                }
            }
        }
    }

    private static void requireNotReplaced(HostInfo host) {
        String reason = host.whyReplaced().orElse(null);
        if (reason != null) {
            throw new NotDoneException(
                    "Host " + host.address() + " is on the old side. Nothing has changed. " + reason);
        }
    }
}
