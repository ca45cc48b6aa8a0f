package dev.pando.recipes;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Calls the application's {@link MapWatch} on the application's executor, so that the state machine does not wait for
 * it.
 */
record WatchOnExecutor(MapWatch watch, Executor executor) implements MapWatch {

    @Override
    public void changed(String key, Optional<MapValue> value) {
        execute(() -> watch.changed(key, value));
    }

    @Override
    public void replaced() {
        execute(watch::replaced);
    }

    private void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            // The application no longer accepts notifications. Keep applying commands, as the other members do.
        }
    }
}
