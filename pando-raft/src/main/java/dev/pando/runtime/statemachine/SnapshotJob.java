package dev.pando.runtime.statemachine;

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
import dev.pando.storage.SnapshotStore;
import dev.pando.storage.snapshot.FileSnapshotStore;
import dev.pando.storage.snapshot.FileSnapshotWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot of the state machines. Each contributes a checkpoint or a view, which the snapshot loop completes, or
 * else writes its state at once and blocks commands meanwhile. The steps run in turn: {@link #begin} on the state
 * machine loop, {@link #write} on the snapshot loop, {@link #release} on the state machine loop, and then {@link #take}.
 */
final class SnapshotJob implements LogCompactor.SnapshotTask {

    final SnapshotPoint point;
    private final FileSnapshotStore store;
    private final HostedMachines machines;
    private final MemberLoops loops;
    private final SessionTable sessions;
    private final List<ResultCache.Result> results;
    private final StateMachine.View skips;

    /** Only the used state machines, so that a member that lacks an unused one can still restore the snapshot. */
    private final List<HostedMachine<?, ?>> included;

    private final List<HostedMachine<?, ?>> withFiles;
    private final List<MachineUse> uses = new ArrayList<>();
    private final Map<String, StateMachine.View> views = new LinkedHashMap<>();
    private final List<PendingCheckpoint> checkpoints = new ArrayList<>();
    private volatile @Nullable MachineUse cancelled;
    private @Nullable FileSnapshotWriter writer;
    private SnapshotCodec.@Nullable MachineOutput output;

    /** Taking a snapshot changes no state, so even an Error is only a failed attempt. */
    private @Nullable Throwable failure;

    SnapshotJob(FileSnapshotStore store, HostedMachines machines, AppliedState state, MemberLoops loops) {
        this.store = store;
        this.machines = machines;
        this.loops = loops;
        this.point = state.point();
        this.sessions = state.sessions().copy();
        this.results = machines.results().all();
        results.removeIf(result -> CommandOutcome.haltIn(result.encoded()) != null); // true only on this member
        this.skips = machines.skips().view();
        this.included = machines.all().stream().filter(HostedMachine::hasState).toList();
        this.withFiles = included.stream()
                .filter(machine ->
                        machine.takesCheckpointsAt(machines.configuration().level()))
                .toList();
    }

    /** Fixes the state. Returns whether {@link #write} has more to do than to flush, and so needs the snapshot loop. */
    boolean begin() {
        try {
            if (!withFiles.isEmpty()) {
                writer(); // from now on, the writer notices corruption
                machines.checkFilesAreIntact();
            }
            for (HostedMachine<?, ?> machine : included) {
                String name = machine.type().name();
                Optional<StateMachine.View> view = withFiles.contains(machine)
                        ? Optional.of(machine.origin()::writeTo)
                        : machine.call(MachineCall.VIEW, () -> Failures.callApplication(machine.machine()::view));
                if (view.isPresent()) {
                    views.put(name, view.get());
                    MachineUse use = machines.lifecycle().begin(machine);
                    use.cancelled.thenRun(() -> cancelled = use);
                    uses.add(use);
                } else {
                    output().write(
                                    name,
                                    out -> machine.run(MachineCall.SNAPSHOT, () -> machine.machine()
                                            .snapshot(out)));
                }
            }
            for (MachineUse use : uses) {
                if (withFiles.contains(use.machine)) {
                    PendingCheckpoint checkpoint = new PendingCheckpoint(use, loops.snapshotCalls);
                    checkpoints.add(checkpoint);
                    checkpoint.begin();
                }
            }
        } catch (Exception | Error e) {
            failure = e;
        }
        return !uses.isEmpty();
    }

    void write() {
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
    }

    private void writeView(String name, StateMachine.View view) throws IOException {
        output().write(name, out -> loops.snapshotCalls.run(name, MachineCall.WRITE_VIEW, () -> view.writeTo(out)));
    }

    /** Lets go of the state machines. Returns why the snapshot failed, or null if it can become current. */
    @Nullable Throwable release() {
        views.forEach((name, view) -> machines.lifecycle()
                .closeQuietly(
                        "A view of '" + name + "'",
                        () -> loops.machineCalls.run(name, MachineCall.RELEASE_VIEW, view::release)));
        uses.forEach(machines.lifecycle()::finish);
        return failure;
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
            output = new SnapshotCodec.MachineOutput(
                    writer(), sessions, results, 1 + included.size(), this::checkNotAbandoned);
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
    public void abandon() throws IOException {
        if (writer != null) {
            writer.close();
        }
    }

    void discard() {
        machines.lifecycle().closeQuietly("An unfinished snapshot", this::abandon);
    }
}
