package dev.pando.runtime.statemachine.evaluation;

import dev.pando.NotDoneException;
import dev.pando.Status.Failure;
import dev.pando.internal.Failures;
import dev.pando.internal.call.MachineCall;
import dev.pando.internal.format.OperatorEntries;
import dev.pando.internal.loop.EventLoop;
import dev.pando.internal.loop.TaskAbandoned;
import dev.pando.internal.service.Attendance;
import dev.pando.internal.service.Evaluation;
import dev.pando.internal.service.Evaluator;
import dev.pando.internal.service.SideTask;
import dev.pando.runtime.append.EffectSource;
import dev.pando.runtime.append.EvaluationBatch;
import dev.pando.runtime.append.EvaluationBatch.Command;
import dev.pando.runtime.append.EvaluationBatch.Result;
import dev.pando.runtime.context.NodeContext;
import dev.pando.runtime.context.NodeResources;
import dev.pando.runtime.env.Environment;
import dev.pando.runtime.metrics.OngoingFailures;
import dev.pando.runtime.snapshot.AppliedState;
import dev.pando.runtime.statemachine.halt.HaltController;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import dev.pando.runtime.statemachine.overdue.CallTimeout;
import dev.pando.runtime.statemachine.overdue.TimedRun;
import dev.pando.runtime.statemachine.result.AppliedIndexWaiters;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Passes the leader's batches to its {@link Evaluator}s. One task of the state machine loop evaluates a batch and
 * undoes it, so no read or snapshot sees a change that is not committed. If a handler is abandoned, the loop's new
 * thread ends the batch before any other task. The methods of {@link EffectSource} are called on the node's loop, and
 * hand their work to the state machine loop.
 */
public final class BatchEvaluator implements EffectSource {
    /** Reads and other state machines wait for a batch, so it starts no further handler after this time. */
    private static final long MAX_BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long MAX_BATCH_BYTES = 4 << 20;

    private final NodeContext node;
    private final Environment environment;
    private final EventLoop loop;
    private final HostedMachines machines;
    private final HaltController halts;
    private final AppliedIndexWaiters indexWaiters;
    private final CallTimeout timeout;
    private final HandlerErrors errors;
    private final Runnable onStoreFailure;
    private final SideTasks sideTasks = new SideTasks();

    /** @param onStoreFailure halts or repairs the state machines that have failed */
    public BatchEvaluator(
            NodeContext node,
            NodeResources resources,
            HostedMachines machines,
            HaltController halts,
            AppliedIndexWaiters indexWaiters,
            OngoingFailures failures,
            CallTimeout timeout,
            Runnable onStoreFailure) {
        this.node = node;
        this.environment = resources.environment();
        this.loop = resources.loops().machines;
        this.machines = machines;
        this.halts = halts;
        this.indexWaiters = indexWaiters;
        this.timeout = timeout;
        this.errors = new HandlerErrors(loop, node.log(), failures);
        this.onStoreFailure = onStoreFailure;
    }

    @Override
    public long appliedIndex() {
        return indexWaiters.highestApplied();
    }

    @Override
    public void whenApplied(long index, Runnable task) {
        loop.execute(() -> indexWaiters.await(index, () -> node.executeUnlessStopped(task), stopped -> {}));
    }

    @Override
    public boolean windDownSideTasks() {
        return sideTasks.windDown();
    }

    @Override
    public void resumeSideTasks() {
        sideTasks.resume();
    }

    @Override
    public boolean hasHadSideTasks() {
        return sideTasks.hasHadAny();
    }

    @Override
    public void leaderChanged() {
        sideTasks.cancel();
        loop.execute(() -> errors.clearIf(machine -> true));
    }

    /** See {@link Evaluator#holdsReads}. Called on the state machine loop. */
    public boolean holdsReads(int id) {
        HostedMachine<?, ?> hosted = machines.get(id);
        return hosted != null && hosted.machine() instanceof Evaluator<?> evaluator && evaluator.holdsReads();
    }

    /** Called on the state machine loop, because a retired state machine has no batch that could end its failures. */
    public void afterApplying() {
        errors.clearIf(machines::isRetired);
    }

    @Override
    public void evaluate(EvaluationBatch batch, Runnable then) {
        loop.execute(() -> {
            if (canEvaluate(batch)) {
                new BatchRun(batch, then).evaluate();
            } else {
                returnToNode(then);
            }
        });
    }

    private void returnToNode(Runnable task) {
        node.loop()
                .executeHere(
                        () -> { // saves waking the node's thread
                            if (!node.isStopped()) {
                                task.run();
                            }
                        });
    }

    /** A state machine may have halted or begun a rebuild since the batch was formed. */
    private boolean canEvaluate(EvaluationBatch batch) {
        AppliedState state = machines.state();
        if (state == null || state.index() < batch.afterIndex || !machines.isCaughtUp() || isDiscarded(batch)) {
            return false;
        }
        // The leader admits commands once it has appended the baseline level, but handlers run at the applied level.
        if (machines.configuration().level() < node.config().levelForWrites()) {
            return false;
        }
        return batch.machines.keySet().stream().allMatch(id -> machines.get(id) != null && halts.of(id) == null);
    }

    private boolean isDiscarded(EvaluationBatch batch) {
        return batch.isCancelled() || machines.isStopped();
    }

    /** The evaluation of one batch. */
    private final class BatchRun {
        private final EvaluationBatch batch;
        private final Runnable then;
        private final Map<Integer, Part> parts = new TreeMap<>();

        /** The size of the results so far. */
        private long resultBytes;

        BatchRun(EvaluationBatch batch, Runnable then) {
            this.batch = batch;
            this.then = then;
            batch.machines.forEach(
                    (id, basis) -> parts.put(id, new Part(this, Objects.requireNonNull(machines.get(id)), basis)));
        }

        void evaluate() {
            parts.values().forEach(Part::begin);
            evaluateCommands();
            finish();
        }

        private void evaluateCommands() {
            long startNanos = loop.nanoTime();
            for (Command command : batch.commands) {
                Part part = Objects.requireNonNull(parts.get(command.append().machine()));
                if (!part.acceptsCommands || part.hasFailed || isDiscarded(batch)) {
                    return;
                }
                part.evaluate(command);
                if (resultBytes >= MAX_BATCH_BYTES || loop.nanoTime() - startNanos >= MAX_BATCH_NANOS) {
                    return;
                }
            }
        }

        /** Runs again if a deadline's lookup is abandoned meanwhile. */
        void finish() {
            parts.values().forEach(Part::end);
            timeout.stop();
            boolean hasFailed = parts.values().stream().anyMatch(part -> part.hasFailed);
            if (hasFailed || isDiscarded(batch)) {
                batch.dueMs.clear();
            }
            if (hasFailed && !machines.isStopped()) {
                onStoreFailure.run();
            }
            returnToNode(then);
        }
    }

    /** One state machine's part in a batch. */
    private final class Part implements Evaluation {
        private final BatchRun owner;
        private final EvaluationBatch batch;
        private final HostedMachine<?, ?> machine;
        private final Basis basis;
        private final Runnable onAbandoned = this::continueAfterAbandonedRun;

        /** Whether the part has begun, and has not ended. */
        private boolean isOpen;

        private boolean acceptsCommands;
        private boolean hasFailed;

        /** The last command whose evaluation has begun. */
        private @Nullable Command command;

        Part(BatchRun owner, HostedMachine<?, ?> machine, Basis basis) {
            this.owner = owner;
            this.batch = owner.batch;
            this.machine = machine;
            this.basis = basis;
        }

        void begin() {
            isOpen = true;
            call(evaluator -> acceptsCommands = evaluator.begin(this));
        }

        void evaluate(Command next) {
            batch.decidedCommands++;
            String rejection = next.rejection(loop.nanoTime());
            if (rejection != null) {
                reject(next, rejection);
                return;
            }
            batch.evaluatedCommands++;
            command = next;
            call(evaluator -> {
                try {
                    byte[] effect =
                            evaluator.evaluate(next.payload(), next.append().session());
                    add(next, machine.id(), effect);
                } catch (NotDoneException e) {
                    reject(next, Failures.messageOf(e));
                }
            });
        }

        private void reject(Command rejected, String reason) {
            add(rejected, OperatorEntries.MACHINE, OperatorEntries.rejection(reason, basis.maxEffectBytes()));
        }

        /** Ends the batch at once, so that the failed call's effect is appended before another handler runs. */
        private void continueAfterAbandonedRun() {
            timeout.stop();
            call(evaluator -> {
                byte[] effect = evaluator.onAbandoned();
                if (effect != null) {
                    add(Objects.requireNonNull(command), machine.id(), effect);
                }
            });
            owner.finish();
        }

        void end() {
            if (isOpen) {
                call(evaluator -> batch.dueMs.put(machine.id(), evaluator.end()));
                isOpen = false;
            }
        }

        private void call(Consumer<Evaluator<?>> step) {
            try {
                machine.run(MachineCall.EVALUATE, () -> step.accept((Evaluator<?>) machine.machine()));
            } catch (TaskAbandoned abandoned) {
                throw abandoned;
            } catch (Exception | Error e) {
                hasFailed = true;
                machine.failBatch(e);
            }
        }

        private void add(@Nullable Command evaluated, int id, byte[] payload) {
            batch.results.add(new Result(evaluated, id, payload));
            owner.resultBytes += payload.length;
        }

        @Override
        public Basis basis() {
            return basis;
        }

        @Override
        public int protocolLevel() {
            return machines.configuration().level();
        }

        @Override
        public Attendance watchAttendance() {
            return batch.useAttendance();
        }

        @Override
        public long dateMs() {
            return environment.wallClockMs(loop);
        }

        @Override
        public RandomGenerator random() {
            // The environment avoids 0 at the cost of its lowest bit, so only the upper halves are used.
            return () -> (environment.random() & 0xffffffff00000000L) | (environment.random() >>> Integer.SIZE);
        }

        @Override
        public void startCall(long timeoutNanos) {
            timeout.endCall(machine.type().name());
            timeout.start(machine.type().name(), TimedRun.Kind.EVALUATION, timeoutNanos, onAbandoned);
        }

        @Override
        public void requireCaller() {
            String rejection = Objects.requireNonNull(command).rejection(loop.nanoTime());
            if (rejection != null) {
                throw new NotDoneException(rejection);
            }
        }

        @Override
        public long nanoTime() {
            return loop.nanoTime();
        }

        @Override
        public boolean hasCommands() {
            return !batch.commands.isEmpty();
        }

        @Override
        public boolean isCancelled() {
            return timeout.hasExpired() || isDiscarded(batch);
        }

        @Override
        public void addEffect(byte[] effect) {
            add(null, machine.id(), effect);
        }

        @Override
        public boolean runAside(SideTask task) {
            boolean isAdmitted = sideTasks.add(task);
            if (!isAdmitted) {
                return false;
            }
            if (isDiscarded(batch)) {
                task.cancel(); // the leadership has ended before the task was added
            }
            ThreadFactory threads = environment.taskThreads();
            if (threads == null) {
                task.run();
            } else {
                threads.newThread(task).start();
            }
            return true;
        }

        @Override
        public void logError(String summary, Throwable cause) {
            if (!isDiscarded(batch)) {
                timeout.endCall(machine.type().name()); // an interrupt would close a logger's file channel
                errors.log(summary, cause);
            }
        }

        @Override
        public void reportFailure(Failure.Kind kind, String summary, Throwable cause) {
            if (!isDiscarded(batch)) {
                timeout.endCall(machine.type().name());
                errors.report(machine.id(), kind, summary, cause);
            }
        }

        @Override
        public void clearFailure(Failure.Kind kind) {
            errors.clear(machine.id(), kind);
        }
    }
}
