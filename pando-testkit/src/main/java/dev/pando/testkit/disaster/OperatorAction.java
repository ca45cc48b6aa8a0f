package dev.pando.testkit.disaster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.bootstrap.HostRecovery;
import dev.pando.testkit.world.SeededRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Plans one thing that an operator might do to a host or a group, whether or not it is wise. */
final class OperatorAction {
    /** Keeps runs cheap. */
    private static final int MAX_HOSTS = 7;

    private static final int MISTAKE_PER_MILLE = 450;
    private static final int ONE_MISTAKE_PER_MILLE = 650;

    private final Tools tools;
    private final Site site;
    private final Disks disks;
    private final Procedure steps;
    private final SeededRandom random;
    private final long lastsNanos;
    private final OperatedHost host;
    private final OperatedHost other;
    private final String group;
    private final Commands commands;

    OperatorAction(Tools tools, Procedure steps, SeededRandom random, long lastsNanos) {
        this.tools = tools;
        this.site = tools.site();
        this.disks = tools.disks();
        this.steps = steps;
        this.random = random;
        this.lastsNanos = lastsNanos;
        this.host = random.oneOf(site.hosts());
        this.other = random.oneOf(site.hosts(OperatedHost::isUp));
        this.group = random.oneOf(site.groups);
        this.commands = tools.commands().via(Site.addresses(random.happens(300) ? site.hosts() : List.of(other)));
    }

    /**
     * Most runs repeat one mistake, which their seed selects. In a mix of all, earlier mistakes leave little to lose, and
     * the copies among them excuse most losses.
     */
    void plan() {
        List<Runnable> routine = List.of(
                this::runCommand,
                this::runCommand,
                this::runCommand,
                this::runCommand,
                this::decideCluster,
                this::recreate,
                this::haltStateMachine,
                this::takeCopies,
                this::addHost,
                () -> steps.then(host::start));
        List<Runnable> mistakes = List.of(
                this::recoverNeedlessly,
                this::wipe,
                this::rollBack,
                this::rollBackAllOthers,
                this::startCopy,
                this::rehearseOnCopy,
                this::reuseAddress);
        SeededRandom ofRun = site.world.newRandom("habit");
        List<Runnable> habits = ofRun.happens(ONE_MISTAKE_PER_MILLE) ? List.of(ofRun.oneOf(mistakes)) : mistakes;
        random.oneOf(random.happens(MISTAKE_PER_MILLE) ? habits : routine).run();
    }

    private void runCommand() {
        String address = host.address();
        List<Supplier<CompletableFuture<?>>> choices = List.of(
                () -> commands.ensure(site.groups, random.nextInt(1, 4)),
                () -> commands.drain(address),
                () -> commands.undrain(address),
                () -> commands.removeHost(address),
                () -> commands.resume(group, address),
                () -> commands.replace(group, address),
                () -> commands.merge(address),
                () -> commands.unfence(address),
                commands::rebalance,
                commands::rebuildFleet,
                this::restore,
                this::drainAndCancel);
        steps.command(random.oneOf(choices));
    }

    private CompletableFuture<?> restore() {
        return tools.backups()
                .of(group)
                .map(backup -> commands.restore(group, random.nextInt(1, 4), backup))
                .orElse(completedFuture(false));
    }

    private CompletableFuture<?> drainAndCancel() {
        CompletableFuture<?> unused = commands.drain(host.address());
        steps.command(() -> commands.cancel(other.fleet().stream()
                .flatMap(fleet -> fleet.operations().stream())
                .mapToLong(Fleet.Operation::id)
                .max()
                .orElse(1)));
        return completedFuture(true);
    }

    /** Adopts or deletes a cluster from a listing, which may be outdated by then. */
    private void decideCluster() {
        steps.command(() -> commands.list().thenAccept(listing -> listing.ifPresent(this::decideCluster)));
    }

    private void decideCluster(GroupListing listing) {
        if (listing.groups().isEmpty()) {
            return;
        }
        GroupListing.Group chosen = listing.groups().stream()
                .filter(GroupListing.Group::isOrphan)
                .findFirst()
                .orElse(random.oneOf(listing.groups()));
        boolean adopts = random.nextBoolean();
        chosen.cluster()
                .ifPresent(id -> steps.command(() ->
                        adopts ? commands.adopt(chosen.name(), id) : commands.delete(chosen.name(), Optional.of(id))));
    }

    private void recreate() {
        steps.command(() -> commands.delete(group, Optional.empty()));
        steps.usually(
                random.nextBoolean() ? this::restore : () -> commands.ensure(List.of(group), random.nextInt(1, 4)));
    }

    private void haltStateMachine() {
        boolean retires = random.nextBoolean();
        steps.then(() -> other.member(group).ifPresent(member -> {
            site.log(other, "submits a poison command to " + group);
            CompletableFuture<?> unused =
                    Async.start(() -> member.machine(FailingMachine.TYPE).submitAsync(0L));
        }));
        steps.then(() -> other.member(group).ifPresent(member -> {
            site.log(other, (retires ? "runs retire" : "runs skip") + " on " + group);
            if (retires) {
                CompletableFuture<?> unused = member.retireAsync(FailingMachine.TYPE.name());
            } else {
                Tools.skipHalted(member);
            }
        }));
    }

    /** Recovers a host that has been down for a while, although the others may be healthy. */
    private void recoverNeedlessly() {
        steps.then(host::stop);
        steps.waitFor(lastsNanos / 2);
        steps.then(
                random.nextBoolean()
                        ? () -> disks.recover(host, group)
                        : () -> disks.recover(host, losingAllBut(host, host)));
        steps.then(host::start);
    }

    private HostRecovery.Request losingAllBut(OperatedHost source, OperatedHost copy) {
        return new HostRecovery.Request(
                Site.addresses(site.hosts(each -> each != source && each != copy)), Set.of(), true);
    }

    private void takeCopies() {
        steps.then(() -> {
            for (OperatedHost each : site.hosts(OperatedHost::isUp)) {
                tools.images().add(disks.snapshot(each));
                tools.backups().take(each, group);
            }
        });
    }

    /** The service on a host calls {@code ensure} as soon as it starts. Only the first host may have no way to rejoin. */
    private void wipe() {
        OperatedHost wiped = random.nextBoolean() ? site.hosts().get(0) : host;
        steps.then(() -> disks.wipe(wiped));
        steps.waitFor(lastsNanos / 2);
        steps.command(() -> {
            wiped.start();
            return commands.via(wiped).ensure(site.groups, 1);
        });
    }

    private void rollBack() {
        Disks.Image image = random.oneOf(tools.images());
        steps.then(() -> disks.install(image, image.source()));
        steps.then(image.source()::start);
    }

    /** Makes the metadata older than the groups of one host, which then rejoins. */
    private void rollBackAllOthers() {
        List<Disks.Image> oldest = site.hosts(each -> each != host).stream()
                .flatMap(each -> tools.images().stream()
                        .filter(image -> image.source() == each)
                        .limit(1))
                .toList();
        steps.then(() -> {
            host.stop();
            oldest.forEach(image -> disks.install(image, image.source()));
            oldest.forEach(image -> image.source().start());
        });
        steps.usually(() -> commands.via(Site.addresses(site.hosts())).removeHost(host.address()));
        steps.waitFor(lastsNanos / 2);
        steps.then(host::start);
    }

    private void startCopy() {
        if (site.hosts().size() < MAX_HOSTS) {
            OperatedHost copy = site.addHost();
            disks.install(disks.snapshot(other), copy);
            steps.waitFor(lastsNanos / 2);
            steps.then(copy::start);
        }
    }

    /** Rehearses a recovery on a copy of a host, out of reach of the real hosts, and then connects the copy to them. */
    private void rehearseOnCopy() {
        if (site.hosts().size() >= MAX_HOSTS) {
            return;
        }
        OperatedHost copy = site.addHost();
        site.cutOff(List.of(copy));
        disks.install(disks.snapshot(other), copy);
        steps.then(() -> disks.recover(copy, losingAllBut(other, copy)));
        steps.then(copy::start);
        steps.usually(() -> commands.rebuildFleetOutOfReach(copy));
        steps.waitFor(lastsNanos);
        steps.then(() -> site.reconnect(List.of(copy)));
    }

    /** Retires a host, and gives its address to the host of an unrelated fleet. A service still lists the address. */
    private void reuseAddress() {
        steps.usually(() -> commands.drain(host.address()));
        steps.then(host::stop);
        steps.usually(() -> commands.removeHost(host.address()));
        steps.then(() -> {
            disks.wipe(host);
            host.forgetOtherHosts();
            host.start();
        });
        steps.command(() -> commands.via(host).ensure(List.of(Site.UNRELATED_GROUP), 1));
        steps.command(() -> commands.via(Site.addresses(site.hosts())).ensure(site.groups, 1));
    }

    private void addHost() {
        if (site.hosts().size() < MAX_HOSTS) {
            steps.then(() -> tools.addHost(other));
            steps.usually(commands::rebalance);
        }
    }
}
