package dev.pando.transport.tcp;

import java.io.IOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A selector and the loop of the one thread that serves it. Each round handles the ready channels, then the submitted
 * tasks. The loop ends when its last user has {@linkplain #release released} it; its creator is the first user.
 */
final class SelectorLoop {
    private static final Logger LOG = LoggerFactory.getLogger(SelectorLoop.class);
    private static final long ERROR_BACKOFF_NANOS = 100_000_000;

    /** Bounds how long an action passed to {@link #defer} waits in a round with many ready channels. */
    private static final int MAX_DEFERRED = 32;

    /** The code that serves a channel. Called by the loop's thread. */
    @FunctionalInterface
    interface Handler {
        /** @param operations the ready operations, as in {@link SelectionKey#readyOps} */
        void onReady(int operations);
    }

    private final Threads threads;
    private final Selector selector;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger users = new AtomicInteger(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Consumer<SelectionKey> dispatch = this::dispatch;

    // Used only by the loop's thread.
    private final Queue<Runnable> due = new ArrayDeque<>();
    private final Queue<Runnable> deferred = new ArrayDeque<>();
    private @Nullable ReadBuffers buffers;

    private volatile @Nullable Thread thread;
    private volatile boolean isWaiting;
    private volatile long roundStartNanos = System.nanoTime();

    private SelectorLoop(Threads threads, Selector selector) {
        this.threads = threads;
        this.selector = selector;
    }

    static SelectorLoop start(Threads threads, String name) throws IOException {
        SelectorLoop loop = new SelectorLoop(threads, Selector.open());
        try {
            threads.start(name, loop::run);
        } catch (RuntimeException | Error e) {
            loop.selector.close();
            throw e;
        }
        return loop;
    }

    /** Submits a task. A task that the loop's own tasks submit runs in the next round. Thread-safe. */
    void execute(Runnable task) {
        tasks.add(task);
        if (!isCurrentThread()) {
            selector.wakeup();
        }
    }

    /** Adds a user. Only a current user may call this. Thread-safe. */
    void retain() {
        users.incrementAndGet();
    }

    /** Removes a user. Thread-safe. */
    void release() {
        if (users.decrementAndGet() == 0) {
            selector.wakeup();
        }
    }

    boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    boolean awaitEnd(Duration timeout) throws InterruptedException {
        return ended.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Returns the time up to which the loop has observed its channels. Timeouts are measured with it, so that a busy
     * loop is not mistaken for an unresponsive peer. Thread-safe.
     */
    long observedNanos() {
        return isWaiting ? System.nanoTime() : roundStartNanos;
    }

    /** Called by the loop's thread. */
    SelectionKey register(SelectableChannel channel, int operations, Handler handler) throws IOException {
        return channel.register(selector, operations, handler);
    }

    /** Runs an action after the round's other channels have been served. Called by the loop's thread. */
    void defer(Runnable action) {
        deferred.add(action);
    }

    /** Returns the buffers that the loop's channels share. Called by the loop's thread. */
    ReadBuffers buffers() {
        if (buffers == null) {
            buffers = new ReadBuffers();
        }
        return buffers;
    }

    private void run() {
        thread = Thread.currentThread();
        try (selector) {
            while (users.get() > 0) {
                try {
                    round();
                } catch (IOException | RuntimeException | Error e) { // the other channels must still be served
                    threads.report(LOG, "A round of the connection selector failed; it continues.", e);
                    LockSupport.parkNanos(ERROR_BACKOFF_NANOS);
                }
            }
        } catch (IOException e) {
            LOG.debug("Closing a selector failed.", e);
        } finally {
            ended.countDown();
        }
    }

    private void round() throws IOException {
        Thread.interrupted(); // a stray interrupt would make select spin
        if (tasks.isEmpty() && due.isEmpty() && deferred.isEmpty()) {
            isWaiting = true;
            selector.select(dispatch);
            stopWaiting();
        } else {
            roundStartNanos = System.nanoTime();
            selector.selectNow(dispatch);
        }
        runAll(deferred);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            due.add(task);
        }
        runAll(due);
        runAll(deferred);
    }

    private void stopWaiting() {
        if (isWaiting) {
            roundStartNanos = System.nanoTime();
            isWaiting = false;
        }
    }

    private void dispatch(SelectionKey key) {
        stopWaiting();
        int operations;
        try {
            operations = key.readyOps();
        } catch (CancelledKeyException e) { // another thread has closed the channel
            return;
        }
        ((Handler) key.attachment()).onReady(operations);
        if (deferred.size() >= MAX_DEFERRED) {
            runAll(deferred);
        }
    }

    private static void runAll(Queue<Runnable> actions) {
        for (Runnable action = actions.poll(); action != null; action = actions.poll()) {
            action.run();
        }
    }
}
