package dev.pando.jdbc.internal.connection;

import java.lang.ref.Cleaner;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The JVM's clocks and threads. The timer's thread ends once it has no task, so nothing needs closing. Thread-safe. */
public final class RealEnvironment implements DriverEnvironment {
    private static final long TIMER_IDLE_SECONDS = 1;
    private static final long STOPPED_TIMER_IDLE_MS = 10;

    /** One thread of the process spins at a time, however many sessions wait. */
    private static final Semaphore SPINNERS = new Semaphore(1);

    private final long startNanos = System.nanoTime();
    private final SecureRandom random = new SecureRandom();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "pando-jdbc-timer");
        thread.setDaemon(true);
        return thread;
    });

    /** Creates the environment of a client. */
    public RealEnvironment() {
        this(new CompletableFuture<>());
    }

    /** @param memberClosed completes when the member has stopped */
    RealEnvironment(CompletableFuture<?> memberClosed) {
        timer.setKeepAliveTime(TIMER_IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        CompletableFuture<?> unused = memberClosed.whenCompleteAsync((done, failure) -> windDown(), timer);
    }

    /** Lets the timer's thread end with the member. The tasks run early, because a caller may be waiting for one. */
    private void windDown() {
        timer.setKeepAliveTime(STOPPED_TIMER_IDLE_MS, TimeUnit.MILLISECONDS);
        for (Runnable task : List.copyOf(timer.getQueue())) {
            timer.remove(task);
            task.run();
        }
    }

    @Override
    public long nowNanos() {
        return System.nanoTime() - startNanos;
    }

    @Override
    public long dateMs() {
        return System.currentTimeMillis();
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    @Override
    public void park(long nanos) {
        LockSupport.parkNanos(this, nanos);
    }

    @Override
    public void unpark(Thread thread) {
        LockSupport.unpark(thread);
    }

    /** It yields, because the thread that it waits for may need this core. */
    @Override
    @SuppressWarnings("ThreadPriorityCheck")
    public void spinUntil(BooleanSupplier condition, long maxNanos) {
        boolean maySpin = SPINNERS.tryAcquire();
        if (!maySpin) {
            return;
        }
        try {
            long endNanos = nowNanos() + maxNanos;
            while (!condition.getAsBoolean() && nowNanos() < endNanos) {
                Thread.yield();
            }
        } finally {
            SPINNERS.release();
        }
    }

    @Override
    public void start(String name, Runnable task) {
        Thread.ofPlatform().name(name).daemon().start(task);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        Future<?> unused = timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public Runnable cleanupOf(Object owner, Runnable free) {
        return Cleaners.SHARED.register(owner, free)::clean;
    }

    /** Starts the cleaner's thread only in a process that needs it. */
    private static final class Cleaners {
        static final Cleaner SHARED = Cleaner.create();
    }
}
