package dev.pando.http.context;

import dev.pando.PandoClient;
import dev.pando.http.streams.WatchedMap;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The values of the application's {@code HttpOptions} that the internal packages need. Immutable.
 *
 * @param shards 0 unless a sharded map is served
 * @param client connects a host's server to all hosts
 * @param metrics returns the metrics in Prometheus text format
 * @param maxFollowers the most clients that may stream or wait at once
 * @param timeout the timeout for calls to the member
 * @param keepAlive how long a stream may be idle before a keep-alive is sent
 * @param bodyBytes the limit on the total size of buffered request bodies
 * @param nanoTime the clock for client timeouts
 * @param publicUrl where a reverse proxy serves this server
 */
public record ServerSettings(
        List<WatchedMap> maps,
        ServedRecipes recipes,
        int shards,
        Optional<Supplier<PandoClient>> client,
        Optional<Supplier<String>> metrics,
        int maxFollowers,
        Duration timeout,
        Duration keepAlive,
        long bodyBytes,
        LongSupplier nanoTime,
        Optional<URI> publicUrl) {}
