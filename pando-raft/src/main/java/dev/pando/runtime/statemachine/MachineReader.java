package dev.pando.runtime.statemachine;

import dev.pando.NotDoneException;
import dev.pando.RaftException;
import dev.pando.internal.EventLoop;
import dev.pando.internal.Failures;
import dev.pando.internal.QueryFailures;
import dev.pando.internal.QueryOutcome;
import dev.pando.runtime.context.NodeResources;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queries a state machine once it has applied a given index. Called by any thread; the queries run on the state machine
 * loop.
 */
public final class MachineReader {
    private final EventLoop loop;
    private final EventLoop callbackLoop;
    private final HostedMachines machines;
    private final HaltController halts;
    private final AppliedIndexWaiters waiters;

    /** The results of pending reads, in request order. Guarded by itself. */
    private final Map<Long, CompletableFuture<?>> pending = new LinkedHashMap<>();

    private final AtomicLong readIds = new AtomicLong();

    MachineReader(NodeResources resources, HostedMachines machines, HaltController halts, AppliedIndexWaiters waiters) {
        this.loop = resources.loops().machines;
        this.callbackLoop = resources.loops().callbacks;
        this.machines = machines;
        this.halts = halts;
        this.waiters = waiters;
    }

    /** Queries a state machine once an index has been applied. {@code result} completes on the callback loop. */
    public <C, R> void read(int machine, C query, long index, CompletableFuture<R> result) {
        long id = readIds.incrementAndGet();
        synchronized (pending) {
            if (!machines.isStopped()) {
                pending.put(id, result);
            }
        }
        RaftException reason = machines.stopReason();
        if (reason != null) {
            result.completeExceptionally(Failures.closed("The member has stopped.", reason));
            return;
        }
        result.whenComplete((value, failure) -> {
            synchronized (pending) {
                pending.remove(id);
            }
        });
        whenApplied(machine, index, () -> query(machine, query, result), failure -> fail(result, failure));
    }

    /**
     * Like {@link #read}, but with an encoded query and result. {@code result} completes on the state machine loop.
     *
     * @param machine the id of a registered state machine
     * @param hasCapacity asked just before the query would run. If false, {@code result} is cancelled instead
     */
    public void readEncoded(
            int machine,
            byte[] query,
            long index,
            BooleanSupplier hasCapacity,
            CompletableFuture<QueryOutcome> result) {
        Runnable onApplied = () -> {
            if (hasCapacity.getAsBoolean()) {
                HostedMachine<?, ?> hosted = machines.get(machine);
                result.complete(hosted == null ? QueryOutcome.failed(notRunning(machine)) : hosted.query(query));
            } else {
                result.cancel(false);
            }
        };
        whenApplied(machine, index, onApplied, result::completeExceptionally);
    }

    private void whenApplied(int machine, long index, Runnable onApplied, Consumer<RaftException> onFailure) {
        Runnable ifServable = () -> {
            RaftException obstacle = obstacle(machine, index);
            if (obstacle == null) {
                onApplied.run();
            } else {
                onFailure.accept(obstacle);
            }
        };
        loop.execute(() -> {
            RaftException stopReason = machines.stopReason();
            if (stopReason != null) {
                onFailure.accept(stopReason);
            } else {
                waiters.await(index, ifServable, onFailure);
            }
        });
    }

    /** Returns why a state machine cannot serve a read that must see this index, or null if it can. */
    private @Nullable RaftException obstacle(int machine, long index) {
        Halt halt = halts.of(machine);
        boolean hasInstance = machines.get(machine) != null;
        if (halt != null && !(hasInstance && halt.allowsReadAt(index))) {
            return halt.exception();
        }
        if (hasInstance) {
            return null;
        }
        String name = machines.nameOf(machine);
        return new NotDoneException(
                machines.isRetired(machine)
                        ? "State machine '" + name + "' is retired, and its state is gone."
                        : "The query is for " + machines.describeMissing(machine, name));
    }

    private void fail(CompletableFuture<?> result, Throwable failure) {
        callbackLoop.executeHere(() -> result.completeExceptionally(failure));
    }

    @SuppressWarnings("unchecked") // the caller has supplied the state machine's type
    private <C, R> void query(int id, C query, CompletableFuture<R> result) {
        if (result.isDone()) {
            return; // the caller is no longer waiting
        }
        HostedMachine<C, R> machine = (HostedMachine<C, R>) machines.get(id);
        if (machine == null) {
            fail(result, notRunning(id));
            return;
        }
        R value;
        try {
            value = machine.machine().query(query);
        } catch (Throwable thrown) {
            fail(result, QueryFailures.ofQuery(machine.type(), thrown));
            return;
        }
        callbackLoop.executeHere(() -> result.complete(value));
    }

    private static NotDoneException notRunning(int id) {
        return new NotDoneException("This member runs no state machine with id " + id + ". Check its status.");
    }

    /** Fails all pending reads. Must follow {@link HostedMachines#stop}, after which no read is added. */
    void close(RaftException failure) {
        List<CompletableFuture<?>> reads;
        synchronized (pending) {
            reads = List.copyOf(pending.values());
        }
        // Not on the calling thread: application callbacks may be slow, and the member is about to stop.
        callbackLoop.execute(() -> reads.forEach(read -> read.completeExceptionally(failure)));
    }
}
