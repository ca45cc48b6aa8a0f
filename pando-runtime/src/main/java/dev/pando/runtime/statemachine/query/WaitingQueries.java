package dev.pando.runtime.statemachine.query;

import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.statemachine.instance.HostedMachine;
import dev.pando.runtime.statemachine.instance.WaitLines;
import dev.pando.runtime.statemachine.lifecycle.HostedMachines;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the queries that wait for a result other than null, and runs them again after a change that concerns them.
 * Runs on the state machine loop.
 */
final class WaitingQueries {
    private final EventLoop loop;
    private final HostedMachines machines;
    private final IntPredicate isUnservable;
    private final BiConsumer<Integer, Runnable> whenReadable;
    private final Map<Integer, Group> byMachine = new TreeMap<>();

    /** The waiting queries of one state machine, and the state that they have seen. */
    private final class Group {
        final int machine;
        final WaitLines lines;

        @Nullable HostedMachine<?, ?> instance;

        long changes;

        /** Whether {@link #runDue} waits for its turn. */
        private boolean isRunPending;

        Group(int machine) {
            this.machine = machine;
            this.lines = new WaitLines(loop, task -> whenReadable.accept(machine, task));
        }

        void runDueSoon() {
            if (lines.hasDue() && !isRunPending) {
                isRunPending = true;
                whenReadable.accept(machine, this::runDue);
            }
        }

        private void runDue() {
            isRunPending = false;
            lines.runDue();
        }

        /** Returns whether the instance has been replaced. */
        boolean attach(@Nullable HostedMachine<?, ?> current) {
            boolean isReplaced = current != instance;
            instance = current;
            if (current != null) {
                current.setWaiters(lines);
            }
            return isReplaced;
        }
    }

    /** @param isUnservable whether a state machine has halted or is gone, which its waiting queries must learn */
    WaitingQueries(
            EventLoop loop,
            HostedMachines machines,
            IntPredicate isUnservable,
            BiConsumer<Integer, Runnable> whenReadable) {
        this.loop = loop;
        this.machines = machines;
        this.isUnservable = isUnservable;
        this.whenReadable = whenReadable;
    }

    /**
     * Holds a query that has just run.
     *
     * @param onTimeout ends the wait
     * @param ended completes, on any thread, when the wait is over for whatever reason
     */
    void add(int machine, WaitLines.Waiter waiter, long waitNanos, Runnable onTimeout, CompletableFuture<?> ended) {
        Group group = byMachine.computeIfAbsent(machine, Group::new);
        if (group.attach(machines.get(machine))) {
            group.lines.wakeAll();
        }
        group.lines.place(waiter);
        EventLoop.Timer timer = loop.schedule(waitNanos, onTimeout);
        CompletableFuture<?> unused = ended.whenComplete((value, failure) -> loop.execute(() -> {
            timer.cancel();
            group.lines.remove(waiter);
        }));
    }

    /** Called before a snapshot is loaded, so that no reference keeps the old state on the heap. */
    void detach() {
        byMachine.values().forEach(group -> group.attach(null));
    }

    /** Called after a batch of entries was applied or a snapshot was loaded. */
    void runChanged() {
        if (byMachine.isEmpty()) {
            return;
        }
        byMachine.forEach((id, group) -> {
            HostedMachine<?, ?> instance = machines.get(id);
            if (group.attach(instance) || instance == null || isUnservable.test(id)) {
                group.lines.wakeAll();
            } else if (instance.changes() != group.changes) {
                group.lines.onChange();
            }
            group.changes = instance == null ? 0 : instance.changes();
            group.runDueSoon();
        });
    }

    /** Called after a query was abandoned, and with it the runs that would have followed in its task. */
    void runAllAgain() {
        for (Group group : byMachine.values()) {
            group.lines.wakeAll();
            group.runDueSoon();
        }
    }
}
