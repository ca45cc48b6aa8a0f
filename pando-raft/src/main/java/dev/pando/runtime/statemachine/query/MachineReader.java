package dev.pando.runtime.statemachine.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pando.ClosedException;
import dev.pando.ConcurrentQueryable;
import dev.pando.CorruptStoreException;
import dev.pando.NotDoneException;
import dev.pando.QueryFailedException;
import dev.pando.RaftException;
import dev.pando.internal.Failures;
import dev.pando.internal.call.CallTracker;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.command.QueryFailures;
import dev.pando.internal.command.QueryOutcome;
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
import dev.pando.runtime.statemachine.instance.CleanupSubmitter;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.QueryTarget;
import dev.pando.runtime.statemachine.instance.WaitLines;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.overdue.AbandonedRuns;
import dev.pando.runtime.statemachine.overdue.CallTimeout;
import dev.pando.runtime.statemachine.overdue.TimedRun;
import dev.pando.runtime.statemachine.result.AppliedIndexWaiters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queries a state machine once it has applied a given index. Called by any thread; the queries run on the state machine
 * loop, or begin there and continue in {@link ConcurrentReads}.
 */
public final class MachineReader {
    /** How often a read checks whether the members have agreed on a state machine's initial files. */
    private static final long UNDECIDED_RETRY_NANOS = 50_000_000;

    private final EventLoop loop;
    private final EventLoop callbackLoop;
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

    /** The results of pending reads, in request order. Guarded by itself. */
    private final Map<Long, CompletableFuture<?>> pending = new LinkedHashMap<>();

    private final AtomicLong readIds = new AtomicLong();

    /** The pending reads that may wait, by their key in {@link #pending}. Guarded by that map. */
    private final Map<Long, MachineQuery<?>> localWaits = new LinkedHashMap<>();

    private volatile @Nullable CleanupSubmitter submitter;

    /**
     * @param holdsReads tests whether the reads of a state machine, given by its id, wait for its initial state
     * @param isAboutToResume tests whether its reads wait for the end of its halt
     */
    public MachineReader(
            NodeResources resources,
            long startIndex,
            HostedMachines machines,
            HaltController halts,
            AppliedIndexWaiters waiters,
            IntPredicate holdsReads,
            IntPredicate isAboutToResume,
            CallTimeout timeout,
            AbandonedRuns abandoned) {
        this.timeout = timeout;
        this.startIndex = startIndex;
        this.holdsReads = holdsReads;
        this.isAboutToResume = isAboutToResume;
        this.transactional = resources.config().options().machines().stream()
                .filter(spec -> MachineKinds.isTransactional(spec.type().kind()))
                .map(spec -> spec.type().id())
                .collect(Collectors.toUnmodifiableSet());
        this.loop = resources.loops().machines;
        this.callbackLoop = resources.loops().callbacks;
        this.calls = resources.loops().machineCalls;
        this.machines = machines;
        this.halts = halts;
        this.waiters = waiters;
        this.running = new RunningQueries(resources.loops());
        this.concurrent = new ConcurrentReads(resources.loops(), machines.lifecycle(), running, abandoned);
        this.waiting = new WaitingQueries(
                loop, machines, id -> obstacle(id, waiters.highestApplied()) != null, this::whenReadable);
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

    /** Returns the clock of {@link MachineQuery#waitUntilNanos}. */
    public long nanoTime() {
        return loop.nanoTime();
    }

    /** Queries a state machine once an index has been applied. {@code result} completes on the callback loop. */
    public <R> void read(MachineQuery<?> query, long index, CompletableFuture<R> result) {
        long id = readIds.incrementAndGet();
        synchronized (pending) {
            if (!machines.isStopped()) {
                pending.put(id, result);
                if (query.waitUntilNanos().isPresent()) {
                    localWaits.put(id, query);
                }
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
                localWaits.remove(id);
            }
        });
        new Read(query, /* isEncoded= */ false, result) {
            @Override
            void succeed(QueryTarget<?, ?> target, @Nullable Object value, CallTracker tracker) {
                callbackLoop.executeHere(() -> result.complete(cast(value)));
            }

            @Override
            void queryFailed(RuntimeException failure) {
                fail(result, failure);
            }

            @Override
            void notRun(RaftException reason) {
                fail(result, reason);
            }
        }.start(index);
    }

    /**
     * Like {@link #read}, but with an encoded query and result. {@code result} completes on the thread of the query.
     *
     * @param hasCapacity asked just before the query would run. If false, {@code result} is cancelled instead
     */
    public void readEncoded(
            MachineQuery<byte[]> query,
            long index,
            BooleanSupplier hasCapacity,
            CompletableFuture<QueryOutcome> result) {
        new Read(query, /* isEncoded= */ true, result) {
            @Override
            boolean isWanted() {
                if (!hasCapacity.getAsBoolean()) {
                    result.cancel(false);
                }
                return super.isWanted();
            }

            @Override
            void succeed(QueryTarget<?, ?> target, @Nullable Object value, CallTracker tracker) {
                result.complete(
                        tracker.call(target.type().name(), MachineCall.ENCODE_RESULT, () -> target.encode(value)));
            }

            @Override
            void queryFailed(RuntimeException failure) {
                result.complete(QueryOutcome.failed(failure));
            }

            @Override
            void notRun(RaftException reason) {
                result.completeExceptionally(reason);
            }
        }.start(index);
    }

    /** Runs a task on the state machine loop, once the earlier reads for an index have left its queues. */
    public void afterQueuedReads(long index, Runnable task) {
        loop.execute(() -> {
            if (machines.isStopped()) {
                task.run();
            } else {
                waiters.await(Math.max(index, startIndex), task, stopped -> task.run());
            }
        });
    }

    /** Sets what submits the commands of abandoned queries. */
    public void submitThrough(CleanupSubmitter local) {
        submitter = local;
    }

    /** Cleans up after the waiting queries of a client that has disconnected. */
    public void abandon(List<MachineQuery<byte[]>> queries) {
        loop.execute(() -> submit(queries.stream().flatMap(query -> cleanupOf(query, true).stream())));
    }

    /** Fails the local waits that need a cleanup, because the member is closing. Completes after the cleanup. */
    public CompletableFuture<?> abandonLocalWaits() {
        Map<CompletableFuture<?>, MachineQuery<?>> waits = new LinkedHashMap<>();
        synchronized (pending) {
            localWaits.forEach((id, query) -> waits.put(Objects.requireNonNull(pending.get(id)), query));
        }
        if (waits.isEmpty()) {
            return completedFuture(true);
        }
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        loop.execute(() -> {
            Stream.Builder<HostedMachine.Cleanup<?>> cleanups = Stream.builder();
            waits.forEach((result, query) -> cleanupOf(query, false).ifPresent(cleanup -> {
                cleanups.add(cleanup);
                fail(result, new ClosedException("The member is closed."));
            }));
            submit(cleanups.build()).whenComplete((result, failure) -> done.complete(true));
        });
        return done;
    }

    private Optional<? extends HostedMachine.Cleanup<?>> cleanupOf(MachineQuery<?> query, boolean isEncoded) {
        HostedMachine<?, ?> machine = machines.get(query.machine());
        return machine == null || query.isTyped() || machines.isStopped()
                ? Optional.empty()
                : machine.cleanupOf(query.query(), isEncoded);
    }

    /** Returns, by session, what to submit if that session has ended. Runs on the state machine loop. */
    public Map<Long, List<HostedMachine.Cleanup<?>>> sessionCleanups() {
        Map<Long, List<HostedMachine.Cleanup<?>>> bySession = new TreeMap<>();
        for (HostedMachine<?, ?> machine : machines.all()) {
            if (!machines.isStopped() && halts.of(machine.id()) == null) {
                addSessionCleanups(machine, bySession);
            }
        }
        return bySession;
    }

    private static <C> void addSessionCleanups(
            HostedMachine<C, ?> machine, Map<Long, List<HostedMachine.Cleanup<?>>> bySession) {
        Optional<Map<Long, C>> commands = machine.callOptional(
                MachineCall.COMMANDS_IF_SESSIONS_ENDED,
                () -> Optional.of(Map.copyOf(machine.machine().commandsIfSessionsEnded())));
        commands.orElse(Map.of())
                .forEach((session, command) -> bySession
                        .computeIfAbsent(session, key -> new ArrayList<>())
                        .add(new HostedMachine.Cleanup<>(machine.type(), command)));
    }

    /** Submits commands from the state machine loop, because encoding them calls the application. */
    public void submitLater(List<HostedMachine.Cleanup<?>> cleanups) {
        loop.execute(() -> submit(cleanups.stream()));
    }

    /** Runs on the state machine loop. */
    public CompletableFuture<?> submit(Stream<HostedMachine.Cleanup<?>> cleanups) {
        try {
            return CompletableFuture.allOf(cleanups.distinct()
                    .map(cleanup -> cleanup.submitTo(Objects.requireNonNull(submitter)))
                    .toArray(CompletableFuture<?>[]::new));
        } catch (Throwable thrown) { // from a command's codec, equals() or hashCode(). A cleanup is optional
            return completedFuture(false);
        }
    }

    public RunningQueries running() {
        return running;
    }

    /** Returns the last index that the state machines have applied. */
    public long appliedIndex() {
        return waiters.highestApplied();
    }

    /** Runs on the state machine loop. */
    public void onRestore() {
        waiting.detach();
    }

    /** Runs the waiting queries whose state machine has changed. Runs on the state machine loop. */
    public void onProgress() {
        waiting.runChanged();
    }

    /** A read, from its first run to its outcome. Runs on the state machine loop. */
    private abstract class Read extends WaitLines.Waiter {
        private final MachineQuery<?> query;
        private final boolean isEncoded;
        private final CompletableFuture<?> result;

        /** Set when the outcome is reported, which may complete {@link #result} later and on another loop. */
        private boolean isReported;

        /** Null until the read first asks for a worker. */
        private ReadQueue.@Nullable Arrival arrival;

        Read(MachineQuery<?> query, boolean isEncoded, CompletableFuture<?> result) {
            this.query = query;
            this.isEncoded = isEncoded;
            this.result = result;
        }

        // A concurrent read calls these three methods on its worker.

        boolean isWanted() {
            return !result.isDone();
        }

        abstract void succeed(QueryTarget<?, ?> target, @Nullable Object value, CallTracker tracker);

        abstract void queryFailed(RuntimeException failure);

        abstract void notRun(RaftException reason);

        void start(long index) {
            loop.execute(() -> whenApplied(Math.max(index, startIndex), () -> begin(index)));
        }

        void whenApplied(long index, Runnable task) {
            RaftException stopReason = machines.stopReason();
            if (stopReason != null) {
                notRun(stopReason);
            } else if (query.waitUntilNanos().isPresent()) {
                awaitToRunOnLoop(query.machine(), index, task, this::notRun);
            } else {
                waiters.await(index, task, this::notRun);
            }
        }

        void begin(long index) {
            boolean isHeld = holdsReads.test(query.machine()) && obstacle(query.machine(), index) == null;
            if ((isHeld || isAboutToResume.test(query.machine())) && !result.isDone()) {
                loop.schedule(UNDECIDED_RETRY_NANOS, () -> start(index));
                return;
            }
            long waitNanos =
                    query.waitUntilNanos().isPresent() ? query.waitUntilNanos().getAsLong() - nanoTime() : 0;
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
                notRun(obstacle);
                return;
            }
            if (!isWanted()) {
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
                    succeed(target, value, calls);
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
                queryFailed(QueryFailures.ofQuery(machine.type(), thrown));
            } else if (isEdited(machine)) {
                restart();
            } else {
                notRun(Halt.corrupt(machine.type(), waiters.highestApplied(), corruption)
                        .exception());
            }
        }

        private void cancelled(HostedMachine<?, ?> machine) {
            if (isEdited(machine)) {
                restart();
            } else {
                notRun(whyCancelled(machine));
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
                queryFailed(timedOut(machine, service));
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
                            if (isWanted()) {
                                succeed(target, read.call(), tracker);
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

    private void fail(CompletableFuture<?> result, Throwable failure) {
        callbackLoop.executeHere(() -> result.completeExceptionally(failure));
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the caller has supplied the result's type
    private static <R> @Nullable R cast(@Nullable Object result) {
        return (R) result;
    }

    /** Fails all pending reads. Must follow {@link HostedMachines#stop}, after which no read is added. */
    public void close(RaftException failure) {
        running.cancelOnLoop();
        List<CompletableFuture<?>> reads;
        synchronized (pending) {
            reads = List.copyOf(pending.values());
        }
        // Not on the calling thread: application callbacks may be slow, and the member is about to stop.
        callbackLoop.execute(() -> reads.forEach(read -> read.completeExceptionally(failure)));
    }
}
