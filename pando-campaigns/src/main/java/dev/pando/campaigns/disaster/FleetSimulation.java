package dev.pando.campaigns.disaster;

import static dev.pando.campaigns.disaster.FleetSite.SECOND;

import dev.pando.campaigns.operator.OperatorFaults;
import dev.pando.host.fleet.metadata.HostConditions;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.situation.SituationCounter;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Simulates a fleet of hosts whose operator recovers from disasters and makes mistakes, while clients read and write
 * and the {@link Oracle} watches. The package comment defines the terms.
 *
 * <p>A run calls {@link #start}, {@link #runWorkload}, {@link #settle} and {@link #verify} in that order, on the
 * simulator's thread. During the workload, the run's faults call {@link #disaster} and {@link #act}.
 */
public final class FleetSimulation implements OperatorFaults.Operator {
    /** The replica counts of new groups. A count that is listed more often is more likely. */
    private static final List<Integer> REPLICA_COUNTS = List.of(1, 1, 2, 3, 3, 3);

    private static final int PEER_LIST_PER_MILLE = 400;

    private static final int RETURNS_AT_THE_END_PER_MILLE = 700;
    private static final long FORMATION_NANOS = 30 * SECOND;

    private final FleetSite site;
    private final Oracle oracle;
    private final LastCopyCheck lastCopies;
    private final StopCauses stopCauses;
    private final FleetTraffic traffic;
    private final Tools tools;
    private final List<Procedure> procedures = new ArrayList<>();

    public FleetSimulation(World world, int groups, SituationCounter reached, FleetListener listener) {
        site = new FleetSite(world, groups, reached, listener);
        oracle = new Oracle(site);
        lastCopies = new LastCopyCheck(site, oracle);
        stopCauses = new StopCauses(site, oracle);
        traffic = new FleetTraffic(site, new ResponseChecks(site, oracle));
        tools = new Tools(
                site,
                new FleetCommands(site, oracle, List.of()),
                new Disks(site, oracle, lastCopies),
                new Backups(),
                new ArrayList<>());
    }

    public FaultTargets targets() {
        return site;
    }

    /** Returns the running replicas, except where a disk copy may have made logs contradict one another. */
    public Stream<LocalMember> membersWithoutForkedLogs() {
        return site.hosts(host -> !host.directory.mayHaveForkedLog()).stream()
                .flatMap(host -> Stream.concat(
                        host.metadataMember().stream(),
                        site.groups.stream().flatMap(group -> host.member(group).stream())));
    }

    /** Describes the hosts and replicas that have stopped although no declaration or proof covers that. */
    public List<String> stopsWithoutCause() {
        return stopCauses.findNeedless();
    }

    public long completedOperations() {
        return traffic.completed();
    }

    /** Forms the fleet, from a list of peers or by joining the first host, and creates groups with one write each. */
    public void start(int hostCount) {
        SeededRandom random = site.world.newRandom("fleet");
        List<OperatedHost> hosts =
                Stream.generate(site::addHost).limit(hostCount).toList();
        boolean hasPeers = true; // a lone host has no other host to join
        if (hostCount != 1) {
            hasPeers = random.happens(PEER_LIST_PER_MILLE);
        }
        if (hasPeers) {
            hosts.forEach(host -> host.setPeers(hosts));
        } else {
            hosts.stream().skip(1).forEach(host -> host.setJoin(hosts.get(0)));
        }
        hosts.forEach(OperatedHost::start);
        oracle.samplePeriodically();
        lastCopies.checkPeriodically();
        awaitFleet(hostCount);
        hosts.forEach(tools::keepImage);
        for (String group : site.groups) {
            int replicas = random.oneOf(REPLICA_COUNTS);
            create(group, Math.min(hostCount, replicas));
        }
        hosts.forEach(tools::keepImage);
    }

    private void awaitFleet(int hostCount) {
        while (site.hosts(host -> countHealthyHosts(host) == hostCount).isEmpty()) {
            if (site.now() > FORMATION_NANOS) {
                throw new Violation("Liveness", "the fleet does not form although nothing has failed");
            }
            site.pass(SECOND / 2);
        }
        site.pass(SECOND); // for the metadata group to get its voters
    }

    private static long countHealthyHosts(OperatedHost host) {
        return host.fleet().stream()
                .flatMap(fleet -> fleet.hosts().stream())
                .filter(listed -> listed.condition().equals(HostConditions.OK))
                .count();
    }

    private void create(String group, int replicas) {
        List<String> via = List.of(site.hosts().get(0).address());
        boolean isCreated = site.await(tools.commands().via(via).ensure(List.of(group), replicas));
        boolean isWritten = site.await(traffic.callAsNewClient(via, group, FleetTraffic.Access.WRITE));
        if (!isCreated || !isWritten) {
            throw new Violation("Liveness", group + " cannot be created and written although nothing has failed");
        }
        site.hosts().forEach(host -> tools.backups().take(host, group));
    }

    public void runWorkload(int maxCalls, long nanos) {
        traffic.begin(maxCalls);
        oracle.onMember(traffic::useNewMember);
        site.pass(nanos);
    }

    /**
     * Ends the operator's actions and brings most stopped hosts back. If two clusters then run under one name, the
     * clients continue until the hosts have had time to notice that. Finally it reads from every running member.
     */
    public void settle() {
        procedures.forEach(Procedure::abandon);
        chooseReturningHosts().forEach(OperatedHost::start);
        long endNanos = site.now() + Oracle.GRACE_NANOS + SECOND;
        do {
            site.pass(3 * SECOND / 2);
        } while (site.now() < endNanos && runsTwoClustersOfOneName());
        traffic.stop();
        for (String group : site.groups) {
            site.hosts().forEach(host -> traffic.callMember(host, group, FleetTraffic.Access.READ));
        }
        site.pass(SECOND / 2);
    }

    /** Returns the supervised hosts, and most of those that the operator has stopped. */
    private List<OperatedHost> chooseReturningHosts() {
        SeededRandom random = site.world.newRandom("returns");
        List<OperatedHost> returning = new ArrayList<>();
        for (OperatedHost host : site.hosts()) {
            boolean returns = true;
            if (!host.isSupervised()) {
                returns = random.happens(RETURNS_AT_THE_END_PER_MILLE);
            }
            if (returns) {
                returning.add(host);
            }
        }
        return returning;
    }

    private boolean runsTwoClustersOfOneName() {
        return site.groups.stream().anyMatch(group -> countRunningClusters(group) > 1);
    }

    private long countRunningClusters(String group) {
        return site.hosts().stream()
                .flatMap(host -> host.member(group).stream())
                .map(LocalMember::cluster)
                .distinct()
                .count();
    }

    /**
     * Checks that the remedies that Pando suggests lead to a healthy fleet, that this fleet stops an outdated replica,
     * and that no cluster has lost its last replica.
     */
    public void verify() {
        List<OperatedHost> inFleets = site.hosts(host -> host.isUp() && host.directory.fleet != null);
        if (!inFleets.isEmpty()) {
            OperatedHost entry = site.world.newRandom("way out").oneOf(inFleets);
            new FleetWayOut(tools, traffic, entry).follow();
            new LateNews(tools, traffic).check(entry);
        }
        lastCopies.check();
        site.pass(0); // throws the violation, if a check has found one
    }

    @Override
    public boolean disaster(SeededRandom random, long lastsNanos) {
        return begin(random, steps -> {
            OperatedHost survivor = random.oneOf(site.hosts(OperatedHost::isUp));
            new Disaster(tools, steps, random).plan(survivor, lastsNanos);
        });
    }

    @Override
    public boolean act(SeededRandom random, long lastsNanos) {
        return begin(random, steps -> new OperatorAction(tools, steps, random, lastsNanos).plan());
    }

    /** Lets the planner fill a new procedure, and starts that. Returns false if no host is running. */
    private boolean begin(SeededRandom random, Consumer<Procedure> planner) {
        if (site.running().isEmpty()) {
            return false;
        }
        Procedure procedure = new Procedure(site, random);
        planner.accept(procedure);
        procedures.add(procedure);
        procedure.proceed();
        return true;
    }

    @Override
    public List<SimulatedMachine> restartable() {
        return site.hosts(host -> host.isSupervised() && !host.isUp()).stream()
                .map(host -> host.machine)
                .toList();
    }
}
