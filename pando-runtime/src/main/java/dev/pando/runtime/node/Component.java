package dev.pando.runtime.node;

import dev.pando.RaftException;
import dev.pando.runtime.env.Cleanup;
import dev.pando.runtime.statemachine.StateMachineRunner;

/**
 * The list of the {@link NodeComponents} that need ticks, can keep a replica awake, or must be stopped. The components
 * tick in the order of this list. It is an enum so that the thousands of replicas on a host share one list. Runs on the
 * node's event loop.
 *
 * <p>A hosted replica stops ticking when all components are idle, which is called quiescence. A component that
 * overrides {@link #tick} must therefore also override {@link #isIdle}, with three exceptions. It may need ticks only
 * while another component is busy. It may make a request of the Raft core on each tick that it needs, which keeps the
 * replica awake. Or {@link QuiescingNode} may set a timer for it.
 */
enum Component {
    /** Ticks before the Raft core, which must first learn of the data that is crossing slow links. */
    PEERS(StopStage.CONNECTIONS) {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.peers.tick();
        }

        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.peers.close();
        }
    },

    RAFT_CORE {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            node.tickCore();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return node.appliedIndex() == node.commitIndex() && !node.hasPendingRequests();
        }
    },

    APPENDS {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.appends.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.appends.isIdle();
        }

        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.appends.stop();
        }
    },

    MEMBER_SESSION {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.memberSession.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.memberSession.isIdle();
        }

        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.memberSession.close(reason);
        }
    },

    LEADER_REQUESTS {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.requests.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.requests.isIdle();
        }

        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.requests.close();
        }
    },

    CONFIG_CHANGES {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.configChanges.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.configChanges.isIdle();
        }
    },

    ADDRESS_UPDATER {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.addressUpdater.tick();
        }
    },

    /** {@link #STATE_MACHINES} checks whether the monitor is idle. */
    STUCK_MONITOR {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            if (components.machines != null) {
                components.machines.tick();
            }
        }
    },

    PRIORITY_MONITOR {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.priorityMonitor.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.priorityMonitor.isIdle();
        }
    },

    PROTOCOL_LEVEL {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.level.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.level.isIdle();
        }
    },

    CATALOG {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.catalog.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.catalog.isIdle() && !(node.isLeader() && components.versions.needsTicks());
        }
    },

    RESTART_CLEANUP {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            if (components.restartCleanup != null) {
                components.restartCleanup.tick();
            }
        }
    },

    TIMERS {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            if (components.timers != null) {
                components.timers.tick();
            }
        }
    },

    DIVERGENCE {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            if (components.divergence != null && components.machines != null) {
                components.divergence.tick(components.machines.appliedIndex());
            }
            components.alarm.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            boolean isReplacing = components.machines != null && components.machines.isReplacing();
            boolean awaitsComparison = components.divergence != null && components.divergence.awaitsComparison();
            return !isReplacing && !awaitsComparison && components.alarm.isIdle();
        }
    },

    UNRESPONSIVE_MEMBERS {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.unresponsiveMembers.tick();
        }
    },

    SNAPSHOTS {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.snapshots.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.snapshots.isIdle();
        }

        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.snapshots.close();
        }
    },

    SNAPSHOT_TURNS {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            if (components.snapshotTurns != null) {
                components.snapshotTurns.update();
            }
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.snapshotTurns == null || components.snapshotTurns.isIdle();
        }
    },
    CATCH_UPS {
        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.catchUps.close();
        }
    },

    DISK_BUDGET {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            node.measureUnwatchedDisk();
        }
    },

    WRITER {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.writer.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.writer.isIdle();
        }
    },

    EXPORTS {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.exports.tick(components.writer.awaitsSpace());
        }

        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.exports.close();
        }
    },

    COMPACTOR {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.compactor.tick(components.writer.awaitsSpace());
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.compactor.isIdle();
        }
    },

    RETENTION {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.retention.tick();
        }
    },

    PACKET_ROUTER {
        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.packetRouter.close();
        }
    },

    REPAIR {
        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return !components.repairCoordinator.isRepairing();
        }

        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.repairCoordinator.close();
        }
    },

    HALTED_COMPACTION {
        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.haltedCompaction.close();
        }
    },

    WITNESS_COMPACTION {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            if (components.witnessCompaction != null) {
                components.witnessCompaction.tick(node.isPausedForCompaction());
            }
        }

        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            if (components.witnessCompaction != null) {
                components.witnessCompaction.endCopy();
            }
        }
    },

    PRESSURE_COMPACTION {
        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            if (components.pressure != null) {
                components.pressure.close();
            }
        }
    },

    MONITOR {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.monitor.tick(components.writer.waitingNanos(), components.writer.diskFull());
        }
    },

    STALLED_LEADER {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.stalledLeader.tick(components.writer.waitingNanos(), components.writer.sinceNanos());
        }
    },

    /** Needs ticks only without a quorum, when {@link #STATUS_PUBLISHER} is not idle. */
    WIND_DOWN {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.windDown.tick();
        }
    },

    LIFECYCLE(StopStage.MEMBERSHIP) {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.lifecycle.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.lifecycle.isIdle();
        }

        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.lifecycle.close();
        }
    },

    STATUS_PUBLISHER(StopStage.STATUS) {
        @Override
        void tick(RaftNode node, NodeComponents components) {
            components.statusPublisher.tick();
        }

        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            return components.statusPublisher.canCommit();
        }

        @Override
        void stop(RaftNode node, NodeComponents components, RaftException reason) {
            components.statusPublisher.stopped(node.stopMessage());
        }
    },

    /** They run on their own loop, and the {@link RaftNode.StopListener} closes them. */
    STATE_MACHINES {
        @Override
        boolean isIdle(RaftNode node, NodeComponents components) {
            StateMachineRunner machines = components.machines;
            if (machines == null) {
                return true;
            }
            return machines.appliedIndex() == node.commitIndex()
                    && !machines.isRestoring()
                    && machines.neededSnapshotIndex() == 0
                    && machines.stuck().isIdle();
        }
    };

    /** A node stops in these stages. Within a stage, the components stop in the order of the list. */
    private enum StopStage {
        /** Publishes the stop before any pending call fails. */
        STATUS,
        /** Ends an attempt to join or leave the cluster. */
        MEMBERSHIP,
        /** Ends the pending requests and transfers. This is the default stage. */
        WORK,
        /** Closes the connections, which the earlier stages may still use. */
        CONNECTIONS
    }

    private static final Component[] ALL = values();

    private final StopStage stopStage;

    Component() {
        this(StopStage.WORK);
    }

    Component(StopStage stopStage) {
        this.stopStage = stopStage;
    }

    /** Does the component's periodic work, such as retries and timeouts. */
    void tick(RaftNode node, NodeComponents components) {}

    /** Returns whether the component can do without ticks. Must change no state. */
    boolean isIdle(RaftNode node, NodeComponents components) {
        return true;
    }

    /** @param reason the exception that pending operations fail with */
    void stop(RaftNode node, NodeComponents components, RaftException reason) {}

    static void tickAll(RaftNode node) {
        for (Component component : ALL) {
            component.tick(node, node.components());
        }
    }

    static boolean areAllIdle(RaftNode node) {
        for (Component component : ALL) {
            if (!component.isIdle(node, node.components())) {
                return false;
            }
        }
        return true;
    }

    static void stopAll(RaftNode node, RaftException reason) {
        for (StopStage stage : StopStage.values()) {
            for (Component component : ALL) {
                if (component.stopStage == stage) {
                    Cleanup.attempt(() -> component.stop(node, node.components(), reason), node.log());
                }
            }
        }
    }
}
