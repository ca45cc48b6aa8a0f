package dev.pando.internal.loop;

import dev.pando.internal.Failures;
import dev.pando.internal.loop.TimerQueue.ScheduledTask;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that has no thread: a queue that takes turns on the threads of a {@link LoopPool}. The queue is linked,
 * so an idle loop is small however busy it once was.
 */
final class PooledLoop implements EventLoop {
    /** How long a turn may continue with further tasks while other loops wait. */
    private static final long MAX_TURN_NANOS = 2_000_000;

    private final LoopPool pool;
    private final Consumer<Throwable> onFailure;
    private final LoopTimer.Alarm alarm;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by lock.
    private final TimerQueue timers = new TimerQueue(lock);
    private @Nullable Task head;
    private @Nullable Task tail;
    private @Nullable List<Runnable> capacityListeners;
    private long admittedBytes;

    /** Whether the loop is in a turn or waits for one. The thread that sets this passes the loop to the pool. */
    private boolean isActive;

    // Changed only under the lock.
    private volatile boolean isFull;
    private volatile boolean closed;

    /** The rest of the current batch, which may span several turns. Accessed only in a turn. */
    private @Nullable Task batch;

    /** The thread of the current turn. Not volatile, because a thread only asks whether it is that thread. */
    private @Nullable Thread runner;

    /** The bytes of the tasks that have begun in the current turn. Accessed only in a turn. */
    private long releasedBytes;

    /** When the loop last joined the pool's queue. Guarded by the pool's lock. */
    long queuedNanos;

    private volatile Runnable afterTasks = () -> {};
    private volatile @Nullable ApplicationLoop application;

    private static final class Task {
        final Runnable action;
        final long bytes;

        @Nullable Task next;

        Task(Runnable action, long bytes, @Nullable Task next) {
            this.action = action;
            this.bytes = bytes;
            this.next = next;
        }
    }

    PooledLoop(LoopPool pool, LoopTimer timer, Consumer<Throwable> onFailure) {
        this.pool = pool;
        this.onFailure = onFailure;
        this.alarm = timer.newAlarm(this::onAlarm);
    }

    @Override
    public void execute(Runnable task) {
        if (add(0, task, true)) {
            pool.submit(this);
        }
    }

    @Override
    public void executeHere(Runnable task) {
        admit(0, task);
    }

    @Override
    public void admit(long bytes, Runnable task) {
        if (add(bytes, task, true)) {
            pool.runHereOrSubmit(this);
        }
    }

    @Override
    public void gather(long bytes, Runnable task) {
        add(bytes, task, false);
    }

    /** Queues a task, and returns whether that activated the loop. */
    private boolean add(long bytes, Runnable action, boolean activates) {
        Task task = new Task(action, bytes, null);
        lock.lock();
        try {
            if (closed || (pool.isClosed() && !isRunningHere())) {
                return false;
            }
            if (tail == null) {
                head = task;
            } else {
                tail.next = task;
            }
            tail = task;
            if (bytes > 0) {
                addAdmitted(bytes);
                isFull = isFull || exceedsShare(); // only the end of a turn resumes the listeners
            }
            return activates && activate();
        } finally {
            lock.unlock();
        }
    }

    private boolean activate() {
        boolean wasIdle = !isActive;
        isActive = true;
        return wasIdle;
    }

    @Override
    public void flush() {
        boolean activated;
        lock.lock();
        try {
            activated = head != null && activate();
        } finally {
            lock.unlock();
        }
        if (activated) {
            pool.runHereOrSubmit(this);
        }
    }

    @Override
    public boolean hasCapacity(Runnable onCapacity) {
        if (!isFull) {
            return true;
        }
        lock.lock();
        try {
            if (isFull) {
                if (capacityListeners == null) {
                    capacityListeners = new ArrayList<>();
                }
                capacityListeners.add(onCapacity);
            }
            return !isFull;
        } finally {
            lock.unlock();
        }
    }

    private void addAdmitted(long bytes) {
        admittedBytes += bytes;
        pool.admitted().add(bytes);
    }

    private boolean exceedsShare() {
        return admittedBytes > 0 && admittedBytes >= pool.admitted().freeBytes();
    }

    /** Returns admitted bytes to the pool. The caller runs the returned listeners after it has released the lock. */
    private List<Runnable> release(long bytes) {
        if (bytes > 0) {
            addAdmitted(-bytes);
        }
        if (!isFull || exceedsShare()) {
            return List.of();
        }
        isFull = false;
        List<Runnable> listeners = capacityListeners;
        capacityListeners = null;
        return listeners == null ? List.of() : listeners;
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        lock.lock();
        try {
            ScheduledTask timer = timers.create(nanoTime(), delayNanos, task);
            if (!closed) {
                timers.add(timer);
                if (!isActive) { // otherwise the last turn sets the alarm, if the timer is not cancelled by then
                    setAlarm();
                }
            }
            return timer;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public long batchingDelayNanos(long usualNanos) {
        return pool.queueDelay().batchingDelayNanos(usualNanos);
    }

    private void setAlarm() {
        ScheduledTask first = timers.first();
        if (first != null) {
            alarm.setNoLaterThan(first.atNanos);
        }
    }

    private void onAlarm() {
        lock.lock();
        try {
            if (isActive || pool.isClosed()) {
                return;
            }
            if (!timers.hasDue(this)) {
                setAlarm();
                return;
            }
            isActive = true;
        } finally {
            lock.unlock();
        }
        pool.submit(this);
    }

    /**
     * Runs a batch of tasks, or a part of it if other loops wait, and then the hook.
     *
     * @param tracker records the tasks for the {@link StallWatchdog}; null if they are not watched
     * @return whether the loop needs another turn; otherwise it is idle
     */
    boolean runTurn(long startNanos, @Nullable TaskTracker tracker) {
        if (batch == null) {
            takeBatch();
        }
        runner = Thread.currentThread();
        for (Task task = batch; task != null && !closed; task = batch) {
            batch = task.next;
            task.next = null; // a dead task in the old generation would otherwise keep its successors alive
            releasedBytes += task.bytes;
            run(task.action, tracker);
            if (batch != null && pool.hasWaitingLoops() && nanoTime() - startNanos > MAX_TURN_NANOS) {
                break;
            }
        }
        if (!closed) {
            run(afterTasks, tracker);
        }
        runner = null;
        return endTurn();
    }

    /** Takes all runnable tasks, due timers first. */
    private void takeBatch() {
        lock.lock();
        try {
            batch = head;
            head = null;
            tail = null;
            if (timers.hasDue(this)) {
                List<ScheduledTask> due = timers.removeDue(this);
                for (int i = due.size() - 1; i >= 0; i--) {
                    batch = new Task(due.get(i), 0, batch);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean endTurn() {
        List<Runnable> listeners;
        boolean hasMore;
        lock.lock();
        try {
            if (closed) {
                batch = null;
                return false;
            }
            listeners = release(releasedBytes);
            releasedBytes = 0;
            hasMore = batch != null || head != null || timers.hasDue(this);
            isActive = hasMore;
            if (!hasMore) {
                setAlarm();
            }
        } finally {
            lock.unlock();
        }
        for (int i = 0; i < listeners.size(); i++) { // allocates no iterator
            run(listeners.get(i), null);
        }
        return hasMore;
    }

    private void run(Runnable task, @Nullable TaskTracker tracker) {
        if (tracker != null) {
            tracker.begin();
        }
        try {
            task.run();
        } catch (TaskAbandoned abandoned) {
            throw abandoned;
        } catch (Throwable failure) {
            Failures.report(failure, onFailure);
        }
        if (tracker != null) {
            tracker.end();
        }
    }

    @Override
    public @Nullable ThreadProbe probeThread() {
        return pool.probeThreadOf(this);
    }

    @Override
    public boolean replaceThread(BooleanSupplier claim, Runnable first) {
        boolean isReleased = pool.releaseThreadOf(this, claim);
        if (isReleased) {
            runner = null;
            batch = new Task(first, 0, batch);
            pool.submit(this); // the loop is still active, so no other thread has passed it to the pool
        }
        return isReleased;
    }

    boolean hasQueuedTasks() {
        lock.lock();
        try {
            return batch != null || head != null;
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
        return Thread.currentThread().equals(runner);
    }

    @Override
    public boolean needsCurrentThread() {
        return pool.ownsCurrentThread();
    }

    @Override
    public void runsApplicationCode(ApplicationLoop description) {
        application = description;
    }

    @Nullable ApplicationLoop application() {
        return application;
    }

    @Override
    public long nanoTime() {
        return LoopTimer.nanoTime();
    }

    @Override
    public void close() {
        List<Runnable> listeners;
        lock.lock();
        try {
            closed = true;
            head = null;
            tail = null;
            timers.clear();
            alarm.cancel();
            listeners = release(admittedBytes);
        } finally {
            lock.unlock();
        }
        listeners.forEach(Runnable::run);
    }
}
