package dev.pando.http.host;

import dev.pando.Host;
import dev.pando.HostedGroup;
import dev.pando.Member;
import dev.pando.http.context.ServedRecipes;
import dev.pando.http.context.ServerContext;
import dev.pando.http.context.ServerResources;
import dev.pando.http.endpoints.MemberApi;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Route;
import dev.pando.http.streams.WatchedMap;
import dev.pando.recipes.ReplicatedMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives each replica of a host a {@link MemberApi}, from its first request until it stops or is no longer used. A group
 * that receives no HTTP requests therefore costs the server nothing. Thread-safe.
 */
public final class GroupApis {
    /** How long a replica's events and recent map changes are kept after its last request or stream. */
    public static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Host host;
    private final ServerResources resources;
    private final List<WatchedMap> maps;
    private final ServedRecipes recipes;

    /** Changed only through the atomic {@code compute} methods. */
    private final Map<String, Served> served = new ConcurrentHashMap<>();

    private static final class Served {
        private final ServerContext context;
        private final MemberApi api;
        private final List<Route> routes;
        private long usedNanos;

        Served(ServerContext context, String group) {
            this.context = context;
            this.api = new MemberApi(context, List.of());
            this.routes = api.routes().stream()
                    .map(route -> route.under("/groups/" + group))
                    .toList();
        }
    }

    public GroupApis(Host host, ServerResources resources, List<WatchedMap> maps, ServedRecipes recipes) {
        this.host = host;
        this.resources = resources;
        this.maps = maps;
        this.recipes = recipes;
    }

    /**
     * Returns the routes of a group's replica, with their full paths.
     *
     * @throws ProblemException if this host has no running replica of the group
     * @throws IllegalArgumentException if the name is invalid
     */
    public List<Route> routesOf(String group) {
        Served current = served.compute(group, this::refresh);
        if (current == null) {
            throw notRunning(group);
        }
        return current.routes;
    }

    private @Nullable Served refresh(String group, @Nullable Served known) {
        Member member = host.member(group).orElse(null);
        Served current = known;
        if (current != null && !current.context.member().equals(member)) {
            release(group, current);
            current = null;
        }
        if (member == null) {
            return null;
        }
        if (current == null) {
            current = new Served(
                    resources.contextOf(member, Optional.of(group), mapsOf(member), recipes.registeredWith(member)),
                    group);
        }
        current.usedNanos = resources.nanoTime().getAsLong();
        return current;
    }

    /** Only some of a host's groups may have the map. */
    private List<WatchedMap> mapsOf(Member member) {
        return maps.stream()
                .filter(served -> ServedRecipes.isRegistered(() -> ReplicatedMap.of(member, served.name())))
                .toList();
    }

    /** @throws ProblemException if this host has no replica of the group */
    HostedGroup find(String group) {
        return host.groups().stream()
                .filter(each -> each.name().equals(group))
                .findAny()
                .orElseThrow(() -> new ProblemException(
                        Problem.UNKNOWN_GROUP,
                        "The host at " + host.address() + " has no replica of group '" + ClientText.brief(group)
                                + "'. The group is on other hosts, or does not exist."));
    }

    private ProblemException notRunning(String group) {
        HostedGroup replica = find(group);
        String state = switch (replica.state()) {
            case STARTING, RUNNING -> "is starting.";
            case STOPPED -> ("is stopped. " + replica.problem()).strip();
            case FAILED -> "has failed: " + replica.problem();
        };
        return new ProblemException(
                Problem.REPLICA_NOT_RUNNING, "The replica of group '" + group + "' at " + host.address() + " " + state);
    }

    /** Releases the replicas that have stopped or are unused. Called periodically. */
    public void tick() {
        served.keySet().forEach(group -> served.computeIfPresent(group, this::keepIfUsed));
    }

    private @Nullable Served keepIfUsed(String group, Served known) {
        long now = resources.nanoTime().getAsLong();
        if (!known.context.followers().isEmpty()) {
            known.usedNanos = now;
        }
        if (known.context.member().closed().isDone() || now - known.usedNanos >= UNUSED_NANOS) {
            release(group, known);
            return null;
        }
        known.api.tick();
        return known;
    }

    private static void release(String group, Served known) {
        known.context
                .followers()
                .endAll(new ProblemException(
                        Problem.REPLICA_NOT_RUNNING, "The replica of group '" + group + "' has stopped."));
        known.api.close();
    }

    long progress() {
        return served.values().stream().mapToLong(known -> known.api.progress()).sum();
    }

    void close() {
        served.values().forEach(known -> known.api.close());
    }
}
