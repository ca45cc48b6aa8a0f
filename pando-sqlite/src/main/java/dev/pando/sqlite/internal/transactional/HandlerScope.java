package dev.pando.sqlite.internal.transactional;

import dev.pando.internal.service.AbandonableRun;
import dev.pando.service.store.EffectStore;
import dev.pando.sqlite.internal.jdbc.Connections;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Binds the connections of a transactional command, query or migration to the thread that runs it, so that {@link
 * HandlerDataSource} can find them.
 */
public final class HandlerScope {
    private static final ScopedValue<Connections> CURRENT = ScopedValue.newInstance();

    private HandlerScope() {}

    /** Returns the connections of the handler that this thread is running, or null. */
    static @Nullable Connections current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }

    public static boolean isInHandler() {
        return CURRENT.isBound();
    }

    /** Runs a handler, and closes its connections. A failure of the store replaces the handler's outcome. */
    static <T> T run(Connections connections, EffectStore.Lookup<Connection, T> handler) throws Exception {
        AbandonableRun run = AbandonableRun.current();
        return ScopedValue.where(CURRENT, connections)
                .call(() -> run.withCleanup(() -> handler.run(connections.openFirst()), connections::end));
    }
}
