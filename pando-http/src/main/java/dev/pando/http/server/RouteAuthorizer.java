package dev.pando.http.server;

import dev.pando.AccessRole;
import dev.pando.access.Permission;
import dev.pando.http.access.Admission;
import dev.pando.http.access.Rights;
import dev.pando.http.context.ServerSettings;
import dev.pando.http.problem.Problem;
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

    // The state machines for requests that select none. Each name is empty if none of its kind is served.
    private final String defaultMap;
    private final String defaultLocks;

    private final boolean hasSeveralMaps;
    private final boolean hasSeveralLockTables;
    /** 0 unless a sharded map is served. */
    private final int shards;

    public RouteAuthorizer(ServerSettings settings) {
        this.defaultMap =
                settings.maps().stream().map(WatchedMap::name).findFirst().orElse("");
        this.defaultLocks = settings.recipes().locks().stream().findFirst().orElse("");
        this.hasSeveralMaps = settings.maps().size() > 1;
        this.hasSeveralLockTables = settings.recipes().locks().size() > 1;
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
        try {
            if (hasTargetInBody) {
                rights.requireQuietly(action, needed); // Admission.bodyParsed audits it
            } else {
                rights.require(action, needed);
            }
        } catch (ProblemException denial) {
            throw withSelectorAdvice(denial, rule, exchange);
        }
        if (rule.equals(LOG_READ)) {
            rights.auditLogRead(action);
        }
        return new Admission(rights, action, needed, machine);
    }

    /** A caller that is denied the default map or lock table probably meant another one. */
    private ProblemException withSelectorAdvice(ProblemException denial, Rule rule, Exchange exchange) {
        boolean hasChoice = (rule.scope() == Rule.Scope.MAP && hasSeveralMaps)
                || (rule.scope() == Rule.Scope.LOCKS && hasSeveralLockTables);
        Optional<String> omitted =
                rule.selector().filter(name -> exchange.query(name).isEmpty());
        if (denial.problem() != Problem.ACCESS_DENIED || !hasChoice || omitted.isEmpty()) {
            return denial;
        }
        return denial.with(
                "whatToDo",
                "The request went to the first of several state machines. Select another with ?" + omitted.get()
                        + "=NAME, or ask an administrator for the role.");
    }

    /** Returns the name of the state machine that the request addresses; empty if it addresses no single one. */
    private String machine(Rule rule, Exchange exchange) {
        Optional<String> selected = rule.selector().flatMap(exchange::query);
        return switch (rule.scope()) {
            case MAP, MAP_QUOTA -> selected.orElse(defaultMap);
            case LOCKS -> selected.orElse(defaultLocks);
            case NAMED_MACHINE -> exchange.parameter();
            case SERVICE -> rule.service();
            case ANY_MACHINE, WHOLE_GROUP, NAMED_GROUP -> "";
        };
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
