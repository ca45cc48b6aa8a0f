package dev.pando.http;

import dev.pando.RaftOptions;
import dev.pando.http.streams.WatchedMap;
import dev.pando.recipes.ReplicatedMap;
import java.util.Objects;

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
 */
public final class ServedMap {
    private final WatchedMap watched;

    /** @param name as for {@link ReplicatedMap#register}; must be the same on all members and never change */
    public ServedMap(String name) {
        this.watched = new WatchedMap(Objects.requireNonNull(name, "name"));
    }

    public String name() {
        return watched.name();
    }

    /** Registers the map, like {@link ReplicatedMap#register}. Use each instance for one member only. */
    public RaftOptions register(RaftOptions options) {
        return watched.register(options);
    }

    /**
     * Registers the map for one group of a host. Call it in the function that is passed to {@link RaftOptions#host}, for
     * each group that has the map. Use each instance for one host only.
     */
    public RaftOptions registerForGroup(RaftOptions options, String group) {
        Objects.requireNonNull(group, "group");
        return watched.registerForGroup(options, group);
    }

    WatchedMap watched() {
        return watched;
    }
}
