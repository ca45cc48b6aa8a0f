package dev.pando.http.request;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Maps an HTTP method and path to an endpoint.
 *
 * @param path an OpenAPI-style path; at most one parameter in braces, which matches any text, including slashes
 * @param rule what a caller needs; null if the route needs no authentication
 * @param query the allowed query parameters
 * @param isNumbered whether the endpoint handles {@code Idempotency-Key}; any other write with that header is rejected
 * @param prefix the path up to its parameter, or the whole path if it has none
 * @param suffix the path after its parameter; empty if it has none
 */
public record Route(
        String method,
        String path,
        @Nullable Rule rule,
        List<String> query,
        Endpoint endpoint,
        boolean isNumbered,
        String prefix,
        String suffix) {
    public Route(String method, String path, @Nullable Rule rule, List<String> query, Endpoint endpoint) {
        this(
                method,
                path,
                rule,
                query,
                endpoint,
                /* isNumbered= */ false,
                hasParameter(path) ? path.substring(0, path.indexOf('{')) : path,
                hasParameter(path) ? path.substring(path.lastIndexOf('}') + 1) : "");
    }

    /** Handles a request without blocking. An exception that it throws is sent as a problem response. */
    @FunctionalInterface
    public interface Endpoint {
        void handle(Exchange exchange);
    }

    /**
     * Returns a route with the access rule that {@link RouteRules} lists for it. If a query parameter selects the
     * route's state machine, as {@code map} does, the route allows that parameter too.
     */
    public static Route guarded(String method, String path, Endpoint endpoint, String... query) {
        Rule rule = RouteRules.of(method, path);
        List<String> allowed = new ArrayList<>(List.of(query));
        rule.selector().ifPresent(allowed::add);
        return new Route(method, path, rule, List.copyOf(allowed), endpoint);
    }

    /** Returns a route that needs no authentication. */
    public static Route open(String method, String path, Endpoint endpoint) {
        return new Route(method, path, null, List.of(), endpoint);
    }

    /** Returns this route for an endpoint that handles {@code Idempotency-Key}. */
    public Route numbered() {
        return new Route(method, path, rule, query, endpoint, true, prefix, suffix);
    }

    /** Returns this route with another endpoint. */
    public Route handledBy(Endpoint other) {
        return new Route(method, path, rule, query, other, isNumbered, prefix, suffix);
    }

    /** Returns this route below a path that has no parameter. */
    public Route under(String parent) {
        return new Route(method, parent + path, rule, query, endpoint, isNumbered, parent + prefix, suffix);
    }

    /** Returns this route for an endpoint that takes too long for the thread that selects all connections. */
    public Route onExecutor() {
        Endpoint later = exchange -> exchange.thenBegin(CompletableFuture.completedFuture(exchange), endpoint::handle);
        return new Route(method, path, rule, query, later, isNumbered, prefix, suffix);
    }

    /** Returns the methods that the route serves. HEAD is served like GET, without the body. */
    public List<String> methods() {
        return method.equals("GET") ? List.of("GET", "HEAD") : List.of(method);
    }

    public boolean serves(String requested) {
        return method.equals(requested) || (requested.equals("HEAD") && method.equals("GET"));
    }

    public boolean isOpen() {
        return rule == null;
    }

    public boolean hasParameter() {
        return prefix.length() < path.length();
    }

    private static boolean hasParameter(String path) {
        return path.contains("{") && path.contains("}");
    }

    /** Returns the length of the path without its parameter. Of the routes that match, the longest serves a request. */
    public int fixedLength() {
        return prefix().length() + suffix().length();
    }

    public boolean matches(String requested) {
        return hasParameter()
                ? requested.startsWith(prefix()) && requested.endsWith(suffix()) && requested.length() > fixedLength()
                : requested.equals(path);
    }
}
