package dev.pando.http;

import dev.pando.AccessRole;
import dev.pando.access.Permission;
import dev.pando.recipes.ShardedMap;
import java.util.Objects;
import java.util.Optional;

/** Applies the {@link Rule} of a route to a request, before the endpoint runs or forwards it. Thread-safe. */
final class RouteAuthorizer {
    private static final Rule STATUS = new Rule(AccessRole.MONITOR, Rule.Scope.ANY_MACHINE);

    // Empty if none is served.
    private final String defaultMap;
    private final String defaultLocks;

    private final boolean hasSeveralMaps;
    private final boolean hasSeveralLockTables;
    private final int shards;

    RouteAuthorizer(HttpOptions options) {
        this.defaultMap =
                options.maps().stream().map(ServedMap::name).findFirst().orElse("");
        this.defaultLocks = options.recipes().locks().stream().findFirst().orElse("");
        this.hasSeveralMaps = options.maps().size() > 1;
        this.hasSeveralLockTables = options.recipes().locks().size() > 1;
        this.shards = options.shards();
    }

    /** Rejects a caller without any role in a host's group, with a response that hides whether the group exists. */
    void checkGroup(Rights rights, String method, String path) {
        if (rights.seesGroup(rights.group())) {
            return;
        }
        String prefix = "/groups/" + rights.group();
        Optional<Route> route = RouteRules.matching(method, path.substring(prefix.length()));
        String action = method + " " + prefix + route.map(Route::path).orElse("");
        Rule rule = route.map(Route::rule).orElse(STATUS);
        rights.requireQuietly(action, rights.onAnyMachine(rule.role()));
    }

    /** @throws ProblemException if the request is denied */
    Admission admit(Rights rights, Route route, Exchange exchange) {
        Rule rule = Objects.requireNonNullElse(route.rule(), STATUS); // a replica's probes show that its group exists
        String machine = machine(rule, exchange);
        Permission needed = permission(rule, rights, machine, exchange.parameter());
        // Only a member id is filled in. Other parameters are keys, locks' names and session ids.
        String action = route.method() + " " + route.path().replace("{id}", exchange.parameter());
        boolean hasTargetInBody =
                rule.role() == AccessRole.ADMIN && !route.method().equals("DELETE");
        try {
            if (hasTargetInBody) {
                rights.requireQuietly(action, needed); // Admission.bodyParsed audits it
            } else {
                rights.require(action, needed);
            }
        } catch (ProblemException denial) {
            throw withSelectorAdvice(denial, rule, exchange);
        }
        return new Admission(rights, action, needed, machine);
    }

    /** A caller that is denied the default map or lock table probably meant another one. */
    private ProblemException withSelectorAdvice(ProblemException denial, Rule rule, Exchange exchange) {
        boolean hasChoice = rule.scope() == Rule.Scope.MAP ? hasSeveralMaps : hasSeveralLockTables;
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

    private String machine(Rule rule, Exchange exchange) {
        Optional<String> selected = rule.selector().flatMap(exchange::query);
        return switch (rule.scope()) {
            case MAP -> selected.orElse(defaultMap);
            case LOCKS -> selected.orElse(defaultLocks);
            case NAMED_MACHINE -> exchange.parameter();
            case ANY_MACHINE, WHOLE_GROUP, NAMED_GROUP -> "";
        };
    }

    private Permission permission(Rule rule, Rights rights, String machine, String parameter) {
        AccessRole role = rule.role();
        return switch (rule.scope()) {
            case ANY_MACHINE -> rights.onAnyMachine(role);
            case WHOLE_GROUP -> Permission.onWholeGroup(role, rights.group());
            case NAMED_GROUP -> Permission.onAnyMachine(role, parameter);
            case LOCKS, NAMED_MACHINE -> Permission.onMachine(role, rights.group(), machine);
            case MAP -> Permission.onMachine(role, groupOfKey(rights, machine, parameter), machine);
        };
    }

    private String groupOfKey(Rights rights, String map, String key) {
        return rights.isForHost() && shards > 0 ? ShardedMap.groupOf(map, shards, key) : rights.group();
    }
}
