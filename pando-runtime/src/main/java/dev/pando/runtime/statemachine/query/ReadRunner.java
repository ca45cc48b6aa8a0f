package dev.pando.runtime.statemachine.query;

import dev.pando.ConcurrentQueryable;
import dev.pando.CorruptStoreException;
import dev.pando.NotDoneException;
import dev.pando.QueryFailedException;
import dev.pando.RaftException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.command.QueryFailures;
import dev.pando.internal.format.MachineKinds;
import dev.pando.internal.format.RejectionMarks;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.TaskAbandoned;
import dev.pando.internal.service.AbandonableRun;
import dev.pando.internal.service.Evaluator;
import dev.pando.internal.service.OutsideEditException;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.statemachine.halt.Halt;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.QueryTarget;
import dev.pando.runtime.statemachine.instance.WaitLines;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.overdue.CallTimeout;
import dev.pando.runtime.statemachine.overdue.TimedRun;
import dev.pando.runtime.statemachine.result.AppliedIndexWaiters;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a query once its state machine has applied a given index. Runs on the state machine loop, except where a method
 * says otherwise. A concurrent read begins there, and continues in {@link ConcurrentReads}.
 */
final class ReadRunner {
    /** How often a read checks whether the members have agreed on a state machine's initial files. */
    private static final long UNDECIDED_RETRY_NANOS = 50_000_000;

    private final EventLoop loop;
    private final CallTracker calls;
    private final HostedMachines machines;
    private final HaltController halts;
    private final AppliedIndexWaiters waiters;
    private final IntPredicate holdsReads;
    private final IntPredicate isAboutToResume;
    private final WaitingQueries waiting;
    private final RunningQueries running;
    private final ConcurrentReads concurrent;
    private final CallTimeout timeout;

    /** The ids of the transactional services. */
    private final Set<Integer> transactional;

    /** The commit index at the member's start. No read runs before it is applied, not even a local one. */
    private final long startIndex;

    /** Receives the outcome of one read. A concurrent read may call these methods on its worker. */
    interface Caller {
        /** Asked just before the query would run. If false, the query does not run, and no outcome is reported. */
        boolean isWaiting();

        void succeed(QueryTarget<?, ?> target, @Nullable Object value, CallTracker tracker);

        void queryFailed(RuntimeException failure);

        void notRun(RaftException reason);
    }

    ReadRunner(
            NodeResources resources,
            long startIndex,
            HostedMachines machines,
            HaltController halts,
            AppliedIndexWaiters waiters,
            IntPredicate holdsReads,
            IntPredicate isAboutToResume,
            CallTimeout timeout,
            RunningQueries running,
            ConcurrentReads concurrent) {
        this.timeout = timeout;
        this.startIndex = startIndex;
        this.holdsReads = holdsReads;
        this.isAboutToResume = isAboutToResume;
        this.transactional = resources.config().options().machines().stream()
                .filter(spec -> MachineKinds.isTransactional(spec.type().kind()))
                .map(spec -> spec.type().id())
                .collect(Collectors.toUnmodifiableSet());
        this.loop = resources.loops().machines;
        this.calls = resources.loops().machineCalls;
        this.machines = machines;
        this.halts = halts;
        this.waiters = waiters;
        this.running = running;
        this.concurrent = concurrent;
        this.waiting = new WaitingQueries(
                loop, machines, id -> obstacle(id, waiters.highestApplied()) != null, this::whenReadable);
    }

    /**
     * Starts a read. Called by any thread.
     *
     * @param result the future that {@code caller} completes. If it completes earlier, the read is abandoned
     */
    void start(MachineQuery<?> query, boolean isEncoded, long index, CompletableFuture<?> result, Caller caller) {
        new Read(query, isEncoded, result, caller).start(index);
    }

    /** Called by any thread. */
    void afterQueuedReads(long index, Runnable task) {
        loop.execute(() -> {
            if (machines.isStopped()) {
                task.run();
            } else {
                waiters.await(Math.max(index, startIndex), task, stopped -> task.run());
            }
        });
    }

    void onRestore() {
        waiting.detach();
    }

    void onProgress() {
        waiting.runChanged();
    }

    private void whenReadable(int machine, Runnable task) {
        awaitToRunOnLoop(machine, /* index= */ 0, task, stopped -> {});
    }

    /**
     * Runs a task that runs queries on the state machine loop, once an index is applied. A transactional service's
     * query may be abandoned, so it gets a task of the loop to itself, and no other work is lost with it.
     */
    private void awaitToRunOnLoop(int machine, long index, Runnable task, Consumer<RaftException> onStop) {
        if (!transactional.contains(machine)) {
            waiters.await(index, task, onStop);
            return;
        }
        loop.execute(() -> {
            RaftException stopReason = machines.stopReason();
            if (stopReason != null) {
                onStop.accept(stopReason);
            } else if (waiters.isApplied(index)) {
                task.run();
            } else {
                waiters.await(index, () -> awaitToRunOnLoop(machine, index, task, onStop), onStop);
            }
        });
    }

    /** A read, from its first run to its outcome. Runs on the state machine loop. */
    private final class Read extends WaitLines.Waiter {
        private final MachineQuery<?> query;
        private final boolean isEncoded;
        private final CompletableFuture<?> result;
        private final Caller caller;

        /** Set when the outcome is reported, which may complete {@link #result} later and on another loop. */
        private boolean isReported;

        /** Null until the read first asks for a worker. */
        private ReadQueue.@Nullable Arrival arrival;

        Read(MachineQuery<?> query, boolean isEncoded, CompletableFuture<?> result, Caller caller) {
            this.query = query;
            this.isEncoded = isEncoded;
            this.result = result;
            this.caller = caller;
        }

        void start(long index) {
            loop.execute(() -> whenApplied(Math.max(index, startIndex), () -> begin(index)));
        }

        void whenApplied(long index, Runnable task) {
            RaftException stopReason = machines.stopReason();
            if (stopReason != null) {
                caller.notRun(stopReason);
            } else if (query.waitUntilNanos().isPresent()) {
                awaitToRunOnLoop(query.machine(), index, task, caller::notRun);
            } else {
                waiters.await(index, task, caller::notRun);
            }
        }

        void begin(long index) {
            boolean isHeld = holdsReads.test(query.machine()) && obstacle(query.machine(), index) == null;
            if ((isHeld || isAboutToResume.test(query.machine())) && !result.isDone()) {
                loop.schedule(UNDECIDED_RETRY_NANOS, () -> start(index));
                return;
            }
            long waitNanos =
                    query.waitUntilNanos().isPresent() ? query.waitUntilNanos().getAsLong() - loop.nanoTime() : 0;
            run(index, waitNanos <= 0);
            if (!isReported && !result.isDone()) {
                waiting.add(
                        query.machine(),
                        this,
                        waitNanos,
                        () -> whenApplied(0, () -> run(waiters.highestApplied(), true)),
                        result);
            }
        }

        @Override
        public boolean retry() {
            run(waiters.highestApplied(), false);
            return !isReported && !result.isDone();
        }

        @Override
        public Optional<String> key() {
            try {
                HostedMachine<?, ?> machine = Objects.requireNonNull(machines.get(query.machine()));
                QueryTarget<?, ?> target = machine.queries(query.isTyped());
                return machine.call(MachineCall.WAIT_KEY, () -> target.waitKey(query.query(), isEncoded));
            } catch (Exception | Error e) {
                return Optional.empty(); // waiting for any change is always correct
            }
        }

        private void run(long index, boolean isLast) {
            if (isReported || result.isDone()) {
                return;
            }
            RaftException obstacle = obstacle(query.machine(), index);
            isReported = true;
            if (obstacle != null) {
                caller.notRun(obstacle);
                return;
            }
            if (!caller.isWaiting()) {
                return;
            }
            HostedMachine<?, ?> machine = Objects.requireNonNull(machines.get(query.machine()));
            try {
                QueryTarget<?, ?> target = machine.queries(query.isTyped());
                if (query.isTyped()
                        && query.waitUntilNanos().isEmpty()
                        && machine.machine() instanceof ConcurrentQueryable<?, ?> queryable) {
                    runConcurrently(machine, queryable, target, index);
                    return;
                }
                Object value = runHere(machine, target);
                isReported = value != null || isLast;
                if (isReported) {
                    caller.succeed(target, value, calls);
                }
            } catch (TaskAbandoned abandoned) {
                throw abandoned;
            } catch (Throwable thrown) { // a query changes nothing, so even an Error is only its outcome
                failed(machine, thrown);
            }
        }

        /** Corruption is no fault of the query, so the caller may try another member. */
        private void failed(HostedMachine<?, ?> machine, Throwable thrown) {
            CorruptStoreException corruption = machine.corruption();
            if (corruption == null) {
                caller.queryFailed(QueryFailures.ofQuery(machine.type(), thrown));
            } else if (isEdited(machine)) {
                restart();
            } else {
                caller.notRun(Halt.corrupt(machine.type(), waiters.highestApplied(), corruption)
                        .exception());
            }
        }

        private void cancelled(HostedMachine<?, ?> machine) {
            if (isEdited(machine)) {
                restart();
            } else {
                caller.notRun(whyCancelled(machine));
            }
        }

        /** Runs the read again, on the instance that replaces an edited one. Called by any thread. */
        private void restart() {
            loop.execute(() -> {
                isReported = false;
                start(waiters.highestApplied());
            });
        }

        private @Nullable Object runHere(HostedMachine<?, ?> machine, QueryTarget<?, ?> target) {
            CallTracker.Code<Optional<?>, RuntimeException> code =
                    () -> Optional.ofNullable(target.run(query.query(), isEncoded));
            Optional<?> value;
            try {
                value = machine.call(MachineCall.QUERY, () -> runTimed(machine, code));
            } catch (TaskAbandoned abandoned) {
                throw abandoned;
            } catch (Throwable thrown) {
                checkNotStopped(); // a stop cancels the query, which may then throw or return a partial result
                throw thrown;
            }
            checkNotStopped();
            return value.orElse(null);
        }

        /** A transactional service's waiting query holds up commands, so it has the timeout of a command's handler. */
        private Optional<?> runTimed(
                HostedMachine<?, ?> machine, CallTracker.Code<Optional<?>, RuntimeException> code) {
            if (query.waitUntilNanos().isEmpty() || !(machine.machine() instanceof Evaluator<?> service)) {
                return running.runOnLoop(machine, result, code);
            }
            Runnable onAbandoned = () -> {
                caller.queryFailed(timedOut(machine, service));
                waiting.runAllAgain();
            };
            AbandonableRun run =
                    timeout.start(machine.type().name(), TimedRun.Kind.QUERY, service.timeoutNanos(), onAbandoned);
            return run.withCleanup(() -> running.runOnLoop(machine, result, code), () -> {
                timeout.stop();
                if (run.isRevoked()) {
                    throw timedOut(machine, service);
                }
            });
        }

        private QueryFailedException timedOut(HostedMachine<?, ?> machine, Evaluator<?> service) {
            return new QueryFailedException(
                    "A waiting query of service '" + machine.type().name()
                            + "' exceeded the timeout of " + TimeUnit.NANOSECONDS.toMillis(service.timeoutNanos())
                            + " ms. Commands wait for such a query, so keep it short, or raise Handlers.handlerTimeout().");
        }

        private void runConcurrently(
                HostedMachine<?, ?> machine,
                ConcurrentQueryable<?, ?> queryable,
                QueryTarget<?, ?> target,
                long index) {
            ReadQueue.Arrival first = arrival == null ? concurrent.newArrival() : arrival;
            arrival = first;
            if (concurrent.isFull()) {
                concurrent.postpone(
                        first,
                        () -> whenApplied(index, () -> {
                            isReported = false;
                            run(index, true);
                        }),
                        result);
                return;
            }
            concurrent.run(
                    first,
                    machine,
                    machine.call(MachineCall.BEGIN_READ, () -> target.begin(queryable, query.query(), isEncoded)),
                    result,
                    (read, use, tracker) -> {
                        try {
                            if (caller.isWaiting()) {
                                caller.succeed(target, read.call(), tracker);
                            }
                        } catch (TaskAbandoned abandoned) {
                            throw abandoned;
                        } catch (Throwable thrown) {
                            if (!use.isCancelled()) {
                                failed(machine, thrown);
                            }
                        }
                    },
                    () -> loop.execute(() -> cancelled(machine)));
        }
    }

    private static boolean isEdited(HostedMachine<?, ?> machine) {
        return OutsideEditException.hasCaused(machine.corruption());
    }

    private void checkNotStopped() {
        RaftException stopReason = machines.stopReason();
        if (stopReason != null) {
            throw Failures.closed("The member has stopped.", stopReason);
        }
    }

    private RaftException whyCancelled(HostedMachine<?, ?> machine) {
        RaftException stopReason = machines.stopReason();
        Halt halt = halts.of(machine.id());
        if (stopReason != null) {
            return Failures.closed("The member has stopped.", stopReason);
        }
        return halt != null
                ? halt.exception()
                : new NotDoneException(
                        "The read was interrupted, because state " + machine.type() + " was closed on this member"
                                + (machines.isRetired(machine.id())
                                        ? ": it is retired."
                                        : ", " + RejectionMarks.REBUILDING + ". Retry the read."));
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
                        : "The query is for " + machines.loader().describeMissing(machine, name));
    }
}
