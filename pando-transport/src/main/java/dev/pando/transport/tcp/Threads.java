package dev.pando.transport.tcp;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;

/** Creates a transport's threads and waits for them to end. Thread-safe. */
final class Threads {
    private final ThreadFactory factory;
    /** All live threads. Terminated ones are pruned whenever a thread is created. */
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    Threads(ThreadFactory factory) {
        this.factory = factory;
    }

    /** @throws OutOfMemoryError if the system cannot create another thread, as with {@link Thread#start} */
    void start(String name, Runnable task) {
        Thread thread = create(name, task);
        try {
            thread.start();
        } catch (RuntimeException | Error e) {
            threads.remove(thread);
            throw e;
        }
    }

    /** Creates a thread for the caller to start. */
    Thread create(String name, Runnable task) {
        Thread thread = factory.newThread(task);
        if (thread == null) { // which the interface allows
            throw new IllegalStateException("The configured thread factory returned null for " + name + ".");
        }
        thread.setName(name);
        threads.removeIf(t -> t.getState() == Thread.State.TERMINATED);
        threads.add(thread);
        return thread;
    }

    /**
     * Logs a failure that the calling thread has caught. Never throws, even if logging does, because the thread still has
     * sockets to serve or close.
     *
     * <p>An {@link Error} or a failure to log will not go away with a retry. A thread factory that is also an
     * {@link Thread.UncaughtExceptionHandler} receives those, so that a member or client that is starting can give up.
     */
    void report(Logger log, String message, Throwable failure) {
        if (failure instanceof Error) {
            notifyFactory(failure);
        }
        try {
            log.error(message, failure);
        } catch (RuntimeException | Error notLogged) {
            notifyFactory(notLogged);
        }
    }

    private void notifyFactory(Throwable failure) {
        if (factory instanceof Thread.UncaughtExceptionHandler handler) {
            handler.uncaughtException(Thread.currentThread(), failure);
        }
    }

    /**
     * Waits for all threads except the calling one to end.
     *
     * @return whether they ended; an interrupt ends the wait and leaves the interrupt flag set
     */
    boolean awaitEnd(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Thread thread : threads) {
            if (thread == Thread.currentThread()) {
                continue;
            }
            try {
                long remainingMs = (deadline - System.nanoTime()) / 1_000_000;
                thread.join(Math.max(1, remainingMs));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
            if (thread.isAlive()) {
                return false;
            }
        }
        return true;
    }
}
