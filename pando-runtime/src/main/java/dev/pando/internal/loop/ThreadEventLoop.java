package dev.pando.internal.loop;

import dev.pando.internal.Failures;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.loop.TimerQueue.ScheduledTask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event loop with its own thread, which sleeps while the loop is idle and ends when the loop is closed.
 *
 * <p>A caller of {@link #admit} or {@link #executeHere} that finds the loop idle runs the tasks itself, for a few
 * batches at most, because waking a thread takes longer than most tasks. Only one thread runs tasks at a time.
 */
public final class ThreadEventLoop implements EventLoop {
    /** How many bytes the tasks queued by {@link #admit} may hold before further callers block. */
    private static final long MAX_ADMITTED_BYTES = HeapLimit.RECEIVED_PACKETS.bytes() / 2;

    /** How many batches a calling thread runs before the loop's own thread takes over. */
    private static final int MAX_CALLER_BATCHES = 4;

    /** The loop that the current thread belongs to, if any. */
    private static final ThreadLocal<@Nullable ThreadEventLoop> CURRENT = new ThreadLocal<>();

    private final Consumer<Throwable> onFailure;
    private final String name;
    private final ThreadFactory threads;
    private final TaskTracker tasks = new TaskTracker();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition wake = lock.newCondition();
    private final Condition capacityFreed = lock.newCondition();

    // Guarded by lock.
    private ArrayDeque<Runnable> queue = new ArrayDeque<>();
    private final TimerQueue timers = new TimerQueue(lock);
    private final List<Runnable> capacityListeners = new ArrayList<>();
    private long admittedBytes;
    private int blockedCallers;
    private boolean closed;

    /** The loop's own thread. Changed only under the lock. */
    private volatile Thread thread;

    /** Whether {@link #admittedBytes} has reached the limit. Changed only under the lock. */
    private volatile boolean isFull;

    /** The thread that is running tasks now. */
    private @Nullable Thread runner;

    /** Whether the loop's thread is asleep and has not been signalled. */
    private boolean asleep;

    /** The timer at which the thread will wake up. Valid only while it is asleep. */
    private @Nullable ScheduledTask wakeUpTimer;

    // Accessed only by the runner.
    private ArrayDeque<Runnable> batch = new ArrayDeque<>();

    /** Bytes of admitted tasks that have run but are not yet subtracted from {@link #admittedBytes}. */
    private long releasedBytes;

    /** Set before the first task; afterwards only the runner reads it. */
    private volatile Runnable afterTasks = () -> {};

    /** Null unless the loop runs application code. */
    private volatile @Nullable ApplicationLoop application;

    /** @param onFailure receives any exception that a task throws; the loop keeps running until it is closed */
    public ThreadEventLoop(String name, ThreadFactory threads, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.name = name;
        this.threads = threads;
        this.thread = threads.newThread(this::run);
        thread.setName(name);
        thread.start();
    }

    public Thread thread() {
        return thread;
    }

    @Override
    public void execute(Runnable task) {
        lock.lock();
        try {
            if (!closed) {
                queue.add(task);
                if (runner == null) {
                    wakeThread();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void executeHere(Runnable task) {
        boolean hasBatch;
        lock.lock();
        try {
            if (closed) {
                return;
            }
            queue.add(task);
            hasBatch = tryAcquireBatch();
        } finally {
            lock.unlock();
        }
        if (hasBatch) {
            runOnCaller();
        }
    }

    @Override
    public boolean hasIdleThread() {
        lock.lock();
        try {
            return asleep && runner == null && queue.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void admit(long bytes, Runnable task) {
        boolean hasBatch;
        lock.lock();
        try {
            blockedCallers++;
            while (admittedBytes >= MAX_ADMITTED_BYTES && !closed && Thread.currentThread() != runner) {
                capacityFreed.awaitUninterruptibly();
            }
            blockedCallers--;
            if (closed) {
                return;
            }
            addAdmitted(bytes);
            queue.add(new AdmittedTask(bytes, task));
            hasBatch = tryAcquireBatch();
        } finally {
            lock.unlock();
        }
        if (hasBatch) {
            runOnCaller();
        }
    }

    @Override
    public void gather(long bytes, Runnable task) {
        lock.lock();
        try {
            if (!closed) {
                addAdmitted(bytes);
                queue.add(new AdmittedTask(bytes, task));
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void flush() {
        boolean hasBatch;
        lock.lock();
        try {
            hasBatch = !queue.isEmpty() && tryAcquireBatch();
        } finally {
            lock.unlock();
        }
        if (hasBatch) {
            runOnCaller();
        }
    }

    @Override
    public boolean hasCapacity(Runnable onCapacity) {
        if (!isFull) {
            return true;
        }
        lock.lock();
        try {
            if (closed || !isFull) {
                return true;
            }
            capacityListeners.add(onCapacity);
            return false;
        } finally {
            lock.unlock();
        }
    }

    private void addAdmitted(long bytes) {
        admittedBytes += bytes;
        if (isFull != (admittedBytes >= MAX_ADMITTED_BYTES)) {
            isFull = admittedBytes >= MAX_ADMITTED_BYTES;
            notifyCapacityListeners(); // there are none unless it was full
        }
    }

    private void notifyCapacityListeners() {
        capacityListeners.forEach(Runnable::run);
        capacityListeners.clear();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        lock.lock();
        try {
            ScheduledTask timer = timers.create(nanoTime(), delayNanos, task);
            if (!closed) {
                timers.add(timer);
                if (runner == null) {
                    wakeForTimers();
                }
            }
            return timer;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void afterTasks(Runnable hook) {
        afterTasks = hook;
    }

    @Override
    public boolean isRunningHere() {
        return tasks.isRunningHere();
    }

    @Override
    public void runsApplicationCode(ApplicationLoop description) {
        lock.lock();
        try {
            if (!closed) {
                application = description;
                StallWatchdog.SHARED.watch(tasks, description.stalls());
            }
        } finally {
            lock.unlock();
        }
    }

    static @Nullable ApplicationLoop applicationLoopOfCurrentThread() {
        ThreadEventLoop own = CURRENT.get();
        return own == null ? null : own.application;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            queue.clear();
            timers.clear();
            wakeThread();
            capacityFreed.signalAll();
            notifyCapacityListeners();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public @Nullable ThreadProbe probeThread() {
        Thread own = thread;
        return own.equals(tasks.runner()) ? new JvmThreadProbe(own) : null;
    }

    @Override
    public boolean replaceThread(BooleanSupplier claim, Runnable first) {
        lock.lock();
        try {
            Thread abandoned = thread;
            if (closed || runner != abandoned) {
                return false;
            }
            Thread successor = tryStartSuccessor();
            if (successor == null) {
                return false;
            }
            boolean isClaimed = claim.getAsBoolean();
            if (isClaimed) {
                batch.addFirst(first);
                thread = successor;
                runner = successor;
                abandoned.setName(name + "-abandoned");
            }
            return isClaimed;
        } finally {
            lock.unlock();
        }
    }

    /** Starts a thread that waits for the lock, and ends unless it has then become the loop's thread. */
    private @Nullable Thread tryStartSuccessor() {
        try {
            Thread successor = threads.newThread(this::runAsSuccessor);
            successor.setName(name);
            successor.start();
            return successor;
        } catch (RuntimeException | Error e) {
            return null; // the process has no thread to spare, and the caller retries
        }
    }

    private void runAsSuccessor() {
        boolean isOwnThread;
        lock.lock();
        try {
            isOwnThread = Thread.currentThread() == thread;
        } finally {
            lock.unlock();
        }
        if (isOwnThread) {
            run(/* hasBatch= */ true);
        }
    }

    private void run() {
        run(/* hasBatch= */ false);
    }

    private void run(boolean hasBatch) {
        CURRENT.set(this);
        try {
            if (hasBatch) {
                runBatch();
            }
            while (awaitTasks()) {
                runBatch();
            }
        } catch (TaskAbandoned abandoned) {
            return; // a successor runs the loop
        }
        StallWatchdog.SHARED.unwatch(tasks);
    }

    /** Runs the batch that the calling thread has acquired, and a few of the batches that follow. */
    private void runOnCaller() {
        boolean hasBatch = true;
        for (int batches = 1; hasBatch; batches++) {
            runBatch();
            boolean mustReturn = batches == MAX_CALLER_BATCHES || ownLoopHasTasks();
            lock.lock();
            try {
                releaseBatch();
                hasBatch = !mustReturn && tryAcquireBatch();
                if (!hasBatch) {
                    wakeForRemainingWork();
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /** Whether the calling thread's own loop has queued tasks. */
    private static boolean ownLoopHasTasks() {
        ThreadEventLoop own = CURRENT.get();
        return own != null && own.hasQueuedTasks();
    }

    private boolean hasQueuedTasks() {
        lock.lock();
        try {
            return !queue.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    private void runBatch() {
        for (Runnable task = batch.poll(); task != null; task = batch.poll()) {
            runOne(task);
        }
        runOne(afterTasks);
    }

    private void runOne(Runnable task) {
        tasks.begin();
        try {
            task.run();
        } catch (TaskAbandoned abandoned) {
            throw abandoned;
        } catch (Throwable failure) {
            Failures.report(failure, onFailure);
        }
        tasks.end();
    }

    /** Waits until the loop's thread has acquired a batch. Returns false once the loop is closed. */
    private boolean awaitTasks() {
        lock.lock();
        try {
            if (runner == thread) {
                releaseBatch();
            }
            while (!closed) {
                if (tryAcquireBatch()) {
                    return true;
                }
                sleep();
            }
        } finally {
            lock.unlock();
        }
        return false;
    }

    /** Sleeps until there is work. Ignores timers while another thread is the runner. */
    private void sleep() {
        asleep = true;
        wakeUpTimer = runner == null ? timers.first() : null;
        try {
            long leftNanos = wakeUpTimer == null ? Long.MAX_VALUE : wakeUpTimer.atNanos - nanoTime();
            while (asleep && leftNanos > 0) {
                leftNanos = wake.awaitNanos(leftNanos);
            }
        } catch (InterruptedException e) {
            // A loop ends by being closed, so it ignores interrupts.
        }
        asleep = false;
    }

    private void wakeThread() {
        if (asleep) {
            asleep = false;
            wake.signal();
        }
    }

    private void wakeForTimers() {
        ScheduledTask first = timers.first();
        if (first != null && (wakeUpTimer == null || first.compareTo(wakeUpTimer) < 0)) {
            wakeThread();
        }
    }

    private void wakeForRemainingWork() {
        if (queue.isEmpty()) {
            wakeForTimers();
        } else {
            wakeThread();
        }
    }

    /** Acquires all runnable tasks, due timers first, for the calling thread. Returns false if it got none. */
    private boolean tryAcquireBatch() {
        if (runner != null || closed) {
            return false;
        }
        addDueTimers();
        if (queue.isEmpty()) {
            return false;
        }
        runner = Thread.currentThread();
        ArrayDeque<Runnable> empty = batch;
        batch = queue;
        queue = empty;
        return true;
    }

    /** Lets another thread become the runner, after the calling thread has run its batch. */
    private void releaseBatch() {
        runner = null;
        if (releasedBytes > 0) {
            addAdmitted(-releasedBytes);
            releasedBytes = 0;
            if (blockedCallers > 0) {
                capacityFreed.signalAll();
            }
        }
    }

    /** Puts due timers at the front of the queue, earliest first. */
    private void addDueTimers() {
        if (!timers.hasDue(this)) {
            return;
        }
        List<ScheduledTask> due = timers.removeDue(this);
        for (int i = due.size() - 1; i >= 0; i--) {
            queue.addFirst(due.get(i));
        }
    }

    private final class AdmittedTask implements Runnable {
        private final long bytes;
        private final Runnable task;

        AdmittedTask(long bytes, Runnable task) {
            this.bytes = bytes;
            this.task = task;
        }

        @Override
        public void run() {
            releasedBytes += bytes;
            task.run();
        }
    }
}
