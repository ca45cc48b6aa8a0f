package dev.pando.recipes;

import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Calls the application's {@link MapWatch} on the application's executor, so that the state machine neither waits for
 * it nor fails with it. Called by the state machine thread.
 */
final class WatchOnExecutor implements MapWatch {
    private final MapWatch watch;
    private final ListenerQueue calls;

    WatchOnExecutor(String mapName, MapWatch watch, Executor executor) {
        this.watch = watch;
        this.calls = new ListenerQueue("the watch of map '" + mapName + "'", executor, failure -> {});
    }

    @Override
    public void changed(String key, Optional<MapValue> value) {
        calls.dispatch(calls.add(() -> watch.changed(key, value)));
    }

    @Override
    public void replaced() {
        calls.dispatch(calls.add(watch::replaced));
    }
}
