package dev.pando.http.console;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A member as a page sees it, with nothing behind it: the console's own files, and answers that a test makes up. For what a
 * real cluster seldom is in. The browser asks nobody else.
 */
final class MadeUpMember {
    /** Nobody listens there. */
    static final String URL = "http://127.0.0.1:1/";

    static final String LEADER = "a".repeat(32);

    /** As the server sends it: no script or style but the console's own files, nothing from or to other hosts. */
    static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                    + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

    private final List<Request> orders = new ArrayList<>();
    private ObjectNode status = JSON.createObjectNode();
    private String payload = "a payload";
    private @Nullable String token;
    private long commitIndex = 1_000;
    private long perStatus;

    /** @param members as {@link #member} makes them */
    static MadeUpMember of(String... members) {
        MadeUpMember made = new MadeUpMember();
        made.members(members);
        return made;
    }

    /** A member at port 1000n, whose id is n times the same digit; the leader's is {@link #LEADER}. */
    static String member(int n, String role, String state) {
        String id = role.equals("leader") ? LEADER : String.valueOf(n).repeat(32);
        return member(id, "127.0.0.1:" + (10_000 + n), role, state);
    }

    static String member(String id, String address, String role, String state) {
        try {
            return JSON.writeValueAsString(Map.of(
                    "id",
                    id,
                    "address",
                    address,
                    "role",
                    role,
                    "state",
                    state,
                    "matchIndex",
                    990,
                    "lag",
                    10,
                    "lastContactMs",
                    12_000));
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    void members(String... members) {
        status = read("""
                {"clusterId": "%s", "self": "%s", "term": 7, "leader": "%s", "canCommit": true, "spareVoters": 1,
                 "rosterIndex": 3, "members": [%s], "machines": null, "map": null, "peers": [], "joinFlags": []}""".formatted("c".repeat(32), LEADER, LEADER, String.join(",", members)));
    }

    private static ObjectNode read(String json) {
        try {
            return (ObjectNode) JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What the status also says, in place of what it said. */
    void says(String json) {
        status.setAll(read(json));
    }

    /** All entries have it. */
    void payload(String text) {
        payload = text;
    }

    void token(String wanted) {
        token = wanted;
    }

    /** The log grows by so many entries each time that somebody asks for a status. */
    void grows(long entries) {
        perStatus = entries;
    }

    /** What was ordered: method, path and body. */
    List<String> orders() {
        return orders.stream()
                .map(order -> order.method() + " " + URI.create(order.url()).getPath() + " " + order.postData())
                .toList();
    }

    void serve(Page page) {
        page.route(URL + "**", this::answer);
    }

    private void answer(Route route) {
        URI uri = URI.create(route.request().url());
        String path = uri.getPath().substring(1);
        if (!route.request().method().equals("GET")) {
            orders.add(route.request());
            fulfil(route, 200, "application/json", "{}");
        } else if (token != null
                && List.of("status", "events", "log").contains(path)
                && !("Bearer " + token).equals(route.request().headers().get("authorization"))) {
            fulfil(
                    route,
                    401,
                    "application/problem+json",
                    "{\"title\": \"A token is needed\", \"detail\": \"None was sent.\"}");
        } else {
            switch (path) {
                case "status" -> fulfil(route, 200, "application/json", nextStatus());
                case "events" -> fulfil(route, 200, "application/x-ndjson", "");
                case "keys" ->
                    fulfil(route, 503, "application/problem+json", "{\"detail\": \"The map is restoring.\"}");
                case "log" -> fulfil(route, 200, "application/x-ndjson", entries(query(uri)));
                default -> file(route, path.isEmpty() ? "index.html" : path);
            }
        }
    }

    private String nextStatus() {
        commitIndex += perStatus;
        return status.put("commitIndex", commitIndex).toString();
    }

    private static Map<String, Long> query(URI uri) {
        return List.of(uri.getQuery().split("&", -1)).stream()
                .map(part -> part.split("=", 2))
                .collect(Collectors.toMap(part -> part[0], part -> Long.valueOf(part[1])));
    }

    private String entries(Map<String, Long> query) {
        long from = query.getOrDefault("from", 1L);
        return LongStream.range(from, Math.min(commitIndex + 1, from + query.getOrDefault("limit", 100L)))
                .mapToObj(index -> JSON.createObjectNode()
                        .put("index", index)
                        .put("term", 7)
                        .put("kind", "data")
                        .put("payload", payload + " " + index)
                        .toString())
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static void file(Route route, String name) {
        try (InputStream file = MadeUpMember.class.getResourceAsStream("/dev/pando/http/console/" + name)) {
            if (file == null) {
                fulfil(route, 404, "text/plain", name);
                return;
            }
            String type = Objects.requireNonNull(TYPES.get(name.substring(name.lastIndexOf('.') + 1)));
            route.fulfill(new Route.FulfillOptions()
                    .setContentType(type)
                    .setHeaders(Map.of("Content-Type", type, "Content-Security-Policy", POLICY))
                    .setBodyBytes(file.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void fulfil(Route route, int status, String type, String body) {
        route.fulfill(new Route.FulfillOptions()
                .setStatus(status)
                .setContentType(type)
                .setBody(body));
    }
}
