package dev.pando.cli.options;

import dev.pando.Host;
import dev.pando.HostOptions;
import dev.pando.PandoClient;
import dev.pando.RaftOptions;
import dev.pando.cli.support.PandoFacade;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import dev.pando.recipes.ReplicatedMap;
import dev.pando.recipes.ShardedMap;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of the command that runs a host. */
public final class HostProcessOptions {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    @Mixin
    private FixedPlacement placement = new FixedPlacement();

    @Mixin
    private FleetOptions fleet = new FleetOptions();

    @Mixin
    private NetworkOptions network = new NetworkOptions();

    @Mixin
    private ClusterOptions tuning = new ClusterOptions();

    @Mixin
    private LogContentOptions content = new LogContentOptions();

    @Option(
            names = "--max-groups",
            paramLabel = "N",
            description = "Refuse to create or join groups beyond N. Default: 10000.")
    private @Nullable Integer maxGroups;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "Size of the pools that run Raft and the maps. Default: the number of CPUs, but 2 to 8.")
    private @Nullable Integer threads;

    @Option(
            names = "--disk-threads",
            paramLabel = "N",
            description = "Size of the pools that write logs and do other disk I/O. Default: 4.")
    private @Nullable Integer diskThreads;

    @Option(
            names = "--join-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long a new replica may take to catch up. Raise it for large groups. Default: 1m.")
    private @Nullable Duration joinTimeout;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "With --http and --map, serve the keys of each map, which has N shards, at /map/KEY.")
    private @Nullable Integer shards;

    @Option(
            names = "--group-metrics",
            split = ",",
            paramLabel = "PATTERN",
            converter = GroupPatternConverter.class,
            description = "With --http, add about 50 time series to /metrics for each group that matches one of these"
                    + " names, in which * stands for any text. Default: only the host's totals.")
    private List<Pattern> groupMetrics = List.of();

    @Mixin
    private MaintenanceOptions maintenance = new MaintenanceOptions();

    @Mixin
    private HttpServerOptions http = new HttpServerOptions();

    /** A host that has started, and its server if {@code --http} was given. */
    public record Started(Host host, Optional<HttpServer> server) implements AutoCloseable {
        @Override
        public void close() {
            try {
                host.close();
            } finally {
                server.ifPresent(HttpServer::close);
            }
        }
    }

    public Path data() {
        return placement.data();
    }

    /**
     * Starts the host and its HTTP server.
     *
     * @throws IllegalArgumentException if the library rejects a value
     */
    public Started open() {
        RaftOptions common = tuning.options();
        Placement inFleet = fleet.applyTo(placement);
        RaftOptions ofHost =
                network.withAccess(inFleet.applyTo(network.withAddress(maintenance.applyTo(common))), inFleet);
        List<ServedMap> served = http.listen() == null
                ? List.of()
                : content.maps().stream().map(ServedMap::new).toList();
        Optional<HttpOptions> serving = http.options(served, ofHost.tls()).map(content::serve);
        checkShards(content.maps());
        if (!groupMetrics.isEmpty() && serving.isEmpty()) {
            throw new IllegalArgumentException("--group-metrics requires --http");
        }
        Host host = ofHost.host(placement.listen(), ofGroups(common, served), fleet.applyTo(limits()));
        try {
            content.startQuotas(host.closed()).ifPresent(quotas -> host.onMember(quotas::add));
            return new Started(host, serving.map(options -> serve(host, options, ofHost.tls())));
        } catch (RuntimeException e) {
            host.close();
            throw e;
        }
    }

    private void checkShards(List<String> maps) {
        if (shards == null) {
            return;
        }
        if (maps.isEmpty() || http.listen() == null) {
            throw new IllegalArgumentException("--shards requires --http, and --map with the sharded map's name");
        }
        for (String map : maps) {
            List<String> unused = ShardedMap.groups(map, shards);
        }
    }

    private Function<String, RaftOptions> ofGroups(RaftOptions common, List<ServedMap> served) {
        RaftOptions base = maintenance.applyTo(joinTimeout == null ? common : common.joinTimeout(joinTimeout));
        RaftOptions shared =
                content.applyTo(base, ReplicatedMap::register); // rejects bad values before any group starts
        List<String> names = content.maps();
        return served.isEmpty()
                ? group -> shared
                : group -> content.applyTo(
                        base, (options, name) -> served.get(names.indexOf(name)).registerForGroup(options, group));
    }

    private HostOptions limits() {
        HostOptions limits = HostOptions.defaults();
        limits = maxGroups == null ? limits : limits.maxGroups(maxGroups);
        limits = threads == null ? limits : limits.threads(threads);
        return diskThreads == null ? limits : limits.diskThreads(diskThreads);
    }

    private HttpServer serve(Host host, HttpOptions given, @Nullable TlsOptions tls) {
        HttpOptions options = shards == null
                ? given.client(() -> connect(host, tls))
                : given.shards(shards, () -> connect(host, tls));
        http.awaitPreloading();
        return options.metrics(ProcessMetrics.of(host, groupMetrics)).start(host, String.valueOf(http.listen()));
    }

    /** Connects to this process's host, through which the client finds the others. */
    private static PandoClient connect(Host host, @Nullable TlsOptions tls) {
        return PandoFacade.PANDO.connect(List.of(host.address()), CONNECT_TIMEOUT, TlsFileOptions.asClient(tls));
    }
}
