package dev.pando.runtime.node;

import dev.pando.RaftException;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.statemachine.StateMachineRunner;
import java.util.ArrayList;
import java.util.List;

/**
 * Ticks the {@link NodeComponents}, asks whether they are idle, and stops them. Runs on the node's event loop.
 *
 * <p>A hosted replica stops ticking when all components are idle, which is called quiescence. A component in
 * {@link #tickAll} must therefore also be in {@link #areAllIdle}, with three exceptions. It may need ticks only while
 * another component is busy. It may make a request of the Raft core on each tick that it needs, which keeps the replica
 * awake. Or {@link QuiescingNode} may set a timer for it.
 */
final class ComponentCycle {
    private ComponentCycle() {}

    /** Does the components' periodic work, such as retries and timeouts. */
    static void tickAll(RaftNode node) {
        NodeComponents components = node.components();
        components.peers.tick(); // the Raft core must first learn of the data that is crossing slow links
        node.tickCore();
        tickRequests(components);
        tickCluster(components);
        tickStorage(node, components);
        components.monitor.tick(components.writer.waitingNanos(), components.writer.diskFull());
        components.stalledLeader.tick(components.writer.waitingNanos(), components.writer.sinceNanos());
        components.windDown.tick(); // needs ticks only without a quorum, when the node is not idle
        components.lifecycle.tick();
        components.statusPublisher.tick();
    }

    private static void tickRequests(NodeComponents components) {
        components.appends.tick();
        components.memberSession.tick();
        components.requests.tick();
        components.configChanges.tick();
        components.addressUpdater.tick();
    }

    private static void tickCluster(NodeComponents components) {
        if (components.machines != null) {
            components.machines.tick();
        }
        components.priorityMonitor.tick();
        components.level.tick();
        components.catalog.tick();
        if (components.restartCleanup != null) {
            components.restartCleanup.tick();
        }
        if (components.timers != null) {
            components.timers.tick();
        }
        if (components.divergence != null && components.machines != null) {
            components.divergence.tick(components.machines.appliedIndex());
        }
        components.alarm.tick();
        components.unresponsiveMembers.tick();
    }

    private static void tickStorage(RaftNode node, NodeComponents components) {
        components.snapshots.tick();
        if (components.snapshotTurns != null) {
            components.snapshotTurns.update();
        }
        node.measureUnwatchedDisk();
        components.writer.tick();
        components.exports.tick(components.writer.awaitsSpace());
        if (components.archive != null) { // a host's replica has none, so it need not become idle
            components.archive.tick();
        }
        components.compactor.tick(components.writer.awaitsSpace());
        components.retention.tick();
        if (components.witnessCompaction != null) {
            components.witnessCompaction.tick(node.isPausedForCompaction());
        }
    }

    /** Returns whether all components can do without ticks. Changes no state. */
    static boolean areAllIdle(RaftNode node) {
        NodeComponents components = node.components();
        return areRequestsIdle(node, components)
                && isClusterIdle(node, components)
                && isStorageIdle(components)
                && components.lifecycle.isIdle()
                && components.statusPublisher.canCommit()
                && areMachinesIdle(node, components);
    }

    private static boolean areRequestsIdle(RaftNode node, NodeComponents components) {
        return node.appliedIndex() == node.commitIndex()
                && !node.hasPendingRequests()
                && components.appends.isIdle()
                && components.memberSession.isIdle()
                && components.requests.isIdle()
                && components.configChanges.isIdle();
    }

    private static boolean isClusterIdle(RaftNode node, NodeComponents components) {
        return components.priorityMonitor.isIdle()
                && components.level.isIdle()
                && components.catalog.isIdle()
                && !(node.isLeader() && components.versions.needsTicks())
                && (components.divergence == null || !components.divergence.awaitsComparison())
                && components.alarm.isIdle();
    }

    private static boolean isStorageIdle(NodeComponents components) {
        return components.snapshots.isIdle()
                && (components.snapshotTurns == null || components.snapshotTurns.isIdle())
                && components.writer.isIdle()
                && components.compactor.isIdle()
                && !components.repairCoordinator.isRepairing();
    }

    private static boolean areMachinesIdle(RaftNode node, NodeComponents components) {
        StateMachineRunner machines = components.machines;
        if (machines == null) {
            return true;
        }
        return machines.appliedIndex() == node.commitIndex()
                && !machines.isReplacing()
                && !machines.isRestoring()
                && machines.neededSnapshotIndex() == 0
                && machines.stuck().isIdle();
    }

    /**
     * Stops each component, even if an earlier one fails. The state machines run on their own loop, and the
     * {@link RaftNode.StopListener} closes them.
     *
     * @param reason the exception that pending operations fail with
     */
    static void stopAll(RaftNode node, RaftException reason) {
        NodeComponents components = node.components();
        List<Runnable> steps = new ArrayList<>();
        steps.add(() -> components.statusPublisher.stopped(node.stopMessage())); // before any pending call fails
        steps.add(components.lifecycle::close);
        steps.add(components.appends::stop);
        steps.add(() -> components.memberSession.close(reason));
        steps.add(components.requests::close);
        steps.add(components.snapshots::close);
        steps.add(components.catchUps::close);
        steps.add(components.exports::close);
        if (components.archive != null) {
            steps.add(components.archive::close);
        }
        steps.add(components.packetRouter::close);
        steps.add(components.repairCoordinator::close);
        steps.add(components.haltedCompaction::close);
        if (components.witnessCompaction != null) {
            steps.add(components.witnessCompaction::endCopy);
        }
        if (components.pressure != null) {
            steps.add(components.pressure::close);
        }
        steps.add(components.peers::close); // last, because the earlier steps may still use the connections
        for (Runnable step : steps) {
            Cleanup.attempt(step, node.log());
        }
    }
}
