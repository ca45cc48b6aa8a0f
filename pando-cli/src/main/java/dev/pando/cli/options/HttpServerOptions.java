package dev.pando.cli.options;

import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.cli.support.Preloader;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import dev.pando.transport.TlsOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for serving a member or a host over HTTP. */
public final class HttpServerOptions {
    @Option(
            names = "--http",
            paramLabel = "[HOST]:PORT",
            description = "Serve the HTTP API and web console at this address. HOST defaults to loopback; other"
                    + " addresses require TLS. Uses HTTPS if TLS is configured.")
    private @Nullable String listen;

    @Option(
            names = "--http-token-file",
            paramLabel = "FILE",
            description = "File whose first line is the bearer token for HTTP clients (16 characters or"
                    + " more). Reloaded when it changes. With TLS, a client certificate is also accepted.")
    private @Nullable Path tokenFile;

    @Option(
            names = "--http-read-token-file",
            paramLabel = "FILE",
            description = "Like --http-token-file, for a second token that allows only reads, streams and metrics."
                    + " Writes then need the full token or a client certificate, also on loopback.")
    private @Nullable Path readTokenFile;

    @Option(
            names = "--http-public-url",
            paramLabel = "URL",
            description = "Where browsers reach the HTTP server through a reverse proxy, with any path prefix.")
    private @Nullable String publicUrl;

    private CompletableFuture<Void> preloaded = CompletableFuture.completedFuture(null);

    /**
     * Returns the HTTP options, or empty without {@code --http}. Call this before starting the member, so that usage
     * errors are reported first.
     *
     * @param maps the member's maps
     * @param tls the member's TLS options, or null without TLS
     */
    public Optional<HttpOptions> options(List<ServedMap> maps, @Nullable TlsOptions tls) {
        if (listen == null) {
            if (tokenFile != null) {
                throw new CommandException(ExitCode.USAGE, "--http-token-file requires --http");
            }
            if (readTokenFile != null) {
                throw new CommandException(ExitCode.USAGE, "--http-read-token-file requires --http");
            }
            if (publicUrl != null) {
                throw new CommandException(ExitCode.USAGE, "--http-public-url requires --http");
            }
            return Optional.empty();
        }
        preloaded = Preloader.HTTP.start();
        HttpOptions options = HttpServer.options().maps(maps);
        options = tls == null ? options : options.tls(tls);
        try {
            options = publicUrl == null ? options : options.publicUrl(publicUrl);
            options = tokenFile == null ? options : options.tokenFile(tokenFile);
            return Optional.of(readTokenFile == null ? options : options.readTokenFile(readTokenFile));
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    /** Must precede the server's start: two threads that initialize classes with cyclic references can deadlock. */
    void awaitPreloading() {
        preloaded.join();
    }

    /** Returns the address given by {@code --http}, or null. */
    @Nullable String listen() {
        return listen;
    }

    /** Starts the HTTP server with the member's metrics at {@code /metrics}. Closes the member if that fails. */
    public HttpServer serve(Member member, HttpOptions options) {
        awaitPreloading();
        try {
            return options.metrics(ProcessMetrics.of(member)).start(member, String.valueOf(listen));
        } catch (IllegalArgumentException | RaftException e) {
            member.close();
            throw e;
        }
    }
}
