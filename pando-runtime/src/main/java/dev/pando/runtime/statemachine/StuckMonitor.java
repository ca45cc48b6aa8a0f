package dev.pando.runtime.statemachine;

import dev.pando.Readiness;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.service.Evaluator;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.health.MachineHealth;
import dev.pando.runtime.metrics.NodeMonitor;
import dev.pando.runtime.statemachine.evaluation.Incompatibilities;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.overdue.CallTimeout;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A member can take part in Raft as usual while its state machines make no progress. This class detects that, so that
 * the member reports itself as unhealthy. The state machines are <em>stuck</em> if one of these has lasted for a limit
 * of several seconds, and <em>slow</em> after half of that limit:
 *
 * <ul>
 *   <li>One call into the application has not returned. For a transactional handler, the time counts from its
 *       timeout.
 *   <li>Entries wait to be applied, and the state machine loop neither finishes a call nor runs a further task.
 *   <li>A state machine's store reports a write stall.
 * </ul>
 *
 * <p>Work that advances is not stuck: the first two times count from the last change of {@link Evaluator#progress}.
 *
 * <p>The monitor takes a sample on each tick, on the node's event loop. To see whether the state machine loop still
 * runs tasks, it queues a small one there, the <em>probe</em>.
 *
 * <p>A voter stays slow for 30 s, or twelve election timeouts if that is longer. Meanwhile it does not take over from a
 * stuck leader, and its priority is ignored. During a long call of {@code restore} or the factory, the member's
 * readiness stays {@code RESTORING}.
 */
public final class StuckMonitor implements MachineHealth.Stuck {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long NEVER = Long.MIN_VALUE;
    private static final long MIN_LIMIT_NANOS = 5 * SECOND_NANOS;
    private static final int LIMIT_ELECTION_TIMEOUTS = 2;

    /** A member counts as recently slow for this multiple of the limit. */
    private static final int SLOW_PERIOD_FACTOR = 6;

    /**
     * One sample counts for at most the limit divided by this, so that a pause of the whole process is not mistaken for
     * a stuck state machine.
     */
    private static final int MIN_SAMPLES_PER_LIMIT = 5;

    /** A query whose caller has gone may be interrupted once it has run for this long. */
    private static final long ABANDONED_QUERY_NANOS = SECOND_NANOS;

    /** A call that has run for this long explains a member's lag. A series of shorter ones is a backlog. */
    private static final long LONG_CALL_NANOS = SECOND_NANOS;

    private static final long PROBE_DELAY_NANOS = SECOND_NANOS;
    private static final long PAUSED_SAMPLE_INTERVAL_NANOS = SECOND_NANOS / 2;

    private final NodeContext node;
    private final MemberLoops loops;
    private final NodeMonitor events;
    private final StateMachineRunner runner;
    private final HostedMachines machines;
    private final CallTimeout timeout;
    private final long limitNanos;

    private long sampledNanos;
    private long sampledIndex;
    private long sampledCallNumber;
    private long sampledProgress;

    /** Whether the state machines' progress has changed between the last two samples. */
    private boolean hasAdvanced;

    /** When a sample has last found that progress changed; {@link #NEVER} if none has. Read by any thread. */
    private volatile long advancedNanos = NEVER;

    /** The call that the state machine loop was in at the last sample; null if it was in none. */
    private CallTracker.@Nullable Running call;

    /** For how long {@link #call} has run. Like the next two times, it leaves out pauses of the whole process. */
    private long callNanos;

    /** For how long entries have waited while the state machines' loop made no progress. */
    private long waitingNanos;

    /** Grows during a write stall and shrinks otherwise, because a throttled store alternates between the two. */
    private long stallNanos;

    /** The latest write stall, and when its series began. */
    private String stallDescription = "";

    private long stallSinceNanos;
    private long slowUntilNanos;

    /** Whether a probe waits for its turn on the state machines' loop, which clears this. */
    private volatile boolean isProbeQueued;

    /** Whether the last sample has sent a probe because entries were waiting. */
    private boolean hasProbed;

    private boolean isPaused;
    private volatile @Nullable Readiness problem;

    StuckMonitor(
            NodeContext node,
            MemberLoops loops,
            NodeMonitor events,
            StateMachineRunner runner,
            HostedMachines machines,
            CallTimeout timeout) {
        this.timeout = timeout;
        this.node = node;
        this.loops = loops;
        this.events = events;
        this.runner = runner;
        this.machines = machines;
        this.limitNanos = Math.max(
                MIN_LIMIT_NANOS, LIMIT_ELECTION_TIMEOUTS * node.config().electionTimeoutNanos());
        this.sampledNanos = node.loop().nanoTime();
        this.slowUntilNanos = sampledNanos;
    }

    @Override
    public @Nullable Readiness problem() {
        return problem;
    }

    /**
     * Returns a problem if an application's codec has blocked the node's loop for the limit; otherwise null. A blocked
     * loop takes no samples, so other threads call this method.
     */
    public @Nullable Readiness blockedCodec() {
        CallTracker.Running codec = loops.codecCalls.observe(node.loop().nanoTime());
        return codec == null || codec.nanos() < limitNanos ? null : stuck(codec.describe());
    }

    /** Returns a problem if the application's release does not fit a service's data; otherwise null. Called by any thread. */
    public @Nullable Readiness incompatibility() {
        Readiness objection = Incompatibilities.first(machines, Evaluator::objection);
        if (objection != null) {
            return objection;
        }
        Readiness waitingWork = runner.waitingWork().problem();
        return isIncompatible(waitingWork) ? waitingWork : null;
    }

    @Override
    public boolean wasRecentlySlow() {
        return slowUntilNanos - node.loop().nanoTime() > 0;
    }

    /** Returns whether the last sample has found a long call that has advanced since the sample before. */
    public boolean hasLongCallAdvanced() {
        return hasAdvanced && call != null && call.nanos() >= LONG_CALL_NANOS;
    }

    /**
     * Returns what remains of a timeout that restarts whenever the state machines' work advances; 0 if it has not
     * advanced within that time. Called by any thread.
     */
    public long extensionNanos(long timeoutNanos) {
        long lastNanos = advancedNanos;
        if (lastNanos == NEVER) {
            return 0;
        }
        long elapsedNanos = node.loop().nanoTime() - lastNanos;
        return Math.max(0, timeoutNanos - elapsedNanos);
    }

    void tick() {
        long now = node.loop().nanoTime();
        long elapsedNanos = Math.min(now - sampledNanos, limitNanos / MIN_SAMPLES_PER_LIMIT);
        sampledNanos = now;
        sampleCall(elapsedNanos);
        sampleWait(elapsedNanos);
        sampleStall(elapsedNanos);
        sampleProgress();
        if (hasAdvanced || timeout.isRunning()) {
            callNanos = 0;
            waitingNanos = 0;
        }
        boolean isSlow = Math.max(stallNanos, Math.max(callNanos, waitingNanos)) >= limitNanos / 2;
        if (isSlow && !runner.isRestoring()) {
            slowUntilNanos = now + SLOW_PERIOD_FACTOR * limitNanos;
        }
        publish(diagnose());
    }

    private void sampleCall(long elapsedNanos) {
        CallTracker.Running current = loops.machineCalls.observe(sampledNanos);
        boolean isSameCall = current != null && call != null && current.number() == call.number();
        call = current;
        callNanos = isSameCall ? callNanos + elapsedNanos : 0;
        runner.reader().running().cancelIfAbandoned(/* isInterruptDue= */ callNanos >= ABANDONED_QUERY_NANOS);
    }

    /**
     * Measures how long entries have waited. The wait does not count if calls into the application finish, because the
     * loop is then only busy. Nor does it count if the loop runs the probe: the entries then wait for the disk or for a
     * repair, which is reported elsewhere.
     */
    private void sampleWait(long elapsedNanos) {
        long index = runner.appliedIndex();
        boolean areEntriesWaiting = index == sampledIndex && index < node.appliedIndex();
        boolean hasProbeRun = hasProbed && !isProbeQueued;
        long callNumber = loops.machineCalls.number();
        boolean hasMadeCall = callNumber != sampledCallNumber;
        boolean isLoopWorking =
                (hasMadeCall || hasProbeRun) && !machines.lifecycle().awaitsUse();
        sampledIndex = index;
        sampledCallNumber = callNumber;
        waitingNanos = areEntriesWaiting && !isLoopWorking ? waitingNanos + elapsedNanos : 0;
        hasProbed = waitingNanos >= PROBE_DELAY_NANOS;
        if (hasProbed) {
            probe();
        }
    }

    private void sampleProgress() {
        long progress = machines.progress();
        hasAdvanced = progress != sampledProgress;
        sampledProgress = progress;
        if (hasAdvanced) {
            advancedNanos = sampledNanos;
        }
    }

    private void sampleStall(long elapsedNanos) {
        String current = currentStall();
        if (current == null) {
            stallNanos = Math.max(0, stallNanos - elapsedNanos);
            return;
        }
        if (stallNanos == 0) {
            stallSinceNanos = sampledNanos - elapsedNanos;
        }
        stallDescription = current;
        stallNanos = Math.min(limitNanos, stallNanos + elapsedNanos);
        probe(); // the probe asks the stores again, because a stall can end without a command
    }

    private @Nullable String currentStall() {
        for (HostedMachine<?, ?> machine : machines.all()) {
            Optional<String> reason = machine.writeStall();
            if (reason.isPresent()) {
                return "The store of state machine '" + machine.type().name() + "' stalls its writes: "
                        + Failures.sentence(reason.get());
            }
        }
        return null;
    }

    private void probe() {
        if (isProbeQueued) {
            return;
        }
        isProbeQueued = true;
        loops.machines.execute(() -> {
            if (!machines.isStopped()) {
                machines.all().forEach(HostedMachine::publishWriteStall);
            }
            isProbeQueued = false;
        });
    }

    private @Nullable Readiness diagnose() {
        if (call != null && callNanos >= limitNanos) {
            boolean isLoading = call.call() == MachineCall.RESTORE || call.call() == MachineCall.FACTORY;
            return new Readiness(isLoading ? Readiness.State.RESTORING : Readiness.State.STUCK, call.describe());
        }
        // A reported problem ends only at half the limit, so that the member's health does not flap.
        long stallLimitNanos = problem == null ? limitNanos : limitNanos / 2;
        if (stallNanos >= stallLimitNanos) {
            long stallSeconds = (sampledNanos - stallSinceNanos) / SECOND_NANOS;
            return stuck(stallDescription + " That began " + stallSeconds + " s ago.");
        }
        if (waitingNanos >= limitNanos) {
            return diagnoseWait();
        }
        // A replay passes through the data of earlier releases, which this one need not fit.
        boolean isCurrent = node.hasAppliedOwnTerm() && runner.appliedIndex() >= node.appliedIndex();
        return isCurrent || isIncompatible(problem) ? incompatibility() : null;
    }

    private static boolean isIncompatible(@Nullable Readiness known) {
        return known != null && known.state() == Readiness.State.INCOMPATIBLE;
    }

    private Readiness diagnoseWait() {
        String delay = "The state machines have applied no entry for " + waitingNanos / SECOND_NANOS + " s. ";
        if (machines.lifecycle().awaitsUse()) {
            return stuck(delay + "An instance cannot be replaced while it is in use. " + loops.describeCalls());
        }
        if (runner.isRestoring()) {
            return new Readiness(Readiness.State.RESTORING, "This member is restoring its state machines.");
        }
        if (call != null) {
            return stuck(delay + call.describe());
        }
        return stuck(delay + "Their thread is held by a future's continuation, or by other groups of the host.");
    }

    private static Readiness stuck(String reason) {
        return new Readiness(Readiness.State.STUCK, reason);
    }

    private void publish(@Nullable Readiness next) {
        boolean wasStuck = problem != null && problem.state() == Readiness.State.STUCK;
        if (next != null && isIncompatible(next) && !isIncompatible(problem)) {
            events.failed("This member is not ready, so stop the rollout. " + next.reason(), null);
        }
        problem = next;
        if (next == null && wasStuck) {
            node.log().warn("The state machines are no longer stuck.");
        } else if (next != null && next.state() == Readiness.State.STUCK && !wasStuck) {
            events.failed("This member is unhealthy while its state machines are stuck. " + next.reason(), null);
        }
    }

    // Quiescence: an idle replica on a host gets no ticks until something wakes it

    /** Returns whether the ticks may stop. */
    public boolean isIdle() {
        if (callNanos != 0 || stallNanos != 0 || currentStall() != null) {
            return false;
        }
        // A replica that is preferred as leader stays awake while it is slow, so that its leader learns when that ends.
        boolean hasPriority = node.config().options().priority() > 0;
        return !hasPriority || !wasRecentlySlow();
    }

    /**
     * Called when the ticks stop. A local read or a snapshot can still call the application without waking the replica.
     * Such a call starts a timer, which takes samples until the call has ended.
     */
    public void pause() {
        isPaused = true;
        loops.machineCalls.onNextCall(this::sampleLater);
        CallTracker.Running alreadyRunning =
                loops.machineCalls.observe(node.loop().nanoTime());
        if (alreadyRunning != null) {
            loops.machineCalls.onNextCall(null);
            sampleLater();
        }
    }

    public void resume() {
        isPaused = false;
        sampledNanos = node.loop().nanoTime();
        loops.machineCalls.onNextCall(null);
    }

    private void sampleLater() {
        node.loop().schedule(PAUSED_SAMPLE_INTERVAL_NANOS, () -> {
            if (isPaused && !node.isStopped()) {
                timeout.tick();
                tick();
                pause();
            }
        });
    }
}
