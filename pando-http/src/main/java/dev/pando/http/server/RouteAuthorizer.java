package dev.pando.http.server;

import dev.pando.AccessRole;
import dev.pando.access.Permission;
import dev.pando.http.access.Admission;
import dev.pando.http.access.Rights;
import dev.pando.http.context.ServerSettings;
import dev.pando.http.problem.ProblemException;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import dev.pando.http.request.RouteRules;
import dev.pando.http.request.Rule;
import dev.pando.http.streams.WatchedMap;
import dev.pando.recipes.ShardedMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides whether an authenticated request may use its route. The route's {@link Rule} gives a role and a scope. This
 * class finds the group and the state machine that the request addresses, and checks the role on those. The
 * {@link Router} calls it before the endpoint runs. Thread-safe.
 */
public final class RouteAuthorizer {
    /** The rule for a path within a group that has no rule of its own. */
    private static final Rule DEFAULT_RULE = new Rule(AccessRole.MONITOR, Rule.Scope.ANY_MACHINE);

    private static final Rule LOG_READ = RouteRules.of("GET", "/log");

    // The names of the served maps and lock tables.
    private final List<String> maps;
    private final List<String> lockTables;

    /** 0 unless a sharded map is served. */
    private final int shards;

    public RouteAuthorizer(ServerSettings settings) {
        this.maps = settings.maps().stream().map(WatchedMap::name).toList();
        this.lockTables = settings.recipes().locks();
        this.shards = settings.shards();
    }

    /** Rejects a caller without any role in a host's group, with a response that hides whether the group exists. */
    void checkGroup(Rights rights, String method, String path) {
        if (rights.seesGroup(rights.group())) {
            return;
        }
        String prefix = "/groups/" + rights.group();
        Optional<Route> route = RouteRules.matching(method, path.substring(prefix.length()));
        String action = method + " " + prefix + route.map(Route::path).orElse("");
        Rule rule = route.map(Route::rule).orElse(DEFAULT_RULE);
        rights.requireQuietly(action, rights.onAnyMachine(rule.role()));
    }

    /** @throws ProblemException if the request is denied */
    Admission admit(Rights rights, Route route, Exchange exchange) {
        // Health probes have no rule, but those of a host's replica would reveal that its group exists.
        Rule rule = Objects.requireNonNullElse(route.rule(), DEFAULT_RULE);
        String machine = machine(rule, exchange);
        Permission needed = permission(rule, rights, machine, exchange.parameter());
        // The audit log may show a member's id, but no other parameter: those are keys, locks' names and session ids.
        String action = route.method() + " " + route.path().replace("{id}", exchange.parameter());
        if (rule.scope() == Rule.Scope.MAP_QUOTA) { // the permission does not name the map
            Permission onMap = Permission.onMachine(rule.role(), rights.group(), machine);
            action += " for " + onMap.resource();
        }
        boolean hasTargetInBody = rule.role() == AccessRole.ADMIN
                && !List.of("DELETE", "GET").contains(route.method())
                && rule.scope() != Rule.Scope.SERVICE;
        if (hasTargetInBody) {
            rights.requireQuietly(action, needed); // Admission.bodyParsed audits it
        } else {
            rights.require(action, needed);
        }
        if (rule.equals(LOG_READ)) {
            rights.auditLogRead(action);
        }
        return new Admission(rights, action, needed, machine);
    }

    /** Returns the name of the state machine that the request addresses; empty if it addresses no single one. */
    private String machine(Rule rule, Exchange exchange) {
        Optional<String> selected = rule.selector().flatMap(exchange::query);
        return switch (rule.scope()) {
            case MAP, MAP_QUOTA -> selected.orElseGet(() -> onlyOne(maps, "maps", "map"));
            case LOCKS -> selected.orElseGet(() -> onlyOne(lockTables, "lock tables", "locks"));
            case NAMED_MACHINE -> exchange.parameter();
            case SERVICE -> rule.service();
            case ANY_MACHINE, WHOLE_GROUP, NAMED_GROUP -> "";
        };
    }

    /**
     * Returns the state machine for a request that selects none; empty if none of its kind is served. The first of
     * several is no default, because another server may list them in another order.
     */
    private static String onlyOne(List<String> served, String kind, String selector) {
        if (served.size() > 1) {
            throw ProblemException.invalid(
                    "This server has several " + kind + ". Select one with ?" + selector + "=NAME.");
        }
        return served.isEmpty() ? "" : served.get(0);
    }

    private Permission permission(Rule rule, Rights rights, String machine, String parameter) {
        AccessRole role = rule.role();
        return switch (rule.scope()) {
            case ANY_MACHINE -> rights.onAnyMachine(role);
            case WHOLE_GROUP -> Permission.onWholeGroup(role, rights.group());
            case NAMED_GROUP -> Permission.onAnyMachine(role, parameter);
            case LOCKS, NAMED_MACHINE, SERVICE -> Permission.onMachine(role, rights.group(), machine);
            case MAP_QUOTA -> Permission.onEverything(role);
            case MAP -> Permission.onMachine(role, groupOfKey(rights, machine, parameter), machine);
        };
    }

    /** Returns the group that stores a key: its shard for a sharded map, and otherwise the request's group. */
    private String groupOfKey(Rights rights, String map, String key) {
        return rights.isForHost() && shards > 0 ? ShardedMap.groupOf(map, shards, key) : rights.group();
    }
}
