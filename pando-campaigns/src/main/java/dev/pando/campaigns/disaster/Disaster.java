package dev.pando.campaigns.disaster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.Peer;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.offline.HostRecovery;
import dev.pando.testkit.world.SeededRandom;
import java.util.List;
import java.util.Set;

/**
 * Plans one simulated disaster: a group or the whole fleet loses its majority, the operator follows the documented
 * recovery with some mistakes, and most of the lost hosts return. Planning only adds steps to a {@link Procedure},
 * which {@link FleetSimulation} then runs.
 */
record Disaster(Tools tools, Procedure steps, SeededRandom random) {
    private static final int WHOLE_FLEET_PER_MILLE = 350;
    private static final int ONLY_CUT_OFF_PER_MILLE = 150;
    private static final int DESTROYED_PER_MILLE = 100;
    private static final int RETURNS_PER_MILLE = 850;
    private static final int OMITS_A_GROUP_PER_MILLE = 100;
    private static final int CLEANS_UP_PER_MILLE = 700;

    /**
     * Plans a disaster that spares {@code survivor}. The lost hosts return half of {@code lastsNanos} after the
     * recovery.
     */
    void plan(OperatedHost survivor, long lastsNanos) {
        FleetSite site = tools.site();
        List<OperatedHost> lost = victims(survivor);
        boolean isOnlyCutOff = random.happens(ONLY_CUT_OFF_PER_MILLE);
        if (isOnlyCutOff) {
            steps.then(() -> site.cutOff(lost));
        } else {
            steps.then(() -> lost.forEach(this::lose));
        }
        if (!lost.isEmpty()) {
            planRecovery(survivor, lost);
        }
        steps.waitFor(lastsNanos / 2);
        if (isOnlyCutOff) {
            steps.then(() -> site.reconnect(lost));
        }
        for (OperatedHost host : lost) {
            boolean returns = random.happens(RETURNS_PER_MILLE);
            if (returns) {
                steps.then(host::start);
            }
        }
    }

    /** Returns the other voters of one group, or all other hosts. */
    private List<OperatedHost> victims(OperatedHost survivor) {
        String group = random.oneOf(tools.site().groups);
        List<String> voters = survivor.member(group).stream()
                .flatMap(member -> member.roster().voters().stream())
                .map(Peer::address)
                .toList();
        if (voters.size() > 1) {
            boolean isWholeFleet = random.happens(WHOLE_FLEET_PER_MILLE);
            if (!isWholeFleet) {
                return tools.site().hosts(host -> host != survivor && voters.contains(host.address()));
            }
        }
        return tools.site().hosts(host -> host != survivor);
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
        FleetSite site = tools.site();
        HostRecovery.Request request = randomRequest(lost);
        for (OperatedHost host : site.hosts(candidate -> candidate.isSupervised() && !lost.contains(candidate))) {
            steps.usually(() -> {
                tools.disks().recover(host, request);
                host.start();
                return completedFuture(true);
            });
        }
        FleetCommands commands = tools.commands().via(survivor);
        Declaration declaration = Declaration.ofRun(site);
        boolean givesUpFirst = declaration == Declaration.GIVE_UP_FIRST;
        steps.usually(givesUpFirst ? commands::rebuildFleetAndGiveUpOld : commands::rebuildFleet);
        if (declaration == Declaration.GIVE_UP_LATER) {
            steps.usually(commands::giveUpOld);
        }
        boolean cleansUp = random.happens(CLEANS_UP_PER_MILLE);
        if (cleansUp) {
            steps.usually(() -> Async.forAll(FleetSite.addresses(lost), commands::drain));
            steps.usually(() -> Async.forAll(FleetSite.addresses(lost), commands::removeHost));
        }
        steps.usually(() -> commands.ensure(site.groups, /* replicas= */ 1));
    }

    /** Chooses the options of {@code pando recover --lost}. */
    private HostRecovery.Request randomRequest(List<OperatedHost> lost) {
        Set<String> omittedGroups = Set.of();
        boolean omitsAGroup = random.happens(OMITS_A_GROUP_PER_MILLE);
        if (omitsAGroup) {
            String group = random.oneOf(tools.site().groups);
            omittedGroups = Set.of(group);
        }
        boolean includesShared = random.nextBoolean(); // also recovers groups that have several surviving voters
        return new HostRecovery.Request(FleetSite.addresses(lost), omittedGroups, includesShared);
    }
}
