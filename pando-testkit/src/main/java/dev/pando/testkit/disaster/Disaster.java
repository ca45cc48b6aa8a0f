package dev.pando.testkit.disaster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Peer;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.bootstrap.HostRecovery;
import dev.pando.testkit.world.SeededRandom;
import java.util.List;
import java.util.Set;

/** Plans the loss of a majority, the documented recovery with some mistakes, and the return of the lost hosts. */
record Disaster(Tools tools, Procedure steps, SeededRandom random) {
    private static final int WHOLE_FLEET_PER_MILLE = 350;
    private static final int ONLY_CUT_OFF_PER_MILLE = 150;
    private static final int DESTROYED_PER_MILLE = 100;
    private static final int RETURNS_PER_MILLE = 850;
    private static final int EXCEPTS_PER_MILLE = 100;

    void plan(OperatedHost survivor, long lastsNanos) {
        Site site = tools.site();
        List<OperatedHost> lost = victims(survivor);
        boolean isOnlyCutOff = random.happens(ONLY_CUT_OFF_PER_MILLE);
        steps.then(isOnlyCutOff ? () -> site.cutOff(lost) : () -> lost.forEach(this::lose));
        if (!lost.isEmpty()) {
            planRecovery(survivor, lost);
        }
        steps.waitFor(lastsNanos / 2);
        if (isOnlyCutOff) {
            steps.then(() -> site.reconnect(lost));
        }
        lost.stream().filter(host -> random.happens(RETURNS_PER_MILLE)).forEach(host -> steps.then(host::start));
    }

    /** Returns the other voters of one group, or all other hosts. */
    private List<OperatedHost> victims(OperatedHost survivor) {
        List<String> voters = survivor.member(random.oneOf(tools.site().groups)).stream()
                .flatMap(member -> member.roster().voters().stream())
                .map(Peer::address)
                .toList();
        boolean isWholeFleet = voters.size() < 2 || random.happens(WHOLE_FLEET_PER_MILLE);
        return tools.site().hosts(host -> host != survivor && (isWholeFleet || voters.contains(host.address())));
    }

    private void lose(OperatedHost host) {
        host.machine.crash();
        host.stop();
        boolean isDestroyed = random.happens(DESTROYED_PER_MILLE);
        if (isDestroyed) {
            tools.disks().wipe(host);
        }
    }

    private void planRecovery(OperatedHost survivor, List<OperatedHost> lost) {
        Site site = tools.site();
        Set<String> except = random.happens(EXCEPTS_PER_MILLE) ? Set.of(random.oneOf(site.groups)) : Set.of();
        HostRecovery.Request request = new HostRecovery.Request(Site.addresses(lost), except, random.nextBoolean());
        for (OperatedHost host : site.hosts(each -> each.isSupervised() && !lost.contains(each))) {
            steps.usually(() -> {
                tools.disks().recover(host, request);
                host.start();
                return completedFuture(true);
            });
        }
        Commands commands = tools.commands().via(survivor);
        steps.usually(commands::rebuildFleet);
        boolean cleansUp = random.happens(700);
        if (cleansUp) {
            steps.usually(() -> Async.forAll(Site.addresses(lost), commands::drain));
            steps.usually(() -> Async.forAll(Site.addresses(lost), commands::removeHost));
        }
        steps.usually(() -> commands.ensure(site.groups, 1));
    }
}
