package dev.pando.http;

import dev.pando.RaftOptions;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.MapWatch;
import dev.pando.recipes.ReplicatedMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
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
 *
 * @apiNote Application API.
 * @since 0.1
 */
public final class ServedMap {
    private final String name;

    /** Receives a single member's change notifications. Null while no server is running. */
    private final AtomicReference<@Nullable MapChanges> changes = new AtomicReference<>();

    /** The receivers for a host's replicas, by group. Only the groups that are being served have one. */
    private final Map<String, MapChanges> changesOfGroups = new ConcurrentHashMap<>();

    private volatile boolean isRegisteredForMember;

    /** @param name as for {@link ReplicatedMap#register}; must be the same on all members and never change */
    public ServedMap(String name) {
        this.name = Objects.requireNonNull(name, "name");
    }

    public String name() {
        return name;
    }

    /** Registers the map, like {@link ReplicatedMap#register}. Use each instance for one member only. */
    public RaftOptions register(RaftOptions options) {
        RaftOptions registered = register(options, changes::get);
        isRegisteredForMember = true;
        return registered;
    }

    /**
     * Registers the map for one group of a host. Call it in the function that is passed to {@link RaftOptions#host}, for
     * each group that has the map. Use each instance for one host only.
     */
    public RaftOptions registerForGroup(RaftOptions options, String group) {
        Objects.requireNonNull(group, "group");
        return register(options, () -> changesOfGroups.get(group));
    }

    private RaftOptions register(RaftOptions options, Supplier<@Nullable MapChanges> listener) {
        MapWatch watch = new MapWatch() {
            @Override
            public void changed(String key, Optional<MapValue> value) {
                MapChanges receiver = listener.get();
                if (receiver != null) {
                    receiver.changed(key);
                }
            }

            @Override
            public void replaced() {
                MapChanges receiver = listener.get();
                if (receiver != null) {
                    receiver.replaced();
                }
            }
        };
        // Runs on the state machine thread, which is cheap: a change only records its key, and only if it is watched.
        return ReplicatedMap.register(options, name, watch, Runnable::run);
    }

    /** @throws IllegalArgumentException if changes would be reported without their group */
    void checkServesGroups() {
        if (isRegisteredForMember) {
            throw new IllegalArgumentException("The map '" + name + "' was registered for a single member, so a host's"
                    + " server cannot watch it. Register it with ServedMap.registerForGroup instead.");
        }
    }

    /** @param group empty for a single member */
    void addListener(Optional<String> group, MapChanges listener) {
        group.ifPresentOrElse(each -> changesOfGroups.put(each, listener), () -> changes.set(listener));
    }

    void removeListener(Optional<String> group, MapChanges listener) {
        group.ifPresentOrElse(
                each -> changesOfGroups.remove(each, listener), () -> changes.compareAndSet(listener, null));
    }
}
