package dev.pando.campaigns.faulty;

import dev.pando.campaigns.operator.OperatorFaults;
import dev.pando.campaigns.recovery.Site;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.fault.Faults;
import dev.pando.testkit.run.Run;
import dev.pando.testkit.trace.Trace;
import java.util.stream.Stream;

/**
 * A simulation of a cluster whose application has defects, such as commands that throw or that leave a wrong state.
 *
 * <p>While {@link Traffic} calls the application, an {@link AppOperator} triggers the defects and responds to them. At
 * the end, {@link WayOut} checks that the cluster can be repaired. {@link Run} calls the phases in order, on the
 * simulation's thread.
 */
public final class FaultyAppsRun extends Run {
    private static final long SLICE_NANOS = 50_000_000;

    private final Site site;
    private final Deployment deployment;
    private final Traffic traffic;
    private final AppOperator operator;
    private final HealthChecks health;
    private final Faults faults;

    public FaultyAppsRun(SimulationOptions options, long seed, Trace trace) {
        super(options, seed, trace);
        site = new Site(world, plan.electionTimeoutMs(), reporter, reporter::machine, reached, this::violated);
        deployment = new Deployment(site, !plan.witnesses().isEmpty());
        site.install(deployment);
        traffic = new Traffic(
                deployment, options.plan().operations(), options.maxOperationsPerSecond(), this::fingerprint);
        operator = new AppOperator(deployment, traffic);
        health = new HealthChecks(deployment);
        faults = new OperatorFaults(world, site, site, plan.workload(), operator);
    }

    @Override
    protected Faults faults() {
        return faults;
    }

    @Override
    protected Stream<LocalMember> correctMembers() {
        return deployment.correctMembers();
    }

    @Override
    protected long completedOperations() {
        return traffic.completed();
    }

    @Override
    protected void start() {
        site.grow(plan, () -> pass(SLICE_NANOS));
        operator.begin();
        pass(site.electionTimeoutNanos);
    }

    @Override
    protected void runWorkload() {
        traffic.run();
        pass(plan.faultNanos());
    }

    @Override
    protected void heal() {
        reporter.happened(null, "all faults end");
        traffic.stop();
        faults.healAll();
        operator.end();
    }

    @Override
    protected void verify() {
        new WayOut(deployment, operator, traffic, this::pass).follow();
    }

    /** Advances virtual time, and checks the members after each slice of it. */
    private void pass(long nanos) {
        for (long left = nanos; left > 0; left -= SLICE_NANOS) {
            world.time().runFor(Math.min(left, SLICE_NANOS));
            site.observe();
            health.observe();
            throwViolation();
        }
    }
}
