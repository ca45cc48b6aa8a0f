package dev.pando.campaigns.disaster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Fleet;
import dev.pando.GroupListing;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.local.LocalMember;
import dev.pando.runtime.offline.HostRecovery;
import dev.pando.testkit.world.SeededRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Plans one random action of the simulated operator: either routine work, or a mistake such as wiping a disk or
 * starting a copy of a host. The constructor chooses the targets. {@link #plan} chooses the action and adds its steps
 * to a {@link Procedure}, which {@link FleetSimulation} then runs.
 */
final class OperatorAction {
    /** Keeps runs cheap. */
    private static final int MAX_HOSTS = 7;

    private static final int MISTAKE_PER_MILLE = 450;
    private static final int ONE_MISTAKE_PER_MILLE = 650;
    private static final int VIA_ALL_HOSTS_PER_MILLE = 300;
    private static final int MAX_REPLICAS = 3;
    private static final long FIRST_OPERATION_ID = 1;

    private final Tools tools;
    private final FleetSite site;
    private final Disks disks;
    private final Procedure steps;
    private final SeededRandom random;

    /** Scales the waits between the steps of a mistake. */
    private final long lastsNanos;

    /** The target of the action. It may be down. */
    private final OperatedHost host;

    /** A host that was up at the time of planning. It may be the target too. */
    private final OperatedHost runningHost;

    private final String group;
    private final FleetCommands commands;

    OperatorAction(Tools tools, Procedure steps, SeededRandom random, long lastsNanos) {
        this.tools = tools;
        this.site = tools.site();
        this.disks = tools.disks();
        this.steps = steps;
        this.random = random;
        this.lastsNanos = lastsNanos;
        this.host = random.oneOf(site.hosts());
        this.runningHost = random.oneOf(site.hosts(OperatedHost::isUp));
        this.group = random.oneOf(site.groups);
        boolean isViaAllHosts = random.happens(VIA_ALL_HOSTS_PER_MILLE);
        List<OperatedHost> via = isViaAllHosts ? site.hosts() : List.of(runningHost);
        this.commands = tools.commands().via(FleetSite.addresses(via));
    }

    /** Chooses the action, and adds its steps to the procedure. */
    void plan() {
        List<Runnable> mistakes = mistakesOfThisRun();
        boolean isMistake = random.happens(MISTAKE_PER_MILLE);
        List<Runnable> planners = isMistake ? mistakes : routineActions();
        Runnable planner = random.oneOf(planners);
        planner.run();
    }

    /** Returns the routine actions. One that is listed more often is more likely. */
    private List<Runnable> routineActions() {
        return List.of(
                this::runCommand,
                this::runCommand,
                this::runCommand,
                this::runCommand,
                this::adoptOrDelete,
                this::recreate,
                this::haltStateMachine,
                this::takeCopies,
                this::addHost,
                () -> steps.then(host::start));
    }

    /**
     * Returns the mistakes to choose from. Most runs repeat a single kind. If a run mixes all kinds, its earlier
     * mistakes leave little data to lose, and its disk copies make the checks accept most losses.
     */
    private List<Runnable> mistakesOfThisRun() {
        List<Runnable> mistakes = List.of(
                this::recoverNeedlessly,
                this::wipe,
                this::rollBack,
                this::rollBackAllOthers,
                this::startCopy,
                this::rehearseOnCopy,
                this::reuseAddress);
        // This source depends only on the run's seed, so every action of the run makes the same choice.
        SeededRandom perRun = site.world.newRandom("habit");
        boolean repeatsOneMistake = perRun.happens(ONE_MISTAKE_PER_MILLE);
        if (!repeatsOneMistake) {
            return mistakes;
        }
        Runnable mistake = perRun.oneOf(mistakes);
        return List.of(mistake);
    }

    private void runCommand() {
        String address = host.address();
        List<Supplier<CompletableFuture<?>>> choices = List.of(
                () -> ensure(site.groups),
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
        Supplier<CompletableFuture<?>> command = random.oneOf(choices);
        steps.command(command);
    }

    private CompletableFuture<?> ensure(List<String> groups) {
        int replicas = random.nextInt(1, MAX_REPLICAS + 1);
        return commands.ensure(groups, replicas);
    }

    private CompletableFuture<?> restore() {
        Optional<byte[]> backup = tools.backups().of(group);
        if (backup.isEmpty()) {
            return completedFuture(false);
        }
        int replicas = random.nextInt(1, MAX_REPLICAS + 1);
        return commands.restore(group, replicas, backup.get());
    }

    /** Starts a drain without waiting for it, and adds a step that cancels the latest operation. */
    private CompletableFuture<?> drainAndCancel() {
        CompletableFuture<?> unused = commands.drain(host.address());
        steps.command(() -> commands.cancel(latestOperationId()));
        return completedFuture(true);
    }

    private long latestOperationId() {
        return runningHost.fleet().stream()
                .flatMap(fleet -> fleet.operations().stream())
                .mapToLong(Fleet.Operation::id)
                .max()
                .orElse(FIRST_OPERATION_ID);
    }

    /** Adopts or deletes a cluster from a listing, which may be outdated by then. */
    private void adoptOrDelete() {
        steps.command(() -> commands.list().thenAccept(listing -> listing.ifPresent(this::adoptOrDeleteFrom)));
    }

    private void adoptOrDeleteFrom(GroupListing listing) {
        if (listing.groups().isEmpty()) {
            return;
        }
        GroupListing.Group fallback = random.oneOf(listing.groups());
        // Prefer an orphan: a cluster that the fleet keeps although it does not own its name.
        GroupListing.Group chosen = listing.groups().stream()
                .filter(GroupListing.Group::isOrphan)
                .findFirst()
                .orElse(fallback);
        boolean adopts = random.nextBoolean();
        if (chosen.cluster().isEmpty()) {
            return;
        }
        if (adopts) {
            steps.command(() -> commands.adopt(chosen.name(), chosen.cluster().orElseThrow()));
        } else {
            steps.command(() -> commands.delete(chosen.name(), chosen.cluster()));
        }
    }

    private void recreate() {
        steps.command(() -> commands.delete(group, Optional.empty()));
        boolean restores = random.nextBoolean();
        if (restores) {
            steps.usually(this::restore);
        } else {
            steps.usually(() -> ensure(List.of(group)));
        }
    }

    /** Halts a state machine with a command that throws, and then retires the state machine or skips the command. */
    private void haltStateMachine() {
        boolean retires = random.nextBoolean();
        steps.then(() -> runningHost.member(group).ifPresent(this::submitPoison));
        if (retires) {
            steps.then(() -> runningHost.member(group).ifPresent(this::retire));
        } else {
            steps.then(() -> runningHost.member(group).ifPresent(this::skip));
        }
    }

    private void submitPoison(LocalMember member) {
        site.log(runningHost, "submits a poison command to " + group);
        CompletableFuture<?> unused =
                Async.start(() -> member.machine(FailingMachine.TYPE).submitAsync(0L));
    }

    private void retire(LocalMember member) {
        site.log(runningHost, "runs retire on " + group);
        CompletableFuture<?> unused = member.retireAsync(FailingMachine.TYPE.name());
    }

    private void skip(LocalMember member) {
        site.log(runningHost, "runs skip on " + group);
        Tools.skipHalted(member);
    }

    /** Recovers a host that has been down for a while, although the others may be healthy. */
    private void recoverNeedlessly() {
        steps.then(host::stop);
        steps.waitFor(lastsNanos / 2);
        boolean recoversOneGroup = random.nextBoolean();
        if (recoversOneGroup) {
            steps.then(() -> disks.recover(host, group));
        } else {
            steps.then(() -> disks.recover(host, losingAllBut(List.of(host))));
        }
        steps.then(host::start);
    }

    /** Returns a request to recover all groups that declares every other host lost. */
    private HostRecovery.Request losingAllBut(List<OperatedHost> survivors) {
        List<OperatedHost> lost = site.hosts(candidate -> !survivors.contains(candidate));
        return new HostRecovery.Request(FleetSite.addresses(lost), /* except= */ Set.of(), /* includesShared= */ true);
    }

    private void takeCopies() {
        steps.then(() -> {
            for (OperatedHost source : site.hosts(OperatedHost::isUp)) {
                tools.keepImage(source);
                tools.backups().take(source, group);
            }
        });
    }

    /**
     * Wipes a host, whose application then calls {@code ensure} as soon as it starts. The first host is the preferred
     * target: it may have no other host in its options, and so could create the groups again, empty.
     */
    private void wipe() {
        boolean wipesFirstHost = random.nextBoolean();
        OperatedHost wiped = wipesFirstHost ? site.hosts().get(0) : host;
        steps.then(() -> disks.wipe(wiped));
        steps.waitFor(lastsNanos / 2);
        steps.command(() -> {
            wiped.start();
            return commands.via(wiped).ensure(site.groups, /* replicas= */ 1);
        });
    }

    private void rollBack() {
        Disks.Image image = random.oneOf(tools.images());
        steps.then(() -> disks.install(image, image.source()));
        steps.then(image.source()::start);
    }

    /**
     * Rolls all other hosts back to their oldest images. The target then returns to a fleet whose metadata is older
     * than its groups.
     */
    private void rollBackAllOthers() {
        List<Disks.Image> oldest = site.hosts(candidate -> candidate != host).stream()
                .flatMap(candidate -> oldestImageOf(candidate).stream())
                .toList();
        steps.then(() -> {
            host.stop();
            oldest.forEach(image -> disks.install(image, image.source()));
            oldest.forEach(image -> image.source().start());
        });
        steps.usually(() -> commands.via(FleetSite.addresses(site.hosts())).removeHost(host.address()));
        steps.waitFor(lastsNanos / 2);
        steps.then(host::start);
    }

    private Optional<Disks.Image> oldestImageOf(OperatedHost source) {
        return tools.images().stream().filter(image -> image.source() == source).findFirst();
    }

    private void startCopy() {
        if (site.hosts().size() < MAX_HOSTS) {
            OperatedHost copy = site.addHost();
            Disks.Image image = disks.snapshot(runningHost);
            disks.install(image, copy);
            steps.waitFor(lastsNanos / 2);
            steps.then(copy::start);
        }
    }

    /**
     * Recovers a copy of a host, out of reach of the real hosts, and then connects the copy to them. Depending on the
     * {@link Declaration}, that is a rehearsal or a failover.
     */
    private void rehearseOnCopy() {
        if (site.hosts().size() >= MAX_HOSTS) {
            return;
        }
        OperatedHost copy = site.addHost();
        site.cutOff(List.of(copy));
        Disks.Image image = disks.snapshot(runningHost);
        disks.install(image, copy);
        Declaration declaration = Declaration.ofRun(site);
        if (declaration == Declaration.CLONE) {
            steps.then(() -> disks.makeClone(copy));
            steps.then(() -> site.reconnect(List.of(copy)));
            steps.then(copy::start);
            steps.waitFor(lastsNanos);
            steps.then(() -> disks.wipe(copy));
            return;
        }
        steps.then(() -> disks.recover(copy, losingAllBut(List.of(runningHost, copy))));
        if (declaration == Declaration.GIVE_UP_FIRST) {
            steps.then(() -> disks.giveUpOld(copy));
        }
        steps.then(copy::start);
        steps.usually(() -> commands.rebuildFleetOutOfReach(copy));
        steps.waitFor(lastsNanos);
        steps.then(() -> site.reconnect(List.of(copy)));
        if (declaration == Declaration.GIVE_UP_LATER) {
            steps.usually(() -> commands.via(copy).giveUpOld());
        }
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
        steps.command(() -> commands.via(host).ensure(List.of(FleetSite.UNRELATED_GROUP), /* replicas= */ 1));
        steps.command(() -> commands.via(FleetSite.addresses(site.hosts())).ensure(site.groups, /* replicas= */ 1));
    }

    private void addHost() {
        if (site.hosts().size() < MAX_HOSTS) {
            steps.then(() -> tools.addHost(runningHost));
            steps.usually(commands::rebalance);
        }
    }
}
