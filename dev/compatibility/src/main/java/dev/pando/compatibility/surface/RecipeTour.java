package dev.pando.compatibility.surface;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.RunningMember;
import java.io.IOException;

/**
 * Uses the commands, routes and metrics of locks, elections, queues, counters and quotas on one member, so that their
 * names and JSON fields are recorded in the build's {@link Surface} and can be compared with another build's.
 *
 * <p>Each HTTP call gives the expected status, the route, the value for the route's <code>{}</code>, and the body. Each
 * CLI call gives the expected exit code and the arguments.
 */
final class RecipeTour {
    private static final int EXIT_OK = 0;
    private static final int EXIT_NOT_FOUND = 8;
    private static final int EXIT_CONFLICT = 9;
    private static final int EXIT_QUOTA_EXCEEDED = 10;

    /** Nothing expires during the tour. */
    private static final String LEASE = "\"leaseMs\": 3600000";

    private static final String CLAIM = "{\"owner\": \"ann\", " + LEASE + "}";

    private final CommandRecorder commands;
    private final HttpTour http;
    private final String via;

    private RecipeTour(CommandRecorder commands, HttpTour http, String via) {
        this.commands = commands;
        this.http = http;
        this.via = via;
    }

    static void run(CommandRecorder commands, Surface surface) throws IOException, InterruptedException {
        RunningMember member =
                commands.member("recipes", "start", "--map=map", "--locks=locks", "--queue=jobs", "--counter=visits");
        RecipeTour tour = new RecipeTour(commands, new HttpTour(member.http(), surface), member.address());
        tour.visitLocks();
        tour.visitElections();
        tour.visitQueueRoutes();
        tour.visitQueueCommands();
        tour.visitCounters();
        tour.visitQuotas();
        member.process().kill();
    }

    private void visitLocks() throws IOException, InterruptedException {
        JsonNode token =
                http.json(200, "POST /locks/{}/acquire", "printer", CLAIM).path("token");
        http.json(409, "POST /locks/{}/acquire", "printer", CLAIM);
        http.json(204, "POST /locks/{}/renew", "printer", renewal(token));
        http.call(200, "GET /locks", "", "");
        http.call(200, "GET /locks/{}", "printer", "");
        pando(EXIT_OK, "locks");
        pando(EXIT_CONFLICT, "unlock", "printer", Long.toString(token.asLong() + 1));
        holdBriefly(EXIT_CONFLICT, "printer");
        http.json(204, "POST /locks/{}/release", "printer", field("token", token));
        holdBriefly(EXIT_OK, "printer");
        token = http.json(200, "POST /locks/{}/acquire", "printer", CLAIM).path("token");
        pando(EXIT_OK, "unlock", "printer", token.asText());
    }

    private void visitElections() throws IOException, InterruptedException {
        pando(EXIT_NOT_FOUND, "elect", "reports");
        JsonNode token =
                http.json(200, "POST /elections/{}/campaign", "reports", CLAIM).path("token");
        http.json(204, "POST /elections/{}/renew", "reports", renewal(token));
        http.call(200, "GET /elections/{}", "reports", "");
        pando(EXIT_OK, "elect", "reports");
        http.json(204, "POST /elections/{}/resign", "reports", field("token", token));
    }

    /** Runs {@code true} under a lock, if that is free. */
    private void holdBriefly(int expectedExitCode, String lock) throws IOException, InterruptedException {
        Child process = commands.start(
                "lock", lock, "--json", "--via=" + via, "--timeout=1m", "--ttl=1h", "--wait=0", "--", "true");
        commands.finish("lock", expectedExitCode, process);
    }

    /** Leaves the queue empty, with a limit of one delivery. */
    private void visitQueueRoutes() throws IOException, InterruptedException {
        http.json(204, "POST /queues/{}/limit-deliveries", "jobs", "{\"deliveryLimit\": 1}");
        JsonNode id = offer("{\"payload\": \"text\"}");
        JsonNode token = take();
        http.json(204, "POST /queues/{}/renew", "jobs", renewal(token));
        http.json(204, "POST /queues/{}/give-back", "jobs", field("token", token));
        http.call(200, "GET /queues", "", "");
        http.call(200, "GET /queues/{}", "jobs", "");
        http.call(200, "GET /queues/{}/dead-letters", "jobs", "");
        http.json(204, "POST /queues/{}/requeue", "jobs", field("id", id));
        token = take();
        http.json(204, "POST /queues/{}/done", "jobs", field("token", token));

        id = offer("{\"payloadBase64\": \"/wA=\"}");
        token = take();
        http.json(204, "POST /queues/{}/give-back", "jobs", field("token", token));
        http.json(204, "POST /queues/{}/discard", "jobs", field("id", id));
        http.json(204, "POST /queues/{}/take", "jobs", "{" + LEASE + "}");
    }

    private JsonNode offer(String body) throws IOException, InterruptedException {
        return http.json(200, "POST /queues/{}/offer", "jobs", body).path("id");
    }

    /** Returns the item's token. */
    private JsonNode take() throws IOException, InterruptedException {
        return http.json(200, "POST /queues/{}/take", "jobs", "{" + LEASE + "}").path("token");
    }

    private void visitQueueCommands() throws IOException, InterruptedException {
        pando(EXIT_NOT_FOUND, "queue", "take");
        pando(EXIT_OK, "queue", "limit", "1");
        String id = pando(EXIT_OK, "queue", "offer", "text").path("id").asText();
        String token = pando(EXIT_OK, "queue", "take", "--ttl=1h").path("token").asText();
        pando(EXIT_OK, "queue", "renew", token, "--ttl=1h");
        pando(EXIT_OK, "queue", "give-back", token);
        pando(EXIT_OK, "queue", "status");
        pando(EXIT_OK, "queue", "dead-letters");
        pando(EXIT_OK, "queue", "requeue", id);
        token = take().asText();
        pando(EXIT_OK, "queue", "done", token);

        id = pando(EXIT_OK, "queue", "offer", "text").path("id").asText();
        token = take().asText();
        pando(EXIT_OK, "queue", "give-back", token);
        pando(EXIT_OK, "queue", "discard", id);
    }

    private void visitCounters() throws IOException, InterruptedException {
        http.json(200, "POST /counters/{}/add", "visits", "{\"delta\": 1}");
        http.json(204, "POST /counters/{}/compare-and-set", "visits", "{\"expected\": 1, \"value\": 2}");
        http.call(200, "GET /counters", "", "");
        http.call(200, "GET /counters/{}", "visits", "");
        pando(EXIT_OK, "counter", "add", "1");
        pando(EXIT_OK, "counter", "set", "4", "--if-value=3");
        pando(EXIT_CONFLICT, "counter", "set", "4", "--if-value=3");
        pando(EXIT_OK, "counter", "get");
    }

    private void visitQuotas() throws IOException, InterruptedException {
        http.json(200, "PUT /quota", "", "{\"quotaBytes\": 1}");
        http.call(200, "GET /quota", "", "");
        http.call(507, "PUT /map/{}", "key", "value");
        pando(EXIT_QUOTA_EXCEEDED, "put", "key", "value");
        pando(EXIT_OK, "quota");
        pando(EXIT_OK, "status");
        http.call(200, "GET /status", "", "");
        http.visitMetrics();
        http.call(200, "DELETE /quota", "", "");
    }

    private JsonNode pando(int expectedExitCode, String... arguments) throws IOException, InterruptedException {
        return commands.client(via, expectedExitCode, arguments);
    }

    private static String renewal(JsonNode token) {
        return "{\"token\": " + token + ", " + LEASE + "}";
    }

    private static String field(String name, JsonNode value) {
        return "{\"" + name + "\": " + value + "}";
    }
}
