package dev.pando.http.request;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A route's parameter normally matches slashes too, as a map's key needs. {@code GET /locks/x/acquire} would then read
 * a lock named {@code x/acquire}. This class prevents that by limiting the name of a lock, election, queue, counter or
 * service to one path segment. Stateless.
 */
public final class RecipePaths {
    private static final Pattern RECIPE_PREFIX =
            Pattern.compile("(?:/groups/[^/]+)?/(?:locks|elections|queues|counters|services)/");

    private RecipePaths() {}

    /** Returns the routes that may serve a path, which is still percent-encoded. */
    public static List<Route> candidates(List<Route> routes, String path) {
        if (!RECIPE_PREFIX.matcher(path).lookingAt()) {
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
