package dev.pando.http.request;

import static dev.pando.AccessRole.ADMIN;
import static dev.pando.AccessRole.MONITOR;
import static dev.pando.AccessRole.READ;
import static dev.pando.AccessRole.WRITE;
import static dev.pando.http.request.Rule.Scope.ANY_MACHINE;
import static dev.pando.http.request.Rule.Scope.LOCKS;
import static dev.pando.http.request.Rule.Scope.MAP;
import static dev.pando.http.request.Rule.Scope.MAP_QUOTA;
import static dev.pando.http.request.Rule.Scope.NAMED_GROUP;
import static dev.pando.http.request.Rule.Scope.NAMED_MACHINE;
import static dev.pando.http.request.Rule.Scope.WHOLE_GROUP;

import dev.pando.AccessRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The table of who may use which route. Each row gives the role that a caller needs, what the caller needs it on, a
 * method, and paths. {@link Route#guarded} fails for a route that is missing here, so a rule cannot be forgotten.
 * Immutable.
 */
public final class RouteRules {
    /** The table's entries. They are routes only so that they can match paths, and their endpoints do nothing. */
    private static final List<Route> TEMPLATES = new ArrayList<>();

    static {
        add(
                MONITOR,
                ANY_MACHINE,
                "GET",
                "/status",
                "/events",
                "/members",
                "/members/{id}",
                "/metrics",
                "/groups",
                "/fleet");
        add(MONITOR, NAMED_GROUP, "GET", "/groups/{group}");
        add(ADMIN, WHOLE_GROUP, "DELETE", "/members/{id}");
        add(ADMIN, WHOLE_GROUP, "POST", "/reconfiguration", "/leadership", "/compaction");
        add(ADMIN, WHOLE_GROUP, "POST", "/skip", "/postponement", "/replace-state", "/dismiss-alarm");
        add(ADMIN, ANY_MACHINE, "POST", "/retirement"); // Admission checks the state machine that the body names
        add(READ, WHOLE_GROUP, "GET", "/log");
        add(WRITE, WHOLE_GROUP, "POST", "/log");
        add(WRITE, ANY_MACHINE, "POST", "/sessions");
        add(WRITE, ANY_MACHINE, "PUT", "/sessions/{session}");
        add(READ, MAP, "GET", "/map", "/map/{key}", "/keys", "/quota");
        add(WRITE, MAP, "PUT", "/map/{key}");
        add(WRITE, MAP, "DELETE", "/map/{key}");
        add(WRITE, MAP, "POST", "/transaction");
        add(ADMIN, MAP_QUOTA, "PUT", "/quota");
        add(ADMIN, MAP_QUOTA, "DELETE", "/quota");
        add(READ, LOCKS, "GET", "/locks", "/locks/{name}", "/elections/{name}");
        add(WRITE, LOCKS, "POST", "/locks/{name}/acquire", "/locks/{name}/renew", "/locks/{name}/release");
        add(WRITE, LOCKS, "POST", "/elections/{name}/campaign", "/elections/{name}/renew", "/elections/{name}/resign");
        add(READ, ANY_MACHINE, "GET", "/queues", "/counters");
        add(READ, NAMED_MACHINE, "GET", "/queues/{name}", "/queues/{name}/dead-letters", "/counters/{name}");
        add(WRITE, NAMED_MACHINE, "POST", "/queues/{name}/offer", "/queues/{name}/take", "/queues/{name}/renew");
        add(WRITE, NAMED_MACHINE, "POST", "/queues/{name}/done", "/queues/{name}/give-back");
        add(WRITE, NAMED_MACHINE, "POST", "/queues/{name}/requeue", "/queues/{name}/discard");
        add(ADMIN, NAMED_MACHINE, "POST", "/queues/{name}/limit-deliveries");
        add(WRITE, NAMED_MACHINE, "POST", "/counters/{name}/add", "/counters/{name}/compare-and-set");
        add(READ, ANY_MACHINE, "GET", "/services");
        add(ADMIN, NAMED_MACHINE, "GET", "/services/{name}/tables", "/services/{name}/agenda");
        add(ADMIN, NAMED_MACHINE, "POST", "/services/{name}/agenda/retry", "/services/{name}/agenda/drop");
        add(ADMIN, NAMED_MACHINE, "POST", "/services/{name}/rows", "/services/{name}/sql");
        // These only reject an unknown name. A declared command or query has its own route and rule.
        add(READ, ANY_MACHINE, "POST", "/services/{service}/commands/{command}", "/services/{service}/queries/{query}");
    }

    private RouteRules() {}

    private static void add(AccessRole role, Rule.Scope scope, String method, String... paths) {
        for (String path : paths) {
            TEMPLATES.add(new Route(method, path, new Rule(role, scope), List.of(), exchange -> {}));
        }
    }

    public static Rule of(String method, String path) {
        return TEMPLATES.stream()
                .filter(route -> route.method().equals(method) && route.path().equals(path))
                .findAny()
                .map(Route::rule)
                .orElseThrow(() -> new IllegalStateException(method + " " + path + " has no rule in RouteRules."));
    }

    /** Returns the template that matches a request's path within a group, whether or not that group exists. */
    public static Optional<Route> matching(String method, String path) {
        return TEMPLATES.stream()
                .filter(route -> route.matches(path) && route.methods().contains(method))
                .max(Comparator.comparingInt(Route::fixedLength));
    }
}
