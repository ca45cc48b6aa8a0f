package dev.pando.http.streams;

import dev.pando.RaftOptions;
import dev.pando.recipes.MapValue;
import dev.pando.recipes.MapWatch;
import dev.pando.recipes.ReplicatedMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes a map's changes to the server that streams them. A map's listener must be registered before its member starts,
 * but the server starts later. This class therefore registers a listener that forwards to the server's
 * {@link MapChanges} while there is one. The application holds it as a {@code ServedMap}. Thread-safe.
 */
public final class WatchedMap {
    private final String name;

    /** Receives a single member's change notifications. Null while no server is running. */
    private final AtomicReference<@Nullable MapChanges> changes = new AtomicReference<>();

    /** The receivers for a host's replicas, by group. Only the groups that are being served have one. */
    private final Map<String, MapChanges> changesOfGroups = new ConcurrentHashMap<>();

    private volatile boolean isRegisteredForMember;

    /** @param name as for {@link ReplicatedMap#register}; must be the same on all members and never change */
    public WatchedMap(String name) {
        this.name = name;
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

    /** Registers the map for one group of a host. */
    public RaftOptions registerForGroup(RaftOptions options, String group) {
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
    public void checkServesGroups() {
        if (isRegisteredForMember) {
            throw new IllegalArgumentException("The map '" + name + "' was registered for a single member, so a host's"
                    + " server cannot watch it. Register it with ServedMap.registerForGroup instead.");
        }
    }

    /** @param group empty for a single member */
    public void addListener(Optional<String> group, MapChanges listener) {
        group.ifPresentOrElse(groupName -> changesOfGroups.put(groupName, listener), () -> changes.set(listener));
    }

    public void removeListener(Optional<String> group, MapChanges listener) {
        group.ifPresentOrElse(
                groupName -> changesOfGroups.remove(groupName, listener), () -> changes.compareAndSet(listener, null));
    }
}
