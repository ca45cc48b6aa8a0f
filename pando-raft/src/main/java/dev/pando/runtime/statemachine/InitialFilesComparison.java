package dev.pando.runtime.statemachine;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeContext;
import dev.pando.transport.Packet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes all members continue from the same {@link InitialFiles}. Stores write random ids and timestamps even into an
 * empty database, so members compare each {@link Origin} instead of the files. If both factories have written files,
 * the follower replaces its state with the leader's checkpoint. If only one has, the factories differ, and the follower
 * halts. From protocol level 4 on, the catalog lists a new state machine only after that, so any member can lead it.
 * Runs on the state machine loop, except where a method says otherwise.
 */
public final class InitialFilesComparison {
    /** Followed by the id of a state machine. */
    private static final String PREFIX = "health.origin.";

    /** Keeps a status within its limit. */
    private static final int MAX_MACHINES = 64;

    /** How long a follower serves its own state of a listed state machine while it waits for the leader's checkpoint. */
    private static final long GRACE_NANOS = 10_000_000_000L;

    private final NodeContext node;
    private final EventLoop loop;
    private final HostedMachines machines;
    private final StateMachineRunner runner;
    private final LongConsumer copier;
    private final Runnable publishHalts;

    /** The instances that the leader's checkpoint will replace. */
    private final List<HostedMachine<?, ?>> outdated = new ArrayList<>();

    /** The index that the leader's checkpoint must cover; 0 if none is needed. Read by any thread. */
    private volatile long neededIndex;

    /** Whether this member has files that its snapshot lacks. */
    private boolean isCheckpointDue;

    /** @param copier copies the leader's snapshot if it covers an index. Called on the node's loop */
    InitialFilesComparison(
            NodeContext node,
            EventLoop loop,
            HostedMachines machines,
            StateMachineRunner runner,
            LongConsumer copier,
            Runnable publishHalts) {
        this.node = node;
        this.loop = loop;
        this.machines = machines;
        this.runner = runner;
        this.copier = copier;
        this.publishHalts = publishHalts;
    }

    /** Adds the origins to the metrics of this member's status. Called on the node's loop. */
    public void addMetrics(Map<String, Long> metrics) {
        if (runner.isRestoring()) {
            return; // an instance may not have read its origin yet
        }
        machines.all().stream()
                .filter(this::isReported)
                .sorted(Comparator.comparing(machine -> !isBeingAdded(machine)))
                .limit(MAX_MACHINES)
                .forEach(machine ->
                        metrics.put(PREFIX + machine.id(), machine.origin().id()));
    }

    private boolean isReported(HostedMachine<?, ?> machine) {
        if (!node.isLeader()) {
            return isBeingAdded(machine);
        }
        boolean isWithheld = InitialFiles.isUndecided(machine, machines) && !runner.hasUsed(machine.id());
        return machine.directory() != null && !isWithheld;
    }

    private boolean isBeingAdded(HostedMachine<?, ?> machine) {
        return InitialFiles.isBeingAdded(machine, machines.configuration());
    }

    /**
     * Offers this leader's files of a state machine that all members have registered. Called on the node's loop.
     *
     * @return whether all members have the same origin. An origin spreads only in checkpoints, so it is then durable
     */
    public boolean agreeOn(int id, Function<MemberId, Packet.@Nullable StatusReply> statuses) {
        boolean hasDirectory = node.config().options().machines().stream()
                .anyMatch(spec -> spec.type().id() == id && spec.hasDirectory());
        if (!hasDirectory || !InitialFiles.needsAgreement(node.configuration(), node.self())) {
            return true;
        }
        HostedMachine<?, ?> machine = machines.all().stream()
                .filter(each -> each.id() == id)
                .findAny()
                .orElse(null);
        if (machine == null || runner.isRestoring()) {
            return false;
        }
        loop.execute(() -> machines.lifecycle().initialFiles().offer(machine, machines));
        return node.configuration().servers().stream()
                .filter(server -> !server.id().equals(node.self()))
                .allMatch(server -> hasSameOrigin(machine, statuses.apply(server.id())));
    }

    private static boolean hasSameOrigin(HostedMachine<?, ?> machine, Packet.@Nullable StatusReply follower) {
        Long origin = follower == null ? null : follower.vitals().figures().get(PREFIX + machine.id());
        return origin != null && !new Origin(origin).conflictsWith(machine.origin());
    }

    /** Called on the node's loop. */
    public void compareWith(Map<String, Long> leaderMetrics) {
        if (neededIndex != 0 || machines.all().stream().anyMatch(machine -> differs(machine, leaderMetrics))) {
            loop.execute(() -> compare(leaderMetrics));
        }
    }

    /** Returns whether the cluster's protocol level has checkpoints. Called by any thread. */
    public boolean canShare() {
        return machines.configuration().level() >= FeatureLevel.CHECKPOINTS;
    }

    private static Origin leaderOrigin(HostedMachine<?, ?> machine, Map<String, Long> leaderMetrics) {
        return new Origin(leaderMetrics.getOrDefault(
                PREFIX + machine.id(), machine.origin().id()));
    }

    private static boolean differs(HostedMachine<?, ?> machine, Map<String, Long> leaderMetrics) {
        return machine.origin().conflictsWith(leaderOrigin(machine, leaderMetrics));
    }

    private void compare(Map<String, Long> leaderMetrics) {
        if (!machines.isCaughtUp() || runner.isReplaying()) {
            return; // a joining member may yet receive a checkpoint
        }
        List<HostedMachine<?, ?>> differing = machines.all().stream()
                .filter(machine ->
                        differs(machine, leaderMetrics) && runner.halts().of(machine.id()) == null)
                .toList();
        outdated.retainAll(differing);
        differing.forEach(machine -> resolve(machine, leaderOrigin(machine, leaderMetrics)));
        if (outdated.isEmpty()) {
            neededIndex = 0;
        } else {
            long minIndex = Math.max(neededIndex, runner.snapshots().coveredIndex() + 1);
            node.loop().execute(() -> copier.accept(minIndex));
        }
    }

    private void resolve(HostedMachine<?, ?> machine, Origin leaders) {
        if (machine.origin().equals(Origin.EMPTY) || leaders.equals(Origin.EMPTY)) {
            String where = leaders.hasFiles() ? "there" : "here";
            String problem = "has started from other files than on the leader. Its factory has filled the empty"
                    + " directory only " + where + ".";
            InitialFiles.halt(machine, machines, problem);
            publishHalts.run();
        } else if ((isBeingAdded(machine) || InitialFiles.isShareable(machine, machines))
                && !outdated.contains(machine)) {
            outdated.add(machine);
            if (!isBeingAdded(machine)) {
                loop.schedule(GRACE_NANOS, () -> node.executeUnlessStopped(() -> endGrace(machine)));
            }
            neededIndex = runner.appliedIndex();
            node.log()
                    .warn(
                            "State {} has started from files that a factory wrote, which may differ from the leader's."
                                    + " This member replaces them with the leader's checkpoint.{}",
                            machine.type(),
                            InitialFiles.REMEDY);
        }
    }

    /** Halts an instance that is still outdated until the checkpoint arrives. Called on the node's loop. */
    private void endGrace(HostedMachine<?, ?> machine) {
        boolean isLeader = node.isLeader();
        loop.execute(() -> {
            boolean wasOutdated = outdated.remove(machine);
            if (wasOutdated && !isLeader) {
                String message = "State machine " + machine.type().name()
                        + " is halted on this member, because its initial files may differ from the leader's.";
                runner.diverged(machine.checksums(), message);
            }
        });
    }

    /** Called on the node's loop. */
    long neededSnapshotIndex() {
        return neededIndex == 0 || node.isLeader() ? 0 : neededIndex;
    }

    /** Discards the outdated instances, because a copy of the leader's snapshot has become the current one. */
    void onCopied() {
        outdated.retainAll(machines.all());
        outdated.forEach(machine -> machines.discard(machine.id()));
        outdated.clear();
        neededIndex = 0;
    }

    /** Checks new files. No follower asks an only member for a checkpoint, so it takes one for backups and joiners. */
    void afterBatch(long index) {
        boolean hasNewFiles = machines.lifecycle().initialFiles().afterBatch(machines);
        if (hasNewFiles) {
            isCheckpointDue = true;
            runner.snapshots().resumeChecks(); // they copy a snapshot if the state machine has halted
        }
        if (isCheckpointDue && machines.configuration().servers().size() == 1) {
            loop.execute(() -> requestCheckpoint(index));
        }
    }

    private void requestCheckpoint(long index) {
        if (isCheckpointDue
                && runner.canSnapshot()
                && machines.configuration().servers().size() == 1) {
            isCheckpointDue = false;
            runner.snapshots().request(index);
        }
    }
}
