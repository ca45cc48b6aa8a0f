package dev.pando.host.agent;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.JoinException;
import dev.pando.NotDoneException;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.survey.Census;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.env.PolicyRequirement;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a host whose options omit the access policy out of a fleet whose hosts all enforce one. A host that does not
 * respond does not count. Runs on the fleet's loop, as part of {@link Enrolment}.
 *
 * <p>A rejected host stops if it was started to enter that fleet. A host that already serves on its own, or in another
 * fleet, only declines: an invitation must not stop its groups.
 */
record FleetPolicyCheck(FleetHost host, FleetHost.Resources resources, Hosts hosts, Async async, Enrolment enrolment) {
    private static final long TIMEOUT_NANOS = 3_000_000_000L;

    private boolean isNeeded() {
        return PolicyRequirement.isOmitted(host.accessStatus(), resources.options());
    }

    /** Checks the hosts that the options name, and waits only briefly for each. */
    CompletableFuture<Void> checkAtStart() {
        if (!isNeeded() || enrolment.hasFleet()) {
            return completedFuture(null);
        }
        return Census.take(hosts.within(async, TIMEOUT_NANOS), enrolment.seeds(), other -> !other.hasFleet())
                .thenCompose(this::checkSeeds);
    }

    /** Fails if this host may neither enter the fleet of the hosts that it has found, nor form one with them. */
    CompletableFuture<Void> checkSeeds(Census census) {
        List<HostInfo> others = othersIn(census);
        List<HostInfo> inFleets = others.stream().filter(HostInfo::hasFleet).toList();
        if (inFleets.isEmpty()) {
            return decide(others);
        }
        return Async.inOrder(inFleets, this::checkFleetOf);
    }

    /** Fails if following another host would take this one into a fleet that it may not enter. */
    CompletableFuture<Void> checkMeeting(HostInfo other) {
        boolean wouldEnter = other.hasFleet() && (!enrolment.hasFleet() || other.succeeds(enrolment.fleet()));
        return wouldEnter ? checkFleetOf(other) : completedFuture(null);
    }

    private CompletableFuture<Void> checkFleetOf(HostInfo other) {
        if (!isNeeded() || !enforces(other)) {
            return completedFuture(null);
        }
        return Census.take(hosts.within(async, TIMEOUT_NANOS), List.of(other.address()), other::sharesFleetWith)
                .thenCompose(census -> {
                    List<HostInfo> fleet = othersIn(census).stream()
                            .filter(each -> each.fleet().equals(other.fleet()))
                            .toList();
                    return decide(fleet.isEmpty() ? List.of(other) : fleet);
                });
    }

    private List<HostInfo> othersIn(Census census) {
        return census.found().stream()
                .filter(other -> !other.address().equals(resources.address()))
                .toList();
    }

    private static boolean enforces(HostInfo other) {
        return PolicyRequirement.enforces(other.details().access());
    }

    /** A rebuild gives the same hosts a new fleet id. Declining would protect nothing, and block the recovery. */
    private boolean sharesFleetWithAll(List<HostInfo> others) {
        return enrolment.hasFleet() && others.stream().map(HostInfo::address).allMatch(enrolment.contacts()::contains);
    }

    private CompletableFuture<Void> decide(List<HostInfo> others) {
        boolean doAllEnforce = !others.isEmpty() && others.stream().allMatch(FleetPolicyCheck::enforces);
        if (!isNeeded() || !doAllEnforce || sharesFleetWithAll(others)) {
            return completedFuture(null);
        }
        String message = "Host " + resources.address() + " has no access policy, but "
                + others.get(0).address() + " and all other hosts of its fleet that respond enforce one. "
                + PolicyRequirement.REMEDY;
        boolean servesAlready = enrolment.hasFleet()
                || (enrolment.isStandalone() && !host.views().isEmpty());
        RuntimeException rejection = servesAlready ? new NotDoneException(message) : new JoinException(message);
        if (servesAlready) {
            enrolment.report(rejection);
        } else {
            host.fail(rejection);
        }
        return CompletableFuture.failedFuture(rejection);
    }
}
