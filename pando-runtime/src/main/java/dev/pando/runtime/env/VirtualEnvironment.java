package dev.pando.runtime.env;

import dev.pando.internal.loop.EventLoop;
import dev.pando.storage.Disk;
import dev.pando.transport.Transport;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Replaces the threads, clock, disk and network for the throwaway members of a {@code FailoverRehearsal}, which warms
 * up the JVM. All their event loops share one queue of tasks, and time jumps to the next task. Everything is on the
 * heap, so nothing needs closing. Confined to the thread that calls {@link #runNextTask}.
 */
public final class VirtualEnvironment implements Environment {
    /** The tasks of all loops, by due time. */
    private final TreeMap<Long, Queue<Runnable>> tasks = new TreeMap<>();

    private final SplittableRandom random = new SplittableRandom(1);
    private final Disk disk = new InMemoryDisk();
    private final Transport transport = new VirtualTransport(new Loop());
    private long nowNanos;

    public void schedule(long delayNanos, Runnable task) {
        long dueNanos = nowNanos + Math.max(0, delayNanos);
        Queue<Runnable> dueTogether = tasks.computeIfAbsent(dueNanos, time -> new ArrayDeque<>());
        dueTogether.add(task);
    }

    /** Advances time to the earliest task and runs it. The caller receives what the task throws. */
    public void runNextTask() {
        Map.Entry<Long, Queue<Runnable>> due = tasks.firstEntry();
        nowNanos = due.getKey();
        Runnable task = due.getValue().remove();
        task.run();
        if (due.getValue().isEmpty()) {
            tasks.pollFirstEntry();
        }
    }

    @Override
    public EventLoop loop(LoopKind kind, String name, Consumer<Throwable> onFailure) {
        return new Loop();
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public Transport transport() {
        return transport;
    }

    @Override
    public boolean isSilent() {
        return true;
    }

    @Override
    public long random() {
        return random.nextLong() | 1; // never 0
    }

    @Override
    public void close() {}

    private final class Loop implements EventLoop {
        private Runnable afterTasks = () -> {};
        private boolean isClosed;

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            AtomicBoolean isCancelled = new AtomicBoolean();
            VirtualEnvironment.this.schedule(delayNanos, () -> {
                if (!isClosed && !isCancelled.get()) {
                    task.run();
                    afterTasks.run();
                }
            });
            return () -> isCancelled.set(true);
        }

        @Override
        public void execute(Runnable task) {
            schedule(0, task);
        }

        @Override
        public void executeHere(Runnable task) {
            execute(task);
        }

        @Override
        public void admit(long bytes, Runnable task) {
            execute(task);
        }

        @Override
        public void afterTasks(Runnable hook) {
            afterTasks = hook;
        }

        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }
}
