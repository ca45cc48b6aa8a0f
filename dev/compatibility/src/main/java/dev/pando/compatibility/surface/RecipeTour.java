package dev.pando.compatibility.surface;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pando.compatibility.harness.Child;
import dev.pando.compatibility.harness.RunningMember;
import java.io.IOException;

/** Visits the commands, routes and metrics of locks, elections, queues, counters and quotas, on one member. */
final class RecipeTour {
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
        pando(0, "locks");
        pando(9, "unlock", "printer", Long.toString(token.asLong() + 1));
        holdBriefly(9, "printer");
        http.json(204, "POST /locks/{}/release", "printer", field("token", token));
        holdBriefly(0, "printer");
        token = http.json(200, "POST /locks/{}/acquire", "printer", CLAIM).path("token");
        pando(0, "unlock", "printer", token.asText());
    }

    private void visitElections() throws IOException, InterruptedException {
        pando(8, "elect", "reports");
        JsonNode token =
                http.json(200, "POST /elections/{}/campaign", "reports", CLAIM).path("token");
        http.json(204, "POST /elections/{}/renew", "reports", renewal(token));
        http.call(200, "GET /elections/{}", "reports", "");
        pando(0, "elect", "reports");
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
        http.json(204, "POST /queues/{}/done", "jobs", field("token", take()));

        id = offer("{\"payloadBase64\": \"/wA=\"}");
        http.json(204, "POST /queues/{}/give-back", "jobs", field("token", take()));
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
        pando(8, "queue", "take");
        pando(0, "queue", "limit", "1");
        String id = pando(0, "queue", "offer", "text").path("id").asText();
        String token = pando(0, "queue", "take", "--ttl=1h").path("token").asText();
        pando(0, "queue", "renew", token, "--ttl=1h");
        pando(0, "queue", "give-back", token);
        pando(0, "queue", "status");
        pando(0, "queue", "dead-letters");
        pando(0, "queue", "requeue", id);
        pando(0, "queue", "done", take().asText());

        id = pando(0, "queue", "offer", "text").path("id").asText();
        pando(0, "queue", "give-back", take().asText());
        pando(0, "queue", "discard", id);
    }

    private void visitCounters() throws IOException, InterruptedException {
        http.json(200, "POST /counters/{}/add", "visits", "{\"delta\": 1}");
        http.json(204, "POST /counters/{}/compare-and-set", "visits", "{\"expected\": 1, \"value\": 2}");
        http.call(200, "GET /counters", "", "");
        http.call(200, "GET /counters/{}", "visits", "");
        pando(0, "counter", "add", "1");
        pando(0, "counter", "set", "4", "--if-value=3");
        pando(9, "counter", "set", "4", "--if-value=3");
        pando(0, "counter", "get");
    }

    private void visitQuotas() throws IOException, InterruptedException {
        http.json(200, "PUT /quota", "", "{\"quotaBytes\": 1}");
        http.call(200, "GET /quota", "", "");
        http.call(507, "PUT /map/{}", "key", "value");
        pando(10, "put", "key", "value");
        pando(0, "quota");
        pando(0, "status");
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
