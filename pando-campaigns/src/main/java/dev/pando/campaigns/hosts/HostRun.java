package dev.pando.campaigns.hosts;

import dev.pando.HostOptions;
import dev.pando.RaftOptions;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.fault.Faults;
import dev.pando.testkit.run.LeaderCount;
import dev.pando.testkit.run.Run;
import dev.pando.testkit.situation.Situations;
import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.workload.Application;
import dev.pando.testkit.workload.FileMachines;
import dev.pando.testkit.world.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A run of hosts with many groups. {@link HostChecks} has the checks that follow the faults. */
public final class HostRun extends Run {
    private static final long MILLI = 1_000_000;
    private static final long OPERATOR_INTERVAL_NANOS = 200 * MILLI;

    /** The share of groups whose segments can grow, and can hold several large writes. */
    private static final int LARGE_SEGMENTS_PER_MILLE = 300;

    private static final int LARGE_SEGMENT_BYTES = 1 << 20;

    /** The share of fleets that form during the faults. */
    private static final int EARLY_FAULTS_PER_MILLE = 200;

    private final SimulatedHosts hosts;
    private final HostSupervisor supervisor;
    private final List<ReplicaOperator> operators;

    /** Null if the hosts are standalone. */
    private final @Nullable FleetOperator fleet;

    private final GroupLoads loads;
    private final HostFaults faults;
    private final HostChecks checks;
    private final Trace trace;

    private boolean isOperated = true;

    public HostRun(SimulationOptions options, long seed, Trace trace, Application.@Nullable Factory factory) {
        super(options, seed, trace);
        this.trace = trace;
        world.setJournalFileBytes(4096 * world.newRandom("journal").skewed(8, 256));
        hosts = new SimulatedHosts(world, hostOptions(world.newRandom("host options")), reached, this::observe);
        IntStream.range(0, plan.members()).forEach(number -> hosts.add());
        supervisor = new HostSupervisor(hosts);
        SeededRandom random = world.newRandom("placements");
        List<String> names =
                IntStream.range(0, options.groups()).mapToObj(HostRun::nameOf).toList();
        fleet = options.standalone() ? null : new FleetOperator(hosts, names, reporter::happened);
        operators = names.stream().map(name -> newOperator(name, random)).toList();
        List<Placement> placements =
                operators.stream().map(ReplicaOperator::placement).toList();
        Application application = factory == null ? null : factory.create(world, supervisor, hosts::violated);
        loads = new GroupLoads(
                hosts, placements, plan.workload(), options.plan().operations(), application);
        faults = new HostFaults(hosts, supervisor, loads, reporter, plan.workload());
        checks = new HostChecks(hosts, supervisor, operators, fleet, loads);
        world.machines().forEach(reporter::machine);
    }

    private static String nameOf(int group) {
        return "g" + group;
    }

    private SimulatedHosts.Options hostOptions(SeededRandom random) {
        RaftOptions base = memberOptions(plan, seed);
        FileMachines files = new FileMachines(world, plan.workload(), reached, found -> hosts.violated(found));
        RaftOptions group = GroupLoads.register(base, plan.workload(), files)
                .joinTimeout(Duration.ofSeconds(random.nextInt(5, 20)));
        HostOptions limits =
                HostOptions.defaults().threads(random.nextInt(1, 4)).diskThreads(random.nextInt(1, 5));
        return new SimulatedHosts.Options(
                base, limits, name -> hasLargeSegments(name) ? group.segmentBytes(LARGE_SEGMENT_BYTES) : group);
    }

    private boolean hasLargeSegments(String group) {
        return world.newRandom("segments of " + group).happens(LARGE_SEGMENTS_PER_MILLE);
    }

    private ReplicaOperator newOperator(String name, SeededRandom random) {
        BiConsumer<SimulatedHost, ReplicaOperator.Step> onStep =
                (host, step) -> reporter.happened(host.machine(), "is asked to " + step + " " + name);
        return fleet == null
                ? new GroupOperator(new ManualPlacement(name, hosts, random), hosts, supervisor, onStep)
                : new ReplicaOperator(new FleetPlacement(name, hosts, fleet), hosts, supervisor, onStep);
    }

    @SuppressWarnings("ReferenceEquality")
    private void observe(GroupHistory group) {
        Situations.detectors(group.history(), reached, faults::isPartitioned).forEach(group.history()::add);
        group.history().add(faults.observer());
        track(group.history(), new LeaderCount());
        if (trace != Trace.NONE) {
            group.history()
                    .add(new GroupTrace(world, trace, group.name(), group.name().equals(nameOf(0))));
        }
    }

    @Override
    protected Faults faults() {
        return faults;
    }

    @Override
    protected Stream<LocalMember> correctMembers() {
        return hosts.all().stream()
                .flatMap(host -> operators.stream()
                        .flatMap(operator -> Stream.ofNullable(
                                host.member(operator.placement().name()))));
    }

    @Override
    protected long completedOperations() {
        return loads.completed();
    }

    @Override
    protected void start() {
        supervisor.startAll();
        operate();
        if (fleet != null && world.newRandom("formation").happens(EARLY_FAULTS_PER_MILLE)) {
            fleet.repair();
        } else {
            checks.awaitSettled("at the start");
        }
    }

    @Override
    protected void runWorkload() {
        loads.begin();
        if (fleet != null) {
            fleet.callFor(plan.faultNanos());
        }
        hosts.pass(plan.faultNanos());
    }

    @Override
    protected void heal() {
        reporter.happened(null, "all faults end");
        loads.stop();
        faults.healAll();
        isOperated = false;
        checks.groupsElectLeadersAfterHealing();
        isOperated = true;
        checks.operationsEnd();
        checks.groupsServe();
    }

    @Override
    protected void verify() {
        checks.idleGroupsQuiesceAndKeepTime();
        reporter.happened(null, "a host is lost");
        checks.quiescentGroupsElectLeaders(world.newRandom("last failure"));
        reporter.happened(null, "all hosts crash");
        checks.dataSurvivesReplay();
    }

    private void operate() {
        if (isOperated) {
            operators.forEach(ReplicaOperator::step);
            loads.tend();
        }
        world.time().schedule(OPERATOR_INTERVAL_NANOS, this::operate);
    }
}
