package dev.pando.recipes;

import dev.pando.recipes.thread.ListenerQueue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the application's {@link MapWatch} on the application's executor, so that the state machine neither waits for
 * it nor fails with it. Called by the state machine thread.
 */
final class WatchOnExecutor implements MapWatch {
    private static final Logger LOG = LoggerFactory.getLogger(WatchOnExecutor.class);
    private static final int CALL_BYTES = 320;

    /** What is left of the process's memory for waiting calls. */
    private static final AtomicLong FREE_BYTES =
            new AtomicLong(Runtime.getRuntime().maxMemory() / 32);

    private final String mapName;
    private final MapWatch watch;
    private final ListenerQueue calls;
    private final AtomicLong freeBytes;
    private final AtomicLong queuedBytes = new AtomicLong();

    /** Completes when the call that replaces the dropped changes begins. */
    private volatile CompletableFuture<Void> overflow = CompletableFuture.completedFuture(null);

    WatchOnExecutor(String mapName, MapWatch watch, Executor executor) {
        this(mapName, watch, executor, FREE_BYTES);
    }

    WatchOnExecutor(String mapName, MapWatch watch, Executor executor, AtomicLong freeBytes) {
        this.mapName = mapName;
        this.watch = watch;
        this.freeBytes = freeBytes;
        this.calls = new ListenerQueue("the watch of map '" + mapName + "'", executor, failure -> {});
    }

    @Override
    public void changed(String key, Optional<MapValue> value) {
        if (!overflow.isDone()) {
            return;
        }
        if (queuedBytes.get() > Math.max(0, freeBytes.get())) { // a stuck watch leaves half to the others
            beginOverflow();
            return;
        }
        long bytes =
                (long) CALL_BYTES + key.length() + value.map(MapValue::length).orElse(0);
        count(bytes);
        dispatch(() -> watch.changed(key, value), () -> count(-bytes));
    }

    private void beginOverflow() {
        LOG.warn(
                "The watch of map '{}' is {} bytes behind. It gets replaced() instead of the next changes.",
                mapName,
                queuedBytes);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        overflow = ended;
        ListenerQueue.Call call = calls.add(() -> {
            ended.complete(null);
            watch.replaced();
        });
        calls.dispatch(call);
    }

    private void count(long bytes) {
        queuedBytes.addAndGet(bytes);
        freeBytes.addAndGet(-bytes);
    }

    private void dispatch(Runnable action, Runnable onDone) {
        ListenerQueue.Call call = calls.add(action);
        CompletableFuture<?> unused = call.done().thenRun(onDone);
        calls.dispatch(call);
    }

    @Override
    public void replaced() {
        calls.dispatch(calls.add(watch::replaced));
    }
}
