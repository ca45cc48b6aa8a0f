package dev.pando.runtime.statemachine;

import dev.pando.internal.EventLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the queries that wait for a result other than null, and runs them again after their state machine has changed.
 * Runs on the state machine loop.
 */
final class WaitingQueries {
    private final EventLoop loop;
    private final HostedMachines machines;
    private final IntPredicate isUnservable;
    private final Map<Integer, Group> byMachine = new TreeMap<>();

    /** The waiting queries of one state machine, in order of arrival, and the state that all of them have seen. */
    private static final class Group {
        final Set<Waiter> waiters = new LinkedHashSet<>();

        @Nullable HostedMachine<?, ?> instance;

        long changes;
    }

    /** A waiting query, compared by identity. */
    private static final class Waiter {
        final Runnable run;

        Waiter(Runnable run) {
            this.run = run;
        }
    }

    /** @param isUnservable whether a state machine has halted or is gone, which its waiting queries must learn */
    WaitingQueries(EventLoop loop, HostedMachines machines, IntPredicate isUnservable) {
        this.loop = loop;
        this.machines = machines;
        this.isUnservable = isUnservable;
    }

    /**
     * Holds a query that has just run.
     *
     * @param run runs the query again
     * @param onTimeout ends the wait
     * @param ended completes, on any thread, when the wait is over for whatever reason
     */
    void add(int machine, Runnable run, long waitNanos, Runnable onTimeout, CompletableFuture<?> ended) {
        Group group = byMachine.computeIfAbsent(machine, id -> new Group());
        Waiter waiter = new Waiter(run);
        group.waiters.add(waiter);
        EventLoop.Timer timer = loop.schedule(waitNanos, onTimeout);
        CompletableFuture<?> unused = ended.whenComplete((value, failure) -> loop.execute(() -> {
            timer.cancel();
            group.waiters.remove(waiter);
            if (group.waiters.isEmpty()) {
                byMachine.remove(machine, group);
            }
        }));
    }

    /** Called after a batch of entries was applied or a snapshot was loaded. */
    void runChanged() {
        if (byMachine.isEmpty()) {
            return;
        }
        for (int id : List.copyOf(byMachine.keySet())) {
            Group group = byMachine.get(id);
            HostedMachine<?, ?> instance = machines.get(id);
            long changes = instance == null ? 0 : instance.changes();
            if (group != null && (instance != group.instance || changes != group.changes || isUnservable.test(id))) {
                group.instance = instance;
                group.changes = changes;
                List.copyOf(group.waiters).forEach(waiter -> waiter.run.run());
            }
        }
    }
}
