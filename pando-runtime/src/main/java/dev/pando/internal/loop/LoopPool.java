package dev.pando.internal.loop;

import dev.pando.internal.limit.HeapLimit;
import dev.pando.internal.limit.SharedBudget;
import dev.pando.internal.loop.ApplicationLoop.Work;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs any number of event loops on a few threads, which start when they are first needed. Loops with tasks take short
 * turns in FIFO order. Thread-safe.
 *
 * <p>Waking a thread takes longer than most turns. The pool therefore wakes one thread at a time, and while it is
 * otherwise idle, a caller of {@link EventLoop#executeHere} runs the loop itself.
 *
 * <p>A turn that holds its thread for long while other loops wait is <i>stuck</i>. The pool then has one more thread
 * until that turn ends.
 */
public final class LoopPool implements AutoCloseable {
    /** How many stuck turns get a thread in their place, except in an {@link Mode#ELASTIC} pool. */
    static final int MAX_EXTRA_THREADS = 16;

    /** The bytes that the tasks of all loops may hold. One loop alone gets half, like a {@link ThreadEventLoop}. */
    private static final long MAX_ADMITTED_BYTES = HeapLimit.RECEIVED_PACKETS.bytes();

    /** How many turns a calling thread runs before the pool's threads take over. */
    private static final int MAX_CALLER_TURNS = 4;

    /** A caller that brings another loop this soon after running one is serving many, so it hands them over. */
    private static final long FAN_OUT_NANOS = 50_000;

    /** How long a pool's tasks may take. */
    public enum Mode {
        /** Tasks are short, so any caller may run them, unless they call application code, which may hang. */
        NON_BLOCKING(1_000, MAX_EXTRA_THREADS),
        /** Tasks may block. The only caller that runs them is a state machine of the same member. */
        BLOCKING(1_000, MAX_EXTRA_THREADS),
        /** Tasks may block for any time, and each that does soon has a thread to itself. */
        ELASTIC(10, Integer.MAX_VALUE);

        private final long stuckNanos;
        private final int maxExtraThreads;

        Mode(long stuckMs, int maxExtraThreads) {
            this.stuckNanos = stuckMs * 1_000_000;
            this.maxExtraThreads = maxExtraThreads;
        }
    }

    private final String name;
    private final int size;
    private final Mode mode;
    private final ThreadFactory factory;
    private final LoopTimer timer;
    private final SharedBudget admitted = new SharedBudget(MAX_ADMITTED_BYTES);
    private final QueueDelay queueDelay = new QueueDelay();
    private final ReentrantLock lock = new ReentrantLock();

    /** Set only while loops wait and no thread is on its way to them. */
    private final LoopTimer.Alarm stuckCheck;

    // Guarded by lock.
    private final ArrayDeque<PooledLoop> waiting = new ArrayDeque<>();
    private final List<PoolThread> threads = new ArrayList<>();

    /** A stack, so that a light load stays on one warm thread. */
    private final ArrayDeque<PoolThread> sleeping = new ArrayDeque<>();

    private int stuckThreads;
    private int startedThreads;
    private boolean hasStartFailed;

    /** Whether a woken thread has yet to take a loop. It wakes the next thread if more loops wait. */
    private boolean isWaking;

    /** Identifies the last run by a caller, without keeping its thread or loop from being collected. */
    private int lastCallerHash;

    private int lastCallerLoopHash;
    private long lastCallerEndNanos;

    // Changed only under the lock.
    private volatile boolean hasWaitingLoops;
    private volatile boolean closed;

    /** The thread from outside the pool that is running a loop. */
    private volatile @Nullable Thread caller;

    /** Creates a pool for tasks that never block. */
    public LoopPool(String name, int threads, ThreadFactory factory, LoopTimer timer) {
        this(name, threads, factory, timer, Mode.NON_BLOCKING);
    }

    /** @param name the threads are named {@code name-1} and so on */
    public LoopPool(String name, int threads, ThreadFactory factory, LoopTimer timer, Mode mode) {
        if (threads < 1) {
            throw new IllegalArgumentException("Pool " + name + " needs at least 1 thread, not " + threads + ".");
        }
        this.name = name;
        this.size = threads;
        this.mode = mode;
        this.factory = factory;
        this.timer = timer;
        this.stuckCheck = timer.newAlarm(this::replaceStuckThreads);
    }

    /** @param onFailure receives any exception that a task throws; the loop keeps running until it is closed */
    public EventLoop loop(Consumer<Throwable> onFailure) {
        return new PooledLoop(this, timer, onFailure);
    }

    /**
     * Lets the threads end, without waiting for them. Loops that are still open finish their queued tasks and those
     * that these add to their own loop, but accept no others.
     */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            sleeping.forEach(thread -> thread.wake.signal());
            sleeping.clear();
        } finally {
            lock.unlock();
        }
    }

    boolean isClosed() {
        return closed;
    }

    boolean hasWaitingLoops() {
        return hasWaitingLoops;
    }

    QueueDelay queueDelay() {
        return queueDelay;
    }

    SharedBudget admitted() {
        return admitted;
    }

    /** Whether the current thread is one of the pool's, or is a caller that is running one of its loops. */
    boolean ownsCurrentThread() {
        PoolThread current = PoolThread.current();
        return (current != null && current.pool == this)
                || Thread.currentThread().equals(caller);
    }

    /** Queues a loop that has just become active. */
    void submit(PooledLoop loop) {
        boolean isFreeSoon = mode == Mode.NON_BLOCKING && ownsCurrentThread();
        lock.lock();
        try {
            enqueue(loop);
            if (isFreeSoon && waiting.size() == 1) {
                checkLater(); // the current thread takes the loop after its turn, sooner than another would wake
            } else {
                wakeThread();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Runs a loop that has just become active on the calling thread, if that delays nothing else. */
    void runHereOrSubmit(PooledLoop loop) {
        PoolThread own = PoolThread.current();
        if (!acceptsCaller(loop) || (own != null && own.pool.hasWaitingLoops) || !tryBecomeCaller(loop)) {
            submit(loop);
            return;
        }
        PooledLoop next = loop;
        for (int turns = 1; next != null; turns++) {
            boolean hasMore = next.runTurn(LoopTimer.nanoTime(), null);
            boolean mustReturn = turns == MAX_CALLER_TURNS || (own != null && own.hasOtherWork());
            next = nextForCaller(loop, hasMore ? next : null, mustReturn);
        }
    }

    private boolean acceptsCaller(PooledLoop loop) {
        ApplicationLoop application = loop.application();
        if (mode == Mode.NON_BLOCKING) {
            return application == null;
        }
        return application != null && ApplicationLoop.isCurrentThread(application.member(), Work.MACHINES);
    }

    private boolean tryBecomeCaller(PooledLoop loop) {
        Thread current = Thread.currentThread();
        lock.lock();
        try {
            boolean isIdle = caller == null && waiting.isEmpty() && sleeping.size() + stuckThreads == threads.size();
            if (!isIdle || isFanningOut(current, loop)) {
                return false;
            }
            caller = current;
            long nowNanos = LoopTimer.nanoTime();
            queueDelay.record(nowNanos, nowNanos);
            return true;
        } finally {
            lock.unlock();
        }
    }

    private boolean isFanningOut(Thread current, PooledLoop loop) {
        return lastCallerLoopHash != System.identityHashCode(loop)
                && lastCallerHash == System.identityHashCode(current)
                && LoopTimer.nanoTime() - lastCallerEndNanos < FAN_OUT_NANOS;
    }

    /** Ends a caller's turn. Returns the loop that it runs next, or null if it is done. */
    private @Nullable PooledLoop nextForCaller(
            PooledLoop brought, @Nullable PooledLoop unfinished, boolean mustReturn) {
        lock.lock();
        try {
            if (unfinished != null) {
                enqueue(unfinished);
            }
            boolean isAlone = waiting.size() == 1 && !isWaking;
            if (!mustReturn
                    && isAlone
                    && (mode == Mode.NON_BLOCKING ? acceptsCaller(waiting.element()) : waiting.peek() == brought)) {
                return dequeue();
            }
            caller = null;
            lastCallerHash = System.identityHashCode(Thread.currentThread());
            lastCallerLoopHash = System.identityHashCode(brought);
            lastCallerEndNanos = LoopTimer.nanoTime();
            wakeThread();
            return null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Ends the thread's turn, if any, and waits until {@link PoolThread#loop} is the loop for its next one.
     *
     * @param hasMore whether the last loop needs another turn
     * @return false if the thread must end
     */
    boolean awaitTurn(PoolThread thread, boolean hasMore) {
        lock.lock();
        try {
            if (hasMore) {
                enqueue(Objects.requireNonNull(thread.loop));
            }
            thread.loop = null;
            if (thread.isStuck) {
                thread.isStuck = false;
                stuckThreads--;
            }
            boolean hasTurn = threads.size() - stuckThreads <= size && sleepUntilLoopsWait(thread);
            if (hasTurn) {
                thread.loop = dequeue();
                thread.turnStartNanos = LoopTimer.nanoTime();
            } else {
                arrived(thread);
                threads.remove(thread);
            }
            wakeThread();
            return hasTurn;
        } finally {
            lock.unlock();
        }
    }

    /** Returns false if the pool is closed and has nothing left to run. */
    private boolean sleepUntilLoopsWait(PoolThread thread) {
        arrived(thread);
        while (waiting.isEmpty() && !closed) {
            sleeping.push(thread);
            while (!thread.isWoken && !closed) {
                thread.wake.awaitUninterruptibly();
            }
            arrived(thread);
        }
        return !waiting.isEmpty();
    }

    /** See {@link EventLoop#probeThread}. */
    @Nullable ThreadProbe probeThreadOf(PooledLoop loop) {
        PoolThread running;
        lock.lock();
        try {
            running = threadOf(loop);
        } finally {
            lock.unlock();
        }
        return running == null ? null : new JvmThreadProbe(running.thread());
    }

    /** Removes the thread of a loop's turn from the pool, if the claim succeeds: see {@link EventLoop#replaceThread}. */
    boolean releaseThreadOf(PooledLoop loop, BooleanSupplier claim) {
        lock.lock();
        try {
            PoolThread running = threadOf(loop);
            if (running == null) {
                return false;
            }
            boolean isClaimed = claim.getAsBoolean();
            if (isClaimed) {
                threads.remove(running);
                stuckThreads -= running.isStuck ? 1 : 0;
                running.leavePool();
            }
            return isClaimed;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable PoolThread threadOf(PooledLoop loop) {
        return threads.stream()
                .filter(thread -> thread.loop == loop)
                .findFirst()
                .orElse(null);
    }

    private void arrived(PoolThread thread) {
        if (thread.isWoken) {
            thread.isWoken = false;
            isWaking = false;
        }
    }

    private void enqueue(PooledLoop loop) {
        loop.queuedNanos = LoopTimer.nanoTime();
        waiting.add(loop);
        hasWaitingLoops = true;
    }

    private PooledLoop dequeue() {
        PooledLoop loop = waiting.remove();
        hasWaitingLoops = !waiting.isEmpty();
        queueDelay.record(loop.queuedNanos, LoopTimer.nanoTime());
        return loop;
    }

    /** Sends a thread to the waiting loops, unless one is already on its way. */
    private void wakeThread() {
        if (isWaking || waiting.isEmpty()) {
            return;
        }
        PoolThread thread = sleeping.poll();
        if (thread != null) {
            thread.isWoken = true;
            thread.wake.signal();
            isWaking = true;
        } else if (threads.size() - stuckThreads < size && tryStartThread()) {
            isWaking = true;
        } else {
            checkLater();
        }
    }

    private boolean tryStartThread() {
        PoolThread thread = new PoolThread(this, lock.newCondition());
        try {
            LoopTimer.startThread(name + "-" + (startedThreads + 1), factory, thread);
        } catch (RuntimeException | Error e) {
            if (!hasStartFailed) {
                LoggerFactory.getLogger(LoopPool.class)
                        .warn("Pool {} could not start a thread and keeps trying. Check the thread limits.", name, e);
            }
            hasStartFailed = true;
            return false;
        }
        hasStartFailed = false;
        startedThreads++;
        threads.add(thread);
        return true;
    }

    private void checkLater() {
        stuckCheck.setNoLaterThan(LoopTimer.nanoTime() + mode.stuckNanos / 10);
    }

    private void replaceStuckThreads() {
        lock.lock();
        try {
            if (waiting.isEmpty()) {
                return;
            }
            long nowNanos = LoopTimer.nanoTime();
            for (PoolThread thread : threads) {
                boolean isOverdue = thread.loop != null && nowNanos - thread.turnStartNanos >= mode.stuckNanos;
                if (isOverdue && !thread.isStuck && stuckThreads < mode.maxExtraThreads) {
                    thread.isStuck = true;
                    stuckThreads++;
                }
            }
            wakeThread();
        } finally {
            lock.unlock();
        }
    }
}
