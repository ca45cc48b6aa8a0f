package dev.pando.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pando.Member;
import dev.pando.Raft;
import dev.pando.http.request.Exchange;
import dev.pando.http.request.Route;
import dev.pando.http.request.Rule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries every route of a member and of a host as each of several callers, over TLS. All requests address team a's state
 * machines (see {@link TeamServer}). One caller is named after each role, and has it on whole groups. The caller "own"
 * administers only team a's state machines, "other" only what belongs to team b, and "anonymous" has no credential.
 */
@Tag("slow")
@Tag("real-clock")
class RouteMatrixTest {
    /** In ascending order: each role includes those before it. */
    private static final List<String> ROLES = List.of("none", "monitor", "read", "write", "admin");

    /**
     * Each line has the lowest role that is admitted ("open" needs none), its scope, a method, and paths. The scope
     * tells where the role is needed: on "any" state machine, on the "one" that the request addresses, on "all" of
     * the group, or on "everything".
     */
    private static final String EXPECTED = """
            open any GET / /{file} /openapi.json /problems/{name} /health/live /health/ready
            monitor any GET /status /events /members /members/{id} /metrics /groups /fleet
            monitor one GET /groups/{group}
            read all GET /log
            read any GET /queues /counters
            read one GET /map /map/{key} /keys /quota /locks /locks/{name} /elections/{name}
            read one GET /queues/{name} /queues/{name}/dead-letters /counters/{name}
            write all POST /log
            write any POST /sessions
            write any PUT /sessions/{session}
            write one PUT /map/{key}
            write one DELETE /map/{key}
            write one POST /transaction /counters/{name}/add /counters/{name}/compare-and-set
            write one POST /locks/{name}/acquire /locks/{name}/renew /locks/{name}/release
            write one POST /elections/{name}/campaign /elections/{name}/renew /elections/{name}/resign
            write one POST /queues/{name}/offer /queues/{name}/take /queues/{name}/renew /queues/{name}/done
            write one POST /queues/{name}/give-back /queues/{name}/requeue /queues/{name}/discard
            admin one POST /queues/{name}/limit-deliveries
            admin everything PUT /quota
            admin everything DELETE /quota
            admin all DELETE /members/{id}
            admin all POST /reconfiguration /leadership /skip /postponement /compaction /replace-state /dismiss-alarm
            admin any POST /retirement
            read any GET /services
            read any POST /services/{service}/commands/{command} /services/{service}/queries/{query}
            read one POST /services/a-bank/queries/balance /services/a-bank/queries/echo
            write one POST /services/a-bank/commands/deposit /services/a-bank/commands/withdraw
            admin one POST /services/a-bank/commands/close /services/{name}/rows /services/{name}/sql
            admin one GET /services/{name}/tables /services/{name}/agenda
            admin one POST /services/{name}/agenda/retry /services/{name}/agenda/drop
            """;

    @TempDir
    private Path dir;

    private final Map<String, Client> clients = new TreeMap<>();
    private final List<String> mistakes = new ArrayList<>();

    private record Expected(String role, String scope) {}

    private static Expected expected(Route route) {
        return EXPECTED.lines()
                .map(line -> List.of(line.split(" ", -1)))
                .filter(words -> words.get(2).equals(route.method()) && words.contains(route.path()))
                .map(words -> new Expected(words.get(0), words.get(1)))
                .findAny()
                .orElseThrow(() -> new AssertionError("Add " + route.method() + " " + route.path() + " to EXPECTED."));
    }

    private static String policy(String groups, String ofOtherTeam) {
        return ROLES.stream()
                        .filter(role -> !role.equals("none"))
                        .map(role -> "grant spiffe://test/" + role + " " + role + " " + groups + "\n")
                        .collect(Collectors.joining())
                + "grant spiffe://test/own admin " + groups + "/a-*\n"
                + "grant spiffe://test/other admin " + ofOtherTeam;
    }

    private void connect(HttpServer server) throws Exception {
        for (String name : List.of("none", "monitor", "read", "write", "admin", "own", "other")) {
            clients.put(name, TeamServer.client(server, name));
        }
        clients.put("anonymous", TeamServer.anonymous(server));
    }

    @Test
    void everyRouteOfAMemberNeedsItsRole() throws Exception {
        try (TeamServer teams = new TeamServer(dir, policy("*", "*/b-*"));
                HttpServer server = teams.http.start(teams.member(), ":0")) {
            connect(server);
            server.routes().stream()
                    .filter(route -> !route.path().contains("/b-bank/"))
                    .forEach(route -> tryAsEveryCaller("", route, expected(route)));
            assertThat(clients.get("own").get("/services").text())
                    .contains("a-bank")
                    .doesNotContain("b-bank");
        }
        assertThat(mistakes).isEmpty();
    }

    @Test
    void everyRouteOfAHostAndItsGroupsNeedsItsRole() throws Exception {
        try (TeamServer teams = new TeamServer(dir, policy("a-*", "b-*"));
                HttpServer server = teams.serveHost(teams.http, "a-group", "a-map-0-of-2", "a-map-1-of-2");
                Member plain = Raft.options().ephemeral().start(":0");
                HttpServer ofMember = HttpServer.start(plain, ":0")) {
            connect(server);
            server.routes().forEach(route -> tryAsEveryCaller("", route, expected(route)));
            for (Route route : ofMember.routes()) {
                if (route.path().startsWith("/health/")) {
                    tryAsEveryCaller("/groups/a-group", route, new Expected("monitor", "any"));
                } else if (!route.isOpen()) {
                    tryAsEveryCaller("/groups/a-group", route, expected(route));
                }
            }
        }
        assertThat(mistakes).isEmpty();
    }

    @Test
    void aRouteWithoutARuleCannotBeBuilt() {
        assertThatThrownBy(() -> Route.guarded("GET", "/new", exchange -> {})).hasMessageContaining("has no rule");
    }

    /** The bodies are invalid, so that an admitted admin request changes nothing. */
    private void tryAsEveryCaller(String prefix, Route route, Expected expected) {
        String path = prefix
                + route.path()
                        .replace("/queues/{name}", "/queues/a-queue")
                        .replace("/counters/{name}", "/counters/a-counter")
                        .replace("/services/{name}", "/services/a-bank")
                        .replace("{group}", "a-group")
                        .replaceAll("\\{\\w+}", "x")
                + selection(route);
        boolean hasBody = route.method().equals("POST") || route.method().equals("PUT");
        String body = hasBody ? "[]" : "";
        clients.forEach((caller, client) -> {
            Client.Response response = client.send(route.method(), path, body, "Content-Type", Exchange.JSON);
            String wanted = expectedOutcome(caller, expected, !prefix.isEmpty());
            String found = actualOutcome(response);
            if (!found.equals(wanted)) {
                mistakes.add(caller + " " + route.method() + " " + path + ": " + found + ", not " + wanted);
            }
        });
    }

    /** Returns the query that selects team A's map or lock table, if the route uses one. */
    private static String selection(Route route) {
        return Optional.ofNullable(route.rule())
                .flatMap(Rule::selector)
                .map(selector -> "?" + selector + "=a-" + selector)
                .orElse("");
    }

    private static String expectedOutcome(String caller, Expected expected, boolean isInGroup) {
        if (expected.role().equals("open")) {
            return "admitted";
        }
        if (caller.equals("anonymous")) {
            return "401 Bearer";
        }
        if (expected.scope().equals("everything")) {
            return caller.equals("admin") && !isInGroup ? "admitted" : "403 admin"; // on hosts, it has only some groups
        }
        boolean isAllowed = switch (caller) {
            case "own" -> !expected.scope().equals("all");
            case "other" -> expected.scope().equals("any") && !isInGroup;
            default -> ROLES.indexOf(caller) >= ROLES.indexOf(expected.role());
        };
        return isAllowed ? "admitted" : "403 " + expected.role();
    }

    private static String actualOutcome(Client.Response response) {
        return switch (response.status()) {
            case 401 -> "401 " + response.header("WWW-Authenticate");
            case 403 -> "403 " + response.json().path("role").asText();
            default -> response.status() < 500 ? "admitted" : response.text();
        };
    }
}
