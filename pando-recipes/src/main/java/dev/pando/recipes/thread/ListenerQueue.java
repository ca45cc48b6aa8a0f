package dev.pando.recipes.thread;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls an application's listener on the application's executor, in order and one call at a time, however many threads
 * the executor has. Exceptions from the listener and the executor are logged and never propagate. Thread-safe.
 *
 * <p>Each call gets its own executor task, so a single-threaded executor keeps the order between these calls and its
 * other tasks. A task that finds an earlier call running leaves its own call to that thread and does not block.
 *
 * <p>If the executor rejects a task, one of the {@link RecipeThreads} makes the call. A lost call would leave a deposed
 * leader working, or a cache outdated.
 */
public final class ListenerQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerQueue.class);

    private final String listenerName;
    private final Executor executor;
    private final Consumer<Throwable> onFailure;

    // Guarded by this.
    private final Deque<Call> calls = new ArrayDeque<>();
    private long lastAdded;

    /** The highest number of a call that may run. All earlier calls may run too. */
    private long lastDue;

    /** The outcome of the call that started most recently. */
    private CompletableFuture<Void> lastStarted = CompletableFuture.completedFuture(null);

    /** The thread that is calling the listener, or that called it most recently. */
    private @Nullable Thread thread;

    private boolean isCalling;

    /** Whether the executor has rejected a task and run none since. Only the first such rejection is logged. */
    private boolean isRejecting;

    /**
     * @param isOpening whether later calls make no sense without this one
     * @param done completes when the call has returned or thrown
     */
    public record Call(long number, boolean isOpening, Runnable action, CompletableFuture<Void> done) {}

    /**
     * @param listenerName names the listener in log messages
     * @param onFailure receives the exceptions of the listener and the executor
     */
    public ListenerQueue(String listenerName, Executor executor, Consumer<Throwable> onFailure) {
        this.listenerName = listenerName;
        this.executor = executor;
        this.onFailure = onFailure;
    }

    /** Fixes a call's position in the order. This runs no application code, so the caller may hold a lock. */
    public Call add(Runnable action) {
        return add(false, action);
    }

    /** Like {@link #add(Runnable)}, for a call that {@link #dropFromFirstOpening} may drop. */
    public Call addOpening(Runnable action) {
        return add(true, action);
    }

    private synchronized Call add(boolean isOpening, Runnable action) {
        Call call = new Call(++lastAdded, isOpening, action, new CompletableFuture<>());
        calls.add(call);
        return call;
    }

    /**
     * Drops the first opening call that has not started, and all later calls. Their futures never complete, and
     * dispatching them has no effect.
     *
     * @return a future that completes when the last remaining call has returned
     */
    public synchronized CompletableFuture<Void> dropFromFirstOpening() {
        calls.stream()
                .filter(Call::isOpening)
                .findFirst()
                .ifPresent(first -> calls.removeIf(call -> call.number() >= first.number()));
        return calls.isEmpty() ? lastStarted : calls.getLast().done();
    }

    /** Passes an added call to the executor, which may run it inline. */
    public void dispatch(Call call) {
        try {
            executor.execute(() -> onAccepted(call));
        } catch (Throwable e) {
            onRejected(call, e);
        }
    }

    private void logFailure(Throwable failure) {
        String message = "A call to {} threw an exception. Later calls are not affected.";
        try {
            LOG.warn(message, listenerName, failure);
        } catch (Throwable unprintable) { // the exception's own methods are application code too
            LOG.warn(message, listenerName);
        }
    }

    private void onAccepted(Call call) {
        synchronized (this) {
            isRejecting = false;
        }
        runThrough(call.number());
    }

    private void onRejected(Call call, Throwable rejection) {
        boolean isFirst;
        synchronized (this) {
            if (isCalling) {
                lastDue = Math.max(lastDue, call.number()); // the thread of an earlier call makes this one too
                return;
            }
            isFirst = !isRejecting;
            isRejecting = true;
        }
        if (isFirst) {
            LOG.warn(
                    "The executor of {} rejected a task. Pando's threads make the calls until it accepts tasks again.",
                    listenerName,
                    rejection);
        }
        onFailure.accept(rejection);
        try {
            RecipeThreads.OF_PROCESS.execute(() -> runThrough(call.number()));
        } catch (OutOfMemoryError e) {
            onFailure.accept(e); // no thread can be started, so the call stays queued until the next one is made
        }
    }

    /** Returns whether the current thread is inside a call to the listener. */
    public synchronized boolean isInsideCall() {
        return isCalling && Thread.currentThread().equals(thread);
    }

    /**
     * Makes the waiting calls now if the current thread belongs to the executor. Such a thread must not wait for them,
     * because it may be the executor's only one.
     */
    public void runIfOnExecutor() {
        long number;
        synchronized (this) {
            if (!Thread.currentThread().equals(thread)) {
                return;
            }
            number = lastAdded;
        }
        runThrough(number);
    }

    private void runThrough(long number) {
        synchronized (this) {
            lastDue = Math.max(lastDue, number);
            if (isCalling) {
                return;
            }
            isCalling = true;
            thread = Thread.currentThread();
        }
        for (Call call = next(); call != null; call = next()) {
            try {
                call.action().run();
            } catch (Throwable e) {
                logFailure(e);
                onFailure.accept(e);
            }
            call.done().complete(null);
        }
    }

    private synchronized @Nullable Call next() {
        Call first = calls.peek();
        if (first == null || first.number() > lastDue) {
            isCalling = false;
            return null;
        }
        lastStarted = first.done();
        return calls.remove();
    }
}
