package dev.pando.cli.options;

import dev.pando.Member;
import dev.pando.RaftException;
import dev.pando.cli.support.CommandException;
import dev.pando.cli.support.ExitCode;
import dev.pando.http.HttpOptions;
import dev.pando.http.HttpServer;
import dev.pando.http.ServedMap;
import dev.pando.micrometer.PandoMetrics;
import dev.pando.transport.TlsOptions;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options to serve a member over HTTP. */
public final class HttpServerOptions {
    @Option(
            names = "--http",
            paramLabel = "[HOST]:PORT",
            description = "Serve the member over HTTP there as well, for programs in any language, and with a page for"
                    + " browsers. Without HOST it is loopback; any other address needs a token, or TLS, which HTTP speaks where"
                    + " the member does.")
    private @Nullable String listen;

    @Option(
            names = "--http-token-file",
            paramLabel = "FILE",
            description =
                    "The token that whoever asks over HTTP has to send: the first line of this file, 16 characters"
                            + " or more. With TLS a client's certificate does as well.")
    private @Nullable Path tokenFile;

    /**
     * What was asked for; empty if nothing was. To be called before the member starts, so that a mistake is found first.
     *
     * @param map that the member has; null if it has none
     * @param tls by which the member itself speaks; null if it has none
     */
    public Optional<HttpOptions> options(@Nullable ServedMap map, @Nullable TlsOptions tls) {
        if (listen == null) {
            if (tokenFile != null) {
                throw new CommandException(ExitCode.USAGE, "--http-token-file is for a member with --http");
            }
            return Optional.empty();
        }
        HttpOptions options =
                map == null ? HttpServer.options() : HttpServer.options().map(map);
        options = tls == null ? options : options.tls(tls);
        return Optional.of(tokenFile == null ? options : options.token(token(tokenFile)));
    }

    private static String token(Path file) {
        try {
            String token = Files.readString(file, StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElse("")
                    .strip();
            HttpServer.options().token(token);
            return token;
        } catch (IOException e) {
            throw new CommandException(ExitCode.USAGE, "the token can't be read from " + file + ": " + e, e);
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    ExitCode.USAGE, "the first line of " + file + " is no token: " + e.getMessage(), e);
        }
    }

    /** With what the member measures under {@code /metrics}. Closes the member where that can't be. */
    public HttpServer serve(Member member, HttpOptions options) {
        PrometheusMeterRegistry metrics = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new PandoMetrics(member).bindTo(metrics);
        try {
            return options.metrics(metrics::scrape).start(member, String.valueOf(listen));
        } catch (IllegalArgumentException | RaftException e) {
            member.close();
            throw e;
        }
    }
}
