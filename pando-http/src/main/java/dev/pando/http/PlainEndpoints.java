package dev.pando.http;

import dev.pando.Readiness;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The endpoints for health probes, metrics, the web console, the OpenAPI document and the description of each
 * {@link Problem}.
 */
final class PlainEndpoints {
    private static final String CONSOLE = "console/";
    private static final Pattern FILE = Pattern.compile("([A-Za-z0-9_-][A-Za-z0-9._-]*/)*[A-Za-z0-9_-][A-Za-z0-9._-]*");
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "json", "application/json",
            "svg", "image/svg+xml",
            "png", "image/png",
            "ico", "image/x-icon",
            "txt", "text/plain; charset=utf-8",
            "woff2", "font/woff2");

    private final ServerContext service;
    private final Optional<Supplier<String>> metrics;

    PlainEndpoints(ServerContext service, Optional<Supplier<String>> metrics) {
        this.service = service;
        this.metrics = metrics;
    }

    List<Route> routes() {
        return List.of(
                Route.open("GET", "/health/live", this::live),
                Route.open("GET", "/health/ready", this::ready),
                Route.guarded("GET", "/metrics", this::metrics),
                Route.open("GET", "/openapi.json", exchange -> answerFile(exchange, "openapi.json")),
                Route.open("GET", "/problems/{name}", PlainEndpoints::problem),
                Route.open("GET", "/", exchange -> answerFile(exchange, CONSOLE + "index.html")),
                Route.open("GET", "/{file}", exchange -> answerFile(exchange, CONSOLE + exchange.parameter())));
    }

    private void live(Exchange exchange) {
        if (service.member().closed().isDone()) {
            throw new ProblemException(Problem.CLOSED, "The member has stopped.");
        }
        exchange.respond(Json.object().put("status", "live"));
    }

    /** The endpoint needs no authentication, so it withholds the reasons that can name addresses or files. */
    private void ready(Exchange exchange) {
        Readiness readiness = service.member().readiness();
        switch (readiness.state()) {
            case READY -> exchange.respond(Json.object().put("status", "ready"));
            case STOPPED -> throw new ProblemException(Problem.CLOSED, "The member is stopping or has stopped.");
            case HALTED -> throw new ProblemException(Problem.HALTED, readiness.reason());
            case NO_QUORUM ->
                throw new ProblemException(
                        Problem.NO_LEADER, "This member cannot reach a leader that has a quorum. See /status.");
            case DISK_UNWRITABLE, RESTORING, CATCHING_UP ->
                throw new ProblemException(Problem.NOT_READY, readiness.reason());
        }
    }

    private void metrics(Exchange exchange) {
        String text = metrics.orElseThrow(() -> new ProblemException(
                        Problem.NOT_SERVED,
                        "This server was started without metrics. Enable them with HttpOptions.metrics."))
                .get();
        exchange.respond(
                200,
                "text/plain; version=0.0.4; charset=utf-8",
                text.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    private static void problem(Exchange exchange) {
        Problem problem = Problem.named(exchange.parameter()).orElseThrow(() -> notFound(exchange));
        exchange.respond(200, problem.title() + " (status " + problem.status() + ").\n" + problem.whatToDo() + "\n");
    }

    private static void answerFile(Exchange exchange, String file) {
        if (!FILE.matcher(file).matches()) {
            throw notFound(exchange);
        }
        try (InputStream in = PlainEndpoints.class.getResourceAsStream(file)) {
            if (in == null) {
                throw notFound(exchange);
            }
            String ending = file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
            exchange.respond(200, TYPES.getOrDefault(ending, Exchange.BYTES), in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ProblemException notFound(Exchange exchange) {
        String path = String.valueOf(exchange.request().getHttpURI().getPath());
        return new ProblemException(Problem.NOT_FOUND, "Not found: " + Exchange.brief(path) + ".");
    }
}
