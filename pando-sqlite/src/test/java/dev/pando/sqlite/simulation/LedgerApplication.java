package dev.pando.sqlite.simulation;

import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.Status;
import dev.pando.client.ThreadlessClient;
import dev.pando.runtime.local.LocalMember;
import dev.pando.service.Handlers;
import dev.pando.sqlite.simulation.Ledger.Place;
import dev.pando.sqlite.simulation.Ledger.Release;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.FaultTargets;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.workload.Application;
import dev.pando.testkit.world.Dates;
import dev.pando.testkit.world.SeededRandom;
import dev.pando.testkit.world.SimulatedMachine;
import dev.pando.testkit.world.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs the ledger on the members of one seed, and requires that only a fault halts one, and that none shows an alarm. */
final class LedgerApplication implements Application {
    private static final long CHECK_INTERVAL_NANOS = 200_000_000;

    /** Allows for a failing migration, which each new leader tries again. */
    private static final long READ_TIMEOUT_NANOS = 3_000_000_000L;

    /** In a strictly ordered outbox, each failure holds up all messages for a second. */
    private static final long DELIVERY_TIMEOUT_NANOS = 60_000_000_000L;

    private static final Duration JOB_INTERVAL = Duration.ofSeconds(1);
    private static final long MAX_WRONG_DATE_NANOS = 3_000_000_000L;

    /** Allows for a wrong date that is not yet corrected, and for the back-off of a deadline that fails. */
    private static final long JOB_TIMEOUT_NANOS = 10_000_000_000L;

    private final World world;
    private final FaultTargets servers;
    private final Consumer<Violation> onViolation;
    private final Evidence evidence;
    private final Place place;
    private final SeededRandom random;
    private final Dates dates;
    private final Rollouts rollouts;
    private final int entriesPerSnapshot;
    private final Map<ClusterHistory, Callers> callers = new LinkedHashMap<>();

    /** The members that have been called, and have not been seen to stop. */
    private final Map<LocalMember, BooleanSupplier> watched = new LinkedHashMap<>();

    private final boolean hasMismatches;
    private final boolean hasJob;

    /** The last process on each machine that has disagreed with an effect. */
    private final Map<SimulatedMachine, Integer> disagreeing = new HashMap<>();

    private long lastId;
    private boolean isStopped;

    LedgerApplication(
            World world,
            FaultTargets servers,
            Consumer<Violation> onViolation,
            Evidence evidence,
            Place place,
            SimulationOptions options) {
        int clusters = Math.max(1, options.groups());
        boolean isFleet = options.groups() > 0 && !options.standalone();
        this.world = world;
        this.servers = servers;
        this.onViolation = onViolation;
        this.evidence = evidence;
        this.place = place;
        this.random = world.newRandom("ledger");
        this.dates = new Dates(world);
        this.rollouts = new Rollouts(world, servers, place.releases(isFleet), () -> clustersWithData() >= clusters);
        this.entriesPerSnapshot = random.nextInt(40, 400);
        // The oracles and the operator of a simulation with hosts treat every halt as a fault of the application.
        this.hasMismatches = random.happens(300) && options.groups() == 0;
        // A job never stops writing. Hosts would not become idle, and a witness would always trail the last snapshot.
        this.hasJob = place != Place.MEMORY && options.groups() == 0 && options.witnesses() == 0;
    }

    @Override
    public RaftOptions register(SimulatedMachine machine, RaftOptions base) {
        dates.adjust(machine);
        LedgerHandlers code = new LedgerHandlers(
                world,
                machine,
                rollouts.releaseOn(machine),
                base.maxEntryBytes(),
                random.split(),
                () -> leadsAnyCluster(machine),
                evidence,
                onViolation);
        Handlers<?, ?> handlers = code.on(place, () -> disagrees(machine));
        if (hasJob) {
            handlers = handlers.every("beat", JOB_INTERVAL, new Ledger.Beat());
        }
        return handlers.register(Ledger.ORDINARY_HANDLERS.register(base))
                .segmentBytes(16 << 10)
                .compaction(situation -> situation.entries() >= entriesPerSnapshot);
    }

    private boolean leadsAnyCluster(SimulatedMachine machine) {
        return callers.keySet().stream()
                .flatMap(cluster -> cluster.members().stream())
                .anyMatch(member -> member.machine() == machine && member.hasLed());
    }

    private boolean disagrees(SimulatedMachine machine) {
        boolean disagrees = hasMismatches && !isStopped && random.happens(3);
        if (disagrees) {
            evidence.reached.add(Evidence.Goal.MEMBER_DISAGREED);
            disagreeing.put(machine, machine.processes());
        }
        return disagrees;
    }

    @Override
    public void begin() {
        rollouts.begin();
        tick();
    }

    private void tick() {
        watched.values().removeIf(isRunning -> !isRunning.getAsBoolean());
        watched.keySet().forEach(this::checkHealth);
        for (SimulatedMachine machine : servers.running()) {
            boolean jumps = random.happens(30);
            if (jumps && !isStopped) {
                jump(machine);
            }
        }
        world.time().schedule(CHECK_INTERVAL_NANOS, this::tick);
    }

    /** Most jumps are small. The others set the date a day ahead or back, for up to three seconds. */
    private void jump(SimulatedMachine machine) {
        dates.adjust(machine);
        if (random.happens(300)) {
            machine.setDate(machine.date().plus(Duration.ofDays(random.nextBoolean() ? 1 : -1)));
            world.time().schedule(random.nextLong(0, MAX_WRONG_DATE_NANOS), () -> dates.adjust(machine));
        }
    }

    private void checkHealth(LocalMember member) {
        Status status = member.briefStatus();
        status.alarms().forEach(alarm -> onViolation.accept(new Violation("NoNeedlessStop", alarm.message())));
        status.machines().stream()
                .flatMap(machines -> machines.details().stream())
                .filter(machine -> machine.state().equals("halted"))
                .filter(machine -> !LedgerOracle.isHaltByFault(machine.trouble()))
                .forEach(machine -> onViolation.accept(new Violation("NoHalt", member + ": " + machine.trouble())));
    }

    @Override
    public void stop() {
        isStopped = true;
        rollouts.stop();
        for (SimulatedMachine machine : servers.running()) {
            if (disagreeing.getOrDefault(machine, -1) == machine.processes()) {
                rollouts.restart(machine); // the operator's remedy, which also ends a back-off
            }
        }
    }

    @Override
    public CompletableFuture<?> call(ClusterHistory cluster, LocalMember member) {
        return callersOf(cluster).burst(routeThrough(member));
    }

    @Override
    public CompletableFuture<?> call(ClusterHistory cluster, ThreadlessClient client) {
        PandoClient adapted = SimulatedClients.adapt(client);
        Release latest = Release.CORRECTED;
        return callersOf(cluster)
                .burst(new Callers.Route(client, latest, latest.service.of(adapted), Ledger.ORDINARY.of(adapted)));
    }

    @Override
    public CompletableFuture<?> probe(ClusterHistory cluster, LocalMember member) {
        boolean isMigrationDue = rollouts.target() == Release.CORRECTED && areAllMembersUp(cluster);
        return callersOf(cluster).probe(routeThrough(member), isMigrationDue);
    }

    @Override
    public void readState(ClusterHistory cluster, LocalMember member) {
        checkHealth(member);
        callersOf(cluster).readState(routeThrough(member));
    }

    private long clustersWithData() {
        return callers.values().stream()
                .filter(each -> each.transactional.hasSeenLine())
                .count();
    }

    private Callers callersOf(ClusterHistory cluster) {
        return callers.computeIfAbsent(cluster, first -> new Callers(world, random.split(), () -> ++lastId, evidence));
    }

    private Callers.Route routeThrough(LocalMember member) {
        SimulatedMachine machine = servers.running().stream()
                .filter(server -> server.address().equals(member.self().address()))
                .findFirst()
                .orElseThrow();
        int process = machine.processes();
        watched.putIfAbsent(
                member,
                () -> machine.isUp()
                        && machine.processes() == process
                        && !member.closed().isDone());
        Release release = rollouts.releaseOn(machine);
        return new Callers.Route(member, release, release.service.of(member), Ledger.ORDINARY.of(member));
    }

    @Override
    public long completed() {
        return callers.values().stream()
                .mapToLong(each -> each.transactional.completed())
                .sum();
    }

    @Override
    public void verify() {
        callers.forEach((cluster, each) -> {
            if (cluster.members().stream().noneMatch(MemberHistory::isUp)) {
                return; // a fleet's operator has deleted the group
            }
            world.block(READ_TIMEOUT_NANOS, () -> each.ordinary.hasStates() && each.transactional.hasStates());
            each.ordinary.verify();
            each.transactional.verify();
            world.block(
                    DELIVERY_TIMEOUT_NANOS,
                    () -> each.transactional.undelivered().isEmpty());
            each.transactional.verifyReceipts(callers.size() == 1);
            if (hasJob) {
                verifyJobRuns();
            }
        });
    }

    private void verifyJobRuns() {
        long beats = evidence.beats;
        world.block(JOB_TIMEOUT_NANOS, () -> evidence.beats > beats);
        if (evidence.beats == beats) {
            throw new Violation("JobsContinue", "the repeating job has stopped after " + beats + " runs");
        }
    }

    private static boolean areAllMembersUp(ClusterHistory cluster) {
        MemberHistory leader = cluster.members().stream()
                .filter(MemberHistory::leads)
                .findFirst()
                .orElseThrow();
        return leader.core().configuration().configuration().servers().stream()
                .map(server -> cluster.member(server.id()))
                .allMatch(member -> member != null && member.isUp());
    }
}
