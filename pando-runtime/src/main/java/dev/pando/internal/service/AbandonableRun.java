package dev.pando.internal.service;

import dev.pando.NotDoneException;
import dev.pando.internal.loop.TaskAbandoned;
import java.util.ArrayDeque;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One run of a transactional service's handler, which its event loop can continue without.
 *
 * <p>Java cannot end a thread, and passing each handler to another thread would be slow. A handler therefore runs on
 * its loop's thread. If it times out, the loop gets a new thread, and the old one is <em>abandoned</em>. Three rules
 * keep the old thread away from the loop's state:
 *
 * <ol>
 *   <li>A run can be abandoned only while it is in the application's code, which {@link #call} marks.
 *   <li>If that code returns later, {@link #call} throws {@link TaskAbandoned}. Code that catches every
 *       {@link Throwable} calls {@link #requireNotAbandoned} first.
 *   <li>A {@code finally} block that changes shared state is written with {@link #withCleanup}.
 * </ol>
 *
 * <p>The run's own thread calls the methods, except where they say otherwise.
 */
public final class AbandonableRun {
    private static final ThreadLocal<@Nullable AbandonableRun> CURRENT = new ThreadLocal<>();

    private final Admission admission;
    private final AtomicReference<Place> place = new AtomicReference<>(Place.PANDO);

    /** Innermost first. They pass to the loop's new thread with the change of {@link #place}. */
    private final ArrayDeque<Runnable> cleanups = new ArrayDeque<>(0);

    private volatile Handler handler = Handler.UNNAMED;
    private volatile boolean isRevoked;
    private volatile boolean isOver;

    /** Whose code the thread is in. */
    private enum Place {
        PANDO,
        APPLICATION,
        ABANDONED
    }

    /**
     * What a run runs.
     *
     * @param name for messages, such as {@code command 'pay'}
     * @param item what the handler works on, if the leader retries that by itself; null if a caller has asked for it
     */
    public record Handler(String name, @Nullable Object item) {
        static final Handler UNNAMED = new Handler("request", null);

        public static Handler named(String name) {
            return new Handler(name, null);
        }
    }

    /** Bounds the threads that a handler's abandoned runs hold. */
    @FunctionalInterface
    public interface Admission {
        /** @throws NotDoneException if the handler must not run now */
        void check(Handler handler);
    }

    public AbandonableRun(Admission admission) {
        this.admission = admission;
    }

    /** Returns this thread's run. Outside a member, that is a new run, which is never abandoned. */
    public static AbandonableRun current() {
        AbandonableRun run = CURRENT.get();
        return run == null ? new AbandonableRun(any -> {}) : run;
    }

    /** Sets this thread's run, and returns the previous one. */
    public static @Nullable AbandonableRun swapCurrent(@Nullable AbandonableRun run) {
        AbandonableRun previous = CURRENT.get();
        CURRENT.set(run);
        return previous;
    }

    /**
     * Names the handler, before any of its code runs.
     *
     * @throws NotDoneException if earlier runs of the handler hold too many threads or a CPU
     */
    public void admit(Handler named) {
        handler = named;
        admission.check(named);
    }

    /** Runs the application's code. Calls nest only within {@link #enterStore} and {@link #exitStore}. */
    public <T extends @Nullable Object> T call(Callable<T> code) throws Exception {
        move(Place.PANDO, Place.APPLICATION);
        try {
            return code.call();
        } finally {
            move(Place.APPLICATION, Place.PANDO);
        }
    }

    private void move(Place from, Place to) {
        Place found = place.compareAndExchange(from, to);
        if (found == Place.ABANDONED) {
            throw new TaskAbandoned();
        }
    }

    /**
     * Begins the application's use of a store that only one thread may use at a time. The run cannot be abandoned until
     * {@link #exitStore}, so the store must end a long operation by itself.
     *
     * @return the argument for {@link #exitStore}
     */
    public boolean enterStore() {
        requireNotRevoked();
        Place found = place.compareAndExchange(Place.APPLICATION, Place.PANDO);
        if (found == Place.ABANDONED) {
            throw revoked();
        }
        return found == Place.APPLICATION;
    }

    public void exitStore(boolean wasInApplication) {
        if (wasInApplication) {
            place.compareAndSet(Place.PANDO, Place.APPLICATION);
        }
    }

    /** @throws CancellationException if the run may no longer use the store */
    public void requireNotRevoked() {
        if (isRevoked) {
            throw revoked();
        }
    }

    private static CancellationException revoked() {
        return new CancellationException("The handler's time is over, so it can no longer use the store.");
    }

    /** Runs code and then a cleanup. If the run is abandoned meanwhile, the loop's new thread runs the cleanup. */
    public <T extends @Nullable Object, E extends Exception> T withCleanup(Code<T, E> code, Runnable cleanup) throws E {
        cleanups.push(cleanup);
        try {
            return code.run();
        } finally {
            requireNotAbandoned();
            cleanups.pop().run();
        }
    }

    /** Pando's code around a {@link #call}. */
    @FunctionalInterface
    public interface Code<T extends @Nullable Object, E extends Exception> {
        T run() throws E;
    }

    /** @throws TaskAbandoned if the loop has continued without this thread */
    public void requireNotAbandoned() {
        if (place.get() == Place.ABANDONED) {
            throw new TaskAbandoned();
        }
    }

    /** Notes that the run will call no further code of the application. */
    public void end() {
        isOver = true;
    }

    // Called by any thread

    public Handler handler() {
        return handler;
    }

    public boolean isOver() {
        return isOver;
    }

    /** Ends the run's access to the store. Returns false if that has already ended. */
    public synchronized boolean revoke() {
        boolean wasRevoked = isRevoked;
        isRevoked = true;
        return !wasRevoked;
    }

    public boolean isRevoked() {
        return isRevoked;
    }

    /** Abandons the run if it is in the application's code. Returns whether it did. */
    public boolean tryAbandon() {
        return place.compareAndSet(Place.APPLICATION, Place.ABANDONED);
    }

    /** Runs the cleanups of an abandoned run, on the loop's new thread. */
    public void cleanUp() {
        while (!cleanups.isEmpty()) {
            try {
                cleanups.pop().run();
            } catch (RuntimeException | Error e) {
                // A cleanup repeats the failure that the handler has met. A broken store reports itself at its next
                // use.
            }
        }
    }
}
