package dev.pando.host.runtime;

import static dev.pando.runtime.bootstrap.OptionsConverter.toNodeOptions;

import dev.pando.ClosedException;
import dev.pando.NotDoneException;
import dev.pando.RaftOptions;
import dev.pando.StartException;
import dev.pando.UnknownGroupException;
import dev.pando.internal.Failures;
import dev.pando.internal.argument.GroupNames;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.runtime.bootstrap.WitnessChecks;
import dev.pando.runtime.env.AccessLifecycle;
import dev.pando.runtime.env.NodeOptions;
import dev.pando.runtime.local.ReplicaView;
import dev.pando.storage.host.ReplicaRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A host's replicas by group name, and the limit on their number. Thread-safe. */
final class ReplicaTable {
    /** How many recoveries may wait for a disk thread. More than the threads that the pool adds for hung ones. */
    private static final int QUEUED_RECOVERIES = 20;

    private final HostResources host;
    private final Function<String, ? extends @Nullable RaftOptions> groupOptions;

    /** Changed only under this object's lock. A name is listed while it has files or operations in flight. */
    private final ConcurrentSkipListMap<String, Replica> replicas = new ConcurrentSkipListMap<>();

    // Guarded by this.
    private final Map<String, Integer> operations = new TreeMap<>();
    /** The results of the recoveries that are not queued yet. */
    private final NavigableMap<String, CompletableFuture<Void>> unrecovered = new TreeMap<>();

    private int slots;
    private boolean isClosed;
    private @Nullable Throwable closeCause;

    /** Runs an operation on a replica's loop, and completes the result at once or later. */
    interface Operation<T extends @Nullable Object> {
        void run(Replica replica, CompletableFuture<T> result) throws IOException;
    }

    ReplicaTable(HostResources host, Function<String, ? extends @Nullable RaftOptions> groupOptions) {
        this.host = host;
        this.groupOptions = groupOptions;
    }

    /** Lists the names in the host's catalog. Called once, before any other method. */
    synchronized void load() {
        Map<String, List<ReplicaRecord>> byName = new TreeMap<>();
        for (ReplicaRecord replica : host.directory.records()) {
            byName.computeIfAbsent(replica.group(), name -> new ArrayList<>()).add(replica);
        }
        byName.forEach((name, records) -> replicas.put(name, new Replica(host, this, name, records)));
    }

    /**
     * Recovers every listed name, a few at a time, so that the replicas that already run and the journal's checkpoints
     * also get turns in the disk pool. A {@link RecoveryPacer} times each next recovery. Any other operation for a name
     * lets its recovery skip the queue.
     *
     * @param screened completes when the host has asked the others whether its replicas may run
     */
    synchronized CompletableFuture<Void> recoverAll(CompletableFuture<?> screened) {
        replicas.keySet().forEach(group -> unrecovered.put(group, new CompletableFuture<>()));
        CompletableFuture<Void> all =
                CompletableFuture.allOf(unrecovered.values().toArray(CompletableFuture<?>[]::new));
        if (!host.fleet.hasMoved()) {
            recoverIfDue(GroupNames.METADATA, () -> {}); // hosts that start together need each other's metadata
        }
        screened.whenComplete((done, failure) -> startRecoveries());
        return all;
    }

    private synchronized void startRecoveries() {
        recoverIfDue(GroupNames.METADATA, () -> {});
        for (int i = 0; i < host.hostOptions.diskThreads() + QUEUED_RECOVERIES; i++) {
            recoverNext();
        }
    }

    private synchronized void recoverNext() {
        if (!unrecovered.isEmpty()) {
            RecoveryPacer pacer = new RecoveryPacer(pool -> host.loop(pool, "pando-host-recovery"));
            recoverIfDue(unrecovered.firstKey(), () -> pacer.whenDue(this::recoverNext));
        }
    }

    /** @param then runs when the recovery has released its thread */
    private void recoverIfDue(String group, Runnable then) {
        CompletableFuture<Void> recovered = unrecovered.remove(group);
        if (recovered == null) {
            return;
        }
        Operation<Void> recovery = (replica, result) -> {
            try {
                replica.recover(result);
            } finally {
                then.run();
            }
        };
        enqueue(group, recovery).whenComplete((done, failure) -> {
            if (failure == null) {
                recovered.complete(null);
            } else {
                recovered.completeExceptionally(failure);
            }
        });
    }

    /** Runs an operation for a name, whether or not it has a replica. */
    synchronized <T extends @Nullable Object> CompletableFuture<T> submit(String group, Operation<T> operation) {
        return isClosed ? CompletableFuture.failedFuture(closed()) : enqueue(group, operation);
    }

    /** Runs an operation for every listed name. */
    synchronized CompletableFuture<Void> submitToAll(Operation<Void> operation) {
        return CompletableFuture.allOf(replicas.keySet().stream()
                .map(group -> enqueue(group, operation))
                .toArray(CompletableFuture<?>[]::new));
    }

    private <T extends @Nullable Object> CompletableFuture<T> enqueue(String group, Operation<T> operation) {
        recoverIfDue(group, () -> {});
        Replica replica = replicas.computeIfAbsent(group, name -> new Replica(host, this, name, List.of()));
        operations.merge(group, 1, Integer::sum);
        CompletableFuture<T> result = new CompletableFuture<>();
        result.whenComplete((value, failure) -> replica.loop().execute(() -> release(replica)));
        replica.submit(result, pending -> operation.run(replica, pending));
        return result;
    }

    /** Runs on the replica's loop. */
    private synchronized void release(Replica replica) {
        Integer left =
                operations.compute(replica.group(), (name, count) -> count == null || count == 1 ? null : count - 1);
        if (left == null && replica.isEmpty()) {
            replicas.remove(replica.group());
            replica.closeLoop();
        }
    }

    @Nullable ReplicaView view(String group) {
        Replica replica = replicas.get(group);
        return replica == null ? null : replica.view();
    }

    Optional<ReplicaFence> fenceOf(String group) {
        return Optional.ofNullable(replicas.get(group)).map(Replica::fence);
    }

    /** Returns the application's replicas whose names sort after the given one, in order. */
    Stream<ReplicaView> viewsAfter(String group) {
        return allViewsAfter(group).filter(view -> !view.group().equals(GroupNames.METADATA));
    }

    /** Like {@link #viewsAfter}, including the metadata group's replica. */
    Stream<ReplicaView> allViewsAfter(String group) {
        return replicas.tailMap(group, false).values().stream()
                .map(Replica::view)
                .filter(Objects::nonNull);
    }

    /** Asks the application for a group's options. */
    RaftOptions optionsOf(String group) {
        if (group.equals(GroupNames.METADATA)) {
            return host.fleet.metadataOptions();
        }
        RaftOptions options;
        try {
            options =
                    CallTracker.onCallerThread().call(null, MachineCall.GROUP_OPTIONS, () -> groupOptions.apply(group));
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception | Error e) { // such as a class that one group needs and that cannot be loaded
            throw new StartException(
                    "The function that was passed to host() failed for group '" + group + "': " + e, e);
        }
        if (options == null) {
            throw new UnknownGroupException("The host at " + host.address + " has no options for group '" + group
                    + "': the function that was passed to host() returned null.");
        }
        NodeOptions ofGroup = toNodeOptions(options);
        WitnessChecks.checkHost(ofGroup);
        AccessLifecycle.checkGroup(group, ofGroup, host.options);
        return options;
    }

    /** Counts a replica against the limit. Returns true, or throws if the host is full. */
    synchronized boolean takeSlot(boolean evenIfFull) {
        if (slots >= host.hostOptions.maxGroups() && !evenIfFull) {
            throw new NotDoneException("The host at " + host.address + " has " + slots + " groups, and its limit is "
                    + host.hostOptions.maxGroups() + ". Use another host, or raise maxGroups() (--max-groups).");
        }
        slots++;
        return true;
    }

    synchronized void releaseSlot() {
        slots--;
    }

    UnknownGroupException unknown(String group) {
        return new UnknownGroupException("The host at " + host.address + " has no replica of group '" + group + "'.");
    }

    /** Rejects further operations and launches. Returns false if an earlier call has done so. */
    synchronized boolean close(@Nullable Throwable cause) {
        if (isClosed) {
            return false;
        }
        isClosed = true;
        closeCause = cause;
        return true;
    }

    synchronized void checkOpen() {
        if (isClosed) {
            throw closed();
        }
    }

    private ClosedException closed() {
        return Failures.closed(closeCause == null ? "The host is closed." : "The host has stopped.", closeCause);
    }
}
