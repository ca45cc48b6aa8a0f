package dev.pando.testkit.disaster;

import static dev.pando.testkit.disaster.Site.SECOND;

import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.bootstrap.HostRecovery;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Checks {@code AWayOut}. It lists the groups, applies the first possible remedy of the first trouble, and repeats that
 * until none is left. Each group must then take a write and a read through every host of the fleet.
 *
 * <p>It decides by the remedies' data alone. Besides that it only knows which hosts are permanently lost, and its backups.
 */
final class WayOut {
    private static final int MAX_ROUNDS = 150;
    private static final int MAX_ATTEMPTS = 3;
    private static final int HOSTS_PER_ATTEMPT = 3;
    private static final long RETRY_NANOS = 12 * SECOND;
    private static final int MAX_PROBES = 3;
    private static final long ROUND_NANOS = SECOND;

    private final Tools tools;
    private final Site site;
    private final Traffic traffic;
    private final Map<Trouble.Remedy, Integer> attempts = new HashMap<>();
    private OperatedHost entry;
    private List<Trouble.Remedy> lastAdvice = List.of();
    private String obstacle = "";
    private int probes;
    private long advisedNanos;
    private boolean isStuck;

    /** @param entry the host through which the operator lists the groups */
    WayOut(Tools tools, Traffic traffic, OperatedHost entry) {
        this.tools = tools;
        this.site = tools.site();
        this.traffic = traffic;
        this.entry = entry;
        this.advisedNanos = site.now();
    }

    void follow() {
        for (int round = 0; round < MAX_ROUNDS && probes < MAX_PROBES && !isStuck; round++) {
            boolean isHealthy = takeStep();
            if (isHealthy) {
                return;
            }
            site.pass(ROUND_NANOS);
        }
        throw OperatorCheck.A_WAY_OUT.violation("after the remedies listed through " + entry + ", " + obstacle);
    }

    /** Returns whether the fleet is healthy. */
    private boolean takeStep() {
        site.hosts(OperatedHost::isSupervised).forEach(OperatedHost::start);
        site.hosts()
                .forEach(host -> site.groups.forEach(group -> host.member(group).ifPresent(Tools::skipHalted)));
        if (!entry.isUp()) {
            entry = site.hosts(OperatedHost::isUp).stream().findFirst().orElse(entry);
        }
        GroupListing listing = site.await(tools.commands().via(entry).list()).orElse(null);
        if (listing == null) {
            obstacle = "the listing fails";
            return false;
        }
        listing.troubles().forEach(trouble -> site.log(null, "trouble: " + describe(trouble)));
        List<Trouble> troubles = listing.troubles().stream()
                .filter(trouble -> !trouble.kind().isNotice())
                .toList();
        if (troubles.isEmpty()) {
            return probe(listing);
        }
        obstacle = "this remains: " + describe(troubles.get(0));
        List<Trouble.Remedy> advice = troubles.stream()
                .map(trouble ->
                        trouble.remedies().stream().filter(this::isPossible).toList())
                .filter(remedies -> !remedies.isEmpty())
                .findFirst()
                .orElse(List.of());
        consider(advice);
        return false;
    }

    /** A trouble that is new may be an election in progress. A remedy that has not helped may need time to work. */
    private void consider(List<Trouble.Remedy> advice) {
        if (!advice.equals(lastAdvice)) {
            lastAdvice = advice;
            advisedNanos = site.now();
            return;
        }
        Trouble.Remedy next =
                advice.stream().min(Comparator.comparing(this::attemptsOf)).orElse(null);
        long waitedNanos = site.now() - advisedNanos;
        if (next == null || attemptsOf(next) == MAX_ATTEMPTS) {
            isStuck = waitedNanos > 2 * RETRY_NANOS;
        } else if (attemptsOf(next) == 0 || waitedNanos > RETRY_NANOS) {
            apply(next);
            advisedNanos = site.now();
        }
    }

    /** Each new host is another one, so adding one repeats nothing. */
    private int attemptsOf(Trouble.Remedy remedy) {
        int count = attempts.getOrDefault(remedy, 0);
        return remedy.action() == Trouble.Action.ADD_HOST ? count / HOSTS_PER_ATTEMPT : count;
    }

    private static String describe(Trouble trouble) {
        return trouble.kind().label() + " " + trouble.group() + ": " + trouble.description() + " "
                + trouble.remedies().stream().map(Trouble.Remedy::command).toList();
    }

    private boolean probe(GroupListing listing) {
        probes++;
        advisedNanos = site.now();
        List<String> groups = listing.groups().stream()
                .filter(group -> !group.isOrphan())
                .map(GroupListing.Group::name)
                .toList();
        List<String> hosts = listing.hosts().stream()
                .filter(GroupListing.HostLoad::isReachable)
                .map(GroupListing.HostLoad::address)
                .toList();
        obstacle = "no trouble is listed, but a call to one of " + groups + " through one of " + hosts + " fails";
        List<CompletableFuture<Boolean>> calls = new ArrayList<>();
        for (String group : groups) {
            calls.add(traffic.callAsNewClient(List.of(entry.address()), group, true));
            hosts.forEach(host -> calls.add(traffic.callAsNewClient(List.of(host), group, false)));
        }
        return !site.await(Async.forAll(calls, call -> call)).contains(false);
    }

    private boolean isPossible(Trouble.Remedy remedy) {
        return switch (remedy.action()) {
            case START_HOST -> false; // each host that still exists is running
            case FREE_SPACE -> false;
            case RESTORE -> tools.backups().of(remedy.group()).isPresent();
            case STOP_HOST, RESTART_HOST, RECOVER_HOST, RECOVER_GROUP, BACKUP ->
                site.hostAt(remedy.host()).filter(OperatedHost::isSupervised).isPresent();
            default -> true;
        };
    }

    private void apply(Trouble.Remedy remedy) {
        attempts.merge(remedy, 1, Integer::sum);
        site.log(null, "remedy: " + remedy.command());
        site.reached.reached(Situation.FLEET_REMEDY_APPLIED);
        Disks disks = tools.disks();
        Commands commands = tools.commands().via(List.of(remedy.via().isEmpty() ? entry.address() : remedy.via()));
        String group = remedy.group();
        OperatedHost host = site.hostAt(remedy.host()).orElse(entry);
        switch (remedy.action()) {
            case START_HOST, FREE_SPACE -> throw new IllegalArgumentException(remedy + " is not possible.");
            case STOP_HOST -> host.stop();
            case RESTART_HOST, BACKUP -> restart(host, host::stop);

            case RECOVER_HOST ->
                restart(host, () -> disks.recover(host, new HostRecovery.Request(remedy.lostHosts(), Set.of(), false)));
            case RECOVER_GROUP -> restart(host, () -> disks.recover(host, group));
            case ADD_HOST -> tools.addHost(entry);
            case RESUME -> site.await(commands.resume(group, remedy.host()));
            case REPLACE -> site.await(commands.replace(group, remedy.host()));
            case REBALANCE -> site.await(commands.rebalance());
            case DRAIN -> site.await(commands.drain(remedy.host()));
            case REMOVE_HOST -> site.await(commands.removeHost(remedy.host()));
            case REBUILD_FLEET -> site.await(commands.rebuildFleet());
            case ENSURE -> site.await(commands.ensure(List.of(group), 3));
            case RESTORE ->
                site.await(commands.restore(group, 3, tools.backups().of(group).orElseThrow()));
            case DELETE -> site.await(commands.delete(group, remedy.cluster()));
            case ADOPT -> site.await(commands.adopt(group, remedy.cluster().orElseThrow()));
            case MERGE -> site.await(commands.merge(remedy.host()));
            case UNFENCE -> site.await(commands.unfence(remedy.host()));
        }
    }

    private static void restart(OperatedHost host, Runnable stopAndChange) {
        stopAndChange.run();
        host.start();
    }
}
