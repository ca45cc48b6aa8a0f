package dev.pando.http;

import dev.pando.Authorizer;
import dev.pando.Host;
import dev.pando.Member;
import dev.pando.PandoClient;
import dev.pando.StartException;
import dev.pando.access.AccessControlled;
import dev.pando.access.ControlledServers;
import dev.pando.http.access.Access;
import dev.pando.http.access.BearerTokens;
import dev.pando.http.context.ServedRecipes;
import dev.pando.http.context.ServerSettings;
import dev.pando.http.endpoints.MemberApi;
import dev.pando.http.endpoints.PlainEndpoints;
import dev.pando.http.host.HostApi;
import dev.pando.http.server.Origins;
import dev.pando.http.streams.WatchedMap;
import dev.pando.internal.limit.HeapLimit;
import dev.pando.recipes.ShardedMap;
import dev.pando.service.Service;
import dev.pando.service.tools.JsonService;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Options for serving a member or a host over HTTP. Immutable: each setter returns a modified copy.
 *
 * @apiNote Application API.
 */
public final class HttpOptions {
    /** A century. Stands for no timeout, and keeps deadlines in nanoseconds from overflowing. */
    private static final long MAX_TIMEOUT_MS = TimeUnit.DAYS.toMillis(100 * 365);

    static final HttpOptions DEFAULT = new HttpOptions(
            BearerTokens.NONE,
            null,
            List.of(),
            ServedRecipes.NONE,
            0,
            null,
            null,
            20_000,
            Duration.ofSeconds(30),
            Tuning.DEFAULTS,
            Origins.NONE);

    private final BearerTokens tokens;
    private final @Nullable TlsOptions tls;
    private final List<ServedMap> maps;
    private final ServedRecipes recipes;

    /** 0 unless a sharded map is served. */
    private final int shards;

    private final @Nullable Supplier<PandoClient> client;
    private final @Nullable Supplier<String> metrics;
    private final int maxFollowers;
    private final Duration timeout;
    private final Tuning tuning;
    private final Origins origins;

    /**
     * Settings that only tests change.
     *
     * @param keepAlive how long a stream may be idle before a keep-alive is sent
     * @param bodyBytes the limit on the total size of buffered request bodies
     * @param nanoTime the clock for client timeouts
     * @param stopTimeout how long closing waits for the requests in flight while no entry is applied
     */
    record Tuning(Duration keepAlive, long bodyBytes, LongSupplier nanoTime, Duration stopTimeout) {
        static final Tuning DEFAULTS = new Tuning(
                Duration.ofSeconds(15), HeapLimit.HTTP_BODIES.bytes(), System::nanoTime, Duration.ofSeconds(2));
    }

    private HttpOptions(
            BearerTokens tokens,
            @Nullable TlsOptions tls,
            List<ServedMap> maps,
            ServedRecipes recipes,
            int shards,
            @Nullable Supplier<PandoClient> client,
            @Nullable Supplier<String> metrics,
            int maxFollowers,
            Duration timeout,
            Tuning tuning,
            Origins origins) {
        this.tokens = tokens;
        this.tls = tls;
        this.maps = maps;
        this.recipes = recipes;
        this.shards = shards;
        this.client = client;
        this.metrics = metrics;
        this.maxFollowers = maxFollowers;
        this.timeout = timeout;
        this.tuning = tuning;
        this.origins = origins;
    }

    /**
     * Starts an HTTP server for a member. It runs until the member stops or {@link HttpServer#close} is called.
     *
     * @param listen the address as {@code host:port}, or {@code :port} for loopback; port 0 picks a free port
     * @throws StartException if the address cannot be bound, or if it is not loopback and lacks the protection that
     *     {@link #token} describes
     */
    public HttpServer start(Member member, String listen) {
        Objects.requireNonNull(member, "member");
        if (shards > 0) {
            throw new IllegalArgumentException(
                    "Only a host can serve a sharded map. Start the server for a Host, or leave out shards().");
        }
        AccessControlled controlled = ControlledServers.find(member, member.closed());
        ServerSettings settings = settings();
        return new HttpServer(
                resources -> new MemberApi(
                        resources.contextOf(member, Optional.empty(), settings.maps(), recipes),
                        PlainEndpoints.ofMember(settings)),
                controlled,
                controlled.accessGroup(),
                member.closed(),
                listen,
                this);
    }

    /**
     * Like {@link #start(Member, String)}, for a host. Each of its replicas has a member's routes under
     * {@code /groups/NAME}. The limits apply to all groups together.
     */
    public HttpServer start(Host host, String listen) {
        Objects.requireNonNull(host, "host");
        AccessControlled controlled = ControlledServers.find(host, host.closed());
        return new HttpServer(
                resources -> new HostApi(host, resources, settings()),
                controlled,
                Authorizer.ANY,
                host.closed(),
                listen,
                this);
    }

    /**
     * Requires clients to send this token as {@code Authorization: Bearer TOKEN}. With neither a token nor
     * {@link #tls}, the server accepts any process on this host and no others. On any address but loopback, a
     * token needs TLS, a {@link #publicUrl} with {@code https}, or a member that is {@code insecure()}.
     *
     * @param token an unguessable string of 16 to 1,000 printable ASCII characters, without spaces
     */
    public HttpOptions token(String token) {
        return withTokens(tokens.with(Access.FULL, token));
    }

    /**
     * Accepts a second token, which allows only reads: {@code GET}, {@code HEAD} and the queries of services. A request
     * that sends it is read-only even if it also presents a client certificate. Requests without credentials are then
     * rejected on loopback too, so with neither {@link #token} nor {@link #tls} the server accepts no writes.
     *
     * @param token as for {@link #token}, and different from that token
     */
    public HttpOptions readToken(String token) {
        return withTokens(tokens.with(Access.READ, token));
    }

    /**
     * Like {@link #token}, for the first line of a file. The server applies a change of the file within 10 s, also to
     * open streams. While the file is missing or invalid, the server accepts no such token.
     *
     * @throws IllegalArgumentException if the file has no valid token now
     */
    public HttpOptions tokenFile(Path file) {
        return withTokens(tokens.withFile(Access.FULL, Objects.requireNonNull(file, "file")));
    }

    /** Like {@link #tokenFile}, for the {@link #readToken}. */
    public HttpOptions readTokenFile(Path file) {
        return withTokens(tokens.withFile(Access.READ, Objects.requireNonNull(file, "file")));
    }

    private HttpOptions withTokens(BearerTokens accepted) {
        return new HttpOptions(
                accepted, tls, maps, recipes, shards, client, metrics, maxFollowers, timeout, tuning, origins);
    }

    /**
     * Enables HTTPS. Clients, including those on loopback, must then present a client or member certificate signed by a
     * trusted CA, or send the {@link #token} if one is set. Health probes need neither. The files are reloaded when
     * they change.
     *
     * @param files the TLS files, as for {@link dev.pando.RaftOptions#tls}; the member's own can be reused
     */
    public HttpOptions tls(TlsOptions files) {
        Objects.requireNonNull(files, "files");
        return new HttpOptions(
                tokens, files, maps, recipes, shards, client, metrics, maxFollowers, timeout, tuning, origins);
    }

    /**
     * Serves a map at {@code /map}. The map must have been registered with the member's options. A host serves it at
     * {@code /groups/NAME/map} for the groups that have it.
     */
    public HttpOptions map(ServedMap served) {
        Objects.requireNonNull(served, "served");
        return maps(List.of(served));
    }

    /** Like {@link #map}, for several maps. A request must then select one with the query parameter {@code map}. */
    public HttpOptions maps(List<ServedMap> served) {
        List<ServedMap> all = List.copyOf(Objects.requireNonNull(served, "served"));
        if (all.stream().map(ServedMap::name).distinct().count() < all.size()) {
            throw new IllegalArgumentException("Two of the served maps have the same name. List each map once.");
        }
        return new HttpOptions(
                tokens, tls, all, recipes, shards, client, metrics, maxFollowers, timeout, tuning, origins);
    }

    /**
     * Serves a {@linkplain dev.pando.recipes.ReplicatedLock lock table} at {@code /locks} and {@code /elections}. It must
     * have been registered with the member's options. A host serves it for the groups that have it.
     */
    public HttpOptions locks(String name) {
        Objects.requireNonNull(name, "name");
        return lockTables(List.of(name));
    }

    /**
     * Like {@link #locks}, for several tables. A request must then select one with the query parameter {@code locks}.
     */
    public HttpOptions lockTables(List<String> names) {
        Objects.requireNonNull(names, "names");
        return with(new ServedRecipes(names, recipes.queues(), recipes.counters(), recipes.services()));
    }

    /** Like {@link #locks}, for the queues to serve at {@code /queues/NAME}. */
    public HttpOptions queues(List<String> names) {
        Objects.requireNonNull(names, "names");
        return with(new ServedRecipes(recipes.locks(), names, recipes.counters(), recipes.services()));
    }

    /** Like {@link #locks}, for the counters to serve at {@code /counters/NAME}. */
    public HttpOptions counters(List<String> names) {
        Objects.requireNonNull(names, "names");
        return with(new ServedRecipes(recipes.locks(), recipes.queues(), names, recipes.services()));
    }

    /**
     * Serves the commands and queries of services at {@code /services/NAME}, and lets an administrator look at their
     * data. Each must have been registered with the member's options. A host serves it for the groups that have it.
     */
    public HttpOptions services(Service... services) {
        List<JsonService> all = Stream.of(services)
                .map(service -> JsonService.of(service.queryType().queries()).orElseThrow())
                .toList();
        if (all.stream().map(JsonService::name).distinct().count() < all.size()) {
            throw new IllegalArgumentException("Two of the served services have the same name. List each one once.");
        }
        return with(new ServedRecipes(recipes.locks(), recipes.queues(), recipes.counters(), all));
    }

    private HttpOptions with(ServedRecipes served) {
        return new HttpOptions(
                tokens, tls, maps, served, shards, client, metrics, maxFollowers, timeout, tuning, origins);
    }

    /**
     * Makes a host serve the keys of a {@link ShardedMap} at {@code /map/KEY}, including those whose shards are on other
     * hosts. The sharded map has the name of the {@link #map}. Several {@link #maps} have the same number of shards.
     *
     * @param count the number of shards, 1 to 10,000
     * @param connect sets the {@link #client}
     */
    public HttpOptions shards(int count, Supplier<PandoClient> connect) {
        Objects.requireNonNull(connect, "connect");
        String unused = ShardedMap.groupOf("map", count, ""); // checks the count
        return new HttpOptions(
                tokens, tls, maps, recipes, count, connect, metrics, maxFollowers, timeout, tuning, origins);
    }

    /**
     * Lets a host's server reach the other hosts, so that {@code /fleet} and the console cover their groups too. A
     * member's server does not use it.
     *
     * @param connect returns a new client of the hosts, which the server closes. It may block. It is called at the first
     *     request that needs it, and again if it throws
     */
    public HttpOptions client(Supplier<PandoClient> connect) {
        Objects.requireNonNull(connect, "connect");
        return new HttpOptions(
                tokens, tls, maps, recipes, shards, connect, metrics, maxFollowers, timeout, tuning, origins);
    }

    /** Serves metrics at {@code /metrics}. The supplier is called per request and returns Prometheus text format. */
    public HttpOptions metrics(Supplier<String> scrape) {
        Objects.requireNonNull(scrape, "scrape");
        return new HttpOptions(
                tokens, tls, maps, recipes, shards, client, scrape, maxFollowers, timeout, tuning, origins);
    }

    /** Sets the maximum number of clients that stream, or wait for a lock or an item, at once. Default: 20,000. */
    public HttpOptions maxFollowers(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("maxFollowers must be at least 1, not " + count + ".");
        }
        return new HttpOptions(tokens, tls, maps, recipes, shards, client, metrics, count, timeout, tuning, origins);
    }

    /**
     * Sets the timeout for appends and for the recipes' calls. When it expires, the client receives an "outcome
     * unknown" error. Default: 30 s. A century or more means no timeout.
     */
    public HttpOptions timeout(Duration limit) {
        long ms = TimeUnit.MILLISECONDS.convert(Objects.requireNonNull(limit, "limit"));
        if (ms < 1) {
            throw new IllegalArgumentException("The HTTP request timeout must be at least 1 ms, not " + ms + " ms.");
        }
        Duration bounded = Duration.ofMillis(Math.min(ms, MAX_TIMEOUT_MS));
        return new HttpOptions(
                tokens, tls, maps, recipes, shards, client, metrics, maxFollowers, bounded, tuning, origins);
    }

    /**
     * Declares where browsers reach this server through a reverse proxy. The server then accepts requests from the
     * console at that address, and {@code /openapi.json} names it. The proxy must remove the URL's path.
     *
     * <p>A server on loopback that has neither a {@link #token} nor TLS rejects the requests that a proxy has
     * forwarded. With this declaration it accepts them, so that the proxy alone decides who may call.
     *
     * @param url such as {@code https://admin.example.com/pando/}
     */
    public HttpOptions publicUrl(String url) {
        return with(origins.withPublicUrl(Objects.requireNonNull(url, "url")));
    }

    /**
     * Lets the pages of other origins call the commands and queries of the {@link #services}, and no other route. Such
     * a page needs the same token as any other caller.
     *
     * @param allowed such as {@code https://app.example.com}; there is no wildcard
     */
    public HttpOptions allowedOrigins(String... allowed) {
        return with(origins.withServiceOrigins(List.of(allowed)));
    }

    private HttpOptions with(Origins declared) {
        return new HttpOptions(
                tokens, tls, maps, recipes, shards, client, metrics, maxFollowers, timeout, tuning, declared);
    }

    Origins origins() {
        return origins;
    }

    HttpOptions tuning(Tuning changed) {
        return new HttpOptions(
                tokens, tls, maps, recipes, shards, client, metrics, maxFollowers, timeout, changed, origins);
    }

    HttpOptions keepAlive(Duration longest) {
        return tuning(new Tuning(longest, tuning.bodyBytes(), tuning.nanoTime(), tuning.stopTimeout()));
    }

    HttpOptions clock(LongSupplier nanos) {
        return tuning(new Tuning(tuning.keepAlive(), tuning.bodyBytes(), nanos, tuning.stopTimeout()));
    }

    HttpOptions bodyBytes(long max) {
        return tuning(new Tuning(tuning.keepAlive(), max, tuning.nanoTime(), tuning.stopTimeout()));
    }

    HttpOptions stopTimeout(Duration longest) {
        return tuning(new Tuning(tuning.keepAlive(), tuning.bodyBytes(), tuning.nanoTime(), longest));
    }

    BearerTokens tokens() {
        return tokens;
    }

    @Nullable TlsOptions tls() {
        return tls;
    }

    ServerSettings settings() {
        List<WatchedMap> watchedMaps = maps.stream().map(ServedMap::watched).toList();
        return new ServerSettings(
                watchedMaps,
                recipes,
                shards,
                Optional.ofNullable(client),
                Optional.ofNullable(metrics),
                maxFollowers,
                timeout,
                tuning.keepAlive(),
                tuning.bodyBytes(),
                tuning.nanoTime(),
                origins.publicUrl());
    }

    int maxFollowers() {
        return maxFollowers;
    }

    Tuning tuning() {
        return tuning;
    }
}
