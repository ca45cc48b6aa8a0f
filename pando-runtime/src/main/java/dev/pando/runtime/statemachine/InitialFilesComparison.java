package dev.pando.runtime.statemachine;

import dev.pando.core.feature.FeatureLevel;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.Origin;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.lifecycle.InitialFiles;
import dev.pando.runtime.statemachine.snapshot.SnapshotCopier;
import dev.pando.status.PeerReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes all members continue from the same {@link InitialFiles}, the declared data that a state machine's factory puts
 * into its empty directory.
 *
 * <p>Stores write random ids and timestamps even into an empty database, so the files cannot be compared. Members
 * instead report an id of the files, the {@link Origin}, in their status. Each follower compares its origins with the
 * leader's:
 *
 * <ul>
 *   <li>If only the follower has initial files, or it has declared that it has none and the leader has some, the
 *       factories differ. The follower halts that state machine.
 *   <li>If the leader has initial files otherwise, the follower replaces its state with the leader's checkpoint, and so
 *       takes on the leader's origin.
 * </ul>
 *
 * <p>From protocol level 3 on, the leader adds a new state machine to the catalog (the configuration's list of state
 * machines) only once the origins {@linkplain #agreeOn agree}. Any member can then lead it.
 *
 * <p>Runs on the state machine loop, except where a method says otherwise.
 */
public final class InitialFilesComparison {
    private final NodeContext node;
    private final EventLoop loop;
    private final HostedMachines machines;
    private final StateMachineRunner runner;
    private final SnapshotCopier snapshotCopier;
    private final Runnable publishHalts;

    /** Not a counter, because followers that poll in turn could each miss the same origins. Used on the node's loop. */
    private final SplittableRandom rotations = new SplittableRandom(0);

    /** The instances that the leader's checkpoint will replace. */
    private final List<HostedMachine<?, ?>> outdated = new ArrayList<>();

    /** The index that the leader's checkpoint must cover; 0 if none is needed. Read by any thread. */
    private volatile long neededIndex;

    /** The last report of a leader. Written on the node's loop, like {@link #hasLeader}. */
    private volatile OriginReport leaderReport = OriginReport.AWAITED;

    private volatile boolean hasLeader;

    /** The member that has sent {@link #leaderReport}. Used on the node's loop. */
    private @Nullable MemberId reportingLeader;

    /** Whether this member has files that its snapshot lacks. */
    private boolean isCheckpointDue;

    /** @param snapshotCopier copies the leader's snapshot if it covers an index. Called on the node's loop */
    InitialFilesComparison(
            NodeContext node,
            EventLoop loop,
            HostedMachines machines,
            StateMachineRunner runner,
            SnapshotCopier snapshotCopier,
            Runnable publishHalts) {
        this.node = node;
        this.loop = loop;
        this.machines = machines;
        this.runner = runner;
        this.snapshotCopier = snapshotCopier;
        this.publishHalts = publishHalts;
    }

    /** Adds the origins to this member's report. Called on the node's loop. */
    public void addTo(PeerReport.Builder report) {
        if (!node.config().options().hasMachineInDirectory()) {
            return;
        }
        if (runner.isRestoring()) { // an instance may not have read its origin yet
            report.set(PeerReport.ORIGINS_COMPLETE, false);
            return;
        }
        List<HostedMachine<?, ?>> reported = new ArrayList<>(machines.all());
        reported.removeIf(machine -> !isReported(machine));
        boolean fits = reported.size() <= PeerReport.MAX_ORIGINS;
        if (!fits) { // each report starts elsewhere, so that a follower collects all origins over several polls
            Collections.rotate(reported, rotations.nextInt(reported.size()));
        }
        Map<Integer, Long> origins = new LinkedHashMap<>();
        machines.all().stream()
                .filter(machine -> isBeingAdded(machine) && isReported(machine)) // in the same order on all members
                .forEach(machine -> origins.put(machine.id(), machine.origin().id()));
        reported.forEach(
                machine -> origins.putIfAbsent(machine.id(), machine.origin().id()));
        report.set(PeerReport.ORIGINS, origins);
        report.set(PeerReport.ORIGINS_COMPLETE, fits && machines.all().stream().noneMatch(this::isWithheld));
    }

    /**
     * A leader reports the origins that followers must match. A follower reports those that {@link #agreeOn} awaits.
     */
    private boolean isReported(HostedMachine<?, ?> machine) {
        if (!node.isLeader()) {
            return isBeingAdded(machine);
        }
        if (machine.origin().equals(Origin.UNDECLARED)) {
            // A follower of 0.4 then asks for a snapshot that includes the store.
            return machines.used().contains(machine.id());
        }
        return machine.directory() != null && !isWithheld(machine);
    }

    /** Returns whether it is too early for a leader to report an origin, because its snapshots lack the files. */
    private boolean isWithheld(HostedMachine<?, ?> machine) {
        return InitialFiles.isUndecided(machine, machines) && !machines.used().contains(machine.id());
    }

    private boolean isBeingAdded(HostedMachine<?, ?> machine) {
        return InitialFiles.isBeingAdded(machine, machines.configuration());
    }

    /**
     * Lets the followers copy this leader's initial files of a state machine that all members have registered. Called
     * on the node's loop.
     *
     * @param statuses returns a member's latest status, or null if there is none
     * @return whether all members have the same origin. Only checkpoints pass an origin on, so the files are then
     *     durable
     */
    public boolean agreeOn(int id, Function<MemberId, @Nullable PeerReport> statuses) {
        boolean hasDirectory = node.config().options().machines().stream()
                .anyMatch(spec -> spec.type().id() == id && spec.hasDirectory());
        if (!hasDirectory || !InitialFiles.needsAgreement(node.configuration(), node.self())) {
            return true;
        }
        HostedMachine<?, ?> machine = machines.all().stream()
                .filter(candidate -> candidate.id() == id)
                .findAny()
                .orElse(null);
        if (machine == null || runner.isRestoring()) {
            return false;
        }
        List<OriginReport> reports = node.configuration().fullMembers().stream()
                .filter(server -> !server.id().equals(node.self()))
                .map(server -> originsIn(statuses.apply(server.id())))
                .toList();
        boolean isCopyNeeded = machine.origin().equals(Origin.UNDECLARED)
                ? reports.stream().anyMatch(report -> report.conflictsWith(machine))
                : machine.origin().hasFiles();
        if (isCopyNeeded) {
            loop.execute(() -> machines.lifecycle().initialFiles().offer(machine, machines));
        }
        return reports.stream().allMatch(report -> hasSameOrigin(machine, report));
    }

    private static OriginReport originsIn(@Nullable PeerReport report) {
        return report == null ? OriginReport.AWAITED : OriginReport.from(report);
    }

    private boolean hasSameOrigin(HostedMachine<?, ?> machine, OriginReport report) {
        Origin origin = report.originOf(machine);
        return origin != null && !origin.conflictsWith(machine.origin());
    }

    /** Notes which member leads. Called on the node's loop. */
    public void updateLeader() {
        hasLeader = node.core().leader() != null;
        if (node.isLeader()) {
            leaderReport = OriginReport.NONE;
        }
    }

    /** Receives the leader's report, and resolves any conflict of origins. Called on the node's loop. */
    public void compareWith(PeerReport fromLeader) {
        MemberId leader = node.core().leader();
        if (leader != null && node.configuration().isWitness(leader)) {
            return; // a witness has no origins, which does not show that the files agree
        }
        OriginReport earlier = Objects.equals(leader, reportingLeader) ? leaderReport : OriginReport.NONE;
        OriginReport report = OriginReport.from(fromLeader).after(earlier);
        reportingLeader = leader;
        leaderReport = report;
        if (neededIndex != 0 || machines.all().stream().anyMatch(machine -> conflicts(machine, report))) {
            loop.execute(() -> compare(report));
        }
    }

    /** Returns whether the reads of a state machine must wait, because the cluster may start it from other files. */
    boolean holdsReads(int id) {
        HostedMachine<?, ?> machine = machines.get(id);
        if (machine == null || machine.directory() == null) {
            return false;
        }
        if (InitialFiles.isUndecided(machine, machines)) {
            return true;
        }
        OriginReport report = leaderReport;
        Origin leaderOrigin = report.originOf(machine);
        if (leaderOrigin != null) {
            // Reads wait only for a conflict that will end, with a copy of the leader's checkpoint or with a halt.
            return conflicts(machine, report) && (canShare() || mustHalt(machine, leaderOrigin));
        }
        return !report.isComplete() && mustAwaitLeaderOrigin(machine);
    }

    /** Returns whether an instance's reads must wait for an origin that the leader has yet to report. */
    private boolean mustAwaitLeaderOrigin(HostedMachine<?, ?> machine) {
        InitialFiles files = machines.lifecycle().initialFiles();
        if (machine.isRestored() || machine.origin().equals(Origin.UNDECLARED) || files.hasStartedEmpty(machine)) {
            return false;
        }
        return hasLeader || machine.origin().hasFiles(); // a leader's report arrives soon
    }

    /** Returns whether the cluster's protocol level has checkpoints. Called by any thread. */
    public boolean canShare() {
        return machines.configuration().level() >= FeatureLevel.CHECKPOINTS;
    }

    /**
     * Returns whether an instance must be replaced or halted. A leader that declares nothing gives no reason to discard
     * a checkpoint that the cluster already uses.
     */
    private boolean conflicts(HostedMachine<?, ?> machine, OriginReport leader) {
        boolean isEstablished = machine.isRestored() && !isBeingAdded(machine);
        boolean isLeaderUndeclared = Origin.UNDECLARED.equals(leader.originOf(machine));
        return leader.conflictsWith(machine) && !(isEstablished && isLeaderUndeclared);
    }

    /** Returns whether a conflict shows that the factories differ. */
    private static boolean mustHalt(HostedMachine<?, ?> machine, Origin leaderOrigin) {
        if (leaderOrigin.equals(Origin.UNDECLARED)) {
            return !machine.isRestored();
        }
        return machine.origin().equals(Origin.EMPTY) || leaderOrigin.equals(Origin.EMPTY);
    }

    private void compare(OriginReport report) {
        if (!machines.isCaughtUp() || runner.isReplaying()) {
            return; // a joining member may yet receive a checkpoint
        }
        List<HostedMachine<?, ?>> differing = machines.all().stream()
                .filter(machine -> conflicts(machine, report) && runner.halts().of(machine.id()) == null)
                .toList();
        outdated.retainAll(differing);
        differing.forEach(machine -> resolve(machine, Objects.requireNonNull(report.originOf(machine))));
        if (outdated.isEmpty()) {
            neededIndex = 0;
        } else {
            long minIndex = Math.max(neededIndex, runner.snapshots().coveredIndex() + 1);
            node.loop().execute(() -> snapshotCopier.copySnapshot(minIndex));
        }
    }

    /** Halts an instance whose origin conflicts with the leader's, or marks it for replacement. */
    private void resolve(HostedMachine<?, ?> machine, Origin leaderOrigin) {
        if (mustHalt(machine, leaderOrigin)) {
            String where = leaderOrigin.hasFiles() ? "there" : "here";
            String problem = "has started from other files than on the leader. Its factory has filled the empty"
                    + " directory only " + where + ".";
            InitialFiles.halt(machine, machines, problem);
            publishHalts.run();
            return;
        }
        boolean canCopy = isBeingAdded(machine) || InitialFiles.isShareable(machine, machines);
        if (canCopy && !outdated.contains(machine)) {
            outdated.add(machine);
            neededIndex = runner.appliedIndex();
            String message = "State {} may have started from other files than on the leader."
                    + " This member replaces them with the leader's checkpoint.{}";
            node.log().warn(message, machine.type(), InitialFiles.REMEDY);
        }
    }

    /**
     * Returns the index that a copy of the leader's snapshot must cover; 0 if none is needed. Called on the node's
     * loop.
     */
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

    /**
     * Checks for newly kept files after a batch of entries. Usually a follower's request causes their checkpoint. If no
     * other member runs state machines, this member takes one by itself, for backups and later members.
     */
    void afterBatch(long index) {
        boolean hasNewFiles = machines.lifecycle().initialFiles().afterBatch(machines);
        if (hasNewFiles) {
            isCheckpointDue = true;
            runner.snapshots().resumeChecks(); // they copy a snapshot if the state machine has halted
        }
        if (isCheckpointDue && isOnlyFullMember()) {
            loop.execute(() -> requestCheckpoint(index));
        }
    }

    private void requestCheckpoint(long index) {
        if (isCheckpointDue && runner.canSnapshot() && isOnlyFullMember()) {
            isCheckpointDue = false;
            runner.snapshots().request(index);
        }
    }

    private boolean isOnlyFullMember() {
        return machines.configuration().fullMembers().size() == 1;
    }
}
