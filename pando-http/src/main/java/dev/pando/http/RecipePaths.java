package dev.pando.http;

import java.util.List;
import java.util.regex.Pattern;

/** Limits the name of a lock, election, queue or counter to one path segment, because an action may follow it. */
final class RecipePaths {
    private static final Pattern START = Pattern.compile("(?:/groups/[^/]+)?/(?:locks|elections|queues|counters)/");

    private RecipePaths() {}

    /** Returns the routes that may serve a path, which is still percent-encoded. */
    static List<Route> candidates(List<Route> routes, String path) {
        if (!START.matcher(path).lookingAt()) {
            return routes;
        }
        int segments = segments(path);
        return routes.stream()
                .filter(route -> route.matches(path) && segments(route.path()) == segments)
                .toList();
    }

    private static int segments(String path) {
        return path.split("/", -1).length;
    }
}
