package dev.pando.runtime.statemachine;

import dev.pando.Readiness;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.health.MachineHealth;
import dev.pando.runtime.metrics.NodeMonitor;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a member's state machines are <i>stuck</i>: a call does not return, their loop gets nowhere although
 * entries wait, or a store stalls its writes. It samples on each tick, and runs on the node's event loop.
 */
public final class StuckMonitor implements MachineHealth.Stuck {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long MIN_LIMIT_NANOS = 5 * SECOND_NANOS;
    private static final int LIMIT_ELECTION_TIMEOUTS = 2;

    /** A member that has come halfway to being stuck counts as slow for this many times the limit. */
    private static final int SLOW_LIMITS = 6;

    private final NodeContext node;
    private final MemberLoops loops;
    private final NodeMonitor events;
    private final StateMachineRunner runner;
    private final HostedMachines machines;
    private final long limitNanos;

    private long sampledNanos;
    private long sampledIndex;
    private CallTracker.@Nullable Running call;

    /** For how long {@link #call} has run. Like the next two times, it leaves out pauses of the whole process. */
    private long callNanos;

    /** For how long entries have waited while the state machines' loop ran no further task. */
    private long waitingNanos;

    /** Grows during a write stall and shrinks otherwise, because a throttled store alternates between the two. */
    private long stallNanos;

    /** The latest write stall, and when its series began. */
    private String stall = "";

    private long stallSinceNanos;
    private long slowUntilNanos;

    /** Whether a probe waits for its turn on the state machines' loop, which clears this. */
    private volatile boolean isProbeQueued;

    private boolean hasProbed;
    private boolean isPaused;
    private volatile @Nullable Readiness problem;

    StuckMonitor(
            NodeContext node,
            MemberLoops loops,
            NodeMonitor events,
            StateMachineRunner runner,
            HostedMachines machines) {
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

    /** Returns the codec call that holds the node's own loop, which cannot notice that; otherwise null. Any thread. */
    public @Nullable Readiness blockedCodec() {
        CallTracker.Running codec = loops.codecCalls.observe(node.loop().nanoTime());
        return codec == null || codec.nanos() < limitNanos ? null : stuck(codec.describe());
    }

    @Override
    public boolean wasRecentlySlow() {
        return slowUntilNanos - node.loop().nanoTime() > 0;
    }

    public void tick() {
        long now = node.loop().nanoTime();
        long elapsedNanos = Math.min(now - sampledNanos, limitNanos / 5);
        sampledNanos = now;
        sampleCall(elapsedNanos);
        sampleProgress(elapsedNanos);
        sampleStall(elapsedNanos);
        boolean isSlow = Math.max(stallNanos, Math.max(callNanos, waitingNanos)) >= limitNanos / 2;
        if (isSlow && !runner.isRestoring()) {
            slowUntilNanos = now + SLOW_LIMITS * limitNanos;
        }
        publish(diagnose());
    }

    private void sampleCall(long elapsedNanos) {
        CallTracker.Running current = loops.machineCalls.observe(sampledNanos);
        boolean isSame = current != null && call != null && current.number() == call.number();
        call = current;
        callNanos = isSame ? callNanos + elapsedNanos : 0;
        if (current != null
                && current.call() == MachineCall.QUERY
                && callNanos >= SECOND_NANOS
                && runner.reader().isRunningAbandonedQuery()) {
            loops.machineCalls.interrupt(current.number());
        }
    }

    /** A probe tells a loop that cannot run from one that waits for the disk or a repair, which is reported elsewhere. */
    private void sampleProgress(long elapsedNanos) {
        long index = runner.appliedIndex();
        boolean isWaiting = index == sampledIndex && index < node.appliedIndex();
        boolean isFree = hasProbed && !isProbeQueued && !machines.lifecycle().awaitsUse();
        sampledIndex = index;
        waitingNanos = isWaiting && !isFree ? waitingNanos + elapsedNanos : 0;
        hasProbed = waitingNanos >= SECOND_NANOS;
        if (hasProbed) {
            probe();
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
        stall = current;
        stallNanos = Math.min(limitNanos, stallNanos + elapsedNanos);
        probe(); // a stall can end without a command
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
        if (stallNanos >= (problem == null ? limitNanos : limitNanos / 2)) {
            return stuck(stall + " That began " + (sampledNanos - stallSinceNanos) / SECOND_NANOS + " s ago.");
        }
        return waitingNanos >= limitNanos ? diagnoseWait() : null;
    }

    private Readiness diagnoseWait() {
        String delay =
                "The state machines have finished no batch of entries for " + waitingNanos / SECOND_NANOS + " s. ";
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
        problem = next;
        if (next == null && wasStuck) {
            node.log().warn("The state machines are no longer stuck.");
        } else if (next != null && next.state() == Readiness.State.STUCK && !wasStuck) {
            events.failed("This member is unhealthy while its state machines are stuck. " + next.reason(), null);
        }
    }

    // Quiescence

    /** A replica with a priority stays awake while it counts as slow, so that its leader learns when that ends. */
    public boolean isIdle() {
        return callNanos == 0
                && stallNanos == 0
                && currentStall() == null
                && !(node.config().options().priority() > 0 && wasRecentlySlow());
    }

    /** A local read or a snapshot does not wake a quiescent replica, so the next call causes samples until it ends. */
    public void pause() {
        isPaused = true;
        loops.machineCalls.onNextCall(this::sampleLater);
        if (loops.machineCalls.observe(node.loop().nanoTime()) != null) {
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
        node.loop().schedule(SECOND_NANOS / 2, () -> {
            if (isPaused && !node.isStopped()) {
                tick();
                pause();
            }
        });
    }
}
