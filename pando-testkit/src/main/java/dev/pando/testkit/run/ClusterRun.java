package dev.pando.testkit.run;

import dev.pando.MemberEvent;
import dev.pando.RaftOptions;
import dev.pando.Status;
import dev.pando.runtime.local.LocalMember;
import dev.pando.testkit.FaultKind;
import dev.pando.testkit.SimulationOptions;
import dev.pando.testkit.Violation;
import dev.pando.testkit.cluster.Cluster;
import dev.pando.testkit.cluster.FullMembers;
import dev.pando.testkit.cluster.MembershipStatus;
import dev.pando.testkit.fault.ClusterFaults;
import dev.pando.testkit.fault.Faults;
import dev.pando.testkit.fault.MistakeFaults;
import dev.pando.testkit.history.ClusterHistory;
import dev.pando.testkit.history.MemberHistory;
import dev.pando.testkit.invariant.Invariants;
import dev.pando.testkit.situation.Situations;
import dev.pando.testkit.trace.Trace;
import dev.pando.testkit.workload.Clients;
import dev.pando.testkit.workload.Load;
import dev.pando.testkit.workload.LocalDefects;
import dev.pando.testkit.workload.Mistakes;
import dev.pando.testkit.workload.Registrations;
import dev.pando.testkit.world.SimulatedMachine;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The standard simulation: one cluster under a workload and random faults, with Raft's invariants checked throughout.
 *
 * <p>{@link Run} calls the phases in order. The cluster grows member by member, and then serves the workload during the
 * faults. After the faults, it must <i>settle</i>: every member reaches the same log and state. The workload is either
 * built in or an application's own. The built-in one includes {@link Mistakes} of callers and {@link LocalDefects} of
 * single members. Everything runs on the simulation's thread, in virtual time.
 */
public final class ClusterRun extends Run implements Cluster.Host {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long SLICE_NANOS = 20 * MILLI;

    /**
     * Allows for the final reads of a state machine in files. If that has no checkpoint, a restarted member delays its
     * reads until the member has received the leader's status.
     */
    private static final long HELD_READ_NANOS = 2_000 * MILLI;

    /** The interval of the checks that do not run after every task. */
    private static final long SCAN_NANOS = 5 * SECOND;

    /** How long a member may keep running after a disk failure. Allows for a pause and a stalled disk. */
    private static final long FAIL_STOP_NANOS = 15 * SECOND;

    private static final long GROW_NANOS = 60 * SECOND;

    /** How long the workload continues after the faults have ended. */
    private static final long AFTERMATH_NANOS = 3 * SECOND;

    private static final long SETTLE_NANOS = 60 * SECOND;

    /** Detects livelock. Many times the number of tasks in the busiest time slice of a healthy run. */
    private static final int MAX_TASKS_PER_SLICE = 500_000;

    /** The share of members that get a non-default leader priority. */
    private static final int PREFERRED_PER_MILLE = 300;

    // Heartbeats never stop, so the queues count as drained below these sizes.
    private static final int QUIET_BACKLOG_TASKS = 10;
    private static final int QUIET_NETWORK_BYTES = 100_000;

    private final ClusterHistory history;
    private final Cluster cluster;
    private final Load load;
    private final LocalDefects defects;

    /** Null if the run tests an application, which registers its own state machines and makes its own mistakes. */
    private final @Nullable Registrations registrations;

    private final @Nullable Mistakes mistakes;
    private final Faults faults;
    private final WitnessChecks witnesses;
    private final LeaderCount leaders = new LeaderCount();
    private long lastScanNanos;

    @SuppressWarnings("ReferenceEquality")
    public ClusterRun(SimulationOptions options, long seed, Trace trace, Load.@Nullable Factory application) {
        super(options, seed, trace);
        if (options.groups() > 0) {
            throw new IllegalArgumentException(
                    "The testkit simulates a single cluster. Set groups to 0, or run `pando sim --groups N`.");
        }
        if (options.operator()) {
            throw new IllegalArgumentException(
                    "The testkit has no simulated operator. Set operator to false, or run `pando sim --operator`.");
        }
        history = new ClusterHistory(this::violated);
        // Without faults, only elections choose the leader.
        int preferredPerMille = plan.faults().isEmpty() ? 0 : PREFERRED_PER_MILLE;
        cluster = new Cluster(world, preferredPerMille, plan.olderPerMille(), history, this, reached, this::violated);
        int operations = options.plan().operations();
        defects = new LocalDefects(world, cluster, history, reached, this::violated);
        MistakeFaults mistakeFaults = null;
        if (application == null) {
            registrations =
                    new Registrations(world, plan.workload(), cluster.disks(), defects, reached, this::violated);
            mistakes = new Mistakes(world, cluster, history, plan, defects, reached, this::violated);
            mistakeFaults = new MistakeFaults(
                    world, cluster, history, registrations, mistakes, defects, reporter, reached, this::violated);
            load = new Clients(
                    world, cluster, plan.workload(), operations, this::termAt, mistakes, reached, this::violated);
        } else {
            registrations = null;
            mistakes = null;
            load = application.create(world, cluster, history, plan.workload(), this::violated);
        }
        faults = new ClusterFaults(world, cluster, history, reporter, mistakeFaults, load::enlargeNextWrite, plan);
        Invariants.of(history, world::nowWithJumpsNanos).forEach(history::add);
        Situations.detectors(history, reached, faults::isPartitioned).forEach(history::add);
        long segmentBytes = memberOptions(plan, seed).segmentBytes();
        witnesses = new WitnessChecks(world, cluster, history, segmentBytes, this::violated);
        if (hasWitnesses()) {
            Invariants.ofWitnesses().forEach(history::add);
            world.afterNestedTask(witnesses::checkSnapshots);
            history.add(Situations.ofWitnesses(history, reached));
        }
        track(history, leaders);
        if (trace != Trace.NONE) {
            history.add(reporter);
        }
    }

    private boolean hasWitnesses() {
        return !plan.witnesses().isEmpty();
    }

    private long termAt(long index) {
        return history.committed().get((int) index - 1).term();
    }

    @Override
    protected Faults faults() {
        return faults;
    }

    @Override
    protected Stream<LocalMember> correctMembers() {
        boolean isCorrect = registrations != null && !defects.hasBegun();
        return isCorrect ? cluster.running().stream().flatMap(host -> Stream.ofNullable(host.member())) : Stream.of();
    }

    @Override
    protected long completedOperations() {
        return load.completed();
    }

    // Phases of a run

    @Override
    protected void start() {
        cluster.bootstrap();
        while (cluster.memberships().size() < plan.members()) {
            await(() -> !cluster.isSettling(), GROW_NANOS, "the cluster to add its next member");
            if (plan.witnesses().contains(cluster.memberships().size())) {
                cluster.joinAsWitness();
            } else {
                cluster.join(/* isReplica= */ false);
            }
        }
        await(() -> !cluster.isSettling(), GROW_NANOS, "the cluster to reach its planned size");
    }

    @Override
    protected void runWorkload() {
        load.begin(cluster.running().stream().map(SimulatedMachine::address).toList());
        int preVotesBefore = leaders.preVotes();
        pass(plan.faultNanos());
        boolean hadOnlySlowLinks = faults.counts().keySet().equals(Set.of(FaultKind.SLOW_LINK));
        if (hadOnlySlowLinks && leaders.preVotes() > preVotesBefore) {
            throw new Violation("StableLeadership", "slow links alone made a member time out and start an election");
        }
    }

    @Override
    protected void heal() {
        faults.healAll();
        defects.end();
        if (plan.leavesMinorityDead()) {
            cluster.quorumGuard().crashMinorityPermanently(world.newRandom("burial"));
        }
        restartAndUpgrade();
        pass(AFTERMATH_NANOS);
        cluster.restartStrandedMembers();
        load.stop();
        settle("all members to have the same log after the faults were healed");
        checkThatCallsSucceed();
        if (mistakes != null) {
            mistakes.repeatAfterHealing(faults.counts().keySet(), this::await);
            settle("all members to have the same state after the last mistakes");
            mistakes.repeatDefect(faults.counts().keySet(), this::await);
            settle("all members to have the same state after the last defect");
        }
        if (!witnesses.areLogsBounded()) {
            settleAfter(witnesses::areLogsBounded, "the witnesses to compact their logs");
        }
        await(this::isQuiet, SETTLE_NANOS, "the task and network queues to drain");
    }

    private void checkThatCallsSucceed() {
        List<CompletableFuture<?>> probes = load.probes(FullMembers.among(cluster.running()));
        settleAfter(
                () -> probes.stream().allMatch(CompletableFuture::isDone),
                "every member and client to append and read after the faults were healed");
        probes.forEach(Run::checkSucceeded);
    }

    @Override
    protected void verify() {
        throwViolation();
        history.scan();
        throwViolation();
        if (plan.bounds().preVote()) {
            int faultCount = faults.counts().values().stream()
                    .mapToInt(Integer::intValue)
                    .sum();
            leaders.check(faultCount);
        }
        checkStoredLogs(history);
        FullMembers.among(cluster.running()).forEach(machine -> load.checkIsSame(machine, history.committed()));
        pass(plan.workload().hasFiles() ? HELD_READ_NANOS : SLICE_NANOS);
        load.verify(history.committed());
        throwViolation();
    }

    // Progress checks

    private void settle(String what) {
        settleAfter(() -> true, what);
    }

    /** Waits for the precondition, and then keeps restarting stopped members until the cluster has settled. */
    private void settleAfter(BooleanSupplier precondition, String what) {
        BooleanSupplier attempt = () -> {
            if (!precondition.getAsBoolean()) {
                return false;
            }
            restartAndUpgrade();
            if (!isMembershipChanging()) {
                cluster.administration().removeLostMemberWithAlarm();
            }
            return isSettled();
        };
        await(attempt, SETTLE_NANOS, what);
    }

    private void restartAndUpgrade() {
        cluster.down().forEach(cluster::start);
        cluster.upgrade();
    }

    private boolean isSettled() {
        if (isMembershipChanging() || defects.awaitsReplacement() || !hasServingLeader()) {
            return false;
        }
        boolean isConfiguredAsPlanned = cluster.misplaced() == null && cluster.isLevelRaised();
        if (!isConfiguredAsPlanned) {
            return false;
        }
        long committedIndex = history.committedIndex();
        boolean haveAllCaughtUp = cluster.running().stream().allMatch(machine -> hasCaughtUp(machine, committedIndex));
        return haveAllCaughtUp && load.open() == 0;
    }

    private boolean isMembershipChanging() {
        return !cluster.down().isEmpty()
                || cluster.isSettling()
                || cluster.administration().hasInFlight()
                || !cluster.with(MembershipStatus.LEAVING).isEmpty();
    }

    private boolean hasServingLeader() {
        return cluster.leader() != null && !witnesses.isLeading();
    }

    private boolean hasCaughtUp(SimulatedMachine machine, long committedIndex) {
        LocalMember member = machine.member();
        MemberHistory memberHistory = history.on(machine);
        if (member == null || memberHistory == null) {
            return false;
        }
        // The others can commit an entry before this member has synced it, so its status is not enough.
        if (memberHistory.durable().size() != committedIndex) {
            return false;
        }
        Status status = member.status();
        boolean hasAppliedLog = status.lastIndex() == committedIndex && status.appliedIndex() == committedIndex;
        if (status.leader().isEmpty() || !hasAppliedLog || !status.alarms().isEmpty()) {
            return false;
        }
        return machine.isWitness() || load.isAt(machine, committedIndex);
    }

    private boolean isQuiet() {
        return world.machines().stream().allMatch(machine -> machine.backlog() < QUIET_BACKLOG_TASKS)
                && world.network().queuedBytes() < QUIET_NETWORK_BYTES;
    }

    // Time

    /** Advances virtual time until the condition holds. Reports a liveness violation after the timeout. */
    private void await(BooleanSupplier condition, long withinNanos, String what) {
        long endNanos = world.nowNanos() + withinNanos;
        while (!condition.getAsBoolean()) {
            if (world.nowNanos() >= endNanos) {
                throw new Violation(
                        "Liveness",
                        "timed out after " + withinNanos / SECOND + " s waiting for " + what + "; current state: "
                                + describe());
            }
            pass(SLICE_NANOS);
        }
    }

    /** Advances virtual time, and throws the first violation that occurs. */
    private void pass(long nanos) {
        long endNanos = world.nowNanos() + nanos;
        while (world.nowNanos() < endNanos) {
            runTasksUntil(Math.min(endNanos, world.nowNanos() + SLICE_NANOS));
            if (world.nowNanos() - lastScanNanos >= SCAN_NANOS) {
                lastScanNanos = world.nowNanos();
                cluster.checkThatFailedDisksStopMembers(FAIL_STOP_NANOS);
                history.scan();
                throwViolation();
            }
        }
    }

    private void runTasksUntil(long endNanos) {
        int tasks = 0;
        while (world.time().nextNanos() <= endNanos) {
            world.time().runNext();
            if (hasWitnesses()) {
                witnesses.checkSnapshots();
            }
            throwViolation();
            tasks++;
            if (tasks > MAX_TASKS_PER_SLICE) {
                throw new Violation(
                        "Liveness", "livelock: tasks keep scheduling further tasks, so virtual time does not advance");
            }
        }
        world.time().runFor(endNanos - world.nowNanos());
    }

    private String describe() {
        StringBuilder text = new StringBuilder();
        cluster.memberships().forEach((machine, membership) -> {
            LocalMember member = machine.member();
            text.append(machine).append(' ').append(membership).append(machine.isWitness() ? " witness " : " ");
            MemberHistory memberHistory = history.on(machine);
            text.append(member == null || memberHistory == null ? "down" : memberHistory);
            if (member != null && memberHistory != null && memberHistory.isUp()) {
                text.append(", applied to ").append(member.status().appliedIndex());
            }
            if (memberHistory != null && memberHistory.leads()) {
                text.append(", followers ").append(memberHistory.core().followers());
            }
            text.append("; ");
        });
        String misplaced = cluster.misplaced();
        text.append(misplaced == null ? "" : misplaced + "; ");
        return text + "committed up to " + history.committedIndex() + ", " + load.open() + " operations pending";
    }

    // Machine lifecycle callbacks

    @Override
    public RaftOptions options(SimulatedMachine machine, RaftOptions base) {
        if (registrations == null) {
            return load.options(machine, base);
        }
        return registrations.register(machine, base);
    }

    @Override
    public void started(SimulatedMachine machine, LocalMember member, Executor executor) {
        reporter.machine(machine);
        reporter.started(machine);
        if (machine.isWitness()) {
            witnesses.callPeriodically(machine, member);
        } else {
            load.memberStarted(machine, member, executor);
        }
    }

    @Override
    public void ended(SimulatedMachine machine) {
        load.memberEnded(machine);
        reporter.down(machine);
    }

    @Override
    public void stopped(SimulatedMachine machine) {
        load.memberStopped(machine);
        reporter.down(machine);
    }

    @Override
    public void noted(SimulatedMachine machine, String what) {
        reporter.happened(machine, what);
    }

    @Override
    public boolean isExpected(MemberEvent divergence) {
        return defects.explains(divergence);
    }
}
