package dev.pando.http.host;

import dev.pando.Host;
import dev.pando.http.context.ServerResources;
import dev.pando.http.context.ServerSettings;
import dev.pando.http.endpoints.PlainEndpoints;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Api;
import dev.pando.http.request.RecipePaths;
import dev.pando.http.request.Route;
import dev.pando.http.streams.WatchedMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The routes of a host, and those of its replicas under {@code /groups/NAME/}. Thread-safe. */
public final class HostApi implements Api {
    private static final Pattern IN_GROUP = Pattern.compile("/groups/([^/]+)/(.*)", Pattern.DOTALL);

    /** The paths that a client of a single member might try. */
    private static final Pattern OF_GROUP_ONLY = Pattern.compile(
            "/(log|map|keys|transaction|events|reconfiguration|replace-state|dismiss-alarm"
                    + "|leadership|skip|postponement|retirement|compaction|quota|(sessions|members|locks|elections|queues|counters|services)(/.*)?)");

    private final GroupApis groups;
    private final Optional<HostsClient> hosts;
    private final List<Route> routes;

    /** @throws IllegalArgumentException if the options do not suit a host */
    public HostApi(Host host, ServerResources resources, ServerSettings settings) {
        settings.maps().forEach(WatchedMap::checkServesGroups);
        this.hosts = settings.client().map(HostsClient::new);
        Map<String, ShardClients> clients = new HashMap<>();
        if (settings.shards() > 0) {
            if (settings.maps().isEmpty()) {
                throw new IllegalArgumentException(
                        "HttpOptions.shards needs the name of the sharded map. Set HttpOptions.map too.");
            }
            for (WatchedMap map : settings.maps()) {
                String name = map.name();
                clients.put(name, new ShardClients(name, settings.shards(), hosts.orElseThrow(), resources.limits()));
            }
        }
        this.groups = new GroupApis(host, resources, settings.maps(), settings.recipes());
        List<Route> all = new ArrayList<>();
        all.addAll(new HostEndpoints(host, groups).routes());
        all.add(new FleetEndpoint(host, hosts, resources.nanoTime()).route());
        all.addAll(new ShardEndpoints(resources, clients).routes());
        all.add(PlainEndpoints.metrics(settings.metrics()));
        all.addAll(PlainEndpoints.documents(
                "host.html", () -> HostOpenApi.document(settings.recipes().services()), settings.publicUrl()));
        this.routes = List.copyOf(all);
    }

    @Override
    public List<Route> routes() {
        return routes;
    }

    /** A group's console is public like the other static files, and is served whether or not the group exists. */
    @Override
    public Optional<String> guardedGroup(String path) {
        Matcher inGroup = IN_GROUP.matcher(path);
        return inGroup.matches() && !inGroup.group(2).isEmpty() ? Optional.of(inGroup.group(1)) : Optional.empty();
    }

    @Override
    public List<Route> routesAt(String path) {
        Matcher inGroup = IN_GROUP.matcher(path);
        if (OF_GROUP_ONLY.matcher(path).matches()) {
            throw new ProblemException(
                    Problem.NOT_FOUND,
                    "This server belongs to a host, which has " + ClientText.brief(path) + " for each group. Use"
                            + " /groups/NAME" + ClientText.brief(path) + "; GET /groups lists the names.");
        }
        if (!inGroup.matches()) {
            return routes;
        }
        return inGroup.group(2).isEmpty()
                ? List.of(PlainEndpoints.page(path, PlainEndpoints.MEMBER_PAGE))
                : RecipePaths.candidates(groups.routesOf(inGroup.group(1)), path);
    }

    @Override
    public void tick() {
        groups.tick();
    }

    @Override
    public long progress() {
        return groups.progress();
    }

    @Override
    public void close() {
        groups.close();
        hosts.ifPresent(HostsClient::close);
    }
}
