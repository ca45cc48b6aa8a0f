package dev.pando.runtime.statemachine.lifecycle;

import dev.pando.RegisteredMachine;
import dev.pando.core.SnapshotPoint;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.DirectoryFactory;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.statemachine.halt.FullDisks;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.InstanceRecord;
import dev.pando.runtime.statemachine.instance.MachineDirectories;
import dev.pando.runtime.statemachine.instance.MachineUse;
import dev.pando.runtime.statemachine.instance.StoreContext;
import dev.pando.storage.snapshot.CheckpointReader;
import dev.pando.storage.snapshot.CleanStop;
import dev.pando.storage.snapshot.FileSnapshotReader;
import dev.pando.storage.snapshot.LocalFiles;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Creates and closes a member's state machine instances, for {@link HostedMachines}.
 *
 * <p>A member replaces an instance, for example, when it rebuilds a state machine after a failure. Another thread may
 * then still be reading from the old instance, or writing its snapshot. Each such activity is a {@link MachineUse}. An
 * instance is therefore closed in two steps: {@link #end} takes it out of service and cancels its uses, and it is
 * closed once they have {@linkplain #finish finished}.
 *
 * <p>Runs on the state machine loop, which never blocks for a use.
 */
public final class MachineLifecycle {

    private static final long WARNING_DELAY_NANOS = 5_000_000_000L;

    private final NodeResources resources;
    private final MachineDirectories directories;
    private final InitialFiles initialFiles;
    private final KeptFiles keptFiles;

    /** The records for the instances whose directories stay when the member stops, by id. */
    private final Map<Integer, CleanStop> cleanStops = new TreeMap<>();
    /**
     * Whether every instance that is to be replaced has its successor. Until then, a factory may still return an old
     * instance, which must be open.
     */
    private final BooleanSupplier hasAllSuccessors;

    private final InstanceRecord.Owner owner = new InstanceRecord.Owner();
    private final Set<MachineUse> uses = new LinkedHashSet<>();

    /** The instances that are out of service and not closed yet, by id. */
    private final Map<Integer, HostedMachine<?, ?>> ending = new TreeMap<>();

    /**
     * The ids of the state machines whose factory keeps returning one instance. The application owns such an instance,
     * so Pando never closes it.
     */
    private final Set<Integer> reused = new TreeSet<>();

    /** The task that {@link #whenUnused} has left waiting; null if there is none. */
    private volatile @Nullable Runnable onUnused;

    /** See {@code StateMachineRunner.created}. */
    public final CompletableFuture<Void> created = new CompletableFuture<>();

    private Runnable onCorruption = () -> {};

    MachineLifecycle(NodeResources resources, BooleanSupplier hasAllSuccessors) {
        this.resources = resources;
        this.directories = new MachineDirectories(resources.environment(), resources.dataDirectory());
        this.hasAllSuccessors = hasAllSuccessors;
        this.initialFiles = new InitialFiles(resources);
        this.keptFiles = new KeptFiles(resources);
    }

    /**
     * Prepares for the first instance.
     *
     * @param corruptionTask runs, on any thread, when a state machine's store finds corruption in its files
     */
    public void start(Runnable corruptionTask) {
        onCorruption = corruptionTask;
        closeQuietly("The state machines' directory of an earlier run", directories::deleteLeftovers);
    }

    /** Creates an instance, from its kept files or its checkpoint if it has any. Its predecessor must be unused. */
    HostedMachine<?, ?> create(RegisteredMachine<?, ?> spec, @Nullable FileSnapshotReader snapshot) throws IOException {
        int id = spec.type().id();
        if (!(spec.factory() instanceof DirectoryFactory)) {
            return createOnHeap(spec);
        }
        close(id);
        HostedMachine<?, ?> kept = reopen(
                spec,
                snapshot == null ? SnapshotPoint.NONE : snapshot.snapshot().point());
        if (kept != null) {
            return kept;
        }
        StoreContext context = Objects.requireNonNull(directories.prepare(spec));
        try {
            return openNew(spec, context, snapshot == null ? null : snapshot.checkpoints());
        } catch (IOException | RuntimeException e) {
            if (FullDisks.hasCaused(e)) { // the log needs the space more than a partial copy does
                closeQuietly("The directory of state " + spec.type(), () -> LocalFiles.delete(context.directory()));
            }
            throw e;
        }
    }

    /** Returns an instance in an empty directory, into which it first restores any checkpoint. */
    private HostedMachine<?, ?> openNew(
            RegisteredMachine<?, ?> spec, StoreContext context, @Nullable CheckpointReader checkpoints)
            throws IOException {
        int id = spec.type().id();
        context.whenCorrupt(onCorruption);
        if (checkpoints == null || !checkpoints.hasCheckpointOf(id)) {
            HostedMachine<?, ?> machine = open(spec, context);
            initialFiles.check(machine);
            return machine;
        }
        checkpoints.restore(id, context.directory(), resources.loops()::checkNotStopped);
        context.recordCheckpoint();
        try {
            return open(spec, context);
        } catch (RuntimeException e) {
            checkpoints.verify(resources.loops()::checkNotStopped); // reports corruption that the exception may hide
            throw e;
        }
    }

    /** Returns an instance on the files of the last clean stop, or null if there are none that it may use. */
    private @Nullable HostedMachine<?, ?> reopen(RegisteredMachine<?, ?> spec, SnapshotPoint snapshot)
            throws IOException {
        Path directory = directories.pathOf(spec);
        CleanStop stop = keptFiles.take(spec, directory, snapshot);
        if (stop == null) {
            return null;
        }
        StoreContext context = directories.contextOf(directory.toRealPath());
        context.whenCorrupt(onCorruption);
        HostedMachine<?, ?> machine = open(spec, context);
        initialFiles.check(machine); // a snapshot with a checkpoint replaces the origin
        machine.continueFrom(stop);
        return machine;
    }

    /** Called once all instances have been created. */
    void deleteUnusedFiles() {
        closeQuietly("A directory of the last stop", directories::deleteKept);
    }

    /** Makes {@link #stop} leave an instance's directory, which holds the log up to an index. */
    void keepAtStop(HostedMachine<?, ?> machine, AppliedState state, long index, long replayNanos) {
        if (directories.arePermanent()) {
            keptFiles
                    .describe(machine, state, index, replayNanos)
                    .ifPresent(stop -> cleanStops.put(machine.id(), stop));
        }
    }

    private HostedMachine<?, ?> open(RegisteredMachine<?, ?> spec, StoreContext context) {
        try {
            return HostedMachine.create(spec, context, resources.loops().machineCalls);
        } catch (RuntimeException e) {
            throw Failures.rethrowContained(context.explain(e));
        }
    }

    public InitialFiles initialFiles() {
        return initialFiles;
    }

    /** Calls the factory before the predecessor is closed, because the factory may return that instance again. */
    @SuppressWarnings("ReferenceEquality")
    private HostedMachine<?, ?> createOnHeap(RegisteredMachine<?, ?> spec) {
        int id = spec.type().id();
        HostedMachine<?, ?> previous = ending.get(id);
        HostedMachine<?, ?> next;
        try {
            next = HostedMachine.create(spec, null, resources.loops().machineCalls);
        } catch (RuntimeException e) {
            if (previous == null) {
                throw e;
            }
            close(id); // the predecessor may hold a lock that the factory needs
            return HostedMachine.create(spec, null, resources.loops().machineCalls);
        }
        boolean isPrevious = previous != null && previous.machine() == next.machine();
        if (isPrevious || next.needsReset() || hasCaptured(spec.factory(), next)) {
            reused.add(id);
        }
        close(id);
        return next;
    }

    /** Reserves an instance until this member stops. Returns false if it is in use elsewhere. */
    boolean acquire(HostedMachine<?, ?> machine) {
        return machine.record().acquire(owner, machine.id(), machine::isStateless);
    }

    /**
     * Returns whether a factory has the instance in a field, as {@code () -> instance} does. Calling the factory a
     * second time would show that too, but the application could notice the call.
     */
    @SuppressWarnings("ReferenceEquality")
    private static boolean hasCaptured(Object factory, HostedMachine<?, ?> hosted) {
        if (!hosted.holdsResources()) {
            return false; // there is nothing to close, so the owner does not matter
        }
        try {
            for (Field field : factory.getClass().getDeclaredFields()) {
                boolean isReadable = field.trySetAccessible();
                if (isReadable && field.get(factory) == hosted.machine()) {
                    return true;
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return false;
    }

    /** Begins a use, which keeps the instance open until {@link #finish}. */
    public MachineUse begin(HostedMachine<?, ?> machine) {
        MachineUse use = new MachineUse(machine);
        uses.add(use);
        return use;
    }

    public void finish(MachineUse use) {
        uses.remove(use);
        Runnable waiting = onUnused;
        if (waiting != null && !isBusy()) {
            onUnused = null;
            waiting.run();
        }
        closeUnused();
    }

    /** Takes an instance out of service. */
    void end(HostedMachine<?, ?> machine) {
        initialFiles.forget(machine);
        if (machine.holdsResources()) {
            ending.put(machine.id(), machine);
            usesOf(machine).toList().forEach(MachineUse::cancel);
        }
    }

    private Stream<MachineUse> usesOf(HostedMachine<?, ?> machine) {
        return uses.stream().filter(use -> use.machine == machine);
    }

    /** Returns whether an instance that must be closed is still in use. */
    public boolean isBusy() {
        return uses.stream().anyMatch(MachineUse::isCancelled);
    }

    /** Returns whether the state machines wait for a use to end. Called by any thread. */
    public boolean awaitsUse() {
        return onUnused != null;
    }

    /** Runs a task, in place of any earlier one, once this is no longer {@linkplain #isBusy busy}. */
    public void whenUnused(Runnable task) {
        if (!isBusy()) {
            task.run();
            return;
        }
        onUnused = task;
        resources.loops().machines.schedule(WARNING_DELAY_NANOS, () -> warnIfStillWaiting(task));
    }

    @SuppressWarnings("ReferenceEquality")
    private void warnIfStillWaiting(Runnable task) {
        if (onUnused != task) {
            return;
        }
        String message = "State {} cannot be closed, because a read, view or checkpoint is still running."
                + " This member applies nothing until it ends. Make it respond to its Cancellation or to an interrupt.";
        Optional<MachineUse> blocking =
                uses.stream().filter(MachineUse::isCancelled).findFirst();
        blocking.ifPresent(use -> resources.log().warn(message, use.machine.type()));
    }

    /** Closes the unused instances that get no successor. */
    void closeUnused() {
        if (!ending.isEmpty() && hasAllSuccessors.getAsBoolean()) {
            List<Integer> unusedIds = ending.values().stream()
                    .filter(machine -> usesOf(machine).findAny().isEmpty())
                    .map(HostedMachine::id)
                    .toList();
            unusedIds.forEach(this::close);
        }
    }

    private void close(int id) {
        HostedMachine<?, ?> machine = ending.remove(id);
        if (machine == null || reused.contains(id) || machine.record().isShared()) {
            return;
        }
        CleanStop stop = cleanStops.remove(id);
        if (stop == null || machine.corruption() != null) { // a query may have found corruption meanwhile
            closeQuietly("State " + machine.type(), machine::close);
        } else {
            closeQuietly("State " + machine.type(), () -> keptFiles.keep(machine, stop));
        }
    }

    /** Closes these instances and all earlier ones, and then runs a task. */
    void stop(List<HostedMachine<?, ?>> last, Runnable then) {
        last.forEach(this::end);
        List.copyOf(uses).forEach(MachineUse::cancel);
        whenUnused(() -> {
            List.copyOf(ending.keySet()).forEach(this::close);
            closeQuietly("The state machines' directory", directories::deleteAll);
            owner.release();
            then.run();
        });
    }

    /** Only logs a failure, because no result depends on the resource any more. Called by any thread. */
    public void closeQuietly(String subject, AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception | Error e) {
            resources.log().log(Level.WARN, e, "{} could not be closed: {}", subject, e.toString());
        }
    }
}
