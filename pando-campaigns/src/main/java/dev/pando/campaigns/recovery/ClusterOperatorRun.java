package dev.pando.campaigns.recovery;

import dev.pando.Alarm;
import dev.pando.Status;
import dev.pando.campaigns.operator.OperatorFaults;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.fault.Faults;
import dev.pando.testkit.run.Run;
import dev.pando.testkit.trace.Trace;
import java.util.stream.Stream;

/**
 * A simulation of disaster recovery for one cluster of plain members, as opposed to hosts with many groups.
 *
 * <p>While {@link Callers} write and read, a {@link ClusterOperator} loses machines and recovers the cluster. At the
 * end, following the {@link Runbook} must lead to a healthy cluster. {@link Run} calls the phases in order, on the
 * simulation's thread.
 */
public final class ClusterOperatorRun extends Run {
    private static final long SLICE_NANOS = 50_000_000;

    private final Site site;
    private final ClusterOperator operator;
    private final Callers callers;
    private final Faults faults;

    public ClusterOperatorRun(SimulationOptions options, long seed, Trace trace) {
        super(options, seed, trace);
        site = new Site(world, plan.electionTimeoutMs(), reporter, reporter::machine, reached, this::violated);
        operator = new ClusterOperator(site);
        callers = new Callers(site, options.plan().operations(), options.maxOperationsPerSecond(), this::fingerprint);
        faults = new OperatorFaults(world, site, site, plan.workload(), operator);
    }

    @Override
    protected Faults faults() {
        return faults;
    }

    @Override
    protected Stream<LocalMember> correctMembers() {
        return site.uncompromisedMembers();
    }

    @Override
    protected boolean hasCause(Status status, Alarm alarm) {
        return site.hasCause(status, alarm);
    }

    @Override
    protected long completedOperations() {
        return callers.completed();
    }

    @Override
    protected void start() {
        site.grow(plan, () -> pass(SLICE_NANOS));
        operator.backUp();
    }

    @Override
    protected void runWorkload() {
        callers.run();
        pass(plan.faultNanos());
    }

    @Override
    protected void heal() {
        reporter.happened(null, "all faults end");
        callers.stop();
        faults.healAll();
        operator.end();
    }

    @Override
    protected void verify() {
        new Runbook(site, operator, callers, this::pass).follow();
    }

    /** Advances virtual time, and checks the members after each slice of it. */
    private void pass(long nanos) {
        for (long left = nanos; left > 0; left -= SLICE_NANOS) {
            world.time().runFor(Math.min(left, SLICE_NANOS));
            site.observe();
            throwViolation();
        }
    }
}
