package dev.pando.http.endpoints;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pando.http.access.MetricsFilter;
import dev.pando.http.context.ServerSettings;
import dev.pando.http.json.Json;
import dev.pando.http.problem.ClientText;
import dev.pando.http.problem.Problem;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The endpoints for metrics, the web console, the OpenAPI document and the description of each {@link Problem}. */
public final class PlainEndpoints {
    public static final String MEMBER_PAGE = "index.html";

    private static final String RESOURCES = "/dev/pando/http/";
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

    private PlainEndpoints() {}

    public static Route metrics(Optional<Supplier<String>> metrics) {
        return Route.guarded("GET", "/metrics", exchange -> metrics(exchange, metrics))
                .onExecutor();
    }

    /**
     * Returns the routes of the public documents.
     *
     * @param page the console's file to serve at {@code /}
     */
    public static List<Route> documents(String page, Supplier<ObjectNode> openApi, Optional<URI> publicUrl) {
        return List.of(
                Route.open(
                                "GET",
                                "/openapi.json",
                                exchange -> exchange.respond(200, Exchange.JSON, withServer(openApi.get(), publicUrl)))
                        .onExecutor(),
                Route.open("GET", "/problems/{name}", PlainEndpoints::problem),
                page("/", page),
                Route.open("GET", "/{file}", exchange -> answerFile(exchange, CONSOLE + exchange.parameter())));
    }

    /** Returns the routes that the server of a single member has besides the member's own. */
    public static List<Route> ofMember(ServerSettings settings) {
        List<Route> all = new ArrayList<>(documents(
                MEMBER_PAGE, () -> ServiceOpenApi.document(settings.recipes().services()), settings.publicUrl()));
        all.add(metrics(settings.metrics()));
        return all;
    }

    private static byte[] withServer(ObjectNode openApi, Optional<URI> publicUrl) {
        publicUrl.ifPresent(url -> openApi.putArray("servers").addObject().put("url", url.toString()));
        return Json.bytes(openApi);
    }

    /** A page's links are relative, because a proxy may put a prefix before the server's root. */
    public static Route page(String path, String file) {
        String toRoot = "../"
                .repeat((int) path.chars().filter(character -> character == '/').count() - 1);
        return Route.open("GET", path, exchange -> {
            String html = new String(resource(CONSOLE + file).orElseThrow(), StandardCharsets.UTF_8);
            String linked = toRoot.isEmpty() ? html : html.replace("=\"./", "=\"" + toRoot);
            exchange.respond(200, Objects.requireNonNull(TYPES.get("html")), linked.getBytes(StandardCharsets.UTF_8));
        });
    }

    private static void metrics(Exchange exchange, Optional<Supplier<String>> metrics) {
        String text = metrics.orElseThrow(() -> new ProblemException(
                        Problem.NOT_SERVED,
                        "This server was started without metrics. Enable them with HttpOptions.metrics."))
                .get();
        String visible = MetricsFilter.visible(text, exchange.rights());
        exchange.respond(200, "text/plain; version=0.0.4; charset=utf-8", visible.getBytes(StandardCharsets.UTF_8));
    }

    private static void problem(Exchange exchange) {
        Problem problem = Problem.named(exchange.parameter()).orElseThrow(() -> notFound(exchange));
        exchange.respond(200, problem.title() + " (status " + problem.status() + ").\n" + problem.whatToDo() + "\n");
    }

    private static void answerFile(Exchange exchange, String file) {
        if (!FILE.matcher(file).matches()) {
            throw notFound(exchange);
        }
        byte[] content = resource(file).orElseThrow(() -> notFound(exchange));
        String ending = file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        exchange.respond(200, TYPES.getOrDefault(ending, Exchange.BYTES), content);
    }

    /** Reads a resource of this module; empty if it does not exist. */
    public static Optional<byte[]> resource(String file) {
        try (InputStream in = PlainEndpoints.class.getResourceAsStream(RESOURCES + file)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ProblemException notFound(Exchange exchange) {
        String path = String.valueOf(exchange.request().getHttpURI().getPath());
        return new ProblemException(Problem.NOT_FOUND, "Not found: " + ClientText.brief(path) + ".");
    }
}
