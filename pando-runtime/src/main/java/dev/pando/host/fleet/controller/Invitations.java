package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Ledger;
import dev.pando.host.fleet.metadata.Lineage;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Decides what to do with a host that {@link HostMonitor} has found at an address that the fleet knows. Usually the
 * host is asked to <em>enrol</em>: to enter this fleet and report its replicas. If the host has entered another fleet
 * meanwhile, this fleet may <em>absorb</em> that whole fleet. An unrelated host is left alone.
 *
 * <p>Runs on the fleet's event loop. {@link Lineage} explains how fleets can be related.
 */
final class Invitations {
    private final Mandate mandate;

    /** Allows one merge at a time. Two fleets that were absorbed at once could bring the same group name. */
    private boolean isMerging;

    Invitations(Mandate mandate) {
        this.mandate = mandate;
    }

    /** Handles the host that has responded at an address. The future completes when this attempt has ended. */
    CompletableFuture<Boolean> invite(String address, HostInfo host) {
        HostInfo self = mandate.self().get();
        boolean isTooOldForFleets = host.id() == null;
        if (isTooOldForFleets) {
            return leaveAlone();
        }
        if (host.succeeds(self.fleet())) {
            // The other fleet has replaced this one, so it is the controller's own host that must change fleets.
            return enrol(self.address(), host);
        }
        if (self.isRebuildOf(host.fleet()) && host.opposes(self)) {
            // The old fleet has the alarm, and may be unable to reach this one.
            return mandate.hosts()
                    .call(self.address(), new Request.Introduce(host))
                    .thenCompose(done -> enrol(address, self));
        }
        if (isMergeRequested(address, host)) {
            return mergeOnRequest(address, host, self);
        }
        if (host.lineage().isSiblingOf(self.lineage())) {
            // Both fleets were rebuilt from the same one. These requests change neither host's fleet, but each host
            // stops the replicas that the other fleet has replaced.
            return enrol(address, self).thenCompose(done -> enrol(self.address(), host));
        }
        HostRecord recorded = mandate.state().hosts().get(address);
        if (recorded != null) {
            return inviteAtListedAddress(recorded, host, self);
        }
        if (self.sharesFleetWith(host)) {
            return enrol(address, self); // a removed host has returned
        }
        return leaveAlone();
    }

    /**
     * Handles a host at an address that the metadata lists. An <em>awaited</em> host has yet to report its replicas.
     * One that is <em>given up</em> was missing when the fleet was rebuilt, so its address alone no longer identifies
     * it.
     */
    private CompletableFuture<Boolean> inviteAtListedAddress(HostRecord recorded, HostInfo host, HostInfo self) {
        String address = recorded.address();
        boolean isAwaited = recorded.isAwaited() && !mandate.state().isGivenUp(address);
        if (isAwaited && !host.address().equals(address)) {
            return replaceAlias(address, host.address());
        }
        // An unrelated host may have taken the address of one that is down.
        boolean isExpected = isAwaited || Objects.equals(host.id(), recorded.id());
        boolean isInOtherFleet = host.hasFleet() && !host.fleet().equals(self.fleet()) && !self.succeeds(host.fleet());
        if (isInOtherFleet) {
            if (!isExpected || isMerging) {
                return leaveAlone();
            }
            return absorb(host, dissolution(host));
        }
        boolean isEmptyReplacement = host.replicas() == 0;
        if (isExpected || host.hasFleet() || isEmptyReplacement) {
            return enrol(address, self);
        }
        return leaveAlone();
    }

    private static CompletableFuture<Boolean> leaveAlone() {
        return completedFuture(false);
    }

    /** Asks the host at an address to enter the fleet of another host. */
    private CompletableFuture<Boolean> enrol(String address, HostInfo fleetMember) {
        return mandate.hosts().call(address, new Request.Enrol(fleetMember));
    }

    /** Makes the fleet await a host under the address that the host advertises. */
    private CompletableFuture<Boolean> replaceAlias(String alias, String advertised) {
        return mandate.submit(new Command.Expect(advertised, null))
                .thenCompose(done -> mandate.submit(new Command.RemoveHost(alias)));
    }

    private boolean isMergeRequested(String address, HostInfo host) {
        Ledger ledger = mandate.state().ledger().orElse(null);
        return ledger != null && host.fleet().equals(ledger.invitations().get(address));
    }

    private CompletableFuture<Boolean> mergeOnRequest(String address, HostInfo host, HostInfo self) {
        if (isMerging) {
            return leaveAlone();
        }
        // The merge changes this fleet's lineage, so the enrolment needs a fresh description of this host.
        return absorb(host, new Request.Cede(host.fleet(), self.lineage()))
                .thenCompose(done -> enrol(address, mandate.self().get()));
    }

    /**
     * Returns the request that dissolves the host's fleet, unless that fleet shares a group name with this one. This
     * fleet creates no group while it awaits the host, so the list of names stays complete.
     *
     * <p>To <em>dissolve</em> a fleet is to freeze its metadata, so that this fleet can take over its records.
     */
    private Request.Merge dissolution(HostInfo host) {
        Metadata state = mandate.state();
        Set<String> names = new TreeSet<>(state.groups().keySet());
        state.bindings().values().forEach(binding -> names.add(binding.name()));
        return new Request.Merge(host.fleet(), new Command.Dissolve(state.lineage(), names));
    }

    /** Dissolves the host's fleet, and commits that fleet's final metadata in this one. */
    private CompletableFuture<Boolean> absorb(HostInfo host, Request<Metadata> dissolution) {
        isMerging = true;
        return mandate.hosts()
                .call(host.address(), dissolution)
                .thenCompose(dissolved -> mandate.submit(new Command.Absorb(dissolved)))
                .exceptionallyCompose(failure -> onMergeFailed(host, Failures.unchecked(failure)))
                .thenCompose(done -> Async.succeeds(mandate.group().refresh()))
                .whenComplete((done, failure) -> isMerging = false);
    }

    /** The next poll retries after a transient failure. After any other, the fleet stops waiting for the host. */
    private CompletableFuture<Boolean> onMergeFailed(HostInfo host, RuntimeException failure) {
        if (Hosts.isTransient(failure)) {
            return leaveAlone();
        }
        mandate.log().warn("Host {} cannot be enrolled: {}", host.address(), Failures.messageOf(failure));
        return mandate.submit(new Command.RemoveHost(host.address()));
    }
}
