package dev.pando.spring.boot;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The properties of the HTTP server.
 *
 * @param listen Address at which to serve the application's services, the HTTP API and the web console, as HOST:PORT.
 *     HOST defaults to loopback; other addresses require TLS. Uses HTTPS if pando.tls is set. Needs
 *     dev.pando:pando-http. Default: no HTTP server.
 * @param tokenFile File whose first line is a bearer token with all rights, reloaded when it changes.
 * @param readTokenFile File whose first line is a bearer token that allows only reads, reloaded when it changes.
 * @param publicUrl URL at which browsers reach the server through a reverse proxy, with any path prefix.
 * @param allowedOrigins Origins whose pages may call the services' commands and queries.
 */
@ConfigurationProperties("pando.http")
record HttpProperties(
        String listen,
        @Nullable Path tokenFile,
        @Nullable Path readTokenFile,
        @Nullable String publicUrl,
        @Nullable List<String> allowedOrigins) {}
