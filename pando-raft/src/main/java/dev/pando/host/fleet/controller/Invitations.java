package dev.pando.host.fleet.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.host.fleet.metadata.Command;
import dev.pando.host.fleet.metadata.HostRecord;
import dev.pando.host.fleet.metadata.Metadata;
import dev.pando.host.fleet.protocol.HostInfo;
import dev.pando.host.fleet.protocol.Hosts;
import dev.pando.host.fleet.protocol.Request;
import dev.pando.internal.Failures;
import dev.pando.internal.loop.Async;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Brings a host that the fleet expects into it, together with any fleet that the host has entered instead. */
final class Invitations {
    private final Mandate mandate;

    /** Two fleets that were absorbed at once could share a name. */
    private boolean isMerging;

    Invitations(Mandate mandate) {
        this.mandate = mandate;
    }

    CompletableFuture<Boolean> invite(String address, HostInfo host) {
        HostInfo self = mandate.self().get();
        HostRecord expected = mandate.state().hosts().get(address);
        if (host.id() == null) {
            return completedFuture(false);
        }
        if (host.succeeds(self.fleet())) { // this fleet was given up for lost
            return mandate.hosts().call(self.address(), new Request.Enrol(host));
        }
        boolean isInvited = mandate.state()
                .ledger()
                .filter(ledger -> host.fleet().equals(ledger.invitations().get(address)))
                .isPresent();
        if (isInvited) {
            return isMerging
                    ? completedFuture(false)
                    : absorb(host, new Request.Cede(host.fleet(), self.lineage()))
                            .thenCompose(done -> mandate.hosts()
                                    .call(
                                            address,
                                            new Request.Enrol(mandate.self().get())));
        }
        if (host.lineage().isSiblingOf(self.lineage())) {
            // Neither host changes its fleet, but each stops the replicas that the other has replaced.
            return mandate.hosts().call(address, new Request.Enrol(self)).thenCompose(done -> mandate.hosts()
                    .call(self.address(), new Request.Enrol(host)));
        }
        if (expected == null) {
            return self.sharesFleetWith(host)
                    ? mandate.hosts().call(address, new Request.Enrol(self))
                    : completedFuture(false);
        }
        boolean isAwaited = expected.isAwaited() && !mandate.state().isGivenUp(address);
        if (isAwaited && !host.address().equals(address)) { // the address is an alias
            return mandate.submit(new Command.Expect(host.address(), null))
                    .thenCompose(done -> mandate.submit(new Command.RemoveHost(address)));
        }
        // An unrelated host may have taken the address of one that is down.
        boolean isExpected = isAwaited || host.id().equals(expected.id());
        if (host.hasFleet() && !host.fleet().equals(self.fleet()) && !self.succeeds(host.fleet())) {
            return isExpected && !isMerging ? absorb(host, dissolution(host)) : completedFuture(false);
        }
        return isExpected || host.hasFleet() || (host.replicas() == 0 && !expected.isDrained())
                ? mandate.hosts().call(address, new Request.Enrol(self))
                : completedFuture(false);
    }

    /** While this fleet awaits the host, it binds no new names, so those that it sends are all that the other could share. */
    private Request.Merge dissolution(HostInfo host) {
        Metadata state = mandate.state();
        Set<String> names = new TreeSet<>(state.groups().keySet());
        state.bindings().values().forEach(binding -> names.add(binding.name()));
        return new Request.Merge(host.fleet(), new Command.Dissolve(state.lineage(), names));
    }

    private CompletableFuture<Boolean> absorb(HostInfo host, Request<Metadata> dissolution) {
        isMerging = true;
        return mandate.hosts()
                .call(host.address(), dissolution)
                .thenCompose(dissolved -> mandate.submit(new Command.Absorb(dissolved)))
                .exceptionallyCompose(failure -> {
                    if (Hosts.isTransient(Failures.unchecked(failure))) {
                        return completedFuture(false);
                    }
                    mandate.log()
                            .warn(
                                    "Host {} cannot be enrolled: {}",
                                    host.address(),
                                    Failures.messageOf(Failures.unchecked(failure)));
                    return mandate.submit(new Command.RemoveHost(host.address()));
                })
                .thenCompose(done -> Async.succeeds(mandate.group().refresh()))
                .whenComplete((done, failure) -> isMerging = false);
    }
}
