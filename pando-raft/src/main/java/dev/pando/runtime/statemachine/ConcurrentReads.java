package dev.pando.runtime.statemachine;

import dev.pando.ConcurrentQueryable;
import dev.pando.internal.loop.EventLoop;
import dev.pando.runtime.env.MemberLoops;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * Runs the reads of {@link ConcurrentQueryable} state machines on a few loops, which are created as they are needed.
 * Called on the state machine loop.
 */
final class ConcurrentReads {

    /** Each open read keeps an old version of the state. Further reads wait before they begin. */
    private static final int MAX_OPEN = 256;

    private static final int MAX_WORKERS = 8;

    private final MemberLoops loops;
    private final MachineLifecycle lifecycle;
    private final Set<Runnable> postponed = new LinkedHashSet<>();
    private int open;
    private int workers;

    // Both guarded by this.
    private final ArrayDeque<Runnable> queued = new ArrayDeque<>();
    private final ArrayDeque<EventLoop> idle = new ArrayDeque<>();

    ConcurrentReads(MemberLoops loops, MachineLifecycle lifecycle) {
        this.loops = loops;
        this.lifecycle = lifecycle;
    }

    boolean isFull() {
        return open >= MAX_OPEN;
    }

    /** Runs a task once a read has ended, unless the caller gives up first. */
    void postpone(Runnable retry, CompletableFuture<?> result) {
        postponed.add(retry);
        result.whenComplete((value, failure) -> loops.machines.execute(() -> postponed.remove(retry)));
    }

    /**
     * Runs a read that has begun, and closes it.
     *
     * @param report runs on a worker. It may call its argument once, and reports the outcome unless the read is cancelled
     * @param onCancel runs on the state machine loop if the state machine must be closed first
     */
    void run(
            HostedMachine<?, ?> machine,
            ConcurrentQueryable.Read<?> read,
            BiConsumer<Callable<?>, MachineUse> report,
            Runnable onCancel) {
        MachineUse use = lifecycle.begin(machine);
        open++;
        AtomicBoolean isClosed = new AtomicBoolean();
        Runnable close = () -> {
            if (!isClosed.getAndSet(true)) {
                lifecycle.closeQuietly("A read", read);
            }
        };
        Runnable end = () -> {
            close.run();
            loops.machines.execute(() -> ended(use));
        };
        Runnable task = () -> {
            try {
                report.accept(
                        () -> {
                            try {
                                return use.call(read::run);
                            } finally {
                                close.run();
                            }
                        },
                        use);
            } finally {
                end.run();
            }
        };
        use.cancelled.thenRun(() -> {
            onCancel.run();
            if (withdraw(task)) { // the workers may be busy with other state machines
                end.run();
            }
        });
        submit(task);
    }

    private synchronized boolean withdraw(Runnable task) {
        return queued.remove(task);
    }

    private synchronized void submit(Runnable task) {
        queued.add(task);
        if (idle.isEmpty() && workers < MAX_WORKERS) {
            idle.push(loops.newQueryLoop());
            workers++;
        }
        EventLoop worker = idle.poll();
        if (worker != null) {
            worker.execute(() -> work(worker));
        }
    }

    /** Runs one read per task, so that the groups of a host take turns. */
    private void work(EventLoop worker) {
        Runnable task;
        synchronized (this) {
            task = queued.poll();
            if (task == null) {
                idle.push(worker);
                return;
            }
        }
        worker.execute(() -> work(worker));
        task.run();
    }

    private void ended(MachineUse use) {
        open--;
        while (!isFull() && !postponed.isEmpty()) {
            Runnable next = postponed.iterator().next();
            postponed.remove(next);
            next.run();
        }
        lifecycle.finish(use);
    }
}
