package dev.pando.http;

import dev.pando.RaftOptions;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.MapWatch;
import dev.pando.recipes.ReplicatedMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A replicated key-value map that an {@link HttpServer} serves and whose changes it streams to watchers. Register it
 * with the member's options before starting the member, then pass it to the server's options:
 *
 * <pre>{@code
 * ServedMap settings = new ServedMap("settings");
 * Member member = settings.register(Raft.options()).start(":10240");
 * HttpServer server = HttpServer.options().map(settings).start(member, ":8080");
 * }</pre>
 */
public final class ServedMap {
    private final String name;

    /** Receives change notifications. Null while no server is running. */
    private final AtomicReference<@Nullable MapChanges> changes = new AtomicReference<>();

    /** @param name as for {@link ReplicatedMap#register}; must be the same on all members and never change */
    public ServedMap(String name) {
        this.name = Objects.requireNonNull(name, "name");
    }

    public String name() {
        return name;
    }

    /** Registers the map, like {@link ReplicatedMap#register}. Use each instance for one member only. */
    public RaftOptions register(RaftOptions options) {
        MapWatch watch = new MapWatch() {
            @Override
            public void changed(String key, Optional<MapValue> value) {
                MapChanges receiver = changes.get();
                if (receiver != null) {
                    receiver.changed(key);
                }
            }

            @Override
            public void replaced() {
                MapChanges receiver = changes.get();
                if (receiver != null) {
                    receiver.replaced();
                }
            }
        };
        // Runs on the state machine thread, which is cheap: a change only records its key, and only if it is watched.
        return ReplicatedMap.register(options, name, watch, Runnable::run);
    }

    /** Sets the receiver of change notifications, or clears it if null. */
    void setListener(@Nullable MapChanges server) {
        changes.set(server);
    }
}
