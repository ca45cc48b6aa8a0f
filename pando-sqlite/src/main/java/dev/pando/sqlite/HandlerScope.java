package dev.pando.sqlite;

import dev.pando.service.store.EffectStore;
import dev.pando.sqlite.internal.jdbc.Connections;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** One run of a transactional command, query or migration, which its thread can find in order to open connections. */
final class HandlerScope {
    private static final ThreadLocal<@Nullable HandlerScope> CURRENT = new ThreadLocal<>();

    private final Connections connections;

    private HandlerScope(Connections connections) {
        this.connections = connections;
    }

    /** Returns the scope of the handler that this thread is running, or null. */
    static @Nullable HandlerScope current() {
        return CURRENT.get();
    }

    /** Runs a handler, and closes its connections. A failure of the store replaces the handler's outcome. */
    static <T> T run(Connections connections, EffectStore.Lookup<Connection, T> handler) throws Exception {
        HandlerScope outer = CURRENT.get();
        CURRENT.set(new HandlerScope(connections));
        try {
            return handler.run(connections.openFirst());
        } finally {
            CURRENT.set(outer);
            connections.end();
        }
    }

    /** Opens a further logical connection, in auto-commit mode. */
    Connection newConnection() throws SQLException {
        return connections.open();
    }
}
