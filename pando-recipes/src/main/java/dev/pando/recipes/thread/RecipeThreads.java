package dev.pando.recipes.thread;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.pando.NotDoneException;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon threads that all locks, elections and queues of a process share. One scheduler thread renews leases and
 * detects their loss. It never calls the application, so no callback can delay a renewal. Two workers run the tasks
 * that may call the application.
 *
 * <p>The loss of a lock must be reported even if the process cannot start another thread. A recipe therefore calls
 * {@link #retain} before it requests anything. That starts these three <i>resident</i> threads, which stay until the
 * last {@link #release}. More workers start only while the application blocks all existing ones. Thread-safe.
 */
public final class RecipeThreads {
    private static final Logger LOG = LoggerFactory.getLogger(RecipeThreads.class);

    private static final int RESIDENT_WORKERS = 2;
    private static final long IDLE_NANOS = SECONDS.toNanos(1);

    /** How often the workers are checked while tasks wait, and after how long a running task counts as blocked. */
    private static final long CHECK_NANOS = MILLISECONDS.toNanos(5);

    /** The back-off after a thread could not be started, because the JVM prints a warning each time. */
    private static final long START_RETRY_NANOS = MILLISECONDS.toNanos(250);

    /** The most workers that one check starts, so that the scheduler stays free for renewals. */
    private static final int MAX_GROWTH = 64;

    /** While all workers stay blocked, each check starts up to this many times as many workers as the last one. */
    private static final int GROWTH_FACTOR = 4;

    static final RecipeThreads OF_PROCESS =
            new RecipeThreads(task -> new Thread(null, task, "", /* stackSize */ 0, /* inheritThreadLocals */ false));

    private final ThreadFactory factory;
    private final ScheduledThreadPoolExecutor scheduler;
    private final SerialTasks logging = new SerialTasks(this::execute);

    // Guarded by this.
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Set<Worker> workers = new LinkedHashSet<>();
    private int idleWorkers;
    private int users; // the calls of retain() without a release() so far
    private boolean isCheckScheduled;
    private boolean isKeepAliveScheduled;
    private boolean hasStartFailed;

    public RecipeThreads(ThreadFactory factory) {
        this.factory = factory;
        scheduler = new ScheduledThreadPoolExecutor(1, task -> newThread(factory, task, "pando-recipe-timer"));
        scheduler.setRemoveOnCancelPolicy(true);
        scheduler.setKeepAliveTime(IDLE_NANOS, NANOSECONDS);
        scheduler.allowCoreThreadTimeOut(true); // the thread ends once nothing is scheduled
    }

    private static Thread newThread(ThreadFactory factory, Runnable task, String name) {
        Thread thread = factory.newThread(task);
        thread.setName(name);
        thread.setDaemon(true);
        return thread;
    }

    /** Starts the resident threads if necessary, and keeps them until {@link #release}. */
    synchronized void retain() {
        try {
            while (workers.size() < RESIDENT_WORKERS) {
                startWorker();
            }
            if (!isKeepAliveScheduled) {
                scheduler.prestartCoreThread();
                Future<?> unused = schedule(IDLE_NANOS, this::keepSchedulerAlive);
                isKeepAliveScheduled = true;
            }
        } catch (OutOfMemoryError e) {
            throw new NotDoneException(
                    "The threads that time leases could not be started, so nothing was requested. Raise the"
                            + " process's limit on threads or memory.",
                    e);
        }
        users++;
    }

    synchronized void release() {
        users--;
    }

    /** Keeps a task scheduled while there are users, so that the scheduler's thread does not end. */
    private synchronized void keepSchedulerAlive() {
        isKeepAliveScheduled = users > 0;
        if (isKeepAliveScheduled) {
            Future<?> unused = schedule(IDLE_NANOS, this::keepSchedulerAlive);
        }
    }

    /** Runs a task on the scheduler's thread after a delay. The task must not block. */
    Future<?> schedule(long delayNanos, Runnable task) {
        return scheduler.schedule(() -> runLogged(task), delayNanos, NANOSECONDS);
    }

    /** Runs a task on a worker. The task may block. */
    synchronized void execute(Runnable task) {
        tasks.add(task);
        notifyAll();
        if (!isCheckScheduled) {
            checkAfter(CHECK_NANOS, 1);
        }
    }

    /** See {@link LeaseTimer#log}. */
    void log(Runnable task) {
        logging.add(task);
    }

    private void checkAfter(long delayNanos, int growth) {
        Future<?> unused = schedule(delayNanos, () -> check(growth));
        isCheckScheduled = true;
    }

    /**
     * Adds workers if tasks wait and all workers are blocked. Schedules itself again until no task waits.
     *
     * @param growth the most workers to add. It rises while all stay blocked, because many callbacks may block at once
     */
    private synchronized void check(int growth) {
        isCheckScheduled = false;
        if (tasks.isEmpty()) {
            return;
        }
        if (!workers.stream().allMatch(Worker::isBlocked)) {
            checkAfter(CHECK_NANOS, Math.max(1, growth / 2));
            return;
        }
        addWorkersAndCheckAgain(Math.min(growth, tasks.size()));
    }

    private void addWorkersAndCheckAgain(int added) {
        try {
            for (int i = 0; i < added; i++) {
                startWorker();
            }
            hasStartFailed = false;
            checkAfter(CHECK_NANOS, Math.min(GROWTH_FACTOR * added, MAX_GROWTH));
        } catch (OutOfMemoryError e) {
            checkAfter(START_RETRY_NANOS, 1);
            if (!hasStartFailed) {
                LOG.warn(
                        "Callbacks of locks or elections block all {} workers, and no thread can be started. Further"
                                + " callbacks wait. Move blocking work to an executor, or raise the limit on threads.",
                        workers.size(),
                        e);
            }
            hasStartFailed = true;
        }
    }

    private void startWorker() {
        Worker worker = new Worker();
        worker.thread.start();
        workers.add(worker);
    }

    /** Waits for a worker's next task. Returns null if the worker is no longer needed. */
    private synchronized @Nullable Runnable take(Worker worker) {
        long idleSinceNanos = System.nanoTime();
        while (tasks.isEmpty()) {
            boolean isUnused = users == 0 && System.nanoTime() - idleSinceNanos >= IDLE_NANOS;
            if (isUnused || idleWorkers >= RESIDENT_WORKERS) {
                workers.remove(worker);
                return null;
            }
            idleWorkers++;
            try {
                NANOSECONDS.timedWait(this, IDLE_NANOS);
            } catch (InterruptedException e) {
                // The interrupt was meant for an earlier task.
            }
            idleWorkers--;
        }
        worker.startedNanos = System.nanoTime();
        worker.isBusy = true;
        return tasks.remove();
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("A task of a lock, election or queue failed.", e);
        }
    }

    private final class Worker {
        private final Thread thread = newThread(factory, this::run, "pando-recipe-tasks");
        private volatile boolean isBusy;

        /** When the current task began. Guarded by the pool. */
        private long startedNanos;

        private void run() {
            for (Runnable task = take(this); task != null; task = take(this)) {
                Thread.interrupted(); // one callback's interrupt must not reach the next
                runLogged(task);
                isBusy = false;
            }
        }

        private boolean isBlocked() {
            Thread.State state = thread.getState();
            boolean isWaiting = state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
            return isBusy && (isWaiting || System.nanoTime() - startedNanos >= CHECK_NANOS);
        }
    }
}
