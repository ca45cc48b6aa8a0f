package dev.pando.runtime.statemachine.evaluation;

import dev.pando.Readiness;
import dev.pando.internal.format.MachineKinds;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.service.Evaluator;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a starting member from becoming ready while its release has no code for work that waits in a service. The check
 * runs once the member has caught up, and again after each batch until it passes. It never runs after that, because a
 * newer leader may add such work during a rollout. Runs on the state machine loop, except where noted.
 */
public final class WaitingWorkCheck {
    private static final Readiness PENDING =
            new Readiness(Readiness.State.CATCHING_UP, "This member is checking the waiting work of its services.");

    private final EventLoop loop;
    private final HostedMachines machines;

    /** The index at which the member has caught up, as far as it knows. */
    private volatile long requiredIndex = Long.MAX_VALUE;

    /** Null once the check has passed. */
    private volatile @Nullable Readiness problem;

    public WaitingWorkCheck(NodeResources resources, HostedMachines machines) {
        boolean hasEvaluators = resources.config().options().machines().stream()
                .anyMatch(machine -> MachineKinds.isTransactional(machine.type().kind()));
        this.loop = resources.loops().machines;
        this.machines = machines;
        this.problem = hasEvaluators ? PENDING : null;
    }

    /** Returns why the member may not become ready; null if it may. Called by any thread. */
    public @Nullable Readiness problem() {
        return problem;
    }

    /** Runs the check as soon as the state machines have applied an index. Called on the node's loop. */
    public void runFrom(long index) {
        if (PENDING.equals(problem)) {
            requiredIndex = index;
            loop.execute(this::afterApplying);
        }
    }

    public void afterApplying() {
        AppliedState state = machines.state();
        if (problem == null || state == null || state.index() < requiredIndex) {
            return;
        }
        if (machines.isCaughtUp() && !machines.isStopped()) {
            problem = Incompatibilities.first(machines, Evaluator::findStrandedWork);
        }
    }
}
