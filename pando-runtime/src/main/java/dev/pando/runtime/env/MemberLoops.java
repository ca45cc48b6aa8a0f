package dev.pando.runtime.env;

import dev.pando.RaftException;
import dev.pando.StorageFailedException;
import dev.pando.core.membership.MemberId;
import dev.pando.internal.Failures;
import dev.pando.internal.call.BlockingGuard;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.loop.ApplicationLoop;
import dev.pando.internal.loop.ApplicationLoop.Work;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.StallWatchdog;
import dev.pando.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The event loops of one member. Any thread may submit tasks to them.
 *
 * <p>{@link #node} runs the Raft core, {@link #writer} writes the Raft log, {@link #reader} reads stored data,
 * {@link #callbacks} completes futures and feeds listeners, {@link #preallocator} prepares log segment files,
 * {@link #snapshots} writes and loads snapshots, and {@link #machines} runs the state machines. {@link #notifier} calls
 * subscribers on a loop of its own.
 */
public final class MemberLoops {
    public final EventLoop node;
    public final EventLoop writer;
    public final EventLoop reader;
    public final EventLoop callbacks;
    public final EventLoop preallocator;
    public final EventLoop snapshots;
    public final EventLoop machines;
    public final Notifier notifier;

    // The calls into application code that the state machine loop, the snapshot loop and the node's loop are making.
    public final CallTracker machineCalls = new CallTracker();
    public final CallTracker snapshotCalls = new CallTracker();
    public final CallTracker codecCalls = new CallTracker();
    private final List<CallTracker> trackers =
            new CopyOnWriteArrayList<>(List.of(machineCalls, snapshotCalls, codecCalls));

    /** Guards the member's blocking calls and futures, except those that {@link #snapshotsGuard} guards. */
    public final BlockingGuard guard;

    /** Guards the calls that also need the snapshot loop: compacting, leaving and closing. */
    public final BlockingGuard snapshotsGuard;

    private final Environment environment;
    private final String projectionLoopName;
    private final boolean withMachines;
    private final Supplier<EventLoop> queryLoopFactory;
    private final List<EventLoop> queries = new CopyOnWriteArrayList<>();
    private final Supplier<EventLoop> cancellationLoopFactory;
    private volatile @Nullable EventLoop cancellations;
    private volatile @Nullable EventLoop access;
    private volatile @Nullable Owner owner;
    private volatile LongSupplier machineProgress = () -> 0;

    /** Why the member stopped; null while it runs. */
    private volatile @Nullable RaftException stopReason;

    private record Owner(
            MemberId member,
            Consumer<Throwable> fail,
            BiConsumer<IOException, Runnable> readFailed,
            MemberLogger log) {}

    public MemberLoops(Environment environment, String name, NodeOptions options) {
        this.environment = environment;
        this.projectionLoopName = name + "-projection";
        this.withMachines = !options.machines().isEmpty();
        LoopKind machineKind = options.hasMachineInDirectory() ? LoopKind.STORES : LoopKind.MACHINES;
        this.node = environment.loop(LoopKind.RAFT, name + "-node", this::failMember);
        this.writer = environment.loop(LoopKind.LOG_WRITER, name + "-writer", this::failMember);
        this.reader = environment.loop(LoopKind.DISK, name + "-reader", this::failMember);
        this.callbacks = environment.loop(LoopKind.DELIVERY, name + "-delivery", this::callbackFailed);
        this.preallocator = environment.loop(LoopKind.DISK, name + "-filler", this::failMember);
        this.snapshots = environment.loop(LoopKind.SNAPSHOTS, name + "-snapshots", this::failMember);
        this.machines = withMachines ? environment.loop(machineKind, name + "-machines", this::failMember) : snapshots;
        this.queryLoopFactory =
                () -> environment.loop(LoopKind.QUERIES, name + "-queries-" + (queries.size() + 1), this::failMember);
        this.cancellationLoopFactory =
                () -> environment.loop(LoopKind.NOTIFIER, name + "-cancellations", this::callbackFailed);
        this.notifier = new Notifier(
                () -> watched(
                        environment.loop(LoopKind.NOTIFIER, name + "-notifier", this::callbackFailed),
                        Work.NOTIFICATIONS),
                message -> warn(message, null));
        // The callback loop comes first, because its tasks may run within a task of the state machine loop.
        this.guard = BlockingGuard.NONE
                .rejecting(
                        callbacks::isRunningHere,
                        "a continuation of one of this member's futures, or other code on its delivery thread,")
                .rejecting(
                        () -> withMachines && machines.isRunningHere(),
                        "one of this member's state machines (apply, query, snapshot, restore, a factory or a codec)")
                .rejecting(
                        () -> !queries.isEmpty() && queries.stream().anyMatch(EventLoop::isRunningHere),
                        "a concurrent read of this member")
                .rejecting(node::isRunningHere, "code on this member's consensus loop")
                .rejecting(
                        () -> callbacks.needsCurrentThread()
                                || (withMachines && machines.needsCurrentThread())
                                || node.needsCurrentThread(),
                        "a state machine or a future's continuation of another group on this host");
        this.snapshotsGuard = guard.rejecting(
                        snapshots::isRunningHere, "a snapshot view or the events of a compaction on this member")
                .rejecting(
                        snapshots::needsCurrentThread,
                        "a snapshot view or the events of a compaction of another group on this host");
    }

    /**
     * Connects the loops to their node. A failure before this call fails the start.
     *
     * @param fail stops the member; called on the node's loop
     * @param readFailed receives a failed read and its retry
     */
    public void attach(
            MemberId member, Consumer<Throwable> fail, BiConsumer<IOException, Runnable> readFailed, MemberLogger log) {
        owner = new Owner(member, fail, readFailed, log);
        watched(callbacks, Work.DELIVERY);
        if (withMachines) {
            watched(machines, Work.MACHINES);
        }
    }

    /** Sets the number whose change shows that a long task of the state machine loop is not stalled. */
    public void watchMachineProgress(LongSupplier progress) {
        machineProgress = progress;
    }

    /**
     * Declares that the node's loop calls the application's codecs. A host then runs it only on its Raft pool, never on
     * a socket reader or log writer that other groups need. Call it after {@link #attach}.
     */
    public void isolateCodecs() {
        watched(node, Work.CONSENSUS);
    }

    /**
     * Runs a task that leads to a log write on the node's loop. An idle writer's thread runs it, so that one thread is
     * woken instead of two. If a write begins just then, the task waits for the next task or tick at most.
     */
    public void executeBeforeWrite(Runnable task) {
        if (writer.hasIdleThread()) {
            node.gather(0, task);
            writer.execute(node::flush);
        } else {
            node.execute(task);
        }
    }

    /** Creates the loop that refreshes the access control of a member with a port of its own. */
    public EventLoop newAccessLoop(Environment environment, String name) {
        EventLoop loop = environment.loop(LoopKind.NOTIFIER, name + "-access", this::failMember);
        access = loop;
        return loop;
    }

    /** Creates the loop of a projection, whose code may block for any time. The caller closes it. */
    public EventLoop newProjectionLoop(Consumer<Throwable> onFailure) {
        return environment.loop(LoopKind.NOTIFIER, projectionLoopName, onFailure);
    }

    /** Creates a loop for concurrent reads. */
    public EventLoop newQueryLoop() {
        EventLoop loop = queryLoopFactory.get();
        queries.add(loop);
        return loop;
    }

    /** Returns the loop that runs the actions of cancelled queries. The first call creates it. */
    public synchronized EventLoop cancellations() {
        EventLoop loop = cancellations;
        if (loop == null) {
            loop = cancellationLoopFactory.get();
            cancellations = loop;
        }
        return loop;
    }

    /** Creates the tracker for the calls of a loop for concurrent reads. */
    public CallTracker newQueryTracker() {
        CallTracker tracker = new CallTracker();
        trackers.add(tracker);
        return tracker;
    }

    /** Names the calls into application code that are running, a sentence each. */
    public String describeCalls() {
        return trackers.stream()
                .map(tracker -> tracker.observe(node.nanoTime()))
                .filter(Objects::nonNull)
                .map(CallTracker.Running::describe)
                .distinct()
                .collect(Collectors.joining(" "));
    }

    public List<CallTracker> trackers() {
        return trackers;
    }

    /** Has the loop report stalls. The snapshot loop is not watched, since long tasks are its purpose. */
    private EventLoop watched(EventLoop loop, Work work) {
        Owner attached = owner;
        if (attached != null) {
            StallWatchdog.Reporter stalls = this::warn;
            if (work == Work.MACHINES) {
                stalls = stalls.withProgress(() -> machineProgress.getAsLong());
            }
            loop.runsApplicationCode(new ApplicationLoop(attached.member(), work, stalls));
        }
        return loop;
    }

    /** Stops the member because an internal task failed, such as on a broken invariant. */
    private void failMember(Throwable failure) {
        Owner broken = owner;
        if (broken == null) {
            environment.failStart(failure);
        } else {
            node.execute(() -> broken.fail().accept(failure));
        }
    }

    /** Logs an exception from an application callback. The member is not affected. */
    public void callbackFailed(Throwable failure) {
        warn("An application callback threw an exception.", Failures.contained(failure));
    }

    private void warn(String message, @Nullable Throwable cause) {
        Owner attached = owner;
        if (attached != null) {
            attached.log().log(Level.WARN, cause, "{}", message);
        }
    }

    public void diskFailed(IOException failure) {
        failMember(storageFailed(failure));
    }

    /** Reports a failed read of stored data: see {@code CorruptionListener#found}. */
    public void readFailed(IOException failure, Runnable retry) {
        Owner reader = owner;
        if (reader != null) {
            reader.readFailed().accept(failure, retry);
        }
    }

    public static StorageFailedException storageFailed(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NoSuchFileException missing) {
                return new StorageFailedException(
                        "The member has stopped. " + DataDirectory.describeLoss(missing), failure);
            }
        }
        return new StorageFailedException(
                "The member's storage failed, and the member has stopped: " + Failures.messageOf(failure)
                        + " Fix the disk, then restart the member with its data directory (resume).",
                failure);
    }

    /** Makes {@link #checkNotStopped} fail from now on. */
    public void abandonLongTasks(RaftException reason) {
        stopReason = reason;
    }

    /**
     * Ends a long task, such as writing or restoring a snapshot, that would delay the shutdown.
     *
     * @throws dev.pando.ClosedException if the member has stopped
     */
    public void checkNotStopped() {
        RaftException reason = stopReason;
        if (reason != null) {
            throw Failures.closed("The snapshot was abandoned because the member has stopped.", reason);
        }
    }

    public void close() {
        node.close();
        reader.close();
        writer.close();
        preallocator.close();
        snapshots.close();
        machines.close();
        queries.forEach(EventLoop::close);
        callbacks.close();
        notifier.close();
        closeIfCreated(cancellations);
        closeIfCreated(access);
    }

    private static void closeIfCreated(@Nullable EventLoop loop) {
        if (loop != null) {
            loop.close();
        }
    }
}
