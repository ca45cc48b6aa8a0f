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
 * Intercepts a page's requests, and serves the console's real files with responses that the test defines. Tests use it
 * for states that a real cluster rarely reaches.
 */
final class FakeMember {
    /** No server listens at this address. */
    static final String URL = "http://127.0.0.1:1/";

    static final String LEADER = "a".repeat(32);

    /** The real server's content security policy: only the console's own scripts and styles, and no other hosts. */
    static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                    + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

    private final List<Request> adminRequests = new ArrayList<>();
    private ObjectNode status = JSON.createObjectNode();
    private String payload = "a payload";
    private @Nullable String token;
    private long commitIndex = 1_000;
    private long perStatus;

    /** @param members JSON objects from {@link #member} */
    static FakeMember of(String... members) {
        FakeMember fake = new FakeMember();
        fake.members(members);
        return fake;
    }

    /** Returns a member at port 1000n. Its id repeats the digit n, or is {@link #LEADER} for the leader. */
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

    /** Adds or replaces top-level fields of the status. */
    void overrideStatus(String json) {
        status.setAll(read(json));
    }

    /** Sets the text with which every entry's payload starts. */
    void payload(String text) {
        payload = text;
    }

    void token(String wanted) {
        token = wanted;
    }

    /** Makes the log grow by the given number of entries on each status request. */
    void growPerStatus(long entries) {
        perStatus = entries;
    }

    /** Returns the method, path and body of each request other than a GET. */
    List<String> adminRequests() {
        return adminRequests.stream()
                .map(sent -> sent.method() + " " + URI.create(sent.url()).getPath() + " " + sent.postData())
                .toList();
    }

    void serve(Page page) {
        page.route(URL + "**", this::respond);
    }

    private void respond(Route route) {
        URI uri = URI.create(route.request().url());
        String path = uri.getPath().substring(1);
        if (!route.request().method().equals("GET")) {
            adminRequests.add(route.request());
            fulfil(route, 200, "application/json", "{}");
        } else if (token != null
                && List.of("status", "events", "log").contains(path)
                && !("Bearer " + token).equals(route.request().headers().get("authorization"))) {
            fulfil(
                    route,
                    401,
                    "application/problem+json",
                    "{\"title\": \"A token is needed\", \"detail\": \"It is missing or wrong.\"}");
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
        try (InputStream file = FakeMember.class.getResourceAsStream("/dev/pando/http/console/" + name)) {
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

    static void fulfil(Route route, int status, String type, String body) {
        route.fulfill(new Route.FulfillOptions()
                .setStatus(status)
                .setContentType(type)
                .setBody(body));
    }
}
