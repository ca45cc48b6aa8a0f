package dev.pando.runtime.statemachine.remedy;

import dev.pando.ClosedException;
import dev.pando.CorruptStoreException;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.context.CorruptionListener;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.snapshot.SnapshotScheduler;
import dev.pando.storage.snapshot.FileSnapshotReader;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A state machine may keep its state in a <em>store</em>, such as RocksDB, which can find corruption in its files. This
 * class then {@linkplain Halt halts} the state machine, and rebuilds it from the log and its <em>checkpoint</em>, the
 * store's files in the current snapshot. Runs on the state machine loop.
 *
 * <ul>
 *   <li>If the corrupt file is newer than the checkpoint, it is deleted with the old instance, and the log restores its
 *       content.
 *   <li>If the file is part of the checkpoint, the member must first copy another member's snapshot.
 *   <li>If the file was already corrupt when the checkpoint was taken, Pando's checksums do not show that. A checkpoint
 *       is therefore also replaced if a store that was rebuilt from it is corrupt again.
 * </ul>
 *
 * <p>A store whose live files another program has edited is rebuilt in the same way, but an edit casts no doubt on the
 * checkpoint.
 */
public final class StoreRepair {
    /** The repairs that start without a delay: one from the member's own checkpoint, and one from a copy. */
    private static final int IMMEDIATE_REPAIRS = 2;

    private final NodeResources resources;
    private final EventLoop loop;
    private final FileSnapshotStore store;
    private final HostedMachines machines;
    private final HaltController halts;
    private final SnapshotScheduler snapshots;
    private final CorruptionListener corruption;
    private final Runnable recover;
    private final RepairBackoff backoff = RepairBackoff.forCorruption();

    /**
     * For each state machine that was repaired, the snapshot from which it was last rebuilt; empty if it was rebuilt
     * from the log alone.
     */
    private final Map<Integer, Optional<SnapshotStore.Snapshot>> rebuiltFrom = new TreeMap<>();

    /** The halts that {@link #investigate} has already been called for. */
    private List<Halt> seenHalts = List.of();

    private int repairs;
    private boolean isRebuilding;

    /** @param recover rebuilds the discarded state machines, and publishes the halts */
    public StoreRepair(
            NodeResources resources,
            HostedMachines machines,
            HaltController halts,
            SnapshotScheduler snapshots,
            CorruptionListener corruption,
            Runnable recover) {
        this.resources = resources;
        this.loop = resources.loops().machines;
        this.store = FileSnapshotStore.of(resources.store());
        this.machines = machines;
        this.halts = halts;
        this.snapshots = snapshots;
        this.corruption = corruption;
        this.recover = recover;
    }

    /** Called by any thread when a store has found corruption. */
    public void onCorruption() {
        loop.execute(() -> {
            if (machines.all().stream().anyMatch(machine -> machine.corruption() != null)) {
                recover.run();
            }
        });
    }

    /** Called after each batch, before its results are released. */
    public void check(long appliedIndex) {
        haltCorrupt(appliedIndex);
        List<Halt> current = halts.all();
        if (!current.equals(seenHalts)) {
            List<Halt> added = new ArrayList<>(current);
            added.removeAll(seenHalts);
            seenHalts = current;
            added.forEach(this::investigate);
        }
        if (isRebuilding && machines.isCaughtUp() && halts.isEmpty()) {
            isRebuilding = false;
            halts.reportRepair("Rebuilt the corrupt store.");
            loop.execute(() -> snapshots.request(appliedIndex)); // a checkpoint makes the store verify its files
        }
    }

    private void haltCorrupt(long appliedIndex) {
        List<HostedMachine<?, ?>> all = machines.all();
        for (int i = 0; i < all.size(); i++) { // allocates no iterator
            HostedMachine<?, ?> machine = all.get(i);
            CorruptStoreException found = machine.corruption();
            if (found != null) {
                halts.add(Halt.corrupt(machine.type(), appliedIndex + 1, found));
                machines.drop(machine.id());
            }
        }
    }

    /**
     * Schedules the repair for a new halt that corruption has caused. For an unexplained halt, it verifies the
     * checkpoints: a corrupt file may be the hidden cause, and the background scan could take hours to reach it.
     */
    private void investigate(Halt halt) {
        if (halt.isCausedByEdit()) {
            isRebuilding = true;
            loop.execute(() -> rebuildOnceIntact(halt));
        } else if (halt.reason() == Halt.Reason.CORRUPT) {
            isRebuilding = true;
            repairs++;
            long delayNanos = 0;
            if (repairs > IMMEDIATE_REPAIRS) {
                delayNanos = backoff.nextDelayNanos(loop.nanoTime());
            }
            loop.schedule(delayNanos, () -> repair(halt));
        } else if (halt.reason() != Halt.Reason.MISMATCH
                && !halt.isCausedByFullDisk()
                && resources.config().options().hasMachineInDirectory()) {
            resources.loops().snapshots.execute(() -> verifyCheckpoints(halt, /* suspect= */ null));
        }
    }

    private void repair(Halt halt) {
        if (!isCurrent(halt)) {
            return;
        }
        SnapshotStore.Snapshot suspect =
                rebuiltFrom.getOrDefault(halt.machine(), Optional.empty()).orElse(null);
        resources.loops().snapshots.execute(() -> {
            verifyCheckpoints(halt, suspect);
            loop.execute(() -> rebuildOnceIntact(halt));
        });
    }

    /**
     * Starts the snapshot's repair if it is corrupt. Runs on the snapshot loop.
     *
     * @param suspect a snapshot from which the halted state machine has been rebuilt unsuccessfully
     */
    private void verifyCheckpoints(Halt halt, SnapshotStore.@Nullable Snapshot suspect) {
        try (FileSnapshotReader current = store.open()) {
            if (current == null) {
                return;
            }
            current.checkpoints().verify(resources.loops()::checkNotStopped);
            if (current.snapshot().equals(suspect) && current.checkpoints().hasCheckpointOf(halt.machine())) {
                // Marks the snapshot as corrupt. The catch below reports that like a wrong checksum.
                throw store.condemn(
                        current.snapshot(),
                        "the store of state machine " + halt.name() + " finds corruption in its checkpoint.");
            }
        } catch (IOException e) {
            corruption.found(e, CorruptionListener.NO_RETRY);
        } catch (ClosedException e) {
            // The member has stopped.
        }
    }

    /** Waits until a corrupt snapshot has been replaced, and then ends the halt and rebuilds the state machine. */
    private void rebuildOnceIntact(Halt halt) {
        if (!isCurrent(halt)) {
            return;
        }
        if (store.isDamaged()) {
            loop.schedule(resources.config().electionTimeoutNanos(), () -> rebuildOnceIntact(halt));
            return;
        }
        if (!halt.isCausedByEdit()) {
            rebuiltFrom.put(halt.machine(), Optional.ofNullable(store.current()));
        }
        halts.end(halt::equals);
        // If the rebuild fails with an equal halt, that halt must count as new.
        seenHalts = seenHalts.stream().filter(other -> !other.equals(halt)).toList();
        machines.discard(halt.machine());
        recover.run();
    }

    private boolean isCurrent(Halt halt) {
        return !machines.isStopped() && halt.equals(halts.of(halt.machine()));
    }
}
