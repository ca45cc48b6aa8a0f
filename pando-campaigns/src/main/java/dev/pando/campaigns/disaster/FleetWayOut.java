package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;

import dev.pando.GroupListing;
import dev.pando.Trouble;
import dev.pando.internal.loop.Async;
import dev.pando.runtime.offline.HostRecovery;
import dev.pando.testkit.fault.OperatorCheck;
import dev.pando.testkit.situation.Situation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks {@code AWayOut}: whatever has happened to a fleet, an operator who follows Pando's advice gets it healthy
 * again. The listing of groups reports each problem as a {@link Trouble}, with the commands that may fix it, its
 * <i>remedies</i>.
 *
 * <p>At the end of a run, this class lists the groups, applies a remedy of the first trouble that has a possible one,
 * and repeats that until no trouble is left. It then <i>probes</i> the fleet: each group must serve a write, and a read
 * through every reachable host. Like a real operator, it knows only the listing, its backups, and which hosts are
 * permanently lost.
 */
final class FleetWayOut {
    private static final int MAX_ROUNDS = 150;
    private static final int MAX_ATTEMPTS = 3;
    private static final int HOSTS_PER_ATTEMPT = 3;
    private static final long RETRY_NANOS = 12 * SECOND;
    private static final int MAX_PROBES = 3;
    private static final long ROUND_NANOS = SECOND;
    private static final int REPLICAS = 3;
    private static final Pattern BELONGS_TO_HOST = Pattern.compile(".*directory belongs to host (\\S+)\\. .*");

    private final Tools tools;
    private final FleetSite site;
    private final FleetTraffic traffic;
    private final Map<Trouble.Remedy, Integer> attempts = new HashMap<>();
    private OperatedHost entry;

    /** The possible remedies of the trouble that is being worked on. */
    private List<Trouble.Remedy> lastAdvice = List.of();

    /** Why the fleet was not healthy in the latest round, for the violation's message. */
    private String obstacle = "";

    private int probes;

    /** When the advice last changed, a remedy was applied, or a probe began. */
    private long waitingSinceNanos;

    private boolean isStuck;

    /** @param entry the host through which the operator lists the groups */
    FleetWayOut(Tools tools, FleetTraffic traffic, OperatedHost entry) {
        this.tools = tools;
        this.site = tools.site();
        this.traffic = traffic;
        this.entry = entry;
        this.waitingSinceNanos = site.now();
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

    /** Lists the groups once, and acts on the listing. Returns whether the fleet is healthy. */
    private boolean takeStep() {
        site.hosts(OperatedHost::isSupervised).forEach(OperatedHost::start);
        skipHaltedCommands();
        if (!entry.isUp()) {
            entry = hostsInFleets().stream().findFirst().orElse(entry);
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
        consider(firstPossibleRemedies(troubles));
        if (isStuck) {
            troubles.forEach(this::removeOriginalIfAdvised);
        }
        return false;
    }

    private List<OperatedHost> hostsInFleets() {
        return site.hosts(host -> host.isUp() && host.directory.fleet != null);
    }

    /**
     * A host on another's directory cannot enrol, so its recoveries stay undecided, and other remedies fail. The
     * description of its trouble advises removing the other host.
     */
    private void removeOriginalIfAdvised(Trouble trouble) {
        Matcher advice = BELONGS_TO_HOST.matcher(trouble.description());
        if (trouble.kind() != Trouble.Kind.HOST_UNKNOWN || !advice.matches()) {
            return;
        }
        boolean isRemoved = site.await(tools.commands().via(entry).removeHost(advice.group(1)));
        if (isRemoved) {
            attempts.clear();
            isStuck = false;
        }
    }

    private void skipHaltedCommands() {
        for (OperatedHost host : site.hosts()) {
            for (String group : site.groups) {
                host.member(group).ifPresent(Tools::skipHalted);
            }
        }
    }

    /** Returns the possible remedies of the first trouble that has any. */
    private List<Trouble.Remedy> firstPossibleRemedies(List<Trouble> troubles) {
        for (Trouble trouble : troubles) {
            List<Trouble.Remedy> possible =
                    trouble.remedies().stream().filter(this::isPossible).toList();
            if (!possible.isEmpty()) {
                return possible;
            }
        }
        return List.of();
    }

    /**
     * Applies the remedy that has been tried least often, or waits. New advice waits for one round, because its trouble
     * may be only an election in progress. A retry waits longer, because the last attempt may need time to work.
     */
    private void consider(List<Trouble.Remedy> advice) {
        if (!advice.equals(lastAdvice)) {
            lastAdvice = advice;
            waitingSinceNanos = site.now();
            return;
        }
        Trouble.Remedy next =
                advice.stream().min(Comparator.comparing(this::attemptsOf)).orElse(null);
        long waitedNanos = site.now() - waitingSinceNanos;
        if (next == null || attemptsOf(next) == MAX_ATTEMPTS) {
            isStuck = waitedNanos > 2 * RETRY_NANOS;
        } else if (attemptsOf(next) == 0 || waitedNanos > RETRY_NANOS) {
            apply(next);
            waitingSinceNanos = site.now();
        }
    }

    /**
     * Returns how often a remedy has been tried. A fleet may need several new hosts, so several additions count as one
     * attempt.
     */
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
        waitingSinceNanos = site.now();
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
            calls.add(traffic.callAsNewClient(List.of(entry.address()), group, FleetTraffic.Access.WRITE));
            hosts.forEach(host -> calls.add(traffic.callAsNewClient(List.of(host), group, FleetTraffic.Access.READ)));
        }
        List<Boolean> successes = site.await(Async.forAll(calls, call -> call));
        return !successes.contains(false);
    }

    private boolean isPossible(Trouble.Remedy remedy) {
        return switch (remedy.action()) {
            case START_HOST -> false; // each host that still exists is running
            case FREE_SPACE -> false;
            case RESTORE -> tools.backups().of(remedy.group()).isPresent();
            case STOP_HOST -> exists(remedy.host()) && !isLastHost(remedy.host());
            case RESTART_HOST, RECOVER_HOST, RECOVER_GROUP, BACKUP -> exists(remedy.host());
            default -> true;
        };
    }

    private boolean exists(String address) {
        return site.hostAt(address).filter(OperatedHost::isSupervised).isPresent();
    }

    /** The listing advises stopping a copy only "if the other copy of its data continues", which needs another host. */
    private boolean isLastHost(String address) {
        return FleetSite.addresses(hostsInFleets()).equals(List.of(address));
    }

    private void apply(Trouble.Remedy remedy) {
        attempts.merge(remedy, 1, Integer::sum);
        site.log(null, "remedy: " + remedy.command());
        site.reached.reached(Situation.FLEET_REMEDY_APPLIED);
        Disks disks = tools.disks();
        String via = remedy.via().isEmpty() ? entry.address() : remedy.via();
        FleetCommands commands = tools.commands().via(List.of(via));
        String group = remedy.group();
        OperatedHost host = site.hostAt(remedy.host()).orElse(entry);
        switch (remedy.action()) {
            case START_HOST, FREE_SPACE, REPLACE_STATE ->
                throw new IllegalArgumentException(remedy + " is not possible.");
            case STOP_HOST -> host.stop();
            case RESTART_HOST -> restart(host, () -> fixCause(host, attemptsOf(remedy)));
            case BACKUP -> restart(host, host::stop);

            case RECOVER_HOST -> {
                HostRecovery.Request request = new HostRecovery.Request(
                        remedy.lostHosts(), /* except= */ Set.of(), /* includesShared= */ false);
                restart(host, () -> disks.recover(host, request));
            }
            case RECOVER_GROUP -> restart(host, () -> disks.recover(host, group));
            case ADD_HOST -> tools.addHost(entry);
            case RESUME -> site.await(commands.resume(group, remedy.host()));
            case REPLACE -> site.await(commands.replace(group, remedy.host()));
            case REBALANCE -> rebalance(commands, attemptsOf(remedy));
            case DRAIN -> site.await(commands.drain(remedy.host()));
            case REMOVE_HOST -> site.await(commands.removeHost(remedy.host()));
            case REBUILD_FLEET -> site.await(commands.rebuildFleet());
            case ENSURE -> site.await(commands.ensure(List.of(group), REPLICAS));
            case RESTORE ->
                site.await(commands.restore(
                        group, REPLICAS, tools.backups().of(group).orElseThrow()));
            case DELETE -> site.await(commands.delete(group, remedy.cluster()));
            case ADOPT -> site.await(commands.adopt(group, remedy.cluster().orElseThrow()));
            case MERGE -> merge(commands, site.hostAt(via).orElse(entry), host);
            case GIVE_UP_OLD -> giveUpOld(commands, attemptsOf(remedy));
            case DISMISS_ALARM -> site.await(commands.dismissAlarm());
            case UNFENCE -> site.await(commands.unfence(remedy.host()));
        }
    }

    /** If a rebalance fails again, too few hosts may remain for an earlier drain. Its error then advises adding one. */
    private void rebalance(FleetCommands commands, int attempt) {
        boolean hasSucceeded = site.await(commands.rebalance());
        if (!hasSucceeded && attempt > 1) {
            tools.addHost(entry);
        }
    }

    /** If the command fails again, the new side may have lost its quorum. The error and the manual then advise a rebuild. */
    private void giveUpOld(FleetCommands commands, int attempt) {
        boolean hasSucceeded = site.await(commands.giveUpOld());
        if (!hasSucceeded && attempt > 1) {
            site.await(commands.rebuildFleetAndGiveUpOld());
        }
    }

    /** If a restart alone has not helped an empty host, its options name only lost hosts. */
    private void fixCause(OperatedHost host, int attempt) {
        host.stop();
        if (attempt > 1 && host.directory.fleet == null) {
            host.forgetOtherHosts();
            host.setJoin(entry);
        }
    }

    /** If the merge fails and the fleets run copies of one directory, the error advises stopping one of those. */
    private void merge(FleetCommands commands, OperatedHost own, OperatedHost other) {
        boolean hasSucceeded = site.await(commands.merge(other.address()));
        if (hasSucceeded || own.directory.fleet == other.directory.fleet) {
            return;
        }
        List<Object> ownIds = site.hosts(host -> host.isUp() && host.directory.fleet == own.directory.fleet).stream()
                .map(host -> host.directory.hostId)
                .toList();
        site.hosts(host -> host.directory.fleet == other.directory.fleet && ownIds.contains(host.directory.hostId))
                .forEach(OperatedHost::stop);
    }

    private static void restart(OperatedHost host, Runnable stopAndChange) {
        stopAndChange.run();
        host.start();
    }
}
