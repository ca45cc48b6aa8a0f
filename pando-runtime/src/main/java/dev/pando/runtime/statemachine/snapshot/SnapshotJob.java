package dev.pando.runtime.statemachine.snapshot;

import dev.pando.StateMachine;
import dev.pando.core.SnapshotPoint;
import dev.pando.internal.Failures;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.command.CommandOutcome;
import dev.pando.runtime.env.MemberLoops;
import dev.pando.runtime.session.ResultCache;
import dev.pando.runtime.session.SessionTable;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.snapshot.LogCompactor;
import dev.pando.runtime.snapshot.SnapshotCodec;
import dev.pando.runtime.statemachine.halt.SkipRegistry;
import dev.pando.runtime.statemachine.instance.CheckpointHeader;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.MachineUse;
import dev.pando.runtime.statemachine.instance.PendingCheckpoint;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.snapshot.FileSnapshotWriter;
import dev.pando.storage.store.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes one snapshot of a member's state machines, for {@link SnapshotScheduler}. A state machine contributes its
 * state in one of three ways: as a <em>checkpoint</em> (a set of files), as a <em>view</em> (a frozen state that
 * another thread can write out), or directly from {@code snapshot()}. Only the last way blocks commands while the state
 * is written.
 *
 * <p>The steps run one after the other:
 *
 * <ol>
 *   <li>{@link #begin} fixes the state, on the state machine loop.
 *   <li>{@link #write} writes the checkpoints and views, on the snapshot loop if there are any.
 *   <li>{@link #release} releases the views and reports any failure, on the state machine loop.
 *   <li>{@link #take} makes the snapshot the current one, when the {@link LogCompactor} calls it.
 * </ol>
 */
final class SnapshotJob implements LogCompactor.SnapshotTask {

    final SnapshotPoint point;
    private final FileSnapshotStore store;
    private final HostedMachines machines;
    private final MemberLoops loops;
    private final boolean keepsLog;
    private final SessionTable sessions;
    private final List<ResultCache.Result> results;
    private final StateMachine.View skips;

    /** Only the state machines with state, so that a member that lacks another one can still restore the snapshot. */
    private final List<HostedMachine<?, ?>> included;

    /** The included state machines that contribute a checkpoint. */
    private final List<HostedMachine<?, ?>> withFiles;

    private final List<MachineUse> uses = new ArrayList<>();
    private final Map<String, StateMachine.View> views = new LinkedHashMap<>();
    private final List<PendingCheckpoint> checkpoints = new ArrayList<>();
    /** A use whose state machine is being closed, which abandons the snapshot; null if there is none. */
    private volatile @Nullable MachineUse cancelled;

    private long workNanos;

    private @Nullable FileSnapshotWriter writer;
    private SnapshotCodec.@Nullable MachineOutput output;

    /** Taking a snapshot changes no state, so even an Error is only a failed attempt. */
    private @Nullable Throwable failure;

    SnapshotJob(
            FileSnapshotStore store, HostedMachines machines, AppliedState state, MemberLoops loops, boolean keepsLog) {
        this.keepsLog = keepsLog;
        this.store = store;
        this.machines = machines;
        this.loops = loops;
        this.point = state.point();
        this.sessions = state.sessions().copy();
        this.results = machines.results().all();
        // A result that reports a halt holds only for this member, and other members may copy the snapshot.
        results.removeIf(result -> CommandOutcome.haltIn(result.encoded()) != null);
        this.skips = machines.skips().view();
        this.included = machines.all().stream().filter(HostedMachine::hasState).toList();
        this.withFiles = included.stream()
                .filter(machine ->
                        machine.takesCheckpointsAt(machines.configuration().level()))
                .toList();
    }

    /** Returns whether the snapshot was abandoned, because one of its state machines is being closed. */
    boolean isCancelled() {
        return cancelled != null;
    }

    /** Returns the time spent in {@link #begin} and {@link #write}, without the waits for a loop between the steps. */
    long workNanos() {
        return workNanos;
    }

    /** Fixes the state. Returns whether {@link #write} has more to do than to flush, and so needs the snapshot loop. */
    boolean begin() {
        long startNanos = loops.machines.nanoTime();
        try {
            if (!withFiles.isEmpty()) {
                writer(); // created before the check, because it notices the corruption that is found from then on
                machines.checkFilesAreIntact();
            }
            for (HostedMachine<?, ?> machine : included) {
                capture(machine);
            }
            for (MachineUse use : uses) {
                if (withFiles.contains(use.machine)) {
                    beginCheckpoint(use);
                }
            }
        } catch (Exception | Error e) {
            failure = e;
        }
        workNanos += loops.machines.nanoTime() - startNanos;
        return !uses.isEmpty();
    }

    /** Keeps a view of a state machine for {@link #write}, or writes its state now if it offers none. */
    private void capture(HostedMachine<?, ?> machine) throws IOException {
        String name = machine.type().name();
        Optional<StateMachine.View> view = takeView(machine);
        if (view.isEmpty()) {
            StateMachine<?, ?> instance = machine.machine();
            output().write(name, out -> machine.run(MachineCall.SNAPSHOT, () -> instance.snapshot(out)));
            return;
        }
        views.put(name, view.get());
        MachineUse use = machines.lifecycle().begin(machine);
        use.cancelled.thenRun(() -> {
            cancelled = use;
            use.interrupt();
        });
        uses.add(use);
    }

    private Optional<StateMachine.View> takeView(HostedMachine<?, ?> machine) {
        if (withFiles.contains(machine)) {
            boolean isUnused = !machines.used().contains(machine.id());
            return Optional.of(new CheckpointHeader(machine.origin(), isUnused)::writeTo);
        }
        return machine.call(MachineCall.VIEW, () -> Failures.callApplication(machine.machine()::view));
    }

    private void beginCheckpoint(MachineUse use) {
        PendingCheckpoint checkpoint = new PendingCheckpoint(use, loops.snapshotCalls);
        checkpoints.add(checkpoint); // first, so that it is closed even if begin() fails
        checkpoint.begin();
    }

    void write() {
        long startNanos = loops.snapshots.nanoTime();
        try {
            if (failure == null) {
                for (PendingCheckpoint checkpoint : checkpoints) {
                    checkpoint.writeTo(writer(), this::checkNotAbandoned);
                }
                for (Map.Entry<String, StateMachine.View> view : views.entrySet()) {
                    writeView(view.getKey(), view.getValue());
                }
                output().flush();
            }
        } catch (Exception | Error e) {
            failure = e;
        }
        checkpoints.forEach(checkpoint -> machines.lifecycle().closeQuietly("A checkpoint", checkpoint::close));
        if (failure != null) {
            discard();
        }
        workNanos += loops.snapshots.nanoTime() - startNanos;
    }

    private void writeView(String name, StateMachine.View view) throws IOException {
        output().write(name, out -> loops.snapshotCalls.run(name, MachineCall.WRITE_VIEW, () -> view.writeTo(out)));
    }

    /** Lets go of the state machines. Returns why the snapshot failed, or null if it can become current. */
    @Nullable Throwable release() {
        views.forEach(this::releaseView);
        uses.forEach(machines.lifecycle()::finish);
        return failure;
    }

    private void releaseView(String name, StateMachine.View view) {
        AutoCloseable release = () -> loops.machineCalls.run(name, MachineCall.RELEASE_VIEW, view::release);
        machines.lifecycle().closeQuietly("A view of '" + name + "'", release);
    }

    private void checkNotAbandoned() {
        loops.checkNotStopped();
        MachineUse use = cancelled;
        if (use != null) {
            use.check();
        }
    }

    private FileSnapshotWriter writer() throws IOException {
        if (writer == null) {
            writer = store.create(point, !withFiles.isEmpty());
        }
        return writer;
    }

    private SnapshotCodec.MachineOutput output() throws IOException {
        if (output == null) {
            int machineCount = 1 + included.size(); // every snapshot also has the built-in SkipRegistry
            output =
                    new SnapshotCodec.MachineOutput(writer(), sessions, results, machineCount, this::checkNotAbandoned);
            output.write(SkipRegistry.TYPE.name(), skips);
        }
        return output;
    }

    @Override
    public boolean take(SnapshotStore snapshots) throws IOException {
        try (FileSnapshotWriter written = writer()) {
            return written.finish();
        }
    }

    @Override
    public boolean usesDiskSpace() {
        return true;
    }

    @Override
    public boolean keepsLog() {
        return keepsLog;
    }

    @Override
    public void abandon() throws IOException {
        if (writer != null) {
            writer.close();
        }
    }

    void discard() {
        machines.lifecycle().closeQuietly("An unfinished snapshot", this::abandon);
    }
}
