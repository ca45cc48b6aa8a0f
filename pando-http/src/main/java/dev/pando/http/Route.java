package dev.pando.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Maps an HTTP method and path to an endpoint.
 *
 * @param path an OpenAPI-style path; at most one parameter in braces, which matches any text, including slashes
 * @param isOpen whether the route needs no authentication
 * @param query the allowed query parameters
 * @param prefix the path up to its parameter, or the whole path if it has none
 * @param suffix the path after its parameter; empty if it has none
 */
record Route(
        String method,
        String path,
        boolean isOpen,
        List<String> query,
        Endpoint endpoint,
        String prefix,
        String suffix) {
    Route(String method, String path, boolean isOpen, List<String> query, Endpoint endpoint) {
        this(
                method,
                path,
                isOpen,
                query,
                endpoint,
                hasParameter(path) ? path.substring(0, path.indexOf('{')) : path,
                hasParameter(path) ? path.substring(path.lastIndexOf('}') + 1) : "");
    }

    /** Handles a request without blocking. An exception that it throws is sent as a problem response. */
    @FunctionalInterface
    interface Endpoint {
        void handle(Exchange exchange);
    }

    static Route guarded(String method, String path, Endpoint endpoint, String... query) {
        return new Route(method, path, false, List.of(query), endpoint);
    }

    static Route open(String method, String path, Endpoint endpoint) {
        return new Route(method, path, true, List.of(), endpoint);
    }

    /** Returns this route with a prefix before its path. */
    Route under(String prefix) {
        return new Route(method, prefix + path, isOpen, query, endpoint);
    }

    /** Returns this route for an endpoint that takes too long for the thread that selects all connections. */
    Route onExecutor() {
        Endpoint later = exchange -> exchange.thenBegin(CompletableFuture.completedFuture(exchange), endpoint::handle);
        return new Route(method, path, isOpen, query, later);
    }

    /** Returns the methods that the route serves. HEAD is served like GET, without the body. */
    List<String> methods() {
        return method.equals("GET") ? List.of("GET", "HEAD") : List.of(method);
    }

    boolean hasParameter() {
        return prefix.length() < path.length();
    }

    private static boolean hasParameter(String path) {
        return path.contains("{") && path.contains("}");
    }

    /** Returns the length of the path without its parameter. Of the routes that match, the longest serves a request. */
    int fixedLength() {
        return prefix().length() + suffix().length();
    }

    boolean matches(String requested) {
        return hasParameter()
                ? requested.startsWith(prefix()) && requested.endsWith(suffix()) && requested.length() > fixedLength()
                : requested.equals(path);
    }
}
