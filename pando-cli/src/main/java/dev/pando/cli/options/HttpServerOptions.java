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
import dev.pando.transport.tls.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for serving a member or a host over HTTP. */
public final class HttpServerOptions {
    /** The rest of a token file is not read. */
    private static final int MAX_TOKEN_FILE_BYTES = 1 << 16;

    @Option(
            names = "--http",
            paramLabel = "[HOST]:PORT",
            description = "Serve the HTTP API and web console at this address. HOST defaults to loopback; other"
                    + " addresses require a token or TLS. Uses HTTPS if TLS is configured.")
    private @Nullable String listen;

    @Option(
            names = "--http-token-file",
            paramLabel = "FILE",
            description = "File whose first line is the bearer token for HTTP clients (16 characters or"
                    + " more). With TLS, a client certificate is also accepted.")
    private @Nullable Path tokenFile;

    @Option(
            names = "--http-read-token-file",
            paramLabel = "FILE",
            description = "Like --http-token-file, for a second token that allows only reads, streams and metrics."
                    + " Writes then need the full token or a client certificate, also on loopback.")
    private @Nullable Path readTokenFile;

    private CompletableFuture<Void> preloaded = CompletableFuture.completedFuture(null);

    /**
     * Returns the HTTP options, or empty without {@code --http}. Call this before starting the member, so that usage
     * errors are reported first.
     *
     * @param map the member's map, or null if it has none
     * @param tls the member's TLS options, or null without TLS
     */
    public Optional<HttpOptions> options(@Nullable ServedMap map, @Nullable TlsOptions tls) {
        if (listen == null) {
            if (tokenFile != null) {
                throw new CommandException(ExitCode.USAGE, "--http-token-file requires --http");
            }
            if (readTokenFile != null) {
                throw new CommandException(ExitCode.USAGE, "--http-read-token-file requires --http");
            }
            return Optional.empty();
        }
        preloaded = Preloader.HTTP.start();
        HttpOptions options =
                map == null ? HttpServer.options() : HttpServer.options().map(map);
        options = tls == null ? options : options.tls(tls);
        String token = tokenFile == null ? null : token(tokenFile);
        String readToken = readTokenFile == null ? null : token(readTokenFile);
        if (token != null && token.equals(readToken)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "--http-token-file " + tokenFile + " and --http-read-token-file " + readTokenFile
                            + " hold the same token; generate a different token for each");
        }
        options = token == null ? options : options.token(token);
        return Optional.of(readToken == null ? options : options.readToken(readToken));
    }

    /** Must precede the server's start: two threads that initialize classes with cyclic references can deadlock. */
    void awaitPreloading() {
        preloaded.join();
    }

    /** Returns the address given by {@code --http}, or null. */
    @Nullable String listen() {
        return listen;
    }

    private static String token(Path file) {
        try {
            String token = firstLine(file);
            HttpServer.options().token(token);
            return token;
        } catch (IOException e) {
            throw new CommandException(ExitCode.USAGE, "cannot read the token from " + file + ": " + e, e);
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    ExitCode.USAGE, "the first line of " + file + " is not a valid token: " + e.getMessage(), e);
        }
    }

    /** Returns the first line that is not blank, without the spaces around it; empty if there is none. */
    private static String firstLine(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] start = in.readNBytes(MAX_TOKEN_FILE_BYTES);
            String text = TextFiles.decode(start).replaceAll("\\h", " ").stripLeading();
            String line = text.lines().findFirst().orElse("");
            if (start.length == MAX_TOKEN_FILE_BYTES && line.equals(text)) {
                throw new CommandException(
                        ExitCode.USAGE,
                        file + " has no complete line in its first 64 KiB; give a file whose first line is the token");
            }
            return line.strip();
        }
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
