package dev.pando.runtime.statemachine.remedy;

import dev.pando.RegisteredMachine;
import dev.pando.internal.format.MachineIds;
import dev.pando.runtime.context.IdentityStore;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.divergence.DivergenceDetector;
import dev.pando.runtime.divergence.ResultChecksums;
import dev.pando.runtime.divergence.ResultRecorder;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.snapshot.SnapshotScheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * {@linkplain Halt Halts} a state machine that has <em>diverged</em>: its results differ from those on the other
 * members. A restart must not end such a halt, so the divergence is first recorded in the member's identity file. The
 * halt ends after an operator asks to {@linkplain #replace replace} the member's state with the leader's.
 *
 * <p>A state can be wrong long before a result shows it, so the record marks every snapshot that this member has taken
 * as wrong. A halted member takes no snapshot. Any later snapshot is therefore a copy from another member. Runs on the
 * state machine loop.
 */
public final class DivergenceHalts implements DivergenceDetector.Machines {
    /**
     * Advice for an operator whose replacement finds no healthy member to copy from. This member may then hold the last
     * usable state, so it must be restarted rather than replaced with a new member.
     */
    private static final String WITHOUT_SOURCE =
            " If all other full voters are lost or outvoted, restart this member instead, which cancels the request.";

    private final NodeResources resources;
    private final HostedMachines machines;
    private final HaltController halts;
    private final SnapshotScheduler snapshots;
    private final Runnable restartFeed;

    /** Called with {@link #replacedIndex} when a requested replacement is done; null if none is in flight. */
    private volatile @Nullable LongConsumer onReplaced;

    /** The index up to which that replacement discards the state; 0 until it has begun. */
    private long replacedIndex;

    /** The lower bound for {@link #replacedIndex} that was passed to {@link #replace}. */
    private volatile long minReplacedIndex;

    /**
     * @param restartFeed stops the flow of entries to the state machines, and starts it again unless a divergence is
     *     being recorded
     */
    public DivergenceHalts(
            NodeResources resources,
            HostedMachines machines,
            HaltController halts,
            SnapshotScheduler snapshots,
            Runnable restartFeed) {
        this.resources = resources;
        this.machines = machines;
        this.halts = halts;
        this.snapshots = snapshots;
        this.restartFeed = restartFeed;
    }

    @Override
    public Collection<ResultRecorder> recorders() {
        return machines.recorders();
    }

    @Override
    public Map<Integer, Long> divergences() {
        return halts.divergences();
    }

    @Override
    public List<ResultChecksums> checksums() {
        List<ResultChecksums> checksums = new ArrayList<>();
        for (HostedMachine<?, ?> machine : machines.all()) {
            Halt halt = halts.of(machine.id());
            if (halt == null || !halt.awaitsSnapshot()) {
                checksums.add(machine.checksums());
            }
        }
        return checksums;
    }

    /**
     * Halts a state machine that has diverged. It stops serving at once, but the halt is reported only after the
     * divergence is recorded on disk.
     *
     * @param checksums the result checksums of the instance that has diverged
     */
    @Override
    public void diverged(ResultChecksums checksums, String finding) {
        int id = MachineIds.of(checksums.machine());
        HostedMachine<?, ?> machine = machines.get(id);
        Halt earlier = halts.of(id);
        AppliedState state = machines.state();
        if (machine == null || machine.checksums() != checksums || state == null) {
            return; // that instance is no longer in service
        }
        boolean isAlreadyKnown = checksums.isWrong() || (earlier != null && earlier.awaitsSnapshot());
        if (isAlreadyKnown) {
            return;
        }
        checksums.markWrong();
        long index = Math.max(state.index(), snapshots.latestIndex());
        Halt halt = Halt.diverged(
                id, checksums.machine(), index, resources.identity().member(), finding);
        halts.beginRecording();
        restartFeed.run();
        Runnable onRecorded = () -> resources.loops().machines.execute(() -> recorded(halt));
        resources.loops().node.execute(() -> resources.identity().snapshotIsWrong(id, index, onRecorded));
    }

    /**
     * Halts a state machine whose results for old commands differ from those that another member recorded before its
     * restart. This happens when a lagging member applies those commands with a new release of the application.
     *
     * <p>The member copies the leader's snapshot without waiting for an operator. The halt is not recorded on disk,
     * because a restart with the previous release would compute the right state.
     */
    @Override
    public void changedResults(ResultChecksums checksums, String finding) {
        int id = MachineIds.of(checksums.machine());
        HostedMachine<?, ?> machine = machines.get(id);
        AppliedState state = machines.state();
        if (machine == null || machine.checksums() != checksums || state == null) {
            return; // that instance is no longer in service
        }
        checksums.markWrong();
        long index = Math.max(state.index(), snapshots.latestIndex());
        String message = "State machine " + checksums.machine() + " is halted on this member. " + finding
                + " No command is lost. The member replaces its state with a snapshot from a healthy leader."
                + " If there is none, restart the members with the release of your application that ran before.";
        halts.add(new Halt(id, checksums.machine(), index, Halt.Reason.REPLACING, message, null));
        machines.withholdWrongResults();
        snapshots.resumeChecks();
        restartFeed.run();
    }

    private void recorded(Halt halt) {
        snapshots.resumeChecks();
        halts.add(halt);
        halts.endRecording();
        machines.withholdWrongResults();
        restartFeed.run();
    }

    /**
     * Halts all state machines until the member has copied a new snapshot of its leader. The request is not stored, so
     * a restart gives up a replacement that cannot finish. Called on the node's loop, for one replacement at a time.
     *
     * @param minIndex the leader's commit index. The new snapshot must be later, even if this member has applied less
     * @param then called with the last discarded index once the state is replaced, on the state machine loop
     */
    public void replace(long minIndex, LongConsumer then) {
        minReplacedIndex = minIndex;
        onReplaced = then;
        resources.loops().machines.execute(restartFeed);
    }

    public boolean isReplacing() {
        return onReplaced != null;
    }

    /** Begins or ends a requested replacement. Called after each load, before the state machines are fed again. */
    public void afterLoad(AppliedState state) {
        LongConsumer then = onReplaced;
        if (then == null) {
            return;
        }
        if (replacedIndex == 0) {
            replacedIndex = Math.max(minReplacedIndex, Math.max(state.index(), snapshots.latestIndex()));
        }
        // A lagging member may load an older snapshot to catch up. That ends all halts, but not the replacement.
        if (state.index() <= replacedIndex) {
            haltForReplacement(replacedIndex);
        }
        if (!halts.isAnyStateWrong()) {
            onReplaced = null;
            then.accept(replacedIndex);
            replacedIndex = 0;
        }
    }

    private void haltForReplacement(long index) {
        halts.allowReplacement(index);
        for (RegisteredMachine<?, ?> spec : resources.config().options().machines()) {
            if (machines.loader().isExcluded(spec.type())) {
                continue;
            }
            int id = spec.type().id();
            String name = spec.type().name();
            String message = "State machine " + name + " is halted on this member at an operator's request. "
                    + Halt.REPAIR + WITHOUT_SOURCE;
            halts.end(halt -> halt.machine() == id);
            halts.add(new Halt(id, name, index, Halt.Reason.REPLACING, message, null));
            machines.replay(id, index + 1); // ends a replay that is in progress
        }
        machines.withholdWrongResults();
        snapshots.resumeChecks();
    }

    /** Returns whether this member's snapshot may hold a wrong state. Called by any thread. */
    public boolean isSnapshotWrong() {
        if (halts.isAnyStateWrong() || isReplacing()) {
            return true;
        }
        // A restarted member has no halts until it has loaded its state machines, so the stored record counts too.
        IdentityStore identity = resources.identity();
        return identity.wrongSnapshots().keySet().stream()
                .anyMatch(id -> identity.isSnapshotWrong(id, snapshots.coveredIndex()) && !machines.isRetired(id));
    }
}
